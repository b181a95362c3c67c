package io.neurocache.edge.write;

import io.neurocache.edge.cache.SyntheticResponses;
import io.neurocache.edge.coherence.Cluster;
import io.neurocache.edge.config.Limits;
import io.neurocache.edge.config.NameParser;
import io.neurocache.edge.context.EdgeContext;
import io.neurocache.edge.environment.EdgeClock;
import io.neurocache.edge.environment.EdgeEnvironment;
import io.neurocache.edge.exchange.Exchange;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.UploadStep;
import io.neurocache.edge.insight.CacheObserver;
import io.neurocache.edge.insight.EdgeCounters;
import io.neurocache.edge.store.ResponseStore;
import io.neurocache.edge.store.StagedPutResolver;
import io.neurocache.edge.store.StagedPuts;
import io.neurocache.edge.store.StoredObjects;
import io.neurocache.edge.store.Variants;
import io.neurocache.edge.upstream.UpstreamSelector;
import java.util.function.Supplier;

/**
 * Handles requests that change the cache: PUT, DELETE and purges. The caller has checked that the
 * client may do that.
 *
 * <p>Safe from any event loop; each exchange is handled on its own.
 */
public final class ObjectApi {
    private final Shared shared;

    /**
     * The parts that all these requests use.
     *
     * @param maxBodyBytes the maximum length of an object
     */
    record Shared(
            ResponseStore store,
            Variants variants,
            StagedPuts stagedPuts,
            StagedPutResolver resolver,
            UpstreamSelector upstreams,
            KeyLocks keyLocks,
            Cluster cluster,
            ClusterCommands commands,
            Supplier<NameParser> names,
            SyntheticResponses responses,
            CacheObserver observer,
            EdgeCounters counters,
            long maxBodyBytes,
            EdgeEnvironment environment) {
        EdgeClock clock() {
            return environment.clock();
        }
    }

    /**
     * Creates the API for the objects of this edge.
     *
     * @param names returns the parser for the active routes, which know the keys of a URL
     */
    public ObjectApi(
            EdgeContext context,
            StoredObjects objects,
            StagedPutResolver resolver,
            UpstreamSelector upstreams,
            Supplier<NameParser> names,
            SyntheticResponses responses) {
        Limits limits = context.limits();
        this.shared =
                new Shared(
                        objects.store(),
                        objects.variants(),
                        objects.stagedPuts(),
                        resolver,
                        upstreams,
                        new KeyLocks(limits.maxWaiters()),
                        context.cluster(),
                        new ClusterCommands(
                                context.cluster(),
                                context.catalog(),
                                () -> names.get().routes(),
                                responses,
                                context.clock()),
                        names,
                        responses,
                        context.observer(),
                        context.counters(),
                        Math.min(objects.store().maxBodyBytes(), limits.maxBodyBytes()),
                        context.environment());
    }

    /** Handles {@code PUT /cache/{key}}. */
    public void put(Exchange exchange, String key) {
        PutHandler.start(shared, exchange, key);
    }

    /** Handles a peer's request to copy, publish or drop an upload. */
    public void hold(Exchange exchange, String key, UploadStep step) {
        new UploadCopies(shared, exchange.eventLoop(), key, step.version()).handle(exchange, step);
    }

    /** Handles {@code DELETE /cache/{key}}. */
    public void delete(Exchange exchange, String key) {
        DeleteHandler.start(shared, exchange, key);
    }

    /** Handles {@code POST /purge}. */
    public void purge(Exchange exchange) {
        PurgeHandler.start(shared, exchange);
    }

    /** Handles {@code GET /purge/{index}}. */
    public void purgeStatus(Exchange exchange, String index) {
        if (!exchange.request().isRead()) {
            shared.responses().text(exchange, 405, "Use GET.", Fields.of("Allow", "GET, HEAD"));
        } else if (!index.matches("[1-9][0-9]{0,17}")) {
            shared.responses()
                    .text(exchange, 404, "Use /purge/{index}, with the index of a purge.");
        } else {
            shared.commands().respondStatus(exchange, Long.parseLong(index));
        }
    }

    /** Handles the methods PURGE and BAN. */
    public void purgePage(Exchange exchange) {
        PurgeMethod.start(shared, exchange);
    }
}
