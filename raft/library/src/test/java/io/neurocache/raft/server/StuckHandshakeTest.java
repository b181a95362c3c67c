package io.neurocache.raft.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.base.Heartbeat;
import io.neurocache.raft.auth.ClusterTls;
import io.neurocache.raft.auth.PortSecurity;
import io.neurocache.raft.auth.SharedSecret;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class StuckHandshakeTest {
    private final SharedSecret secret = SharedSecret.of(List.of("0123456789abcdef".repeat(2)));
    private final CompletableFuture<Boolean> stuck = new CompletableFuture<>();
    private final CompletableFuture<Boolean> released = new CompletableFuture<>();

    @Test
    void aHandshakeThatNeverFinishesStallsAHeartbeat(@TempDir Path directory) throws Exception {
        InetAddress host = InetAddress.getLoopbackAddress();
        var security = new PortSecurity(secret, ClusterTls.ofNode(secret, this::blockHandshakes));
        var config =
                RaftServerConfig.of(
                        1,
                        new InetSocketAddress(host, 0),
                        List.of(),
                        directory,
                        security,
                        Duration.ZERO);
        ClusterTls operator = ClusterTls.ofOperator(secret, InstantSource.system());

        try (RaftServer server = new RaftServer(config, Environment.real(), new OneValue())) {
            server.start(_ -> new Failures(new ArrayList<>()));
            assertThat(threadsStalledAfterAMinute(server)).isEmpty();

            try (Socket plain = new Socket(host, server.address().getPort());
                    SSLSocket client = operator.clientSocket(plain, "localhost")) {
                client.startHandshake();
                stuck.get(1, TimeUnit.MINUTES);

                assertThat(threadsStalledAfterAMinute(server)).containsExactly("raft-tls");
            } finally {
                released.complete(true);
            }
        }
    }

    /** A clock that hangs when the server checks whether a client's certificate has expired. */
    private Instant blockHandshakes() {
        if (Thread.currentThread().getName().endsWith("-tls")) {
            stuck.complete(true);
            released.join();
        }
        return Instant.now();
    }

    private static List<String> threadsStalledAfterAMinute(RaftServer server) {
        for (int second = 0; second < 60; second++) {
            server.workerHeartbeats().forEach(Heartbeat::check);
        }
        return server.workerHeartbeats().stream()
                .filter(Heartbeat::isStalled)
                .map(Heartbeat::name)
                .toList();
    }
}
