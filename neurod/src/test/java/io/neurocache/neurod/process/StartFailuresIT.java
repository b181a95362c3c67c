package io.neurocache.neurod.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.neurocache.testing.TestTimeouts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A failed start prints an error and a hint and returns the right exit code. */
@Tag("long")
class StartFailuresIT {
    @TempDir Path folder;

    /** Runs the program until it exits. */
    private static void expect(int exitCode, List<String> errors, String... options)
            throws Exception {
        try (NeurodProcess node = NeurodProcess.launch(options)) {
            int actual = node.exitCode();
            System.out.println(node.log());
            assertEquals(exitCode, actual, node.log());
            List<String> found =
                    node.log().lines().filter(line -> line.startsWith("error: ")).toList();
            assertEquals(errors.size(), found.size(), node.log());
            for (int i = 0; i < errors.size(); i++) {
                assertThat(found.get(i)).contains(errors.get(i));
            }
            assertEquals(1, node.log().lines().filter(line -> line.startsWith("hint: ")).count());
            assertThat(node.log()).doesNotContain("\tat ");
        }
    }

    private static String[] options(Path data, String... more) {
        List<String> all = new ArrayList<>(List.of("--data-dir", data.toString()));
        List<String> given = List.of(more);
        all.addAll(given);
        if (!given.contains("--edge-listen")) {
            all.addAll(List.of("--edge-listen", "127.0.0.1:0"));
        }
        if (!given.contains("--raft-listen")) {
            all.addAll(List.of("--raft-listen", "127.0.0.1:0"));
        }
        if (!given.contains("--slab-size")) {
            all.addAll(List.of("--slab-size", "16m"));
        }
        return all.toArray(String[]::new);
    }

    @Test
    void reportsInvalidKeysAndValuesWithTheirPositions() throws Exception {
        Path file =
                Files.writeString(
                        folder.resolve("origins.yaml"),
                        """
                        origins:
                          - pattern: "**"
                            orgin: "http://127.0.0.1:9000"
                          - pattern: "[a"
                            origin: "ftp://127.0.0.1"
                            default-ttl: soon
                        """);
        List<String> errors =
                List.of(
                        file + ":3:5: unknown key \"orgin\"",
                        file + ":4:14: ",
                        file + ":5:13: ",
                        file + ":6:18: ");
        expect(2, errors, options(folder.resolve("data"), "--origins", file.toString()));
        assertFalse(Files.exists(folder.resolve("data")), "a failed start created files");
    }

    @Test
    void reportsAPortInUse() throws Exception {
        try (ServerSocket other = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"))) {
            String address = "127.0.0.1:" + other.getLocalPort();
            expect(
                    1,
                    List.of("cannot listen on " + address + ": address already in use"),
                    options(folder.resolve("data"), "--edge-listen", address));
        }
    }

    @Test
    void reportsARaftPortInUse() throws Exception {
        try (ServerSocket other = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"))) {
            String address = "127.0.0.1:" + other.getLocalPort();
            expect(
                    1,
                    List.of("cannot listen on " + address + ": address already in use"),
                    options(folder.resolve("data"), "--raft-listen", address));
        }
    }

    @Test
    void rejectsAnUnprotectedRaftPortBeforeCreatingFiles() throws Exception {
        Path nodes =
                Files.writeString(folder.resolve("nodes.yaml"), "{ 1: 'a:7000', 2: 'b:7000' }");
        expect(
                2,
                List.of("is not a loopback address"),
                options(
                        folder.resolve("data"),
                        "--id",
                        "1",
                        "--config",
                        nodes.toString(),
                        "--raft-listen",
                        "0.0.0.0:7000"));
        assertFalse(Files.exists(folder.resolve("data")), "a failed start created files");
    }

    @Test
    void rejectsADataDirectoryBelowAFile() throws Exception {
        Path file = Files.writeString(folder.resolve("file"), "mine");
        Path below = file.resolve("data");
        expect(1, List.of("cannot use the data directory " + below), options(below));
        assertEquals("mine", Files.readString(file));
    }

    @Test
    void rejectsADataDirectoryWithoutPermissions() throws Exception {
        Path data = Files.createDirectory(folder.resolve("data"));
        assumeMounted(data, "-o", "size=1m,ro,mode=700");
        try {
            expect(1, List.of("cannot use the data directory " + data), options(data));
        } finally {
            unmount(data);
        }
    }

    @Test
    void rejectsADataDirectoryOfAnotherVersion() throws Exception {
        Path data = Files.createDirectory(folder.resolve("data"));
        Files.writeString(data.resolve("VERSION"), "neurocache-data 99\n");
        expect(1, List.of("the data directory " + data + " has cluster version 99"), options(data));
    }

    @Test
    void rejectsADataDirectoryInUse() throws Exception {
        Path data = folder.resolve("data");
        try (NeurodProcess owner = NeurodProcess.start(data, "--slab-size", "16m")) {
            expect(1, List.of(data.toString()), options(data));
            assertEquals(200, owner.get("/health").statusCode());
        }
    }

    @Test
    void reportsTheSpaceThatIsMissingOnAFullDisk() throws Exception {
        Path data = Files.createDirectory(folder.resolve("data"));
        assumeMounted(data, "-o", "size=256m,mode=700");
        try {
            String wanted = "needs " + (512 << 20) + " bytes, but only 2";
            expect(1, List.of(wanted), options(data, "--slab-size", "512m"));
            // A smaller slab then starts in the same directory.
            try (NeurodProcess node = NeurodProcess.start(data, "--slab-size", "8m")) {
                assertEquals(200, node.get("/health").statusCode());
            }
        } finally {
            unmount(data);
        }
    }

    static void assumeMounted(Path at, String... options) throws Exception {
        String[] command = {"mount", "-t", "tmpfs"};
        String[] all = Arrays.copyOf(command, command.length + options.length + 2);
        System.arraycopy(options, 0, all, command.length, options.length);
        all[all.length - 2] = "tmpfs";
        all[all.length - 1] = at.toString();
        boolean mounted = run(all);
        if (!mounted) {
            System.out.println("skipped: mounting a file system is not allowed here");
        }
        assumeTrue(mounted, "mounting a file system is not allowed here");
    }

    static void unmount(Path at) throws Exception {
        assertTrue(run("umount", "-l", at.toString()), "cannot unmount " + at);
    }

    static boolean run(String... command) throws IOException, InterruptedException {
        Process process;
        try {
            process =
                    new ProcessBuilder(command)
                            .redirectErrorStream(true)
                            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                            .start();
        } catch (IOException absent) {
            System.out.println("cannot run: " + absent.getMessage());
            return false;
        }
        return process.waitFor(TestTimeouts.SECONDS, TimeUnit.SECONDS) && process.exitValue() == 0;
    }
}
