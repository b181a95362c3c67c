package io.neurocache.neuroctl;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.cluster.client.FakeServer;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.raft.ByteString;
import io.neurocache.testing.Subprocess;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Measures the CPU time used at startup, which depends less on the machine's load than elapsed time
 * does.
 */
class StartupSlowIT {
    private static final int RUNS = 20;
    private static final Pattern TIME = Pattern.compile("(\\d+)m([0-9.]+)s (\\d+)m([0-9.]+)s");

    @TempDir Path folder;

    @Test
    void getTakesAtMost13TimesTheCpuTimeOfAnEmptyJvm() throws Exception {
        Path cache = folder.resolve("neuroctl.aot");
        shell(ProcessIT.training(cache) + " 2>&1");
        try (FakeServer server =
                new FakeServer(r -> Optional.of(new Reply.Found(ByteString.utf8("1"), 1)))) {
            String flags = "-XX:AOTCache=" + cache;
            double[] seconds =
                    cpuSeconds(
                            ProcessIT.program(flags) + " get k --endpoints " + server.endpoint(),
                            ProcessIT.java() + " -version");
            double get = seconds[0];
            double jvm = seconds[1];
            // The limit is about 400 ms on a machine where java -version takes 30 ms.
            assertTrue(get <= 13 * jvm, "get " + get / RUNS + " s, java -version " + jvm / RUNS);
        }
    }

    /**
     * Returns the user and system time of several runs of each command. They take turns, because
     * the speed of a shared machine changes within seconds.
     */
    private static double[] cpuSeconds(String... commands) throws Exception {
        String round =
                Stream.of(commands)
                        .map(command -> command + " >/dev/null 2>&1 || exit 1; times\n")
                        .collect(Collectors.joining());
        List<String> lines =
                shell("for run in $(seq " + RUNS + "); do\n" + round + "done").lines().toList();
        double[] sums = new double[commands.length];
        double before = 0;
        for (int run = 0; run < RUNS * commands.length; run++) {
            // The first line has the shell's own times, the second those of all its children.
            double total = seconds(lines.get(2 * run + 1));
            sums[run % commands.length] += total - before;
            before = total;
        }
        return sums;
    }

    private static double seconds(String line) {
        Matcher time = TIME.matcher(line);
        assertTrue(time.matches(), line);
        return 60 * Double.parseDouble(time.group(1))
                + Double.parseDouble(time.group(2))
                + 60 * Double.parseDouble(time.group(3))
                + Double.parseDouble(time.group(4));
    }

    private static String shell(String script) throws Exception {
        Process process = Subprocess.builder(List.of("sh", "-c", script)).start();
        String out = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertEquals(0, process.waitFor(), out);
        return out;
    }
}
