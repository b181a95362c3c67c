package io.neurocache.cluster.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.cluster.client.ClientConfig;
import io.neurocache.cluster.client.Endpoint;
import io.neurocache.cluster.client.RaftClient;
import io.neurocache.cluster.client.RaftClientException;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.raft.ByteString;
import java.io.ByteArrayOutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A client downloads a server's snapshot file byte for byte. */
@Tag("long")
class SnapshotDownloadIT {
    @TempDir Path folder;

    @Test
    void downloadsTheFileInChunks() throws Exception {
        try (Servers servers = Servers.started(folder, 1)) {
            servers.leader();
            var config =
                    new ClientConfig(
                            List.of(Endpoint.parse(servers.address(1))), Duration.ofSeconds(30));
            try (RaftClient client = new RaftClient(config)) {
                byte[] noise = new byte[900_000];
                for (int i = 0; i < 4; i++) {
                    new Random(i).nextBytes(noise);
                    client.put(ByteString.utf8("k" + i), ByteString.wrap(noise.clone()));
                }
                long index = client.snapshot();
                ByteArrayOutputStream read = new ByteArrayOutputStream();
                int pieces = 0;
                Reply.Piece piece;
                do {
                    piece = client.readSnapshot(index, read.size());
                    read.writeBytes(piece.data().array());
                    pieces++;
                } while (!piece.done());
                assertTrue(pieces > 2, pieces + " pieces");
                assertArrayEquals(Files.readAllBytes(file(servers)), read.toByteArray());

                RaftClientException gone =
                        assertThrows(
                                RaftClientException.class, () -> client.readSnapshot(index + 1, 0));
                assertEquals(RaftClientException.Reason.NOT_FOUND, gone.reason());
                assertThrows(
                        RaftClientException.class,
                        () -> client.readSnapshot(index, read.size() + 1L));
            }
        }
    }

    private static Path file(Servers servers) throws Exception {
        try (Stream<Path> files = Files.walk(servers.directory(1))) {
            return files.filter(file -> file.toString().endsWith(".snap"))
                    .findFirst()
                    .orElseThrow();
        }
    }

    /** Other servers may lag, or have been removed. */
    @Test
    void theLeaderTakesTheSnapshot() throws Exception {
        try (Servers servers = Servers.started(folder, 3)) {
            servers.put("k", "v");
            int follower = servers.follower();
            ClientConfig config =
                    new ClientConfig(
                            List.of(Endpoint.parse(servers.address(follower))),
                            Duration.ofSeconds(30));
            try (RaftClient client = new RaftClient(config)) {
                long index = client.snapshot();
                assertThat(client.readSnapshot(index, 0).data().length()).isPositive();
                Servers.await(
                        () -> servers.status(servers.leader()).snapshot() == index,
                        servers::states);
                assertEquals(0, servers.status(follower).snapshot());
            }
        }
    }
}
