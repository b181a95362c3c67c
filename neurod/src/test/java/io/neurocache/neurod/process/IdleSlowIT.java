package io.neurocache.neurod.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Checks the activity of an idle node. */
@EnabledOnOs(OS.LINUX)
class IdleSlowIT {
    private static final int MAX_WAKEUPS_PER_SECOND = 20;
    private static final Duration WINDOW = Duration.ofSeconds(4);

    /**
     * The maximum number of measurements, which gives the JIT compilers time to finish with the
     * startup code.
     */
    private static final int MAX_WINDOWS = 30;

    @TempDir private Path folder;

    /** Counts voluntary context switches, which do not depend on other load. */
    @Test
    void anIdleNodeRarelyWakesUp() throws IOException, InterruptedException {
        try (NeurodProcess node = NeurodProcess.start(folder, "--prefetch-time", "1h")) {
            assertEquals(200, node.get("/health").statusCode());
            Map<String, Long> wakeups = Map.of("nothing was measured", Long.MAX_VALUE);
            for (int i = 0; i < MAX_WINDOWS && perSecond(wakeups) > MAX_WAKEUPS_PER_SECOND; i++) {
                wakeups = wakeups(node.pid());
            }
            long found = perSecond(wakeups);
            assertEquals(
                    Math.min(found, MAX_WAKEUPS_PER_SECOND),
                    found,
                    "in " + WINDOW + ": " + wakeups);
        }
    }

    private static long perSecond(Map<String, Long> wakeups) {
        return wakeups.values().stream().mapToLong(Long::longValue).sum() / WINDOW.toSeconds();
    }

    /** Returns the wakeups of each thread that had any, by name and id. */
    private static Map<String, Long> wakeups(long pid) throws IOException {
        Map<String, Long> before = switches(pid);
        long end = System.nanoTime() + WINDOW.toNanos();
        for (long left = WINDOW.toNanos(); left > 0; left = end - System.nanoTime()) {
            LockSupport.parkNanos(left);
        }
        Map<String, Long> wakeups = new TreeMap<>();
        switches(pid)
                .forEach((thread, count) -> {
                    long more = count - before.getOrDefault(thread, 0L);
                    if (more > 0) {
                        wakeups.put(thread, more);
                    }
                });
        return wakeups;
    }

    private static Map<String, Long> switches(long pid) throws IOException {
        Map<String, Long> all = new HashMap<>();
        try (Stream<Path> threads = Files.list(Path.of("/proc", Long.toString(pid), "task"))) {
            threads.forEach(thread -> all.putAll(switches(thread)));
        }
        return all;
    }

    private static Map<String, Long> switches(Path thread) {
        try {
            Map<String, String> status = new HashMap<>();
            for (String line : Files.readAllLines(thread.resolve("status"))) {
                String[] field = line.split(":\\s*", 2);
                status.put(field[0], field[1]);
            }
            String name = status.get("Name") + ' ' + thread.getFileName();
            return Map.of(name, Long.valueOf(status.getOrDefault("voluntary_ctxt_switches", "0")));
        } catch (NoSuchFileException _) {
            return Map.of();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
