import react from "@vitejs/plugin-react";
import { defineConfig } from "vitest/config";

/** The node that `npm run dev` proxies requests to. */
const node = process.env.NEURO_EDGE ?? "http://127.0.0.1:8080";
const proxied = ["/wire", "/metrics.json", "/health", "/admin", "/purge", "/cache"];

/**
 * Proxied requests use this host name because the node accepts dashboard sessions on it even when a
 * catch-all site handles every other host.
 */
const proxy = { target: node, headers: { host: "neurocache-ui.localhost" } };

export default defineConfig({
    base: "/ui/",
    plugins: [react()],
    build: {
        target: "es2022",
        assetsDir: "assets",
        // Disable inlining, because the Content Security Policy forbids data: URLs and inline
        // scripts.
        assetsInlineLimit: 0,
        modulePreload: { polyfill: false },
        // scripts/size.mjs already reports the compressed sizes.
        reportCompressedSize: false,
    },
    server: { proxy: Object.fromEntries(proxied.map((path) => [path, proxy])) },
    test: {
        environment: "node",
        // Run all files in one worker, because starting a worker per file would take longer than
        // the tests themselves. Tests must therefore undo any changes to global state.
        pool: "threads",
        isolate: false,
        maxWorkers: 1,
        // Disable the cache, so that the file order does not depend on the results of the previous
        // run.
        cache: false,
        restoreMocks: true,
        outputFile: { junit: "target/surefire-reports/TEST-vitest.xml" },
        // The timeout is generous so that tests also pass on a busy machine.
        testTimeout: 30_000,
        include: ["src/**/*.test.{ts,tsx}", "scripts/*.test.mjs"],
    },
});
