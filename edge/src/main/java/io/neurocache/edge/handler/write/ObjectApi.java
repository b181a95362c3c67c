package io.neurocache.edge.handler.write;

import io.netty.channel.EventLoop;
import io.neurocache.edge.cache.purging.Invalidator;
import io.neurocache.edge.cache.upstream.UpstreamSelector;
import io.neurocache.edge.handler.access.ChosenSite;
import io.neurocache.edge.handler.access.SiteGrant;
import io.neurocache.edge.handler.access.SocketOwners;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.UploadStep;
import io.neurocache.edge.http.rules.CacheGroups;
import io.neurocache.edge.http.rules.CacheKey;
import io.neurocache.edge.http.rules.CacheTag;
import io.neurocache.edge.model.coherence.Cluster;
import io.neurocache.edge.model.coherence.Cluster.Outcome;
import io.neurocache.edge.model.coherence.Cluster.Outcome.Committed;
import io.neurocache.edge.model.coherence.Purge;
import io.neurocache.edge.model.coherence.Purge.Target;
import io.neurocache.edge.model.config.NameParser;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.config.StaticSite;
import io.neurocache.edge.model.environment.EdgeContext;
import io.neurocache.edge.model.exchange.BodyAggregator;
import io.neurocache.edge.model.exchange.Exchange;
import io.neurocache.edge.model.exchange.SyntheticResponses;
import io.neurocache.edge.model.insight.CacheObserver;
import io.neurocache.edge.store.ResponseStore;
import io.neurocache.edge.store.StagedPutResolver;
import io.neurocache.edge.store.StagedPuts;
import io.neurocache.edge.store.StoredObjects;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Handles the requests that modify the cache: PUT, DELETE and purges. The caller must have
 * authorized the request already.
 *
 * <p>One instance is shared by all event loops. Call each method on the event loop of its exchange.
 */
public final class ObjectApi {
    static final int MAX_PURGE_BYTES = 1024 * 1024;

    /** The maximum length of a purge target in the Raft log. */
    private static final int MAX_NAME_CHARS = 16 << 10;

    /**
     * The maximum total length of a purge's names after expansion. The limit bounds the work on the
     * event loop, because a single path expands to a name for every host and port.
     */
    private static final int MAX_COMPLETED_CHARS = 2 * MAX_PURGE_BYTES;

    private static final int NAME_OVERHEAD_CHARS = 64;

    private static final long SWEEP_CHECK_MILLIS = 100;
    private static final int MAX_SWEEP_CHECKS = 100;

    private final Cluster cluster;
    private final CacheObserver observer;
    private final Invalidator invalidator;
    private final Supplier<NameParser> names;
    private final SyntheticResponses responses;
    private final SocketOwners writers;
    private final WriteGate gate;
    private final WriteReplies replies;
    private final UploadCopies.Factory copies;
    private final PutHandler.Factory puts;
    private final long maxBodyBytes;

    /**
     * Creates the API and the components that it delegates to.
     *
     * @param names supplies a parser for the active routes, which determine a URL's cache keys
     */
    public ObjectApi(
            EdgeContext context,
            StoredObjects objects,
            StagedPutResolver resolver,
            UpstreamSelector upstreams,
            Invalidator invalidator,
            Supplier<NameParser> names,
            SyntheticResponses responses) {
        this.cluster = context.cluster();
        this.observer = context.observer();
        this.invalidator = invalidator;
        this.names = names;
        this.responses = responses;
        this.maxBodyBytes = objects.store().maxBodyBytes(context.limits());
        this.writers = new SocketOwners(context.environment());
        this.gate = new WriteGate(context, objects, upstreams, responses);
        this.replies = new WriteReplies(context, names, responses);

        ResponseStore store = objects.store();
        StagedPuts staged = objects.stagedPuts();
        this.copies =
                (loop, key, version) ->
                        new UploadCopies(
                                context, store, staged, resolver, upstreams, responses, loop, key,
                                version);
        this.puts =
                (exchange, key) ->
                        new PutHandler(
                                context, store, staged, resolver, gate, replies, responses, copies,
                                exchange, key);
    }

    /** Returns the lookup that identifies the local users who write without a credential. */
    public SocketOwners writers() {
        return writers;
    }

