package io.neurocache.neuroctl;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.cluster.client.FakeServer;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.testing.Subprocess;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Measures the CPU time of a start, which a busy machine changes less than its duration. */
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
            double get =
                    cpuSeconds(
                            ProcessIT.program(flags) + " get k --endpoints " + server.endpoint());
            double jvm = cpuSeconds(ProcessIT.java() + " -version");
            // 400 ms on a machine where java -version takes 30 ms.
            assertTrue(get <= 13 * jvm, "get " + get / RUNS + " s, java -version " + jvm / RUNS);
        }
    }

    /** Returns the user and system time of several runs of a command. */
    private double cpuSeconds(String command) throws Exception {
        String out =
                shell(
                        "i=0; while [ $i -lt %d ]; do %s >/dev/null 2>&1 || exit 1; i=$((i+1)); done; times"
                                .formatted(RUNS, command));
        // The first line has the shell's own times, the second those of its children.
        Matcher time = TIME.matcher(out.lines().skip(1).findFirst().orElseThrow());
        assertTrue(time.matches(), out);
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
