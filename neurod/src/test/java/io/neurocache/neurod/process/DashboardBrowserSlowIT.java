package io.neurocache.neurod.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Opens the dashboard of three real nodes in a browser and kills the leader. The page must show the
 * new one within three seconds, and the slider must show the state before (web/e2e/real.mjs).
 */
class DashboardBrowserSlowIT {
    private static final long DEADLINE_SECONDS = 120;
    private static final Path WEB = Path.of("..", "web");

    @TempDir Path folder;

    @Test
    void showsTheNewLeaderAndTheStateBefore() throws Exception {
        boolean hasModules = Files.isDirectory(WEB.resolve("node_modules/playwright-core"));
        assumeTrue(hasModules, "the dashboard was not built: -DskipWeb");
        boolean hasBrowser = Chromium.find().isPresent();
        boolean isNeeded =
                System.getenv("CI") != null || System.getenv("NEURO_REQUIRE_BROWSER") != null;
        assertFalse(isNeeded && !hasBrowser, "a browser is required here");
        assumeTrue(hasBrowser, "no browser: install chromium or set CHROMIUM");

        try (NeurodCluster cluster = NeurodCluster.start(folder, 3)) {
            Path log = folder.resolve("real.log");
            ProcessBuilder script =
                    new ProcessBuilder("sh", "-c", "exec \"$(../bin/find-node)\" e2e/real.mjs")
                            .directory(WEB.toFile())
                            .redirectErrorStream(true)
                            .redirectOutput(log.toFile());
            script.environment().put("NEURO_EDGES", each(cluster, "http://127.0.0.1:%d"));
            script.environment().put("NEURO_TOKEN", cluster.secret().adminTokens().getFirst());
            script.environment().put("NEURO_PIDS", pids(cluster));
            Process running = script.start();
            try {
                assertTrue(
                        running.waitFor(DEADLINE_SECONDS, TimeUnit.SECONDS),
                        () -> "timeout: " + read(log));
                assertEquals(0, running.exitValue(), () -> read(log) + cluster.logs());
                System.out.print(read(log));
            } finally {
                running.destroyForcibly();
            }
        }
    }

    private static String each(NeurodCluster cluster, String format) {
        return IntStream.range(0, cluster.size())
                .mapToObj(i -> String.format(format, cluster.node(i).port()))
                .collect(Collectors.joining(","));
    }

    private static String pids(NeurodCluster cluster) {
        return IntStream.range(0, cluster.size())
                .mapToObj(i -> Long.toString(cluster.node(i).pid()))
                .collect(Collectors.joining(","));
    }

    private static String read(Path log) {
        try {
            return Files.readString(log, UTF_8);
        } catch (java.io.IOException e) {
            return "no log: " + e.getMessage();
        }
    }
}
