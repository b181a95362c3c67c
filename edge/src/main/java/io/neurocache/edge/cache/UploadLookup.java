package io.neurocache.edge.cache;

import io.neurocache.edge.catalog.ObjectCatalog;
import io.neurocache.edge.catalog.ObjectCatalog.Known;
import io.neurocache.edge.coherence.Cluster;
import io.neurocache.edge.environment.EdgeClock;
import io.neurocache.edge.exchange.Exchange;
import io.neurocache.edge.store.StagedPutResolver;
import io.neurocache.edge.store.StagedPuts;
import io.neurocache.edge.store.StoredHead;
import io.neurocache.edge.store.StoredObjects;
import io.neurocache.slab.Slab;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Finds out from the catalog whether a key that is not stored here has an upload. While a write of
 * the key is not confirmed, another node may still serve the old version, so the request waits.
 *
 * <p>Safe from any event loop; each exchange is handled on its own.
 */
public final class UploadLookup {
    /** The pauses between attempts double from 1 ms up to this. */
    static final Duration MAX_PAUSE = Duration.ofMillis(250);

    /** They take 14 s, which outlasts the lease of a node that has died. */
    private static final int MAX_ATTEMPTS = 64;

    /** They take less than a second. */
    private static final int MAX_UNLEASED_ATTEMPTS = 10;

    private final Slab slab;
    private final StagedPuts stagedPuts;
    private final StagedPutResolver resolver;
    private final Cluster cluster;
    private final ObjectCatalog catalog;
    private final EdgeClock clock;

    /** The result of a lookup. */
    sealed interface Result {
        /**
         * The current version was staged here, and may be served.
         *
         * @param handle with a reference for the receiver
         * @param seenIndex the applied log index before the lookup
         */
        record Here(long handle, StoredHead head, long seenIndex) implements Result {}

        /** The catalog names the nodes that have it. */
        record Listed() implements Result {}

        /** There is none. */
        record Absent() implements Result {}

        /** This node cannot tell yet. */
        record Undecided() implements Result {}

        /** The wait for a confirmation has timed out. */
        record Unconfirmed() implements Result {}
    }

    /** Creates a lookup. */
    public UploadLookup(
            StoredObjects objects,
            StagedPutResolver resolver,
            Cluster cluster,
            ObjectCatalog catalog,
            EdgeClock clock) {
        this.slab = objects.store().slab();
        this.stagedPuts = objects.stagedPuts();
        this.resolver = resolver;
        this.cluster = cluster;
        this.catalog = catalog;
        this.clock = clock;
    }

    /** Calls back on the exchange's event loop, unless the exchange is closed while it waits. */
    void find(Exchange exchange, CacheRequest request, Consumer<Result> done) {
        Lookup lookup = new Lookup(exchange, request, done);
        exchange.setListener(lookup);
        catalog.locate(
                List.of(request.key()), found -> exchange.execute(() -> lookup.located(found)));
    }

    /** Schedules another attempt after a pause. Returns false if there have been too many. */
    static boolean retry(Exchange exchange, Cluster cluster, int attempts, Runnable attempt) {
        if (attempts
                >= (cluster.isLeased(cluster.appliedIndex())
                        ? MAX_ATTEMPTS
                        : MAX_UNLEASED_ATTEMPTS)) {
            return false;
        }
        long millis = Math.min(MAX_PAUSE.toMillis(), 1L << Math.min(attempts, Integer.SIZE));
        var _ = exchange.eventLoop().schedule(attempt, millis, TimeUnit.MILLISECONDS);
        return true;
    }

    /** The lookup of one request. Confined to its event loop. */
    private final class Lookup implements Exchange.Listener {
        private final Exchange exchange;
        private final CacheRequest request;
        private final Consumer<Result> done;
        private final long seenIndex = cluster.appliedIndex();

        /** Held while waiting, so that further writes cannot starve the request. */
        private long handle = Slab.NONE;

        private boolean isClosed;

        Lookup(Exchange exchange, CacheRequest request, Consumer<Result> done) {
            this.exchange = exchange;
            this.request = request;
            this.done = done;
        }

        void located(List<Known> found) {
            if (isClosed) {
                return;
            }
            if (!found.isEmpty() && found.getFirst().isUpload(clock.millis())) {
                Known known = found.getFirst();
                handle = stagedPuts.acquire(known.key(), known.version());
                if (handle == Slab.NONE) {
                    done.accept(new Result.Listed());
                } else {
                    await(known.putIndex(), 0, () -> serve(known));
                }
            } else if (request.route() != null || request.peer() != null) {
                done.accept(new Result.Absent());
            } else if (cluster.isLeased(seenIndex)) {
                // A 404 must not precede a 200 of a node that has yet to apply a deletion.
                await(cluster.lastPurgeIndex(), 0, () -> done.accept(new Result.Absent()));
            } else {
                done.accept(new Result.Undecided());
            }
        }

        private void await(long index, int attempts, Runnable confirmed) {
            if (isClosed) {
                return;
            }
            if (resolver.isConfirmed(index)) {
                confirmed.run();
            } else if (!retry(
                    exchange, cluster, attempts, () -> await(index, attempts + 1, confirmed))) {
                release();
                done.accept(new Result.Unconfirmed());
            }
        }

        private void serve(Known known) {
            StoredHead head = StoredHead.read(slab.meta(handle));
            if (head == null) {
                release();
                done.accept(new Result.Listed());
                return;
            }
            resolver.publish(known);
            long taken = handle;
            handle = Slab.NONE;
            byte[] meta = head.withIndex(head.freshness(), known.putIndex());
            done.accept(new Result.Here(taken, StoredHead.of(meta), seenIndex));
        }

        private void release() {
            if (handle != Slab.NONE) {
                slab.release(handle);
                handle = Slab.NONE;
            }
        }

        @Override
        public void writable() {}

        @Override
        public void closed(boolean complete) {
            isClosed = true;
            release();
        }
    }
}
