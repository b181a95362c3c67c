package io.neurocache.edge.cache.standing;

import io.neurocache.base.Hashes;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.LongSupplier;

/**
 * Remembers how far clients have come in showing that they are browsers. A client is the
 * combination of an address and a user agent, of which only a keyed hash is stored.
 *
 * <p>The table has a fixed size of 2 MiB, and an entry expires an hour after it was last recorded.
 * A new client replaces the lowest of eight entries, so clients that have only been asked for a
 * proof hardly ever displace a visitor. One address can occupy at most 128 entries, however many
 * user agents it invents.
 *
 * <p>This class takes no locks. If two threads record clients in the same slot at the same time,
 * one of the clients is forgotten, and may be asked to prove itself again.
 */
final class KnownClients {
    private static final int SLOTS = 1 << 18;

    /** The number of adjacent slots in which a client may be stored. */
    private static final int WAYS = 8;

    /**
     * The number of places, with {@link #WAYS} slots each, in which an address's clients are
     * stored.
     */
    private static final int PLACES_PER_ADDRESS = 16;

    private static final int LIFETIME_MINUTES = 60;

    // An entry consists of a fingerprint of 38 bits, the minute of its last update, and the level.
    private static final int LEVEL_BITS = 2;
    private static final long MINUTE_MASK = (1 << 24) - 1;
    private static final long FINGERPRINT_MASK = -1L << 26;

    private static final Level[] LEVELS = Level.values();

    /** What is known about a client, from least to most. */
    enum Level {
        UNKNOWN,
        /** The client has been sent the interim page. */
        ASKED,
        /** The client has loaded the node's own style sheet. */
        PROVED,
        /** The client has loaded one of a site's files, or has received a page after its proof. */
        KNOWN;

        boolean isAtLeast(Level other) {
            return compareTo(other) >= 0;
        }
    }

    private final AtomicLongArray entries = new AtomicLongArray(SLOTS);
    private final LongSupplier nanoTime;
    private final long seed;

    KnownClients(LongSupplier nanoTime, long seed) {
        this.nanoTime = nanoTime;
        this.seed = seed;
    }

    /**
     * Returns the hash that identifies a client in the other methods.
     *
     * @param address the client's address or IPv6 network
     * @param agentHash the hash code of the client's user agent
     */
    long keyOf(Object address, int agentHash) {
        long ofAddress = Hashes.mix(seed + address.hashCode());
        long ofClient = Hashes.mix(ofAddress + agentHash);
        long place = Hashes.mix(ofAddress + (ofClient & (PLACES_PER_ADDRESS - 1)));
        return (ofClient & FINGERPRINT_MASK) | (place & ~FINGERPRINT_MASK);
    }

    Level levelOf(long key) {
        long minute = minute();
        long entry = entries.get(slotFor(key, minute));
        return belongsTo(key, entry) ? levelAt(minute, entry) : Level.UNKNOWN;
    }

    /** Raises a client to at least the given level, and renews its entry. */
    void record(long key, Level level) {
        long minute = minute();
        int slot = slotFor(key, minute);
        long old = entries.get(slot);
        if (!belongsTo(key, old) || level.isAtLeast(levelAt(minute, old))) {
            long entry = (key & FINGERPRINT_MASK) | (minute << LEVEL_BITS) | bitsOf(level);
            if (entry != old) {
                entries.set(slot, entry);
            }
        }
    }

    /**
     * Returns the client's slot, or else the slot whose entry has the lowest level and is oldest.
     */
    private int slotFor(long key, long minute) {
        int first = (int) key & (SLOTS - WAYS);
        int victim = first;
        long lowest = Long.MAX_VALUE;
        for (int slot = first; slot < first + WAYS; slot++) {
            long entry = entries.get(slot);
            if (belongsTo(key, entry)) {
                return slot;
            }
            long worth = bitsOf(levelAt(minute, entry)) * (MINUTE_MASK + 1) - ageAt(minute, entry);
            if (worth < lowest) {
                lowest = worth;
                victim = slot;
            }
        }
        return victim;
    }

    private long minute() {
        return TimeUnit.NANOSECONDS.toMinutes(nanoTime.getAsLong()) & MINUTE_MASK;
    }

    private static boolean belongsTo(long key, long entry) {
        return ((key ^ entry) & FINGERPRINT_MASK) == 0;
    }

    private static long ageAt(long minute, long entry) {
        return (minute - (entry >>> LEVEL_BITS)) & MINUTE_MASK;
    }

    private static Level levelAt(long minute, long entry) {
        return ageAt(minute, entry) > LIFETIME_MINUTES
                ? Level.UNKNOWN
                : LEVELS[(int) entry & ((1 << LEVEL_BITS) - 1)];
    }

    @SuppressWarnings("EnumOrdinal") // The ordinals are never stored outside this process.
    private static long bitsOf(Level level) {
        return level.ordinal();
    }
}