    /**
     * Handles {@code PUT /cache/{key}}. Where possible, an invalid request is rejected before its
     * body is read.
     */
    public void put(Exchange exchange, String key) {
        if (exchange.request().fields().contains("Content-Range")) {
            responses.text(exchange, 400, "Partial PUT (Content-Range) is not supported.");
        } else if (CacheTag.of(exchange.request().fields()).dropped() > 0) {
            responses.text(
                    exchange,
                    400,
                    "A tag must consist of at most "
                            + CacheTag.MAX_TAG_CHARS
                            + " printable ASCII characters.");
        } else if (exchange.requestBodyLength() > maxBodyBytes) {
            replies.tooLarge(exchange, maxBodyBytes);
        } else {
            Runnable rejection = gate.earlyRejection(exchange, key);
            if (rejection == null) {
                puts.create(exchange, key).start();
            } else {
                rejection.run();
            }
        }
    }

    /** Handles a peer's request to copy, publish or drop an uploaded object. */
    public void hold(Exchange exchange, String key, UploadStep step) {
        copies.create(exchange.eventLoop(), key, step.version()).handle(exchange, step);
    }

    /**
     * Handles {@code DELETE /cache/{key}}, waiting for other writes to the key if necessary. Once
     * the client receives 204 or 404, no node serves the object anymore.
     */
    public void delete(Exchange exchange, String key) {

        Consumer<Outcome> deleted =
                outcome -> {
                    gate.unlock(key);
                    replies.respond(
                            exchange,
                            outcome,
                            Fields.EMPTY,
                            entry -> respondDeleted(exchange, entry));
                };
        gate.lock(
                exchange,
                key,
                () -> {
                    Runnable rejection = gate.rejection(exchange, key);
                    if (rejection == null) {
                        submit(
                                exchange,
                                new PurgeBody(Target.KEYS, List.of(key), false),
                                replies.ofKey(key, deleted));
                    } else {
                        gate.unlock(key);
                        rejection.run();
                    }
                });
    }

    private void respondDeleted(Exchange exchange, Committed entry) {
        if (entry.isFound()) {
            responses.empty(exchange, 204, Fields.EMPTY);
        } else {
            responses.text(exchange, 404, "No such object is cached.");
        }
    }

    /**
     * Handles {@code POST /purge}. Once the client receives 200, no node serves the purged objects
     * anymore.
     *
     * @param grant the site to which the client is limited, or null if it may purge everything
     */
    public void purge(Exchange exchange, @Nullable SiteGrant grant) {
        if (!exchange.request().method().equals("POST")) {
            responses.text(exchange, 405, "Use POST.", Fields.of("Allow", "POST"));
            return;
        }
        String tooLarge = "The body is larger than the limit of " + MAX_PURGE_BYTES + " bytes.";
        BodyAggregator.collect(
                exchange,
                MAX_PURGE_BYTES,
                body -> purge(exchange, grant, body),
                () -> responses.text(exchange, 413, tooLarge));
    }

    private void purge(Exchange exchange, @Nullable SiteGrant grant, byte[] body) {
        PurgeBody purge;
        try {
            purge = completed(PurgeBody.read(body), grant);
        } catch (PurgeRefusedException e) {
            responses.text(exchange, e.status, e.text());
            return;
        } catch (IllegalArgumentException e) {
            responses.text(exchange, 400, String.valueOf(e.getMessage()));
            return;
        }
        if (purge == null) {
            responses.text(
                    exchange,
                    413,
                    "Nothing was purged because the request is too large. Send fewer or shorter"
                            + " names.");
            return;
        }
        boolean isOfKeys = purge.target() == Target.KEYS;

        // Only a purge by key reports whether anything was found, because nodes do not look up
        // individual objects for the other kinds of purge.
        Consumer<Committed> confirmed =
                entry -> {
                    var reply =
                            new PurgeReply(entry.index(), isOfKeys ? entry.isFound() : null, null);
                    responses.json(exchange, 200, reply.toJson(), Fields.EMPTY);
                };
        submit(
                exchange,
                purge,
                outcome -> replies.respond(exchange, outcome, Fields.EMPTY, confirmed));
    }

    /**
     * Expands the names that the client entered to full object names. Returns null if the result is
     * too large.
     */
    private @Nullable PurgeBody completed(PurgeBody purge, @Nullable SiteGrant grant)
            throws PurgeRefusedException {
        NameParser parser = names.get();
        SitePurges site = limitOf(purge, grant, parser.routes());
        List<String> all = new ArrayList<>();
        long chars = 0;
        for (String name : purge.names()) {
            for (String completed : complete(parser, site, purge, name)) {
                chars += NAME_OVERHEAD_CHARS + completed.length();
                if (completed.length() > MAX_NAME_CHARS || chars > MAX_COMPLETED_CHARS) {
                    return null;
                }
                all.add(completed);
            }
        }
        var full =
                new PurgeBody(
                        purge.isOfPages() ? Target.TAGS : purge.target(), all, purge.isSoft());
        return site == null ? full : site.confine(full);
    }

