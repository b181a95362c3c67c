package io.neurocache.edge.model.insight;

import io.neurocache.base.Hashes;
import io.neurocache.base.Tally;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Counts the waits that each {@link Mechanism} has avoided. The origin requests that they cost are
 * counted where they are sent, by their purpose. This class is thread-safe.
 *
 * <p>An object that is fetched before its first request avoids a wait if that request is a hit.
 * Until then, a hash of its key stays in a table of fixed size. Colliding keys replace each other,
 * so the count is too low if tens of thousands of objects are awaiting their first request.
 */
@SuppressWarnings("EnumOrdinal") // Ordinals keep an entry of the table within one word.
public final class MechanismCounts {
    private static final Mechanism[] MECHANISMS = Mechanism.values();
    private static final int SLOTS = 1 << 16;

    /** The bits of an entry that hold the mechanism. The others hold the key's hash. */
    private static final long MECHANISM_BITS = 0xff;

    /** Replaces the mechanism in an entry once its object has been requested. */
    private static final long REQUESTED = MECHANISM_BITS;

    private final Tally<Mechanism> waits = new Tally<>(Mechanism.class);
    private final LongAdder copies = new LongAdder();
    private final LongAdder copiedBytes = new LongAdder();

    /** The table is null until it is needed, so that hits do not pay for unused mechanisms. */
    private volatile @Nullable AtomicLongArray awaited;

    MechanismCounts() {}

    /** Counts a wait that a mechanism has avoided. */
    public void avoided(Mechanism mechanism) {
        waits.count(mechanism);
    }

    /** Returns the waits that a mechanism has avoided. */
    public long waitsAvoided(Mechanism mechanism) {
        return waits.of(mechanism);
    }

    /** Counts body bytes that {@link Mechanism#ZONES} has copied from another node. */
    public void copied(long bytes) {
        copiedBytes.add(bytes);
    }

    /** Returns the sum of the bytes that were reported to {@link #copied}. */
    public long copiedBytes() {
        return copiedBytes.sum();
    }

    /**
     * Counts an object that {@link Mechanism#ZONES} has stored or renewed, and awaits its request.
     */
    public void storedCopy(String key) {
        copies.increment();
        expect(key, Mechanism.ZONES);
    }

    /** Returns the number of calls to {@link #storedCopy}. */
    public long copies() {
        return copies.sum();
    }

    /** Returns true once after a {@link #hit} or {@link #cancel} for an expected key. */
    public boolean takeRequested(String key) {
        AtomicLongArray table = awaited;
        long hash = hash(key);
        return table != null && table.compareAndSet(slot(hash), hash | REQUESTED, 0);
    }

    /** Credits the mechanism with an avoided wait if the next request for the key is a hit. */
    public synchronized void expect(String key, Mechanism mechanism) {
        AtomicLongArray table = awaited;
        if (table == null) {
            table = new AtomicLongArray(SLOTS);
            awaited = table;
        }
        long hash = hash(key);
        table.set(slot(hash), hash | mechanism.ordinal());
    }

    /**
     * Reports that a visitor got a response without waiting, and returns whether a mechanism that
     * {@linkplain #expect expected} the request has been credited with that.
     */
    public boolean hit(String key) {
        Mechanism mechanism = take(key);
        if (mechanism != null) {
            avoided(mechanism);
        }
        return mechanism != null;
    }

    /** Undoes {@link #expect}, because the mechanism's fetch came too late or was not needed. */
    public void cancel(String key) {
        var _ = take(key);
    }

    private @Nullable Mechanism take(String key) {
        AtomicLongArray table = awaited;
        if (table == null) {
            return null;
        }
        long hash = hash(key);
        long entry = table.get(slot(hash));
        return (entry & ~MECHANISM_BITS) == hash
                        && entry != (hash | REQUESTED)
                        && table.compareAndSet(slot(hash), entry, hash | REQUESTED)
                ? MECHANISMS[(int) (entry & MECHANISM_BITS)]
                : null;
    }

    /** Returns a hash that is never 0, which marks an empty slot. */
    private static long hash(String key) {
        return (Hashes.mix(key.hashCode()) | Long.MIN_VALUE) & ~MECHANISM_BITS;
    }

    private static int slot(long hash) {
        return (int) (hash >>> Byte.SIZE) & (SLOTS - 1);
    }
}
