package io.neurocache.edge.write;

import io.netty.channel.EventLoop;
import io.neurocache.edge.cache.SyntheticResponses;
import io.neurocache.edge.coherence.Cluster;
import io.neurocache.edge.coherence.Cluster.Outcome;
import io.neurocache.edge.coherence.ObjectCatalog;
import io.neurocache.edge.coherence.Purge;
import io.neurocache.edge.coherence.Purge.Target;
import io.neurocache.edge.config.Routes;
import io.neurocache.edge.environment.EdgeContext;
import io.neurocache.edge.exchange.Exchange;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.insight.CacheObserver;
import java.time.InstantSource;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/**
 * Submits the purges and PUTs of requests to the cluster and calls back on the exchange's event
 * loop.
 */
final class ClusterCommands {
    private static final long SWEEP_CHECK_MILLIS = 100;
    private static final int MAX_SWEEP_CHECKS = 100;

    /** Asks about the leases alone. */
    private static final String UPLOADS = "?uploads";

    private final Cluster cluster;
    private final ObjectCatalog objectCatalog;
    private final Supplier<Routes> routes;
    private final SyntheticResponses responses;
    private final InstantSource clock;
    private final CacheObserver observer;

    ClusterCommands(EdgeContext context, Supplier<Routes> routes, SyntheticResponses responses) {
        this.clock = context.clock();
        this.observer = context.observer();
        this.routes = routes;
        this.cluster = context.cluster();
        this.objectCatalog = context.catalog();
        this.responses = responses;
    }

    /**
     * Submits a purge of any number of keys or prefixes. Names of pages cover every key under which
     * the routes store them.
     *
     * @param done called with the outcome on the exchange's event loop, even if the client has
     *     disconnected
     */
    void purge(
            Exchange exchange,
            Target target,
            List<String> names,
            boolean isSoft,
            Consumer<Outcome> done) {
        Routes active = routes.get();
        Stream<List<String>> groups =
                switch (target) {
                    case KEYS ->
                            names.stream()
                                    .flatMap(name -> active.keysOf(name).stream())
                                    .distinct()
                                    .gather(Gatherers.windowFixed(Purge.MAX_NAMES));
                    case PREFIX ->
                            names.stream()
                                    .flatMap(name -> active.prefixesOf(name).stream())
                                    .distinct()
                                    .map(List::of);
                    case TAGS, ALL -> Stream.of(names);
                };
        List<Purge> parts = groups.map(group -> new Purge(target, group, isSoft)).toList();
        Consumer<Outcome> respond = onEventLoop(exchange, done);
        Consumer<Outcome> observe = outcome -> report(outcome, names);
        purgeWhenThereIsRoom(
                exchange.eventLoop(),
                parts,
                target == Target.KEYS && !isSoft ? observe.andThen(respond) : respond,
                MAX_SWEEP_CHECKS);
    }

    private void report(Outcome outcome, List<String> keys) {
        if (outcome instanceof Outcome.Done done && done.isFound()) {
            observer.purgedKeys(keys, done.index());
        } else if (outcome instanceof Outcome.Pending pending && pending.isFound()) {
            observer.purgedKeys(keys, pending.index());
        }
    }

