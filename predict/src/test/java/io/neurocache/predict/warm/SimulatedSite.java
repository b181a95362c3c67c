package io.neurocache.predict.warm;

import io.neurocache.base.FetchCost;
import io.neurocache.predict.forecast.Forecaster;
import io.neurocache.predict.warm.Request.Role;
import io.neurocache.predict.warm.Response.Source;
import io.neurocache.predict.warm.WarmedCache.Reason;
import io.neurocache.predict.warm.WarmedCache.State;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A site whose pages are fresh for an hour and served for ten, behind nodes that each run a {@link
 * PageWarmer}. It counts the renders itself, and also those of one plain ten-minute cache. {@code
 * WarmPagesTest} tests the warmer with the real cache, which is too slow for weeks of traffic.
 */
final class SimulatedSite {
    static final double HOUR = 3_600;
    static final double DAY = 24 * HOUR;
    static final double LIFETIME = 10 * HOUR;

    private static final double LONG_AGO = -1e9;

    final List<Node> nodes = new ArrayList<>();

    /** The prefetches that reached the origin, in order. */
    final List<Prefetch> prefetches = new ArrayList<>();

    double now;
    double renderSeconds = .5;
    boolean isRefusingPrefetches;
    boolean isReady = true;
    long renders;
    long plainRenders;

    private final Forecaster forecaster;

    /** When the copy of the node that fetches for the cluster was rendered. */
    private final Map<String, Double> rendered = new HashMap<>();

    private final Map<String, Double> plainRendered = new HashMap<>();
    private final Set<String> known = new HashSet<>();
    private double editedAt = LONG_AGO;

    /** A prefetch of a page, and when it started. */
    record Prefetch(String key, double time) {}

    /** The kinds of clients. Only a person loads a page's files. */
    enum Client {
        PERSON,
        SCRIPT,
        CRAWLER
    }

    SimulatedSite(int size, Forecaster forecaster) {
        this.forecaster = forecaster;
        for (int i = 0; i < size; i++) {
            nodes.add(new Node());
        }
    }

    /** Lets the given time pass, while the warmers do what is due. */
    void pass(double seconds) {
        double end = now + seconds;
        while (true) {
            Node next = nodes.getFirst();
            for (Node node : nodes) {
                next = node.nextTimer() < next.nextTimer() ? node : next;
            }
            if (next.nextTimer() > end) {
                break;
            }
            now = Math.max(now, next.nextTimer());
            next.advance();
        }
        now = end;
    }

    void edit() {
        editedAt = now;
        nodes.forEach(node -> node.warmer.purged(now));
    }

    /** Sends a request to the first node, and returns whether the client had to wait. */
    boolean visit(String key, long client, Client kind) {
        return nodes.getFirst().visit(key, client, kind);
    }

    /** Returns whether the next visitor would get a page without waiting for the origin. */
    boolean isWarm(String key) {
        return isServable(rendered.getOrDefault(key, LONG_AGO));
    }

    private boolean isServable(double renderedAt) {
        return renderedAt > editedAt && now < renderedAt + LIFETIME;
    }

    private double render(String key) {
        renders++;
        rendered.put(key, now);
        return now;
    }

    private Response response(Source source, double renderedAt, double waited) {
        return new Response(
                source, renderedAt + LIFETIME - now, LIFETIME, LIFETIME - HOUR, waited, 0);
    }

    /** One node with its own copies, and the state that it has saved. */
    final class Node implements PageWarmer.Cache {
        PageWarmer warmer = new PageWarmer(this, forecaster);
        int saves;

        private final Map<String, Double> copies = new HashMap<>();
        private byte[] saved = {};
        private @Nullable Prefetch running;
        private Source runningSource = Source.CACHE;
        private double runningEnd = Double.POSITIVE_INFINITY;

        boolean visit(String key, long client, Client kind) {
            if (now >= plainRendered.getOrDefault(key, LONG_AGO) + PageWarmer.PLAIN_SECONDS) {
                plainRendered.put(key, now);
                plainRenders++;
            }
            var request = request(key, client, Role.PAGE, kind == Client.CRAWLER);
            Response response = serve(key, request);
            warmer.served(request, response, now);
            if (kind == Client.PERSON) {
                warmer.servedFile(request("/style.css", client, Role.FILE, false), now);
            }
            return response.source() == Source.ORIGIN;
        }

