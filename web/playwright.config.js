import { defineConfig } from "@playwright/test";
import { findChromium } from "./e2e/support/chromium.mjs";

export default defineConfig({
    testDir: "e2e",
    outputDir: "target/playwright",
    globalSetup: "./e2e/support/sharedCluster.mjs",
    fullyParallel: true,
    workers: 2,
    forbidOnly: Boolean(process.env.CI),
    // A test that passes only at the second attempt has found a bug.
    retries: 0,
    // Only a failing test waits this long. The limits leave room for a very busy machine.
    timeout: 600_000,
    expect: { timeout: 60_000, toPass: { timeout: 60_000 } },
    reporter: [["dot"], ["junit", { outputFile: "target/failsafe-reports/TEST-playwright.xml" }]],
    reportSlowTests: null,
    use: {
        actionTimeout: 60_000,
        navigationTimeout: 60_000,
        viewport: { width: 1280, height: 800 },
        screenshot: "only-on-failure",
        launchOptions: { executablePath: findChromium(), args: ["--enable-precise-memory-info"] },
    },
    projects: [
        // Without a GPU, animations take much of the CPU time. Files that test them turn them on.
        {
            name: "tests",
            testMatch: "*.spec.mjs",
            use: { contextOptions: { reducedMotion: "reduce" } },
        },
        { name: "benchmarks", testMatch: "benchmarks.mjs", workers: 1 },
        { name: "screenshots", testMatch: "screenshots.mjs" },
    ],
});