    /** Returns the site to which a purge is limited, or null if it may reach everything. */
    private static @Nullable SitePurges limitOf(
            PurgeBody purge, @Nullable SiteGrant grant, Routes routes)
            throws PurgeRefusedException {
        ChosenSite chosen = purge.site().isEmpty() ? null : new ChosenSite(purge.site());
        if (grant == null) {
            return chosen == null ? null : new SitePurges(chosen, routes);
        }
        var granted = new SitePurges(grant, routes);
        if (chosen != null && !granted.permits(chosen.host())) {
            throw granted.refusal();
        }
        return granted;
    }

    private static List<String> complete(
            NameParser parser, @Nullable SitePurges site, PurgeBody purge, String name)
            throws PurgeRefusedException {
        if (purge.target() == Target.TAGS) {
            return List.of(name);
        }
        Function<String, List<String>> parse =
                purge.target() == Target.KEYS ? parser::parse : parser::parsePrefix;
        try {
            if (site == null) {
                return purge.isOfPages() ? parser.pageTags(name) : parse.apply(name);
            }
            List<String> own = site.resolve(name, parse);
            return purge.isOfPages()
                    ? own.stream().flatMap(url -> parser.pageTags(url).stream()).distinct().toList()
                    : own;
        } catch (IllegalArgumentException e) {
            String start =
                    "Nothing was purged because of the invalid name \"" + PurgeBody.printable(name);
            throw new IllegalArgumentException(start + "\": " + e.getMessage() + ".", e);
        }
    }

    /**
     * Submits an application's purge and then runs an action on the exchange's event loop, whatever
     * the outcome.
     */
    void purgeThen(Exchange exchange, PurgeBody purge, Runnable action) {
        submitWithRetry(exchange, purge, _ -> action.run());
    }

    /**
     * Submits an application's purge of URLs or tags. If the purge is confirmed, {@code confirmed}
     * sends the response. If it is pending or fails, this method sends the response itself.
     */
    void purge(Exchange exchange, PurgeBody purge, Consumer<Committed> confirmed) {
        submitWithRetry(
                exchange,
                purge,
                outcome -> replies.respond(exchange, outcome, Fields.EMPTY, confirmed));
    }

    /**
     * Submits a purge, and retries it in the background after a temporary failure. Most
     * applications ignore the response to a purge, so their old pages would otherwise stay cached.
     */
    private void submitWithRetry(Exchange exchange, PurgeBody purge, Consumer<Outcome> done) {
        Object client = exchange.visitor().client();
        submit(
                exchange,
                purge,
                outcome -> {
                    if (outcome instanceof Outcome.Unknown failure
                            && failure.reason() != Cluster.Reason.REJECTED) {
                        for (Purge part : partsOf(purge)) {
                            invalidator.retry(exchange.eventLoop(), client, part);
                        }
                        // A timeout tells the client that the purge may still take effect.
                        done.accept(new Outcome.Unknown(Cluster.Reason.TIMEOUT, failure.message()));
                    } else {
                        done.accept(outcome);
                    }
                });
    }

    /**
     * Submits a purge.
     *
     * @param done receives the outcome on the exchange's event loop, even if the client has
     *     disconnected
     */
    private void submit(Exchange exchange, PurgeBody purge, Consumer<Outcome> done) {
        List<Purge> parts = partsOf(purge);
        Consumer<Outcome> reported =
                outcome -> {
                    if (parts.getFirst().removesKeys()
                            && outcome instanceof Committed entry
                            && entry.isFound()) {
                        observer.purgedKeys(purge.names(), entry.index());
                    }
                    exchange.onLoop(() -> done.accept(outcome));
                };
        purgeWhenThereIsRoom(exchange.eventLoop(), parts, reported, MAX_SWEEP_CHECKS);
    }

