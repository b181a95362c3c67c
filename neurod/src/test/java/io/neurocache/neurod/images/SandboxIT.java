package io.neurocache.neurod.images;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.testing.TestTimeouts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Checks what a real process can still do in the {@link Sandbox}. */
@EnabledOnOs(
        value = OS.LINUX,
        architectures = {"amd64", "aarch64"})
class SandboxIT {
    private static final String REFUSED = "38";

    /**
     * A system call and its first argument. Without the filter, none would fail with ENOSYS, and
     * none would affect another process.
     */
    private record Call(String name, int amd64, int aarch64, long argument) {
        String text() {
            return (System.getProperty("os.arch").equals("amd64") ? amd64 : aarch64) + ":" + argument;
        }
    }

    private static final List<Call> FORBIDDEN =
            List.of(
                    new Call("openat", 257, 56, 0),
                    new Call("openat2", 437, 437, 0),
                    new Call("unlinkat", 263, 35, 0),
                    new Call("socket", 41, 198, 0),
                    new Call("execve", 59, 221, 0),
                    new Call("clone with CLONE_SIGHAND but no thread", 56, 220, 0x800),
                    new Call("clone with a namespace", 56, 220, 0x10010000),
                    new Call("clone3", 435, 435, 0),
                    new Call("kill with signal 0", 62, 129, 0),
                    new Call("tgkill", 234, 131, 0),
                    new Call("ptrace", 101, 117, -1),
                    new Call("process_vm_readv", 310, 270, 0),
                    new Call("pidfd_open", 434, 434, 0),
                    new Call("io_uring_setup", 425, 425, 0),
                    new Call("ioctl", 16, 29, -1),
                    new Call("prlimit64", 302, 261, 0),
                    new Call("prctl", 157, 167, 0),
                    new Call("write to another descriptor", 1, 64, 3),
                    new Call("getpid of x32", 0x40000027, 0x40000027, 0));

    @Test
    void processIsConfinedAndEndsWithTheThreadThatStartedIt() throws Exception {
        String calls =
                Stream.concat(Stream.of(new Call("getpid", 39, 172, 0)), FORBIDDEN.stream())
                        .map(Call::text)
                        .collect(Collectors.joining(","));
        List<String> command = ConverterProcess.command(SandboxProbe.class, calls);
        Process probe;
        try (ExecutorService parent = Executors.newSingleThreadExecutor()) {
            probe = parent.submit(new ProcessBuilder(command).redirectErrorStream(true)::start).get();

            List<String> errors = List.of(probe.inputReader().readLine().split(" "));

            assertThat(errors).hasSize(FORBIDDEN.size() + 1).startsWith("0");
            for (int i = 0; i < FORBIDDEN.size(); i++) {
                assertThat(errors.get(i + 1)).as(FORBIDDEN.get(i).name()).isEqualTo(REFUSED);
            }
            assertLimited(Path.of("/proc/" + probe.pid()));
        }
        assertThat(probe.waitFor(TestTimeouts.WAIT)).isTrue();
    }

    private static void assertLimited(Path process) throws IOException {
        assertThat(Files.readString(process.resolve("limits")))
                .containsPattern("Max cpu time +60 +60 ")
                .containsPattern("Max core file size +0 +0 ")
                .containsPattern("Max address space +\\d{10} ");
        assertThat(Files.readString(process.resolve("oom_score_adj"))).isEqualTo("1000\n");
        for (Path thread : list(process.resolve("task"))) {
            assertThat(Files.readString(thread.resolve("status"))).contains("Seccomp:\t2");
        }
        for (Path descriptor : list(process.resolve("fd"))) {
            assertThat(Files.readSymbolicLink(descriptor).toString())
                    .matches("pipe:.*|.*/lib/modules|.*\\.jar");
        }
    }

    private static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.toList();
        }
    }
}
