package io.neurocache.raft.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.raft.auth.PortSecurity;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SlowStartTest {
    @Test
    @Tag("long")
    void aServerStartsAlthoughItsEventLoopTakesMinutes(@TempDir Path directory) throws IOException {
        Environment real = Environment.real();
        AtomicLong waitedSeconds = new AtomicLong();
        Environment starved =
                new Environment(
                        real.loops(),
                        real.sockets(),
                        real.ports(),
                        real.resolver(),
                        real.disk(),
                        real.workers(),
                        real.nanoClock(),
                        real.random(),
                        (future, seconds) ->
                                waitedSeconds.addAndGet(seconds) > 180
                                        && real.waiting().await(future, seconds));
        RaftServerConfig config =
                RaftServerConfig.of(
                        1,
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                        List.of(),
                        directory,
                        PortSecurity.NONE,
                        Duration.ZERO);

        try (RaftServer server = new RaftServer(config, starved, new OneValue())) {
            server.start(_ -> new Failures(new ArrayList<>()));

            assertThat(server.address().getPort()).isPositive();
        }
    }
}
