package io.neurocache.predict.warm;

import io.neurocache.predict.forecast.Forecaster;
import io.neurocache.predict.warm.RefreshResult.Ending;
import io.neurocache.predict.warm.Visit.Role;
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
 * Warmer}. It records what the origin receives. {@code WarmPagesTest} tests the warmer with the
 * real cache, which is too slow for weeks of traffic.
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
    final Set<String> deleted = new HashSet<>();
    final Set<String> broken = new HashSet<>();
    boolean isReady = true;
    boolean keepsPagesWarm = true;

    private final Forecaster forecaster;

    /** When the copy of the node that fetches for the cluster was rendered. */
    private final Map<String, Double> rendered = new HashMap<>();

    private final Set<String> known = new HashSet<>();
    private double editedAt = LONG_AGO;

    /** A prefetch of a page, when it started and how long it took. */
    record Prefetch(String key, double time, double seconds) {}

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

    /** Sends a request to the node that owns a page, and returns whether the client had to wait. */
    boolean visit(String key, long client, Client kind) {
        return ownerOf(key).visit(key, client, kind);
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

    private void render(String key) {
        rendered.put(key, now);
    }

    private double secondsLeft(String key) {
        return isWarm(key) ? rendered.getOrDefault(key, LONG_AGO) + LIFETIME - now : 0;
    }

    /** Returns the most time that the prefetches of any 24 hours have taken. */
    double busiestDay() {
        double most = 0;
        double sum = 0;
        int first = 0;
        for (Prefetch last : prefetches) {
            sum += Math.max(.5, last.seconds);
            for (; prefetches.get(first).time < last.time - DAY; first++) {
                sum -= Math.max(.5, prefetches.get(first).seconds);
            }
            most = Math.max(most, sum);
        }
        return most;
    }

    /** One node, and the state that it has saved. */
    final class Node implements WarmedCache {
        Warmer warmer = newWarmer();
        int saves;
        private byte[] saved = {};
        private @Nullable Prefetch running;

        private Warmer newWarmer() {
            var created = new Warmer(this, forecaster);
            created.setAllowance(HOUR);
            return created;
        }

        private boolean visit(String key, long client, Client kind) {
            var visit = new Visit(key, "origin", client, Role.PAGE, kind == Client.CRAWLER);
            boolean isHit = isWarm(key);
            if (!isHit) {
                warmer.missed(visit, now);
            }
            // The first response for a page is not stored, and a crawler refreshes nothing.
            boolean isStale = secondsLeft(key) <= LIFETIME - HOUR;
            if (!known.add(key) && (!isHit || (isStale && kind != Client.CRAWLER))) {
                render(key);
            }
            double lifetime = isWarm(key) ? LIFETIME : 0;
            warmer.served(visit, new Response(true, secondsLeft(key), lifetime, ""), now);
            if (kind == Client.PERSON) {
                var file = new Visit("/style.css", "origin", client, Role.FILE, false);
                warmer.served(file, new Response(false, 0, 0, ""), now);
            }
            return !isHit;
        }

        private double nextTimer() {
            return Math.min(
                    running == null ? Double.POSITIVE_INFINITY : running.time + running.seconds,
                    isReady ? warmer.nextTimer() : Double.POSITIVE_INFINITY);
        }

        private void advance() {
            Prefetch ended = running;
            if (ended != null && ended.time + ended.seconds <= now) {
                running = null;
                // An edit discards a response that is on its way.
                Ending ending =
                        deleted.contains(ended.key)
                                ? Ending.GONE
                                : isRefusingPrefetches || broken.contains(ended.key)
                                        ? Ending.FAILED
                                        : Ending.ANSWERED;
                boolean isStored = ending == Ending.ANSWERED && ended.time > editedAt;
                if (isStored) {
                    render(ended.key);
                }
                double lifetime = isStored ? LIFETIME : 0;
                warmer.refreshed(
                        ended.key,
                        new RefreshResult(ending, ended.seconds, lifetime, lifetime),
                        now);
            }
            warmer.advance(now);
        }

        @Override
        public void save() {
            var bytes = new ByteArrayOutputStream();
            try {
                warmer.write(new DataOutputStream(bytes));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            saved = bytes.toByteArray();
            saves++;
        }

        void restart() throws IOException {
            warmer.close();
            crash();
        }

        /** Replaces the warmer with the one that was saved last. */
        void crash() throws IOException {
            running = null;
            warmer = newWarmer();
            if (saved.length > 0) {
                var _ = warmer.read(new DataInputStream(new ByteArrayInputStream(saved)), now);
            }
        }

        @Override
        public int nodes() {
            return nodes.size();
        }

        @Override
        public boolean owns(String key, String variant) {
            return equals(ownerOf(key));
        }

        @Override
        public boolean isReady() {
            return isReady;
        }

        @Override
        public Copy inspect(String key, String variant) {
            State state = rendered.containsKey(key) ? State.STORED : State.ABSENT;
            return new Copy(
                    state, secondsLeft(key), keepsPagesWarm ? 0 : Double.POSITIVE_INFINITY, false);
        }

        @Override
        public void refresh(String key, String variant, Reason reason, double chance) {
            if (running != null) {
                throw new AssertionError("two refreshes at once: " + running + " and " + key);
            }
            running = new Prefetch(key, now, renderSeconds);
            prefetches.add(running);
        }
    }
}
