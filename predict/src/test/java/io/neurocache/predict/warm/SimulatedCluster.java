package io.neurocache.predict.warm;

import io.neurocache.base.FetchCost;
import io.neurocache.base.Hashes;
import io.neurocache.base.Tally;
import io.neurocache.predict.forecast.Histories;
import io.neurocache.predict.forecast.RateForecaster;
import io.neurocache.predict.warm.Request.Role;
import io.neurocache.predict.warm.Response.Source;
import io.neurocache.predict.warm.WarmedCache.Reason;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;

/**
 * Caches that hold everything, each with a warmer, and one origin, on virtual time. As in the edge,
 * misses and refreshes go through the node that owns the key.
 */
final class SimulatedCluster {
    final List<Node> nodes;

    /** The keys that warmers have fetched, in order. */
    final List<String> fetched = new ArrayList<>();

    final Tally<WarmedCache.Reason> fetches = new Tally<>(WarmedCache.Reason.class);

    double now;
    long originRequests;
    long waits;
    long originBytes;

    /** The body size of each key. */
    ToLongFunction<String> sizes = _ -> 0;

    /** Whether the origin responds with 304 to a node that has a copy. */
    boolean revalidates;

    FetchCost cost = FetchCost.DEFAULT;
    double latency;
    boolean isOriginDown;
    boolean isRouteOff;

    /**
     * The lifetimes of the variants 1, 2 and so on of each key; negative if it is not refreshed.
     */
    double[] otherLifetimes = {};

    private final double lifetime;
    private final PriorityQueue<Task> tasks =
            new PriorityQueue<>(
                    Comparator.comparingDouble(Task::time).thenComparingLong(Task::number));
    private long lastTask;

    private record Task(double time, long number, Runnable action) {}

    SimulatedCluster(int size, double lifetime, double budget) {
        this.lifetime = lifetime;
        nodes = IntStream.range(0, size).mapToObj(_ -> new Node(budget)).toList();
    }

    /** Gives an origin the track records that a hundred correct forecasts of each kind leave. */
    void proveForecasts(String name) {
        for (Node node : nodes) {
            OriginBudget origin = Objects.requireNonNull(node.warmer.origin(name));
            for (TrackRecord.Group group : TrackRecord.Group.values()) {
                for (int i = 0; i < 100; i++) {
                    origin.trackRecord(group).enter(now - 1, lifetime).needed(now - 1);
                }
            }
        }
    }

    double originCost() {
        return cost.of((double) originRequests, (double) originBytes);
    }

    Warmer warmer() {
        return nodes.getFirst().warmer;
    }

    OriginStats stats() {
        return OriginStats.sum(
                nodes.stream().flatMap(node -> node.warmer.stats().stream()).toList());
    }

    /** Requests a key from the client's node. Returns whether the client has to wait. */
    boolean get(String key, long client) {
        return get(new Request(key, "origin", client, Role.guess(key, true), false, cost));
    }

    boolean get(Request request) {
        return get(request, 0);
    }

    boolean get(Request request, long variant) {
        boolean isMiss = nodes.get((int) (request.client() % nodes.size())).get(request, variant);
        pass(0);
        return isMiss;
    }

    /** Removes everything from all nodes. */
    void purge() {
        for (Node node : nodes) {
            node.expires.clear();
            node.warmer.purgedMany(now);
        }
    }

    /** Advances the clock, running timers and completing fetches as they become due. */
    void pass(double seconds) {
        double end = now + seconds;
        while (true) {
            double next = tasks.isEmpty() ? Double.POSITIVE_INFINITY : tasks.element().time;
            for (Node node : nodes) {
                next = Math.min(next, node.warmer.nextTimer());
            }
            if (next > end) {
                now = end;
                return;
            }
            now = Math.max(now, next);
            while (!tasks.isEmpty() && tasks.element().time <= now) {
                tasks.remove().action.run();
            }
            nodes.forEach(node -> node.warmer.advance(now));
        }
    }

    private double lifetime(long variant) {
        return variant == 0 ? lifetime : otherLifetimes[(int) variant - 1];
    }

    private static String stored(String key, long variant) {
        return variant == 0 ? key : key + " " + variant;
    }

    private void at(double time, Runnable action) {
        tasks.add(new Task(time, ++lastTask, action));
    }

    final class Node implements WarmedCache {
        final Warmer warmer;
        final Map<String, Double> expires = new HashMap<>();
        boolean isForbidden;

