package io.neurocache.neurod.prediction;

import io.neurocache.edge.exchange.Outcome;
import io.neurocache.edge.exchange.RequestRecord;
import io.neurocache.edge.insight.CacheObserver;
import io.neurocache.predict.pipeline.EventRing;
import io.neurocache.predict.record.AccessRecord.ResponseKind;
import java.net.InetAddress;
import java.security.SecureRandom;

/**
 * Passes the edge's events to the prediction thread through a ring buffer. Costs one hash and one
 * compare-and-set per response.
 */
public final class RingObserver implements CacheObserver {
    /** 2<sup>64</sup> divided by the golden ratio, as in Fibonacci hashing. */
    private static final long ODD = 0x9E3779B97F4A7C15L;

    private static final int EVENTS = 8_192;

    private final EventRing ring = new EventRing(EVENTS);
    private final long salt = new SecureRandom().nextLong();

    private final CacheObserver next;

    /** Creates an observer that also passes stored objects on to another one. */
    public RingObserver(CacheObserver next) {
        this.next = next;
    }

    /** Returns the buffer, which drops events while it is full. */
    EventRing ring() {
        return ring;
    }

    /** Passes on a GET that got content, or an error because of its origin. */
    public void responseStarted(RequestRecord response) {
        Outcome outcome = response.outcome();
        if (response.isObjectServed()) {
            ResponseKind kind =
                    switch (outcome) {
                        case HIT, STALE -> ResponseKind.HIT;
                        case REVALIDATED -> ResponseKind.REVALIDATED;
                        case PASS -> ResponseKind.NOT_STORED;
                        default -> ResponseKind.FETCHED;
                    };
            long waitedMicros = kind == ResponseKind.HIT ? 0 : response.firstByteNanos() / 1_000;
            ring.responseSent(
                    hash(response.visitor().address()),
                    System.currentTimeMillis(),
                    response.key(),
                    kind,
                    response.objectBytes(),
                    response.ttlSeconds(),
                    Math.clamp(waitedMicros, 0, Integer.MAX_VALUE));
        } else if (outcome == Outcome.ERROR
                && !response.upstream().isEmpty()
                && response.request().method().equals("GET")) {
            ring.responseSent(
                    0, System.currentTimeMillis(), response.key(), ResponseKind.FAILED, -1, -1, 0);
        }
    }

    /** Identifies a client within this process. The access record uses a different hash. */
    private long hash(InetAddress client) {
        long mixed = (client.hashCode() ^ salt) * ODD;
        mixed = (mixed ^ (mixed >>> 32)) * ODD;
        return mixed ^ (mixed >>> 29);
    }

    @Override
    public void stored(String key, int id, FillInfo how) {
        if (how.peer() != FillInfo.CLIENT) {
            ring.stored(key, id, how.bytes());
        }
        next.stored(key, id, how);
    }

    @Override
    public void prefetched(String name, boolean isStored) {
        if (isStored) {
            ring.prefetchArrived(name);
        } else {
            ring.prefetchFailed(name);
        }
    }
}
