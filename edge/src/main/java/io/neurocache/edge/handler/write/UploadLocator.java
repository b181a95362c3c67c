package io.neurocache.edge.handler.write;

import io.neurocache.edge.cache.UploadBackoff;
import io.neurocache.edge.cache.Uploads;
import io.neurocache.edge.cache.request.CacheRequest;
import io.neurocache.edge.cache.upstream.PeerSet;
import io.neurocache.edge.model.coherence.Cluster;
import io.neurocache.edge.model.coherence.ObjectCatalog;
import io.neurocache.edge.model.coherence.ObjectCatalog.Known;
import io.neurocache.edge.model.environment.EdgeContext;
import io.neurocache.edge.model.exchange.Exchange;
import io.neurocache.edge.store.ObjectRef;
import io.neurocache.edge.store.StagedPutResolver;
import io.neurocache.edge.store.StagedPuts;
import io.neurocache.edge.store.StoredHead;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds uploaded objects on behalf of the cache. It consults the cluster's {@linkplain
 * ObjectCatalog catalog}, which lists the nodes that hold each object, and the versions that are
 * staged (stored but not yet visible) on this node.
 *
 * <p>This class is thread-safe.
 */
public final class UploadLocator implements Uploads {
    /**
     * The maximum number of times that a request checks whether a write is confirmed. The checks
     * span 65 seconds, because they must outlast a dead node's lease (its time-limited permission
     * to serve). A lease can be configured to last up to a minute, and even the default 10-second
     * lease starts over if a new leader is elected before it expires.
     */
    private static final int MAX_CONFIRMATION_CHECKS = 268;

    private final Cluster cluster;
    private final ObjectCatalog catalog;

    private final StagedPuts stagedPuts;
    private final StagedPutResolver resolver;
    private final UploadBackoff backoff;
    private final Supplier<PeerSet> edges;

    /**
     * Creates a locator that uses {@code resolver} to confirm and publish the objects in {@code
     * stagedPuts}.
     */
    public UploadLocator(
            EdgeContext context,
            StagedPuts stagedPuts,
            StagedPutResolver resolver,
            Supplier<PeerSet> edges) {
        this.cluster = context.cluster();
        this.catalog = context.catalog();

        this.stagedPuts = stagedPuts;
        this.resolver = resolver;
        this.edges = edges;
        this.backoff = new UploadBackoff(cluster);
    }

    @Override
    public boolean isStaged(String key) {
        return stagedPuts.isStaged(key);
    }

    @Override
    public @Nullable ObjectRef openStaged(String key, long version) {
        return stagedPuts.acquire(key, version);
    }

    @Override
    public void locate(Exchange exchange, CacheRequest request, Consumer<Location> result) {
        Search search = new Search(exchange, request, result);
        exchange.setListener(search);
        catalog.locate(
                List.of(request.key()), found -> exchange.execute(() -> search.located(found)));
    }

    /**
     * Returns whether a request should wait for an object's holders. An expendable object counts as
     * absent while its holder is down, because build tools stop using a cache that returns errors.
     */
    private boolean isWorthFetching(Known known) {
        PeerSet all = edges.get();
        return known.isUpload()
                && (!known.isExpendable()
                        || known.holders().stream()
                                .anyMatch(holder ->
                                        holder == all.self() || all.canServe().test(holder)));
    }

    /**
     * The state of the search for one request. An instance is confined to the exchange's event
     * loop.
     */
    private final class Search implements Exchange.Listener {
        private final Exchange exchange;
        private final CacheRequest request;
        private final Consumer<Location> result;
        private final long seenIndex = cluster.appliedIndex();

        /**
         * The staged object, which is retained while waiting for confirmation so that a stream of
         * newer writes cannot starve the request.
         */
        private @Nullable ObjectRef staged;

        private boolean isClosed;

        Search(Exchange exchange, CacheRequest request, Consumer<Location> result) {

            this.exchange = exchange;
            this.request = request;
            this.result = result;
        }

        void located(List<Known> found) {
            if (isClosed) {
                return;
            }
            if (!found.isEmpty() && isWorthFetching(found.getFirst())) {
                listed(found.getFirst());
            } else if (request.route() != null || request.peer() != null) {
                // This node does not need to be certain that the object is absent, because the
                // origin or the requesting peer makes the final decision.
                result.accept(new Location.Absent());
            } else if (cluster.isLeased(seenIndex)) {
                // Wait until the latest purge is confirmed. Otherwise a client could receive a 404
                // here and then a 200 from a node that has not applied the deletion yet.
                await(cluster.lastPurgeIndex(), 0, Location.Absent::new);
            } else {
                result.accept(new Location.Partitioned());
            }
        }

        private void listed(Known known) {
            staged = stagedPuts.acquire(known.key(), known.version());
            if (staged == null) {
                result.accept(new Location.OnPeers());
            } else {
                await(known.putIndex(), 0, () -> takeStaged(known));
            }
        }

        /**
         * Waits until the log is confirmed up to {@code index}, and then reports the supplied
         * location.
         */
        private void await(long index, int checks, Supplier<Location> confirmed) {
            if (isClosed) {
                return;
            }
            Runnable again = () -> await(index, checks + 1, confirmed);
            if (resolver.isConfirmed(index)) {
                result.accept(confirmed.get());
            } else if (!backoff.schedule(
                    exchange.eventLoop(), checks, MAX_CONFIRMATION_CHECKS, again)) {
                releaseStaged();
                result.accept(new Location.Unconfirmed());
            }
        }

        /**
         * Hands the staged object to the request. The object is stamped with the index of its own
         * log entry so that only later purges apply to it.
         */
        private Location takeStaged(Known known) {
            try (ObjectRef object = Objects.requireNonNull(staged)) {
                staged = null;
                StoredHead head = object.head();
                if (known.putIndex() < head.asOfIndex()) {
                    // Do not use this copy, because the background sweep has found a later purge
                    // that may match it.
                    return new Location.OnPeers();
                }
                stagedPuts.markVisible(known.key(), known.version());
                resolver.publish(known);
                byte[] meta = head.withIndex(head.freshness(), known.putIndex());
                return new Location.Here(object.shareWith(StoredHead.of(meta)), seenIndex);
            }
        }

        private void releaseStaged() {
            if (staged != null) {
                staged.close();
                staged = null;
            }
        }

        @Override
        public void closed(boolean complete) {
            isClosed = true;
            releaseStaged();
        }
    }
}