    /**
     * Splits a purge into log entries. A URL is expanded to every key under which the routes may
     * store it.
     */
    private List<Purge> partsOf(PurgeBody purge) {
        Routes routes = names.get().routes();
        Stream<String> all = purge.names().stream();
        Stream<List<String>> groups =
                switch (purge.target()) {
                    case KEYS ->
                            split(
                                    all.flatMap(name -> urlsOfFile(name, routes))
                                            .flatMap(name -> routes.keysOf(name).stream())
                                            .distinct());
                    case PREFIX ->
                            all.flatMap(name -> routes.prefixesOf(name).stream())
                                    .distinct()
                                    .map(List::of);
                    case TAGS -> split(all);
                    case ALL -> Stream.of(purge.names());
                };
        List<Purge> parts =
                groups.map(group -> new Purge(purge.target(), group, purge.isSoft())).toList();
        // Any changed file may be a site's not-found page, or may have created or emptied a folder.
        Stream<String> tags =
                parts.stream()
                        .filter(part -> part.target() != Target.TAGS)
                        .flatMap(part -> part.names().stream())
                        .filter(routes::isOnStaticSite)
                        .map(name ->
                                CacheGroups.tag(CacheKey.authority(name), CacheGroups.NOT_FOUND))
                        .distinct();
        return Stream.concat(
                        parts.stream(),
                        split(tags).map(group -> new Purge(Target.TAGS, group, purge.isSoft())))
                .toList();
    }

    /** Returns both URLs of a static site's index page, or else only the given name. */
    private static Stream<String> urlsOfFile(String name, Routes routes) {
        return routes.isOnStaticSite(name)
                ? Stream.of(StaticSite.withIndex(name), StaticSite.withoutIndex(name)).distinct()
                : Stream.of(name);
    }

    /** Splits keys or tags into groups that each fit into one log entry. */
    private static Stream<List<String>> split(Stream<String> names) {
        List<List<String>> groups = new ArrayList<>();
        int freeBytes = 0;
        for (String name : names.toList()) {
            int bytes = name.getBytes(StandardCharsets.UTF_8).length;
            if (groups.isEmpty()
                    || bytes > freeBytes
                    || groups.getLast().size() == Purge.MAX_NAMES) {
                groups.add(new ArrayList<>());
                freeBytes = Purge.MAX_BYTES;
            }
            groups.getLast().add(name);
            freeBytes -= bytes;
        }
        return groups.stream();
    }

    /**
     * Submits the purges once the table of active purges has room. If the table is nearly full, the
     * client waits a limited time for the background sweep to free some entries.
     */
    private void purgeWhenThereIsRoom(
            EventLoop loop, List<Purge> parts, Consumer<Outcome> done, int checksLeft) {
        if (parts.stream().noneMatch(Purge::needsSweep) || !cluster.activePurges().isNearlyFull()) {
            purgeFrom(0, parts, false, done);
        } else if (checksLeft == 0) {
            String problem =
                    "purges are arriving faster than this node can apply them to its cache";
            done.accept(new Outcome.Unknown(Cluster.Reason.OVERLOADED, problem));
        } else {
            Runnable again = () -> purgeWhenThereIsRoom(loop, parts, done, checksLeft - 1);
            var _ = loop.schedule(again, SWEEP_CHECK_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    /**
     * Submits the parts of a purge one at a time, stopping at the first failure. Confirmation of
     * the last part also confirms the earlier parts.
     */
    private void purgeFrom(int next, List<Purge> parts, boolean wasFound, Consumer<Outcome> done) {
        cluster.purge(
                parts.get(next),
                outcome -> {
                    switch (outcome) {
                        case Committed part when next + 1 < parts.size() ->
                                purgeFrom(next + 1, parts, wasFound || part.isFound(), done);
                        case Committed(long index, boolean isFound, var pending) ->
                                done.accept(new Committed(index, wasFound || isFound, pending));
                        // Report any failure after the first part as a timeout, which means that
                        // the outcome is unknown. Any other error could wrongly tell the client
                        // that nothing was changed.
                        case Outcome.Unknown(_, String message) when next > 0 ->
                                done.accept(new Outcome.Unknown(Cluster.Reason.TIMEOUT, message));
                        case Outcome.Unknown _ -> done.accept(outcome);
                    }
                });
    }

    /**
     * Handles {@code GET /purge/{index}}, which reports whether the purge at that log index is
     * confirmed.
     */
    public void purgeStatus(Exchange exchange, String index) {
        if (!exchange.request().isRead()) {
            responses.text(exchange, 405, "Use GET.", Fields.of("Allow", "GET, HEAD"));
        } else if (!index.matches("[1-9][0-9]{0,17}")) {
            responses.text(
                    exchange,
                    404,
                    "Use /purge/{index}, where {index} is the index that the purge returned.");
        } else {
            long asked = Long.parseLong(index);
            cluster.findPending(
                    asked,
                    outcome ->
                            exchange.onLoop(() -> replies.respondStatus(exchange, outcome, asked)));
        }
    }
}
