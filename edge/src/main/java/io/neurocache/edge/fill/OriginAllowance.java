package io.neurocache.edge.fill;

import io.neurocache.base.Budget;
import io.neurocache.base.Hashes;
import io.neurocache.edge.environment.EdgeClock;
import java.net.InetAddress;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Counts for each client the bytes that were fetched from origins for it and not sent to it.
 *
 * <p>A cache fetches more than a client takes: whole slices for a range, slices ahead of it, a
 * whole body for a conditional request, the rest of a download that was abandoned. Usually later
 * visitors profit from that, but a client can also use it to make an origin send gigabytes for a
 * few bytes of its own. So each fetch adds to its client's debt ({@link FetchCharge}), and the
 * stored bytes that the client gets reduce the debt, as does time. While the debt exceeds the
 * allowance, the edge fetches nothing large for that client beyond what it asks for. No request is
 * rejected.
 *
 * <p>The table has a fixed size, and stores each debt as the time at which it will be forgiven.
 * Clients that hash to the same slot share an allowance, so no client can clear its debt by
 * displacing itself from the table.
 *
 * <p>Safe from any thread; does not block.
 */
public final class OriginAllowance {
    /** Enough for about ten quick seeks in a video that is not stored yet. */
    static final long BYTES = 64 << 20;

    /** A debt shrinks by 128 KiB per second. */
    private static final long NANOS_PER_BYTE = 1_000_000_000L / (128 << 10);

    private static final int SLOTS = 1 << 15;

    private final EdgeClock clock;
    private final long startNanos;

    /** In nanoseconds since the start. */
    private final AtomicLongArray forgivenAt = new AtomicLongArray(SLOTS);

    OriginAllowance(EdgeClock clock) {
        this.clock = clock;
        this.startNanos = clock.nanoTime();
    }

    /** Returns whether the debt of an address, or of its IPv6 /64, exceeds the allowance. */
    public boolean isExceeded(InetAddress client) {
        return debtBytes(client) > BYTES;
    }

    /** Records that a client was sent bytes of a stored response. Its debt never falls below 0. */
    public void sent(InetAddress client, long bytes) {
        add(client, -bytes);
    }

    long debtBytes(InetAddress client) {
        return Math.max(0, forgivenAt.get(slot(client)) - elapsedNanos()) / NANOS_PER_BYTE;
    }

    /** Adds to a client's debt, or reduces it if the amount is negative. */
    void add(InetAddress client, long bytes) {
        int slot = slot(client);
        long now = elapsedNanos();
        long old;
        do {
            old = forgivenAt.get(slot);
            if (bytes <= 0 && old <= now) {
                // Most clients have no debt, and their hits must not write to shared memory.
                return;
            }
        } while (!forgivenAt.compareAndSet(slot, old, Math.max(old, now) + bytes * NANOS_PER_BYTE));
    }

    private long elapsedNanos() {
        return clock.nanoTime() - startNanos;
    }

    /** The start time serves as a seed, so that clients cannot choose whose slot they share. */
    private int slot(InetAddress address) {
        long client =
                Budget.clientOf(address) instanceof Long network ? network : address.hashCode();
        return (int) Hashes.mix(client ^ startNanos) & (SLOTS - 1);
    }
}
