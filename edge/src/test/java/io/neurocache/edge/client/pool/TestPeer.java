package io.neurocache.edge.client.pool;

import io.neurocache.edge.client.PeerAddress;
import io.neurocache.edge.http.address.HostPort;
import io.neurocache.edge.server.HttpServer;
import io.neurocache.edge.server.IoThreads;
import io.neurocache.edge.server.TestIdentity;
import io.neurocache.edge.testing.TestOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/** A peer: a server on a free port with a {@link PeerSite}. */
final class TestPeer implements AutoCloseable {
    final PeerSite site = new PeerSite();
    final IoThreads threads = IoThreads.start(IoThreads.Transport.BEST, 1);
    final HttpServer server;
    private final CompletableFuture<Void> thawed = new CompletableFuture<>();

    TestPeer() {
        this(0, UnaryOperator.identity());
    }

    TestPeer(int port, UnaryOperator<TestOptions> change) {
        HostPort any = new HostPort("127.0.0.1", port);
        TestOptions options = TestOptions.on(any).withIdentity(TestIdentity.shared().certificate());
        try {
            server = HttpServer.start(change.apply(options).build(), threads, site);
        } catch (IOException e) {
            threads.close();
            throw new UncheckedIOException(e);
        }
    }

    int port() {
        return server.address().getPort();
    }

    PeerAddress address() {
        return new PeerAddress(
                "127.0.0.1", port(), Set.of(TestIdentity.shared().certificate().fingerprint()));
    }

    /**
     * Blocks the peer's event loop. As after SIGSTOP, the kernel still accepts connections and
     * data.
     */
    void freeze() {
        threads.group().execute(thawed::join);
    }

    void thaw() {
        thawed.complete(null);
    }

    @Override
    public void close() {
        thaw();
        server.close();
        threads.close();
    }
}
