package io.neurocache.edge.cache.fill;

import io.neurocache.base.Budget;
import io.neurocache.base.Hashes;
import io.neurocache.edge.model.environment.EdgeClock;
import java.net.InetAddress;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Limits the origin traffic that each client can waste, by counting the bytes that were fetched on
 * its behalf but never sent to it.
 *
 * <p>A cache often fetches more than a client reads. For example, it rounds ranges up to whole
 * slices, reads ahead, fetches full bodies for conditional requests, and completes abandoned
 * downloads. Later clients usually benefit, but an attacker could exploit this to make an origin
 * send gigabytes in return for a few small requests. Each fetch therefore adds to the client's
 * <i>debt</i> (see {@link FetchCharge}), which shrinks over time and whenever the client reads
 * cached data. While the debt exceeds the allowance, the node makes no large fetches beyond what
 * the client actually requests.
 *
 * <p>A client can still waste a socket buffer's worth of traffic by starting a large download and
 * abandoning it. A client that has exceeded its allowance may abandon 256 downloads in a burst, and
 * one every two seconds after that. Beyond this rate, its origin requests are {@linkplain
 * #delayNanos delayed}.
 *
 * <p>Debts are kept in a fixed-size table. Each debt is stored as the time when it will have
 * decayed to zero. Clients that hash to the same slot share an allowance rather than evicting each
 * other, so a client cannot clear its debt by forcing its entry out of the table.
 *
 * <p>This class is thread-safe and never blocks.
 */
public final class OriginAllowance {
    /** The allowance per client, which is enough for about ten quick seeks in an uncached video. */
    static final long BYTES = 64 << 20;

    /**
     * The time it takes for one byte of debt to be forgiven. This corresponds to a rate of 128 KiB
     * per second.
     */
    private static final long NANOS_PER_BYTE = 1_000_000_000L / (128 << 10);

    private static final long NANOS_PER_ABANDONED = 2_000_000_000L;

    /**
     * A browser abandons one or two requests for each video whose metadata it preloads, so this is
     * enough for a page with a hundred videos.
     */
    private static final int ABANDONED_BURST = 256;

    /**
     * The cap on the penalty for abandoned downloads. It limits how long a client, and any other
     * client in the same slot, is delayed after the abuse stops.
     */
    private static final long MAX_ABANDONED_NANOS = (ABANDONED_BURST + 32) * NANOS_PER_ABANDONED;

    /** The number of bytes that a client must read for a download not to count as abandoned. */
    private static final long WORTHWHILE_BYTES = 4 << 20;

    private static final int SLOTS = 1 << 14;

    private final EdgeClock clock;
    private final long startNanos;

    /**
     * For each slot, the time when its debt reaches zero, in nanoseconds since this table was
     * created.
     */
    private final AtomicLongArray forgivenAt = new AtomicLongArray(SLOTS);

    /**
     * For each slot, the time when its penalty for abandoned downloads ends, in nanoseconds since
     * this table was created.
     */
    private final AtomicLongArray abandonedUntil = new AtomicLongArray(SLOTS);

    /** Creates a table in which no client has a debt. */
    public OriginAllowance(EdgeClock clock) {
        this.clock = clock;
        this.startNanos = clock.nanoTime();
    }

    /**
     * Returns whether a client's debt exceeds the allowance. All IPv6 addresses in the same /64
     * count as one client.
     */
    public boolean isExceeded(InetAddress client) {
        return debtBytes(client) > BYTES;
    }

    /**
     * Reduces a client's debt by the number of cached bytes sent to it. The debt never falls below
     * zero.
     */
    public void sent(InetAddress client, long bytes) {
        add(client, -bytes);
    }

    /**
     * Records that a client disconnected during a response that was being passed through from an
     * origin.
     *
     * @param receivedBytes the number of body bytes that had arrived
     * @param length the length of the body in bytes, or -1 if it is unknown
     */
    public void abandoned(InetAddress client, long receivedBytes, long length) {
        boolean isLarge = length < 0 || length > FetchCharge.IN_FLIGHT_BYTES;
        if (isLarge && receivedBytes < WORTHWHILE_BYTES && isExceeded(client)) {
            long now = elapsedNanos();
            abandonedUntil.updateAndGet(
                    slot(client),
                    old -> Math.clamp(old, now, now + MAX_ABANDONED_NANOS) + NANOS_PER_ABANDONED);
        }
    }

    /**
     * Returns how long the client's next origin request must be delayed, in nanoseconds. The result
     * is usually 0.
     */
    public long delayNanos(InetAddress client) {
        long ahead = abandonedUntil.get(slot(client)) - elapsedNanos();
        return Math.max(0, ahead - ABANDONED_BURST * NANOS_PER_ABANDONED);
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
                // Most clients have no debt. Return early so that their hits do not write to shared
                // memory.
                return;
            }
        } while (!forgivenAt.compareAndSet(slot, old, Math.max(old, now) + bytes * NANOS_PER_BYTE));
    }

    private long elapsedNanos() {
        return clock.nanoTime() - startNanos;
    }

    /**
     * Returns the table slot for an address. The hash is seeded with the start time so that an
     * attacker cannot choose to share a particular client's slot.
     */
    private int slot(InetAddress address) {
        long client =
                Budget.clientOf(address) instanceof Long network ? network : address.hashCode();
        return (int) Hashes.mix(client ^ startNanos) & (SLOTS - 1);
    }
}
