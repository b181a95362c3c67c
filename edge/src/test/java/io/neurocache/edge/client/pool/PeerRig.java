package io.neurocache.edge.client.pool;

import io.netty.channel.EventLoop;
import io.netty.channel.ReflectiveChannelFactory;
import io.neurocache.edge.client.PeerAddress;
import io.neurocache.edge.client.PeerOptions;
import io.neurocache.edge.client.PeerTransport;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.server.IoThreads;
import io.neurocache.edge.testing.ClientOptions;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** A peer pool on its own event loop. This class is thread-safe. */
public final class PeerRig implements AutoCloseable {
    private static final long TIMEOUT_SECONDS = 60;

    final Semaphore freeSockets = new Semaphore(10_000);
    private final IoThreads threads;
    private final PeerPool pool;

    PeerRig(PeerOptions options, InstantSource clock, IoThreads.Transport transport) {
        threads = IoThreads.start(transport, 1);
        pool =
                new PeerPool(
                        threads.group(),
                        new PeerSockets(
                                new ReflectiveChannelFactory<>(threads.datagramChannel()),
                                new ReflectiveChannelFactory<>(threads.clientChannel()),
                                freeSockets),
                        options,
                        clock);
    }

    static PeerRig usual() {
        return with(patient());
    }

    static PeerRig over(PeerTransport transport) {
        return over(transport, patient());
    }

    static PeerRig over(PeerTransport transport, PeerOptions options) {
        return with(options.withTransport(transport));
    }

    static PeerRig with(PeerOptions options) {
        return new PeerRig(options, InstantSource.system(), IoThreads.Transport.BEST);
    }

    /**
     * Returns generous timeouts for busy machines. The silence timeout stays short, because a
     * client that misses a closing peer's last packet has to wait for it to expire.
     */
    static PeerOptions patient() {
        Duration wait = Duration.ofSeconds(60);
        Duration silence = Duration.ofSeconds(5);
        return ClientOptions.with(
                PeerOptions.defaults(),
                new ClientOptions.Times(wait, wait, wait, wait, silence, wait));
    }

    public static RequestHead get(String target, String... fields) {
        return new RequestHead("GET", "http", "site.example", target, Fields.of(fields));
    }

    PeerPool pool() {
        return pool;
    }

    EventLoop loop() {
        return threads.group().next();
    }

    /** Creates a call that is not started yet. */
    PeerFetch fetch(PeerAddress from) {
        return new PeerFetch(this, from);
    }

    /** Waits for a condition; fails with this text after a timeout. */
    static void await(String what, BooleanSupplier holds) {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
        while (!holds.getAsBoolean()) {
            if (System.nanoTime() - deadline > 0) {
                throw new AssertionError("not within " + TIMEOUT_SECONDS + " s: " + what);
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(2));
        }
    }

    @Override
    public void close() {
        pool.close();
        threads.close();
    }
}
