package io.neurocache.edge.write;

import io.neurocache.edge.cache.SyntheticResponses;
import io.neurocache.edge.coherence.Cluster;
import io.neurocache.edge.coherence.Purge;
import io.neurocache.edge.config.Limit;
import io.neurocache.edge.config.NameParser;
import io.neurocache.edge.environment.EdgeClock;
import io.neurocache.edge.environment.EdgeContext;
import io.neurocache.edge.environment.EdgeEnvironment;
import io.neurocache.edge.exchange.BodyAggregator;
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
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Handles requests that change the cache: PUT, DELETE and purges. The caller has checked that the
 * client may do that.
 */
public final class ObjectApi {
    /** The maximum length of the body of a purge. */
    static final int MAX_PURGE_BYTES = 1024 * 1024;

    /** The log takes no longer name. */
    private static final int MAX_NAME_CHARS = 16 << 10;

    /** Limits the work on the event loop: a path becomes a name for each host and port. */
    private static final int MAX_COMPLETED_CHARS = 2 * MAX_PURGE_BYTES;

    private static final int NAME_OVERHEAD_CHARS = 64;

    // The parts that the other classes of this package work with.
    final ResponseStore store;
    final Variants variants;
    final StagedPuts stagedPuts;
    final StagedPutResolver resolver;
    final UpstreamSelector upstreams;
    final KeyLocks keyLocks;
    final Cluster cluster;
    final ClusterCommands commands;
    final SyntheticResponses responses;
    final CacheObserver observer;
    final EdgeCounters counters;
    final EdgeEnvironment environment;
    final EdgeClock clock;

    /** The maximum length of an object. */
    final long maxBodyBytes;

    final Supplier<NameParser> names;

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
        this.store = objects.store();
        this.variants = objects.variants();
        this.stagedPuts = objects.stagedPuts();
        this.resolver = resolver;
        this.upstreams = upstreams;
        this.keyLocks = new KeyLocks(context.limits().getInt(Limit.MAX_WAITERS));
        this.cluster = context.cluster();
        this.commands = new ClusterCommands(context, () -> names.get().routes(), responses);
        this.responses = responses;
        this.observer = context.observer();
        this.counters = context.counters();
        this.environment = context.environment();
        this.clock = context.clock();
        this.maxBodyBytes = Math.min(store.maxBodyBytes(), context.limits().get(Limit.MAX_BODY));
        this.names = names;
    }

    /** Handles {@code PUT /cache/{key}}. */
    public void put(Exchange exchange, String key) {
        PutHandler.start(this, exchange, key);
    }

    /** Handles a peer's request to copy, publish or drop an upload. */
    public void hold(Exchange exchange, String key, UploadStep step) {
        new UploadCopies(this, exchange.eventLoop(), key, step.version()).handle(exchange, step);
    }

    /**
     * Handles {@code DELETE /cache/{key}}, at once or after other writes of the key. When the
     * client gets 204 or 404, no edge serves the object anymore.
     */
    public void delete(Exchange exchange, String key) {
        WritePreconditions condition = new WritePreconditions(this, exchange, key);
        Runnable locked =
                () -> {
                    if (condition.holds()) {
                        commands.delete(exchange, key, outcome -> deleted(exchange, key, outcome));
                    } else {
                        keyLocks.unlock(key);
                        responses.preconditionFailed(exchange);
                    }
                };
        if (!keyLocks.lock(key, condition.lockMode(), exchange::execute, locked)) {
            responses.overloaded(exchange);
        }
    }

    private void deleted(Exchange exchange, String key, Cluster.Outcome outcome) {
        keyLocks.unlock(key);
        Consumer<Cluster.Outcome.Done> confirmed =
                done -> {
                    if (done.isFound()) {
                        responses.empty(exchange, 204, Fields.EMPTY);
                    } else {
                        responses.text(exchange, 404, "No such object is cached.");
                    }
                };
        commands.respond(exchange, outcome, confirmed);
    }

    /**
     * Handles {@code POST /purge}. When the client gets 200, no edge serves the purged objects
     * anymore.
     */
    public void purge(Exchange exchange) {
        if (!exchange.request().method().equals("POST")) {
            responses.text(exchange, 405, "Use POST.", Fields.of("Allow", "POST"));
            return;
        }
        String tooLarge = "The body is larger than the limit of " + MAX_PURGE_BYTES + " bytes.";
        BodyAggregator.collect(
                exchange,
                MAX_PURGE_BYTES,
                body -> purge(exchange, body),
                () -> responses.text(exchange, 413, tooLarge));
    }

    private void purge(Exchange exchange, byte[] body) {
        PurgeBody purge;
        try {
            purge = PurgeBody.read(body);
        } catch (IllegalArgumentException e) {
            responses.text(exchange, 400, String.valueOf(e.getMessage()));
            return;
        }
        purge(exchange, purge);
    }

    private void purge(Exchange exchange, PurgeBody purge) {
        NameParser parser = this.names.get();
        List<String> names = new ArrayList<>();
        long chars = 0;
        for (String name : purge.names()) {
            try {
                for (String completed :
                        switch (purge.target()) {
                            case KEYS -> parser.parse(name);
                            case PREFIX -> parser.parsePrefix(name);
                            case TAGS, ALL -> List.of(name);
                        }) {
                    chars += NAME_OVERHEAD_CHARS + completed.length();
                    if (completed.length() > MAX_NAME_CHARS || chars > MAX_COMPLETED_CHARS) {
                        responses.text(
                                exchange, 413, "Nothing was purged: send fewer or shorter names.");
                        return;
                    }
                    names.add(completed);
                }
            } catch (IllegalArgumentException e) {
                String text =
                        "Nothing was purged, because of \""
                                + PurgeBody.printable(name)
                                + "\": "
                                + e.getMessage()
                                + ".";
                responses.text(exchange, 400, text);
                return;
            }
        }
        // Edges only look for the objects of keys, so other purges cannot report a find.
        boolean isOfKeys = purge.target() == Purge.Target.KEYS;
        Consumer<Cluster.Outcome.Done> confirmed =
                done ->
                        responses.json(
                                exchange,
                                200,
                                new PurgeReply(done.index(), isOfKeys ? done.isFound() : null, null)
                                        .toJson(),
                                Fields.EMPTY);

        commands.purge(
                exchange,
                purge.target(),
                names,
                purge.isSoft(),
                outcome -> commands.respond(exchange, outcome, confirmed));
    }

    /** Handles {@code GET /purge/{index}}. */
    public void purgeStatus(Exchange exchange, String index) {
        if (!exchange.request().isRead()) {
            responses.text(exchange, 405, "Use GET.", Fields.of("Allow", "GET, HEAD"));
        } else if (!index.matches("[1-9][0-9]{0,17}")) {
            responses.text(exchange, 404, "Use /purge/{index}, with the index of a purge.");
        } else {
            commands.respondStatus(exchange, Long.parseLong(index));
        }
    }
}
