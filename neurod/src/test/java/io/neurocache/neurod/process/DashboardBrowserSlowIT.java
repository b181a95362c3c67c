package io.neurocache.neurod.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Runs the dashboard's Playwright tests in web/e2e. They start nodes from the packaged release, so
 * they cannot run in the web module, which is built before this one. They run alone, because two
 * browsers and their nodes would starve the clusters of other tests.
 */
@Isolated
class DashboardBrowserSlowIT {
    /** Each browser test has its own deadline. This one only ends a runner that hangs. */
    private static final Duration DEADLINE = Duration.ofMinutes(45);

    @TempDir Path folder;

    @Test
    void theBrowserTestsPass() throws Exception {
        assumeFalse(Boolean.getBoolean("skipWeb"), "the dashboard was not built");
        boolean isRequired =
                System.getenv("CI") != null || System.getenv("NEURO_REQUIRE_BROWSER") != null;
        assumeTrue(isRequired || Chromium.find().isPresent(), "install chromium or set CHROMIUM");

        Path log = folder.resolve("playwright.log");
        Process playwright =
                new ProcessBuilder("../bin/build-web", "e2e")
                        .redirectErrorStream(true)
                        .redirectOutput(log.toFile())
                        .start();
        try {
            boolean hasEnded = playwright.waitFor(DEADLINE);
            String report = Files.readString(log);
            assertThat(hasEnded).as("Playwright ends within %s:%n%s", DEADLINE, report).isTrue();
            assertThat(playwright.exitValue())
                    .as("%s%nRepeat a test with: npm --prefix web run e2e -- FILE:LINE", report)
                    .isZero();
        } finally {
            playwright.descendants().forEach(ProcessHandle::destroyForcibly);
            playwright.destroyForcibly();
        }
    }
}
