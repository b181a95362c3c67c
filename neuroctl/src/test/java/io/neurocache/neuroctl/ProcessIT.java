package io.neurocache.neuroctl;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.cluster.client.FakeServer;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.raft.ByteString;
import io.neurocache.testing.Subprocess;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs neuroctl as a process, from the same jars as bin/neuroctl. */
@Tag("long")
class ProcessIT {
    private static final Path JARS = jars();
    private static final String MAIN = "io.neurocache.neuroctl.Neuroctl";
    private static final int WAIT_SECONDS = 180;

    private static final String FLAGS =
            quoted("@" + Path.of("..", "bin", "neuroctl.options").toAbsolutePath());

    @TempDir Path folder;

    private static Path jars() {
        var classes = ProcessIT.class.getProtectionDomain().getCodeSource().getLocation();
        Path project = Path.of(URI.create(classes.toString())).resolve("../../..").normalize();
        return project.resolve("target/neurocache/lib/neuroctl");
    }

    /** Quotes a word for the shell, because the project and the JDK may be in paths with spaces. */
    private static String quoted(Object word) {
        return "'" + word.toString().replace("'", "'\\''") + "'";
    }

    static String java() {
        return quoted(Path.of(System.getProperty("java.home"), "bin", "java"));
    }

    private static String classPath() throws IOException {
        try (Stream<Path> jars = Files.list(JARS)) {
            List<String> sorted =
                    jars.map(jar -> jar.toAbsolutePath().toString())
                            .filter(name -> name.endsWith(".jar"))
                            .sorted()
                            .toList();
            return quoted(String.join(":", sorted));
        }
    }

    /** Returns the command that creates an AOT cache, as bin/make-aot-cache does. */
    static String training(Path cache) throws IOException {
        String flags = FLAGS + " -XX:AOTCacheOutput=" + quoted(cache) + " -cp " + classPath() + " ";
        return java() + " " + flags + "io.neurocache.neuroctl.AotTrainingRun";
    }

    static String program(String flags) throws IOException {
        return java() + " " + FLAGS + " " + flags + " -cp " + classPath() + " " + MAIN;
    }

    private record ProcessResult(int code, String out, String err) {}

    private ProcessResult shell(String script) throws IOException, InterruptedException {
        Path out = folder.resolve("out");
        Path err = folder.resolve("err");
        Process process =
                Subprocess.builder(List.of("sh", "-c", script))
                        .redirectOutput(out.toFile())
                        .redirectError(err.toFile())
                        .start();
        assertTrue(process.waitFor(WAIT_SECONDS, TimeUnit.SECONDS), "timed out: " + script);
        return new ProcessResult(process.exitValue(), Files.readString(out), Files.readString(err));
    }

    @Test
    void aClosedPipeIsNotAnError() throws Exception {
        ByteString large = ByteString.wrap("x".repeat(1 << 20).getBytes(UTF_8));
        try (FakeServer server = new FakeServer(r -> Optional.of(new Reply.Found(large, 1)))) {
            String get = program("") + " get k --endpoints " + server.endpoint();
            ProcessResult result =
                    shell("{ " + get + "; echo $? >" + quoted(folder) + "/code; } | head -c1");
            assertEquals("x", result.out());
            assertEquals("", result.err());
            assertEquals("141\n", Files.readString(folder.resolve("code")));
        }
    }

    @Test
    void numbersHaveAsciiDigitsInEveryLocale() throws Exception {
        String persian = "JAVA_TOOL_OPTIONS=-Duser.language=fa ";

        assertThat(shell(persian + program("") + " cluster remove 0").err()).contains("65535");
    }

    @Test
    void anInterruptExitsWith130() throws Exception {
        CountDownLatch requested = new CountDownLatch(1);
        CountDownLatch finished = new CountDownLatch(1);
        try (FakeServer server =
                new FakeServer(r -> {
                    requested.countDown();
                    awaitUninterrupted(finished);
                    return Optional.empty();
                })) {
            String get = program("") + " get k --timeout 60s --endpoints " + server.endpoint();
            Process process = Subprocess.builder(List.of("sh", "-c", "exec " + get)).start();
            assertTrue(requested.await(WAIT_SECONDS, TimeUnit.SECONDS), "no request arrived");
            shell("kill -INT " + process.pid());
            assertTrue(process.waitFor(WAIT_SECONDS, TimeUnit.SECONDS), "still running");
            assertEquals(130, process.exitValue());
            assertEquals("", new String(process.getErrorStream().readAllBytes(), UTF_8));
            finished.countDown();
        }
    }

    private static void awaitUninterrupted(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * A class that is missing from the AOT cache must be unpacked, parsed and verified at every
     * start. That would also be true of picocli's classes without the {@link ClassFileUpgrade}.
     */
    @Test
    void commonCommandsLoadTheirClassesFromTheAotCache() throws Exception {
        Path cache = folder.resolve("neuroctl.aot");
        ProcessResult training = shell(training(cache));
        assertEquals(0, training.code(), training.out() + training.err());
        try (TrainingNode node = new TrainingNode()) {
            Map<String, String> local = node.asLocalNode();
            for (String command : List.of("status", "site set ttl=1h")) {
                assertThat(classesOutside(cache, command, local)).as(command).isEmpty();
            }
            assertThat(classesOutside(cache, "get k", node.asRaftPort())).isEmpty();
            assertThat(classesOutside(cache, "get k", node.asRemoteNode())).isEmpty();
        }
    }

    /** Runs a command, and returns the classes that it has loaded from a jar or from the JDK. */
    private List<String> classesOutside(Path cache, String command, Map<String, String> variables)
            throws Exception {
        Path loaded = folder.resolve("loaded");
        StringBuilder script = new StringBuilder();
        variables.forEach((name, value) -> script.append(name + "=" + quoted(value) + " "));
        String log = "-Xlog:class+load:file=" + loaded + "::filecount=0";
        script.append(program("-XX:AOTCache=" + quoted(cache) + " " + quoted(log)));
        ProcessResult result = shell(script + " " + command + " --timeout 60s");
        assertEquals(0, result.code(), result.err());
        return Files.readAllLines(loaded).stream()
                .filter(line -> line.contains("source: file:") || line.contains("source: jrt:"))
                // The JVM does not cache the events of the JDK Flight Recorder.
                .filter(line -> !line.contains("] jdk.internal.event."))
                // The JDK copies a stack trace if the server closes before a client's TLS alert.
                .filter(line -> !line.contains("] java.lang.StackTraceElement"))
                .toList();
    }
}
