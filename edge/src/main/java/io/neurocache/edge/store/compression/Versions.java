package io.neurocache.edge.store.compression;

import io.neurocache.base.LruTable;
import io.neurocache.edge.http.rules.CacheKey;
import io.neurocache.edge.http.rules.DictionaryRules;
import io.neurocache.edge.http.rules.Slice;
import io.neurocache.edge.store.StoredKey;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A bounded table of the stored versions of scripts and style sheets, by host and URL pattern. This
 * class is thread-safe.
 */
final class Versions {
    /**
     * The number of versions to remember for each pattern. Several files of one build may share a
     * pattern, such as {@code index-*.js}.
     */
    private static final int MAX_VERSIONS = 12;

    /** The memory limit, which is enough for about 10,000 versions. */
    private static final int MAX_TABLE_BYTES = 2 << 20;

    private static final int VERSION_BYTES = 48;

    private final LruTable<List<Version>> table = new LruTable<>(MAX_TABLE_BYTES);

    /**
     * A stored version.
     *
     * @param slabKey the object's slab key, with one char for each byte
     * @param id its ID as a dictionary, or {@link DictionaryRules#NONE} if it has not been read yet
     */
    record Version(String slabKey, long storedAtMillis, long id) {
        private @Nullable String group() {
            return groupOf(StoredKey.cacheKey(CacheKey.bytes(slabKey)));
        }
    }

    private static @Nullable String groupOf(String key) {
        String pattern = Slice.isKey(key) ? null : DictionaryRules.pattern(key);
        return pattern == null ? null : CacheKey.authority(key) + pattern;
    }

    /** Returns the known versions of the file with the given cache key, newest first. */
    List<Version> of(String key) {
        String group = groupOf(key);
        return group == null ? List.of() : inGroup(group);
    }

    private synchronized List<Version> inGroup(String group) {
        return Objects.requireNonNullElse(table.get(group), List.of());
    }

    /**
     * Adds or updates a version, unless its URL has no pattern. Of several URLs with the same
     * content, only the oldest and this one are kept, so that invented queries displace nothing.
     */
    void add(Version added) {
        String group = added.group();
        if (group != null) {
            add(group, added);
        }
    }

    private synchronized void add(String group, Version added) {
        List<Version> known = new ArrayList<>(inGroup(group));
        boolean isRead = added.id() != DictionaryRules.NONE;
        if (!isRead && known.stream().anyMatch(each -> each.slabKey().equals(added.slabKey()))) {
            return;
        }
        known.removeIf(each -> each.slabKey().equals(added.slabKey()));
        List<Version> same =
                known.stream().filter(each -> isRead && each.id() == added.id()).toList();
        known.removeAll(same.subList(0, Math.max(0, same.size() - 1)));
        known.addFirst(added);
        known.sort(Comparator.comparingLong(Version::storedAtMillis).reversed());
        put(group, known.subList(0, Math.min(known.size(), MAX_VERSIONS)));
    }

    /** Removes a version that is no longer stored. */
    synchronized void remove(Version version) {
        String group = Objects.requireNonNull(version.group());
        put(group, inGroup(group).stream().filter(each -> !each.equals(version)).toList());
    }

    private void put(String group, List<Version> versions) {
        int bytes =
                versions.stream()
                        .mapToInt(each -> VERSION_BYTES + LruTable.bytesOf(each.slabKey()))
                        .sum();
        table.put(group, List.copyOf(versions), bytes);
    }
}
