package io.neurocache.edge.store;

import io.netty.channel.EventLoop;
import io.neurocache.edge.environment.EdgeEnvironment;
import io.neurocache.edge.environment.Worker;
import io.neurocache.edge.insight.EdgeCounters;
import io.neurocache.slab.Slab;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;

/**
 * Verifies the checksums of an object before it is served for the first time since the slab was
 * opened, and occasionally after that. Small objects are verified on the event loop; large ones
 * would block it, so a separate thread reads them.
 *
 * <p>Safe from any event loop.
 */
public final class Verifier implements AutoCloseable {
    /** Objects up to this size are verified on the event loop, which takes some 10 µs. */
    private static final long INLINE_BYTES = 128 * 1024;

    /** Large objects that can wait for the thread. Others are verified by the caller. */
    private static final int MAX_WAITING = 256;

    private final Slab slab;
    private final EdgeCounters counters;
    private final Worker worker;
    private final Semaphore places = new Semaphore(MAX_WAITING);

    public Verifier(Slab slab, EdgeCounters counters, EdgeEnvironment environment) {
        this.slab = slab;
        this.counters = counters;
        this.worker = environment.worker("edge-verify");
    }

    /**
     * Verifies an object that is due ({@link Slab#needsVerification}).
     *
     * @param handle with a reference that remains the caller's
     * @param next called on the event loop, if possible before this returns, with whether the
     *     object is valid. An invalid one has been removed
     */
    public void check(long handle, EventLoop loop, Consumer<Boolean> next) {
        if (slab.bodyLength(handle) <= INLINE_BYTES || !places.tryAcquire()) {
            next.accept(verify(handle));
        } else {
            worker.execute(() -> {
                places.release();
                boolean sound = verify(handle);
                loop.execute(() -> next.accept(sound));
            });
        }
    }

    private boolean verify(long handle) {
        boolean sound = slab.verify(handle);
        if (!sound) {
            counters.corrupted.increment();
        }
        return sound;
    }

    @Override
    public void close() {
        worker.close();
    }
}
