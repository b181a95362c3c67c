package io.neurocache.cluster.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.cluster.protocol.Consistency;
import io.neurocache.cluster.protocol.EdgeRequest;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.protocol.ServerRequest;
import io.neurocache.cluster.protocol.WriteId;
import io.neurocache.raft.ByteString;
import io.neurocache.testing.TestTimeouts;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A clean stop keeps the state machine, and the next start resumes it only if it matches the log.
 */
@Timeout(TestTimeouts.TEST_SECONDS)
@Tag("long")
class CleanStopIT {
    private static final int KEYS = 50;
    private static final WriteId FIRST = new WriteId("c1", 1);

    @TempDir Path directory;

    private Reply first = new Reply.Done();

    /** Writes keys, and a session whose value another client overwrites. */
    private void fill(Servers servers) throws IOException {
        servers.leader();
        try (Client client = servers.client(1)) {
            first = client.put("once", "1", FIRST);
            for (int i = 0; i < KEYS; i++) {
                client.put("k" + i, "v" + i);
            }
            client.put("once", "2");
        }
    }

    private void assertAllThere(Servers servers) throws IOException {
        servers.leader();
        assertEquals(List.of(), List.copyOf(servers.failures()));
        try (Client client = servers.client(1)) {
            assertEquals(
                    assertInstanceOf(Reply.Written.class, first).index(),
                    assertInstanceOf(Reply.Written.class, client.put("once", "1", FIRST)).index());
            assertFound("2", client.get("once"));
            for (int i = 0; i < KEYS; i++) {
                assertFound("v" + i, client.get("k" + i));
            }
        }
        Servers.await(
                () -> servers.status(1).keys() == KEYS + 1 && servers.status(1).sessions() == 1,
                servers::states);
    }

    private static void assertFound(String value, Reply reply) {
        assertEquals(
                ByteString.utf8(value),
                assertInstanceOf(Reply.Found.class, reply, reply::toString).value());
    }

    private static Path kept(Servers servers, String name) {
        return servers.directory(1).resolve("state").resolve(name);
    }

    @Test
    void stateIsResumedAfterACleanStop() throws IOException {
        try (Servers servers = Servers.started(directory, 1)) {
            fill(servers);
            servers.stop(1);
            assertTrue(Files.exists(kept(servers, "kept.tree")));
            servers.start(1);
            try (Client client = servers.client(1)) {
                assertFound("v1", client.get("k1", Consistency.STALE));
            }
            assertFalse(Files.exists(kept(servers, "kept.gz")));
            assertAllThere(servers);
        }
    }

    @Test
    void resumedStateSupportsSnapshotsAndAnotherStop() throws IOException {
        try (Servers servers = Servers.started(directory, 1)) {
            fill(servers);
            for (int i = 0; i < 3; i++) {
                servers.stop(1);
                servers.start(1);
                assertAllThere(servers);
                try (Client client = servers.client(1)) {
                    assertInstanceOf(
                            Reply.Written.class, client.call(new ServerRequest.Snapshot(9)));
                }
            }
        }
    }

    /** A new file could not be allocated on a full disk. */
    @Test
    void aRebuildUsesTheFileOfTheOldTable() throws IOException {
        try (Servers servers = Servers.started(directory, 1)) {
            fill(servers);
            Path link = Files.createLink(directory.resolve("link"), kept(servers, "kv-0.tree"));
            Path obstacle = Files.createDirectory(kept(servers, "kept.gz.tmp"));
            servers.stop(1);
            assertFalse(Files.exists(obstacle.resolveSibling("kept.gz")), "the stop kept nothing");
            servers.start(1);
            assertAllThere(servers);
            assertTrue(Files.isSameFile(link, kept(servers, "kv-0.tree")));
        }
    }

