package io.neurocache.edge.store;

import io.neurocache.edge.http.rules.VariantName;
import io.neurocache.edge.http.rules.VariantSet;
import io.neurocache.edge.http.rules.VaryKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tracks hard purges and invalidations of individual keys until a disk thread has removed or marked
 * the affected objects. Lookups consult this table so that a purge takes effect immediately. This
 * class is thread-safe.
 */
final class KeyPurges {
    private static final long MAX_BYTES = 16 << 20;
    private static final int OVERHEAD_BYTES = 400;

    /** The limit on a key's pending purges, whose list is copied whenever it changes. */
    private static final int MAX_PER_KEY = 128;

    /** The pending purges for each cache key, as immutable lists. */
    private final Map<String, List<KeyPurge>> byKey = new ConcurrentHashMap<>();

    private final AtomicLong bytes = new AtomicLong();

    /**
     * A purge of one key. It matches the responses that were requested before a given log index.
     *
     * @param name the purged name, which may select a single variant (see {@link VariantName})
     * @param isHard whether the responses are removed, rather than marked as invalidated
     * @param identity distinguishes this purge from a later identical purge, which may match a
     *     newer response
     */
    record KeyPurge(String key, String name, long index, boolean isHard, Object identity) {
        KeyPurge(String key, String name, long index, boolean isHard) {
            this(key, name, index, isHard, new Object());
        }

        /**
         * Returns whether this purge matches a response.
         *
         * @param variant the response's variant, or null if it is stored directly under the cache
         *     key
         */
        boolean covers(@Nullable StoredHead head, VariantSet.@Nullable Variant variant) {
            boolean isNamed =
                    variant == null
                            ? VariantName.covers(name, key, VariantSet.ANY_ROUTE, VaryKey.ANY)
                            : VariantName.covers(name, key, variant.route(), variant.key());
            // A purge of a single variant targets an origin response, so it must not remove an
            // uploaded object that has replaced that response.
            return isNamed
                    && (head == null
                            || (head.asOfIndex() < index
                                    && (isHard || !head.freshness().isInvalidated())
                                    && !(head.isUpload() && VariantName.isOne(name))));
        }

        private boolean includes(KeyPurge other) {
            return name.equals(other.name) && index >= other.index && (isHard || !other.isHard);
        }
    }

    List<KeyPurge> of(String key) {
        // Use the byte count to test for emptiness, because the map's size is only an estimate
        // during concurrent updates.
        return bytes.get() == 0 ? List.of() : byKey.getOrDefault(key, List.of());
    }

    List<String> keys() {
        return new ArrayList<>(byKey.keySet());
    }

    /**
     * Returns whether the table exceeds its memory limit or its limit for this key, in which case
     * new purges must remove their objects synchronously.
     */
    boolean isFull(String key) {
        return bytes.get() > MAX_BYTES || of(key).size() > MAX_PER_KEY;
    }

    /**
     * Adds a purge, replacing any earlier purges that it subsumes. Returns true if the key had no
     * pending purges before.
     */
    boolean add(KeyPurge purge) {
        return update(
                purge.key,
                old -> Stream.concat(old.filter(each -> !purge.includes(each)), Stream.of(purge)));
    }

    void remove(KeyPurge purge) {
        update(purge.key, old -> old.filter(each -> !each.equals(purge)));
    }

    private boolean update(String key, UnaryOperator<Stream<KeyPurge>> change) {
        boolean[] isFirst = {false};
        byKey.compute(
                key,
                (_, known) -> {
                    isFirst[0] = known == null;
                    List<KeyPurge> before = known == null ? List.of() : known;
                    List<KeyPurge> after = change.apply(before.stream()).toList();
                    bytes.addAndGet(
                            (after.size() - before.size()) * (OVERHEAD_BYTES + 2L * key.length()));
                    return after.isEmpty() ? null : after;
                });
        return isFirst[0];
    }
}