    /** Lets the publisher wait while the table of purges waits for a sweep. */
    private void purgeWhenThereIsRoom(
            EventLoop loop, List<Purge> parts, Consumer<Outcome> done, int checksLeft) {
        if (parts.getFirst().isImmediate() || !cluster.activePurges().isNearlyFull()) {
            purge(parts, false, done);
        } else if (checksLeft == 0) {
            String problem = "purges arrive faster than this node can apply them to its cache";
            done.accept(new Outcome.Unknown(Cluster.Reason.OVERLOADED, problem));
        } else {
            Runnable again = () -> purgeWhenThereIsRoom(loop, parts, done, checksLeft - 1);
            var _ = loop.schedule(again, SWEEP_CHECK_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    /** Submits purges one after another, until one fails. The last one confirms all. */
    private void purge(List<Purge> parts, boolean wasFound, Consumer<Outcome> done) {
        List<Purge> rest = parts.subList(1, parts.size());
        cluster.purge(
                parts.getFirst(),
                outcome -> {
                    switch (outcome) {
                        case Outcome.Done part when !rest.isEmpty() ->
                                purge(rest, wasFound || part.isFound(), afterPart(done));
                        case Outcome.Pending part when !rest.isEmpty() ->
                                purge(rest, wasFound || part.isFound(), afterPart(done));
                        case Outcome.Done(long index, boolean isFound) ->
                                done.accept(new Outcome.Done(index, wasFound || isFound));
                        case Outcome.Pending(long index, boolean isFound, var nodes) ->
                                done.accept(new Outcome.Pending(index, wasFound || isFound, nodes));
                        case Outcome.Unknown _ -> done.accept(outcome);
                    }
                });
    }

    /** Once a part is committed, no failure means that nothing was changed. */
    private static Consumer<Outcome> afterPart(Consumer<Outcome> done) {
        return outcome ->
                done.accept(
                        outcome instanceof Outcome.Unknown failed
                                ? new Outcome.Unknown(Cluster.Reason.TIMEOUT, failed.message())
                                : outcome);
    }

    /** Replaces all objects under a key by one on this edge. Calls back like {@link #purge}. */
    void supersede(
            Exchange exchange,
            ObjectCatalog.Held held,
            long version,
            List<Integer> others,
            Consumer<Outcome> done) {
        objectCatalog.supersede(
                held, version, others, onEventLoop(exchange, ofKey(held.key(), done)));
    }

    /** Purges one key. Calls back like {@link #purge}. */
    void delete(Exchange exchange, String key, Consumer<Outcome> done) {
        purge(exchange, Target.KEYS, List.of(key), false, ofKey(key, done));
    }

    /** A key without an origin can only be an upload, so its writes wait for leases alone. */
    private Consumer<Outcome> ofKey(String key, Consumer<Outcome> done) {
        return routes.get().mayHaveOrigin(key) ? done : ofUploads(done);
    }

    private static Consumer<Outcome> ofUploads(Consumer<Outcome> done) {
        return outcome ->
                done.accept(
                        outcome instanceof Outcome.Pending pending ? pending.ofUploads() : outcome);
    }

    /** Responds whether the purges and PUTs up to a log index are confirmed. */
    void respondStatus(Exchange exchange, long index) {
        Consumer<Outcome> respond =
                outcome -> {
                    switch (outcome) {
                        case Outcome.Done _ ->
                                responses.json(exchange, 200, json(index, List.of()), Fields.EMPTY);
                        case Outcome.Pending pending ->
                                respondPending(exchange, pending, Fields.EMPTY);
                        case Outcome.Unknown unknown
                                when unknown.reason() == Cluster.Reason.REJECTED ->
                                responses.text(exchange, 404, "There is no such purge.");
                        case Outcome.Unknown unknown ->
                                responses.unavailable(
                                        exchange, sentence(unknown.message()) + "Try again.");
                    }
                };
        boolean isUpload = exchange.request().target().endsWith(UPLOADS);
        cluster.findPending(index, onEventLoop(exchange, isUpload ? ofUploads(respond) : respond));
    }

    private static Consumer<Outcome> onEventLoop(Exchange exchange, Consumer<Outcome> done) {
        return outcome -> {
            if (exchange.eventLoop().inEventLoop()) {
                done.accept(outcome);
            } else {
                exchange.execute(() -> done.accept(outcome));
            }
        };
    }

    /** Responds to a purge that is pending or has failed; otherwise lets the caller respond. */
    void respond(Exchange exchange, Outcome outcome, Consumer<Outcome.Done> confirmed) {
        switch (outcome) {
            case Outcome.Done done -> confirmed.accept(done);
            case Outcome.Pending pending -> respondPending(exchange, pending, Fields.EMPTY);
            case Outcome.Unknown unknown -> respondUnconfirmed(exchange, unknown);
        }
    }

    /** Responds 202 with the nodes that may still serve what a purge or PUT has replaced. */
    void respondPending(Exchange exchange, Outcome.Pending pending, Fields more) {
        // Where no node serves after its lease, a query for uploads has the same result.
        boolean isUpload =
                !exchange.request().method().equals("POST")
                        && pending.nodes().stream().allMatch(each -> each.staleMillis() == 0);
        // PURGE and BAN also arrive on the listeners of sites, where that path is the origin's.
        Fields location =
                PurgeMethod.matches(exchange.request())
                        ? more
                        : more.toBuilder()
                                .add(
                                        "Location",
                                        "/purge/" + pending.index() + (isUpload ? UPLOADS : ""))
                                .build();
        responses.json(exchange, 202, json(pending.index(), pending.nodes()), location);
    }

    private String json(long index, List<Cluster.PendingNode> pending) {
        long now = clock.millis();
        return new PurgeReply(
                        index,
                        null,
                        pending.stream().map(each -> PurgeReply.Node.of(each, now)).toList())
                .toJson();
    }

    /** Responds that a purge or PUT failed or that its outcome is unknown. */
    void respondUnconfirmed(Exchange exchange, Outcome.Unknown outcome) {
        String consequence =
                switch (outcome.reason()) {
                    case NO_LEADER, TIMEOUT -> "The outcome is unknown: try again.";
                    case OVERLOADED -> "Nothing was changed: try again.";
                    case REJECTED -> "Nothing was changed.";
                };
        responses.unavailable(exchange, sentence(outcome.message()) + consequence);
    }

    /** Turns the cluster's message into a sentence, followed by a space. */
    private static String sentence(String message) {
        if (message.isEmpty()) {
            return "";
        }
        String first = message.substring(0, 1).toUpperCase(Locale.ROOT);
        return first + message.substring(1) + (message.endsWith(".") ? " " : ". ");
    }
}
