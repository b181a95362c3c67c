package io.neurocache.edge.client.pool;

import io.netty.buffer.ByteBuf;
import io.netty.channel.EventLoop;
import io.neurocache.edge.address.OriginAddress;
import io.neurocache.edge.client.OriginFailure;
import io.neurocache.edge.client.OriginListener;
import io.neurocache.edge.client.OriginOptions;
import io.neurocache.edge.config.OriginGroup;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import java.time.Duration;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Probes the health paths of addresses in use, with one request per address at a time. An address
 * that has failed is probed also without a health path and without clients, so that it is known
 * when it is back. {@link #used} is safe from any thread; the rest is confined to one event loop.
 */
final class HealthProbes {
    /** The group that last used an address, and when. */
    private record Use(OriginGroup group, long atNanos) {}

    private static final int MAX_WATCHED = 1024;

    /**
     * Uses are recorded at most once in this time, to reduce writes to memory that event loops
     * share.
     */
    private static final long USE_GRAIN_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Distinguishes probes from client requests in the origin's log. */
    private static final Fields SENDER = Fields.of("User-Agent", "neurocache-health");

    private final EventLoop loop;
    private final OriginPool pool;
    private final HealthTracker<OriginAddress> tracker;
    private final OriginOptions.Health rules;
    private final ConcurrentMap<OriginAddress, Use> uses = new ConcurrentHashMap<>();
    private final ConcurrentMap<OriginAddress, Probe> running = new ConcurrentHashMap<>();
    private @Nullable Future<?> timer;

    HealthProbes(
            EventLoop loop,
            OriginPool pool,
            OriginOptions.Health rules,
            HealthTracker<OriginAddress> tracker) {
        this.loop = loop;
        this.pool = pool;
        this.rules = rules;
        this.tracker = tracker;
    }

    void start() {
        long nanos = rules.probeInterval().toNanos();
        timer = loop.scheduleWithFixedDelay(this::probe, nanos, nanos, TimeUnit.NANOSECONDS);
    }

    void stop() {
        if (timer != null) {
            timer.cancel(false);
        }
    }

    /** Records the use of a group. */
    void used(OriginGroup group) {
        long now = loop.ticker().nanoTime();
        for (OriginAddress address : group.addresses()) {
            Use last = uses.get(address);
            boolean stale =
                    last == null
                            || now - last.atNanos >= USE_GRAIN_NANOS
                            || !last.group.equals(group);
            if (stale && (last != null || uses.size() < MAX_WATCHED)) {
                uses.put(address, new Use(group, now));
            }
        }
    }

    private void probe() {
        long now = loop.ticker().nanoTime();
        uses.forEach((address, use) -> {
            boolean isDown = pool.stats(address).outage() != null;
            Duration within = isDown ? HealthTracker.OUTAGE : rules.probeWhileUsedWithin();
            boolean hasPath = !use.group.healthPath().isEmpty();
            if (now - use.atNanos > within.toNanos()) {
                uses.remove(address, use);
                tracker.remove(address);
                pool.stats(address).probeSucceeded();
            } else if ((isDown || hasPath) && !running.containsKey(address)) {
                ask(address, use.group);
            }
        });
    }

    private void ask(OriginAddress address, OriginGroup group) {
        boolean hasPath = !group.healthPath().isEmpty();
        Probe probe = new Probe(address, hasPath);
        running.put(address, probe);
        RequestHead head =
                new RequestHead(
                        hasPath ? "GET" : "HEAD",
                        address.tls() ? "https" : "http",
                        address.authority(),
                        hasPath ? group.healthPath() : "/",
                        SENDER);
        pool.probe(loop, group.only(address), head, probe);
    }

    /** Receives the response. Without a health path, any response ends an outage. */
    private final class Probe implements OriginListener {
        private final OriginAddress address;
        private final boolean hasPath;
        private int status;

        Probe(OriginAddress address, boolean hasPath) {
            this.address = address;
            this.hasPath = hasPath;
        }

        @Override
        public void head(ResponseHead head, long bodyLength) {
            status = head.status();
        }

        @Override
        public void data(ByteBuf data) {
            data.release();
        }

        @Override
        public void end(Fields trailers) {
            running.remove(address);
            if (!hasPath) {
                return;
            }
            if (status < 400) {
                tracker.probeSucceeded(address);
                pool.stats(address).probeSucceeded();
            } else {
                tracker.probeFailed(address);
                pool.stats(address).probeFailed("its health path responds with " + status);
            }
        }

        @Override
        public void failed(OriginFailure failure) {
            running.remove(address);
            if (hasPath) {
                tracker.probeFailed(address);
            }
        }
    }
}
