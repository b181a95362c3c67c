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
 * The hard purges of keys whose objects are still in the slab. Lookups obey them. Safe from any
 * thread.
 */
final class KeyPurges {
    private static final long MAX_BYTES = 16 << 20;
    private static final int OVERHEAD_BYTES = 400;

    /** The lists are immutable. */
    private final Map<String, List<KeyPurge>> byKey = new ConcurrentHashMap<>();

    private final AtomicLong bytes = new AtomicLong();

    /**
     * Covers the responses under a key that are as of before an index.
     *
     * @param name may select one of them, see {@link VariantName}
     * @param identity distinguishes a repetition, which may cover a newer response
     */
    record KeyPurge(String key, String name, long index, Object identity) {
        KeyPurge(String key, String name, long index) {
            this(key, name, index, new Object());
        }

        /** The variant is null for a response that is stored under the key itself. */
        boolean covers(@Nullable StoredHead head, VariantSet.@Nullable Variant variant) {
            boolean isNamed =
                    variant == null
                            ? VariantName.covers(name, key, VariantSet.ANY_ROUTE, VaryKey.ANY)
                            : VariantName.covers(name, key, variant.route(), variant.key());
            // An upload may have replaced the origin's response that the name selects.
            return isNamed
                    && (head == null
                            || (head.asOfIndex() < index
                                    && !(head.isUpload() && VariantName.isOne(name))));
        }

        private boolean includes(KeyPurge other) {
            return name.equals(other.name) && index >= other.index;
        }
    }

    List<KeyPurge> of(String key) {
        // The map's own size is only an estimate while other keys change.
        return bytes.get() == 0 ? List.of() : byKey.getOrDefault(key, List.of());
    }

    List<String> keys() {
        return new ArrayList<>(byKey.keySet());
    }

    /** Returns whether the next purge has to wait for the disk. */
    boolean isFull() {
        return bytes.get() > MAX_BYTES;
    }

    /** Adds a purge in place of those that it includes. Returns whether its key had none. */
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
