package io.neurocache.predict.nextkey;

import io.neurocache.base.Check;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The known keys with their statistics, in a table of fixed size.
 *
 * <p>The table is set-associative: a key gets one of the {@value #WAYS} slots of its set, and
 * replaces the least popular key there. Other tables refer to keys by <em>references</em>, which
 * consist of slot and generation. The generation changes with the slot's key, so a reference to a
 * replaced key is recognized, except after exactly 4,095 replacements.
 *
 * <p>Keys with the same 64-bit hash are treated as one.
 */
final class KeyTable {
    /** The null reference. */
    static final int NONE = 0;

    private static final int WAYS = 8;
    private static final int SLOT_BITS = 20;
    private static final int GENERATIONS = 1 << 12;

    /** Each request counts this much more than the one before, so popularity decays. */
    private static final float FADING = 1.0002f;

    private static final float RESCALE_AT = 1e20f;

    /** Layout of a slot: key hash; popularity and last request; directory, generation and kind. */
    private static final int WORDS = 3;

    /** The age of a key that was never requested, and the maximum age of all others. */
    private static final int NEVER_REQUESTED = Integer.MAX_VALUE;

    private static final int MAX_AGE = 1 << 30;

    /** Each slot has room for so much of a key's name. */
    private static final int SHORT_CHARS = 128;

    /** What all longer names may have beyond that. A key without room has the empty name. */
    private static final int MAX_LONG_CHARS = 1 << 20;

    private static final int HASH = 0;
    private static final int REQUESTS = 1;
    private static final int TRAITS = 2;
    private static final int KIND_BITS = 8;

    private final int capacity;
    private final long seed;
    private final long[] slots;
    private final @Nullable String[] names;

    private float weight = 1;
    private float totalWeight = 1;
    private int requests;
    private int longChars;

    /**
     * Creates an empty table.
     *
     * @param capacity maximum number of keys, a power of two from 8 to 1,048,576
     * @param seed of the hashes, so that clients cannot target one set
     */
    KeyTable(int capacity, long seed) {
        Check.argument(Integer.bitCount(capacity) == 1, "capacity is not a power of two", capacity);
        Check.argument(capacity >= WAYS, "capacity is smaller than a set", capacity);
        Check.argument(capacity <= 1 << SLOT_BITS, "capacity too large", capacity);
        this.capacity = capacity;
        this.seed = seed;
        this.slots = new long[capacity * WORDS];
        this.names = new String[capacity];
    }

    int capacity() {
        return capacity;
    }

    /** Returns the hash by which a key is known; never 0. */
    long hashOf(String key) {
        long hash = Hash.of(key, key.length(), seed);
        return hash == 0 ? 1 : hash;
    }

    /** Returns the key's slot, after adding the key if it is new. A known key allocates nothing. */
    int admit(String key, ResourceKind resourceKind) {
        long hash = hashOf(key);
        int first = (int) (hash & capacity / WAYS - 1) * WAYS;
        // Ties, such as keys that were offered but never requested, are broken at random.
        int victim = first + (int) (hash >>> 61);
        for (int slot = first; slot < first + WAYS; slot++) {
            if (hash(slot) == hash) {
                return slot;
            }
            if (hash(victim) != 0 && (hash(slot) == 0 || weightOf(slot) < weightOf(victim))) {
                victim = slot;
            }
        }
        replace(victim, key, hash, resourceKind);
        return victim;
    }

    private void replace(int slot, String key, long hash, ResourceKind resourceKind) {
        totalWeight -= weightOf(slot);
        slots[slot * WORDS + HASH] = hash;
        setRequests(slot, 0, requests - NEVER_REQUESTED);
        // Generation 0 is skipped, so that no reference equals NONE.
        int generation = generation(slot) % (GENERATIONS - 1) + 1;
        slots[slot * WORDS + TRAITS] =
                ((long) directoryOf(key) << 32) | (generation << KIND_BITS) | resourceKind.number;
        String replaced = names[slot];
        longChars -= replaced == null ? 0 : longCharsOf(replaced);
        String name = longChars + longCharsOf(key) > MAX_LONG_CHARS ? "" : key;
        longChars += longCharsOf(name);
        names[slot] = name;
    }

    private static int longCharsOf(String key) {
        return Math.max(0, key.length() - SHORT_CHARS);
    }

    private int directoryOf(String key) {
        int query = key.indexOf('?');
        int slash = key.lastIndexOf('/', query < 0 ? key.length() : query);
        return (int) Hash.of(key, slash + 1, seed);
    }

    /** Corrects the kind of a slot's key, which may have been guessed from a link. */
    void setKind(int slot, ResourceKind resourceKind) {
        long others = slots[slot * WORDS + TRAITS] & -(1L << KIND_BITS);
        slots[slot * WORDS + TRAITS] = others | resourceKind.number;
    }

    /** Counts a request for a slot's key. */
    void count(int slot) {
        requests++;
        weight *= FADING;
        setRequests(slot, weightOf(slot) + weight, requests);
        totalWeight += weight;
        if (weight > RESCALE_AT) {
            rescale();
        }
    }

    private void rescale() {
        totalWeight = 1;
        for (int slot = 0; slot < capacity; slot++) {
            float rescaled = weightOf(slot) / weight;
            // Runs every 230,000 requests, so ages are capped before they overflow.
            int age = age(slot);
            setRequests(
                    slot,
                    rescaled,
                    requests - (age == NEVER_REQUESTED ? age : Math.min(age, MAX_AGE)));
            totalWeight += rescaled;
        }
        weight = 1;
    }

    private float weightOf(int slot) {
        return Float.intBitsToFloat((int) (slots[slot * WORDS + REQUESTS] >>> 32));
    }

    private void setRequests(int slot, float newWeight, int lastRequest) {
        slots[slot * WORDS + REQUESTS] =
                ((long) Float.floatToRawIntBits(newWeight) << 32) | (lastRequest & 0xFFFFFFFFL);
    }

    private int generation(int slot) {
        return (int) slots[slot * WORDS + TRAITS] >>> KIND_BITS;
    }

    /** Returns the reference to a slot's key. */
    int reference(int slot) {
        return (generation(slot) << SLOT_BITS) | slot;
    }

    /** Returns the slot of a reference, whether or not it still has the same key. */
    static int slotOf(int reference) {
        return reference & (1 << SLOT_BITS) - 1;
    }

    /** Returns the slot of the referenced key, or -1 if the key has been replaced. */
    int slot(int reference) {
        int slot = slotOf(reference);
        return reference >>> SLOT_BITS == generation(slot) && reference != NONE ? slot : -1;
    }

    long hash(int slot) {
        return slots[slot * WORDS + HASH];
    }

    String name(int slot) {
        return Objects.requireNonNull(names[slot], "empty slot");
    }

    /** Returns the number of the key's {@link ResourceKind}. */
    int kind(int slot) {
        return (int) slots[slot * WORDS + TRAITS] & (1 << KIND_BITS) - 1;
    }

    /** Returns a hash of the path up to its last slash. */
    int directory(int slot) {
        return (int) (slots[slot * WORDS + TRAITS] >>> 32);
    }

    /** Returns the share of the key in recent requests, 0 to 1. */
    float popularity(int slot) {
        return weightOf(slot) / totalWeight;
    }

    /**
     * Returns the number of requests since the key was last requested; very high if it never was.
     */
    int age(int slot) {
        int age = requests - (int) slots[slot * WORDS + REQUESTS];
        return age < 0 ? NEVER_REQUESTED : age;
    }
}