    @Test
    void stateIsNotResumedAfterACrash() throws IOException {
        Path copied = directory.resolve("copied");
        try (Servers servers = Servers.started(directory.resolve("first"), 1)) {
            fill(servers);
            servers.stop(1);
            servers.start(1);
            servers.put("more", "1");
            copy(servers.directory(1), copied.resolve("n1"));
        }
        try (Servers servers = new Servers(copied, 1)) {
            servers.start(1);
            servers.leader();
            try (Client client = servers.client(1)) {
                assertFound("1", client.get("more"));
            }
            // The status is updated only once per tick.
            Servers.await(() -> servers.status(1).keys() == KEYS + 2, servers::states);
        }
    }

    @ParameterizedTest
    @CsvSource({
        // file, fraction of the bytes that is left, whether a byte in the middle is wrong
        "kept.gz, 1.0, true",
        "kept.gz, 0.5, false",
        "kept.gz, 0.0, false",
        "kept.tree, 0.9, false",
        "kept.tree, 0.0, false"
    })
    void corruptFilesAreRebuilt(String name, double left, boolean isWrong) throws IOException {
        try (Servers servers = Servers.started(directory, 1)) {
            fill(servers);
            servers.stop(1);
            byte[] whole = Files.readAllBytes(kept(servers, name));
            byte[] damaged = Arrays.copyOf(whole, (int) (left * whole.length));
            if (isWrong) {
                damaged[damaged.length / 2] ^= 1;
            }
            Files.write(kept(servers, name), damaged);
            servers.start(1);
            assertAllThere(servers);
        }
    }

    @Test
    void valueCorruptedOnDiskIsNotServed() throws IOException {
        try (Servers servers = Servers.started(directory, 1)) {
            fill(servers);
            servers.stop(1);
            Path tree = kept(servers, "kept.tree");
            String bytes = Files.readString(tree, StandardCharsets.ISO_8859_1);
            assertThat(bytes).contains("v42");
            Files.writeString(tree, bytes.replace("v42", "v43"), StandardCharsets.ISO_8859_1);
            servers.start(1);
            assertAllThere(servers);
        }
    }

    /** The file's checksum is computed during the stop, so it cannot reveal earlier corruption. */
    @Test
    void purgeCorruptedBeforeTheStopDoesNotPreventTheNextStart() throws IOException {
        try (Servers servers = Servers.started(directory, 1)) {
            fill(servers);
            try (Client client = servers.client(1)) {
                List<ByteString> tags = List.of(ByteString.utf8("some-tag"));
                client.call(new EdgeRequest.Purge(9, EdgeRequest.Purge.Target.TAGS, tags, false));
            }
            Path tree = kept(servers, "kv-0.tree");
            try (RandomAccessFile file = new RandomAccessFile(tree.toFile(), "rw")) {
                file.seek(Files.readString(tree, StandardCharsets.ISO_8859_1).indexOf("some-tag"));
                file.write('t');
            }
            servers.stop(1);
            servers.start(1);
            assertAllThere(servers);
        }
    }

    @Test
    void stopSucceedsIfTheStateCannotBeKept() throws IOException {
        try (Servers servers = Servers.started(directory, 1)) {
            fill(servers);
            Files.createDirectory(kept(servers, "kept.gz.tmp"));
            servers.stop(1);
            assertFalse(Files.exists(kept(servers, "kept.gz")));
            servers.start(1);
            assertAllThere(servers);
        }
    }

    @Test
    void stateOfAnotherLogIsIgnored() throws IOException {
        Path other = directory.resolve("other");
        try (Servers servers = Servers.started(directory.resolve("first"), 1)) {
            fill(servers);
            servers.stop(1);
            copy(servers.directory(1).resolve("state"), other.resolve("n1").resolve("state"));
        }
        try (Servers servers = Servers.started(other, 1)) {
            servers.leader();
            assertEquals(0, servers.status(1).keys());
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        Files.createDirectories(to);
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Path copy = to.resolve(from.relativize(file));
                if (Files.isDirectory(file)) {
                    Files.createDirectories(copy);
                } else {
                    Files.copy(file, copy);
                }
            }
        }
    }
}
