package io.neurocache.edge.handler.access;

import io.neurocache.edge.model.config.AccessRules.RateLimit;
import java.net.InetAddress;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Counts the requests of each client address (GCRA, the leaky bucket as a meter).
 *
 * <p>It needs 512 KiB, however many clients there are: each limit of each address has one word in a
 * hash table. A word holds 20 bits that identify the client, and the time until which its requests
 * use up the limit, in units of 16 µs. If more than about 60,000 clients are active, some are
 * dropped early and may send more. IPv6 clients count by their /64 network.
 *
 * <p>Safe from any thread; does not block.
 */
public final class RateLimiter {
    private static final int SLOTS = 1 << 16;
    private static final int PROBES = 8;
    private static final int TIME_BITS = 44;
    private static final long TIME_MASK = (1L << TIME_BITS) - 1;
    private static final int NANOS_PER_TICK = 16_000;
    private static final int IPV6_NETWORK_BYTES = 8;

    /** Keeps clients from finding addresses that share a slot. */
    private final long seed = ThreadLocalRandom.current().nextLong();

    private final AtomicLongArray slots = new AtomicLongArray(SLOTS);

    public RateLimiter() {}

    /**
     * Counts a request if the limit permits it.
     *
     * @param nanos since any fixed time, not negative
     * @return 0 if it does, otherwise after how many nanoseconds it will
     */
    public long acquire(RateLimit limit, InetAddress client, long nanos) {
        long hash = hash(client, limit.id());
        long mark = hash >>> TIME_BITS << TIME_BITS;
        long now = nanos / NANOS_PER_TICK;
        long period = limit.period().toNanos() / NANOS_PER_TICK;
        long cost = Math.max(1, period / limit.requests());
        while (true) {
            int slot = slot(hash, mark);
            long word = slots.get(slot);
            long usedUntil = (word & ~TIME_MASK) == mark ? word & TIME_MASK : 0;
            long next = Math.max(usedUntil, now) + cost;
            if (next - now > period) {
                return (next - now - period) * NANOS_PER_TICK;
            }
            if (slots.compareAndSet(slot, word, mark | (next & TIME_MASK))) {
                return 0;
            }
        }
    }

    /** Returns the slot of a client, or the one whose client has been quiet for the longest. */
    private int slot(long hash, long mark) {
        int oldest = -1;
        for (int probe = 0; probe < PROBES; probe++) {
            int slot = (int) (hash + probe) & (SLOTS - 1);
            long word = slots.get(slot);
            if ((word & ~TIME_MASK) == mark && word != 0) {
                return slot;
            }
            if (oldest < 0 || (word & TIME_MASK) < (slots.get(oldest) & TIME_MASK)) {
                oldest = slot;
            }
        }
        return oldest;
    }

    private long hash(InetAddress client, int id) {
        byte[] address = client.getAddress();
        long hash = seed ^ ((long) id << Integer.SIZE);
        for (int index = 0; index < Math.min(address.length, IPV6_NETWORK_BYTES); index++) {
            hash = (hash ^ (address[index] & 0xff)) * 0x9e3779b97f4a7c15L;
            hash ^= hash >>> 32;
        }
        return hash;
    }
}
