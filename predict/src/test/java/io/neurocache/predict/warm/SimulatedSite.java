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

    private Node ownerOf(String key) {
        return nodes.get(Math.floorMod(key.hashCode(), nodes.size()));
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

            if (kind == Client.PERSON) {
                warmer.servedFile(request("/style.css", client, Role.FILE, false), now);
            }
            return response.source() == Source.ORIGIN;
        }

        private static Request request(String key, long client, Role role, boolean isCrawler) {
            return new Request(key, "origin", client, role, isCrawler, FetchCost.DEFAULT);
        }

        private Response serve(String key, Request request) {
            Response response = owns(key) ? serveAsOwner(key, request) : serveCopy(key, request);
            warmer.served(request, response, now);
            return response;
        }

        private Response serveAsOwner(String key, Request request) {
            double copy = rendered.getOrDefault(key, LONG_AGO);
            if (isServable(copy)) {
                if (needsRefresh(copy, request)) {
                    render(key);
                }
                return hit(copy);
            }
            warmer.missed(request, now);
            if (known.add(key)) {
                renders++;
                return new Response(Source.ORIGIN, 0, 0, 0);
            }
            return response(Source.ORIGIN, render(key), 0);
        }

        private Response serveCopy(String key, Request request) {
            double copy = copies.getOrDefault(key, LONG_AGO);
            if (isServable(copy) && !needsRefresh(copy, request)) {
                return hit(copy);
            }
            Response fetched = ownerOf(key).serve(key, request);
            copies.put(key, rendered.getOrDefault(key, LONG_AGO));
            return fetched;
        }

        private boolean needsRefresh(double copy, Request request) {
            return now - copy >= HOUR && !request.isCrawler();
        }

        private Response hit(double copy) {
            return response(now - copy < HOUR ? Source.CACHE : Source.STALE, copy, 0);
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
                double copy = rendered.getOrDefault(ended.key, LONG_AGO);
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
        public boolean owns(String key) {
            return equals(ownerOf(key));
        }

        @Override
        public boolean isReady() {
            return isReady;
        }

        @Override
        public State state(String key, long variant) {
            Double copy = rendered.get(key);
            return copy == null ? State.ABSENT : isServable(copy) ? State.FRESH : State.STALE;
        }

        @Override
        public void fetch(String key, long variant, Reason reason, double chance) {
            if (running != null) {
                throw new AssertionError("two refreshes at once: " + running + " and " + key);
            }
            running = new Prefetch(key, now);
            runningEnd = now;
            if (isYoung(rendered.getOrDefault(key, LONG_AGO))) {
                runningSource = Source.CACHE;
            } else {
                runningSource = Source.ORIGIN;
                runningEnd = now + renderSeconds;
                prefetches.add(running);
                if (isRefusingPrefetches) {
                    renders++;
                } else {
                    render(key);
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
