import react from "@vitejs/plugin-react";
import { defineConfig } from "vitest/config";

/** The node that `npm run dev` proxies requests to. */
const node = process.env.NEURO_EDGE ?? "http://127.0.0.1:8080";
const proxied = ["/wire", "/metrics.json", "/health", "/admin", "/purge", "/cache"];

/** The node accepts sessions under this host, even if it serves a site under all others. */
const proxy = { target: node, headers: { host: "neurocache-ui.localhost" } };

export default defineConfig({
    base: "/ui/",
    plugins: [react()],
    build: {
        target: "es2022",
        assetsDir: "assets",
        // The CSP allows neither data: URLs nor inline scripts.
        assetsInlineLimit: 0,
        modulePreload: { polyfill: false },
        // scripts/budget.mjs reports these sizes.
        reportCompressedSize: false,
    },
    server: { proxy: Object.fromEntries(proxied.map((path) => [path, proxy])) },
    test: {
        environment: "node",
        // Starting a worker for each file would take longer than all the tests together. So the
        // files share one, and a test must undo what it changes globally.
        pool: "threads",
        isolate: false,
        maxWorkers: 1,
        // With its cache, Vitest would order the files by the results of the last run.
        cache: false,
        restoreMocks: true,
        outputFile: { junit: "target/surefire-reports/TEST-vitest.xml" },
        // Tests must also pass on a busy machine.
        testTimeout: 30_000,
        include: ["src/**/*.test.{ts,tsx}", "scripts/*.test.mjs"],
    },
});