        private static Request request(String key, long client, Role role, boolean isCrawler) {
            return new Request(key, "origin", client, role, isCrawler, FetchCost.DEFAULT);
        }

        private Response serve(String key, Request request) {
            double copy = copies.getOrDefault(key, LONG_AGO);
            Source source = now - copy < HOUR ? Source.CACHE : Source.STALE;
            if (!isServable(copy)) {
                warmer.missed(request, now);
                if (known.add(key)) {
                    renders++;
                    return new Response(Source.ORIGIN, 0, 0, 0);
                }
                source = isWarm(key) ? Source.PEER : Source.ORIGIN;
                copy = isWarm(key) ? rendered.getOrDefault(key, LONG_AGO) : render(key);
                copies.put(key, copy);
            }
            if (now - copy >= HOUR && !request.isCrawler()) {
                double shared = rendered.getOrDefault(key, LONG_AGO);
                copies.put(key, now - shared < HOUR ? shared : render(key));
            }
            return response(source, copy, 0);
        }

        private double nextTimer() {
            return Math.min(runningEnd, isReady ? warmer.nextTimer() : Double.POSITIVE_INFINITY);
        }

        private void advance() {
            Prefetch ended = running;
            if (ended != null && runningEnd <= now) {
                running = null;
                runningEnd = Double.POSITIVE_INFINITY;
                double waited = now - ended.time;
                double copy = copies.getOrDefault(ended.key, LONG_AGO);
                warmer.fetched(
                        ended.key,
                        runningSource == Source.ORIGIN && isRefusingPrefetches
                                ? new Response(Source.ORIGIN, 0, 0, waited)
                                : response(runningSource, copy, waited),
                        now);
            }
            if (warmer.needsSave()) {
                save(PageWarmer.Save.WHILE_RUNNING);
            }
            warmer.advance(now);
        }

        private void save(PageWarmer.Save kind) {
            var bytes = new ByteArrayOutputStream();
            try {
                warmer.save(new DataOutputStream(bytes), kind);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            saved = bytes.toByteArray();
            saves++;
        }

        void restart() throws IOException {
            save(PageWarmer.Save.FINAL);
            crash();
        }

        /** Replaces the warmer with the one that was saved last. */
        void crash() throws IOException {
            running = null;
            runningEnd = Double.POSITIVE_INFINITY;
            warmer = new PageWarmer(this, forecaster);
            if (saved.length > 0) {
                var _ = warmer.restore(new DataInputStream(new ByteArrayInputStream(saved)), now);
            }
        }

        @Override
        public int nodes() {
            return nodes.size();
        }

        @Override
        public boolean isReady() {
            return isReady;
        }

        @Override
        public State state(String key, long variant) {
            Double copy = copies.get(key);
            return copy == null ? State.ABSENT : isServable(copy) ? State.FRESH : State.STALE;
        }

        @Override
        public void fetch(String key, long variant, Reason reason, double chance) {
            if (running != null) {
                throw new AssertionError("two refreshes at once: " + running + " and " + key);
            }
            running = new Prefetch(key, now);
            runningEnd = now;
            double shared = rendered.getOrDefault(key, LONG_AGO);
            if (isYoung(copies.getOrDefault(key, LONG_AGO))) {
                runningSource = Source.CACHE;
            } else if (isYoung(shared)) {
                runningSource = Source.PEER;
                copies.put(key, shared);
            } else {
                runningSource = Source.ORIGIN;
                runningEnd = now + renderSeconds;
                prefetches.add(running);
                if (isRefusingPrefetches) {
                    renders++;
                } else {
                    copies.put(key, render(key));
                }
            }
        }

        private boolean isYoung(double renderedAt) {
            return renderedAt > editedAt && now - renderedAt < .9 * LIFETIME;
        }

        @Override
        public void avoided(Reason reason) {}
    }
}