        /** When the last response of the origin arrives or arrived. */
        private final Map<String, Double> arrives = new HashMap<>();

        /** The body size of the last response from the origin. */
        private final Map<String, Long> transferred = new HashMap<>();

        Node(double budget) {
            warmer = new Warmer(this, new Histories(100_000), new RateForecaster(), budget);
        }

        private boolean get(Request request, long variant) {
            String key = stored(request.key(), variant);
            warmer.requested(request, now);
            if (fresh(key) > 0) {
                warmer.served(request, response(Source.CACHE, key, variant, now), now);
                return false;
            }
            waits++;
            Node owner = owner(key);
            if (owner.fresh(key) > 0) {
                expires.put(key, now + owner.fresh(key));
                warmer.served(request, response(Source.PEER, key, variant, now), now);
                return true;
            }
            double start = now;
            boolean isFirst = !owner.isFilling(key);
            Source source = isFirst || owner.equals(this) ? Source.ORIGIN : Source.PEER;
            at(
                    owner.fill(key, variant),
                    () -> {
                        if (isFirst && !owner.equals(this)) {
                            owner.warmer.forwardedForPeer(request.key(), now);
                        }
                        if (isFirst) {
                            warmer.forwarded(request.key(), request.origin(), !isOriginDown, start);
                        }
                        if (!isOriginDown) {
                            expires.put(key, owner.expires.get(key));
                            warmer.served(request, response(source, key, variant, start), now);
                            if (isFirst) {
                                warmer.transferred(
                                        request.key(),
                                        request.origin(),
                                        owner.transferred.getOrDefault(key, 0L));
                            }
                        } else {
                            warmer.failed(request);
                        }
                    });
            return true;
        }

        private Node owner(String key) {
            return nodes.get(Math.floorMod(hash(key), nodes.size()));
        }

        private double fresh(String key) {
            return expires.getOrDefault(key, Double.NEGATIVE_INFINITY) - now;
        }

        private Response response(Source source, String key, long variant, double start) {
            double refreshed = isRouteOff ? 0 : Math.max(0, lifetime(variant));
            return new Response(source, fresh(key), refreshed, 0, now - start, variant);
        }

        private boolean isFilling(String key) {
            return arrives.containsKey(key);
        }

        /** Starts or joins a request to the origin; returns when it ends. */
        private double fill(String key, long variant) {
            if (!isFilling(key)) {
                originRequests++;
                long bytes = revalidates && expires.containsKey(key) ? 0 : sizes.applyAsLong(key);
                transferred.put(key, bytes);
                originBytes += bytes;
                double until = now + Math.abs(lifetime(variant));
                arrives.put(key, now + latency);
                at(
                        now + latency,
                        () -> {
                            arrives.remove(key);
                            if (!isOriginDown) {
                                expires.put(key, until);
                            }
                        });
            }
            return arrives.getOrDefault(key, now);
        }

        @Override
        public long hash(String key) {
            return Hashes.mix(key.hashCode());
        }

        @Override
        public State state(String name, long variant) {
            String key = stored(name, variant);
            if (isForbidden) {
                return State.FORBIDDEN;
            }
            return fresh(key) > 0
                    ? State.FRESH
                    : expires.containsKey(key) ? State.STALE : State.ABSENT;
        }

        @Override
        public long bodyBytes(String key, long variant) {
            return sizes.applyAsLong(key);
        }

        @Override
        public void fetch(String name, long variant, Reason reason, double chance) {
            String key = stored(name, variant);
            double seconds = lifetime(variant);
            fetched.add(key);
            fetches.count(reason);
            Node owner = owner(key);
            Source free = owner.equals(this) ? Source.CACHE : Source.PEER;
            if (!owner.equals(this)) {
                at(now, () -> owner.warmer.fetchedByPeer(name));
            }
            boolean isYoung = owner.fresh(key) > Math.max(seconds / 10, Math.min(seconds / 2, 1));
            Source source = isYoung || owner.isFilling(key) ? free : Source.ORIGIN;
            double start = now;
            at(
                    isYoung ? now : owner.fill(key, variant),
                    () -> {
                        if (isOriginDown) {
                            warmer.fetched(name, new Response(source, 0, 0, now - start), 0, now);
                        } else {
                            expires.put(key, now + owner.fresh(key));
                            long bytes = owner.transferred.getOrDefault(key, 0L);
                            warmer.fetched(name, response(source, key, variant, start), bytes, now);
                        }
                    });
        }
    }
}
