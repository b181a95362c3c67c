package io.neurocache.edge.compression;

import io.neurocache.base.LruTable;
import io.neurocache.edge.coherence.ActivePurges;
import io.neurocache.edge.coherence.ActivePurges.Verdict;
import io.neurocache.edge.http.UrlText;
import io.neurocache.edge.rules.CacheKey;
import io.neurocache.edge.rules.DictionaryRules;
import io.neurocache.edge.store.ResponseStore;
import io.neurocache.edge.store.StoredHead;
import io.neurocache.edge.store.StoredKey;
import io.neurocache.slab.Slab;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The stored versions of scripts and style sheets, which are the dictionaries of the next ones.
 *
 * <p>Confined to the compressor's thread.
 */
final class Dictionaries {
    private static final Logger LOG = LoggerFactory.getLogger(Dictionaries.class);

    /** The versions that a browser may still have. */
    private static final int MAX_VERSIONS = 3;

    /** Enough for about 2,500 patterns with all their versions. */
    private static final int MAX_TABLE_BYTES = 2 << 20;

    private static final int VERSION_BYTES = 48;

    /** Preparing a dictionary takes several times its size in memory. */
    private static final int MAX_BYTES = 4 << 20;

    private final ResponseStore store;
    private final Slab slab;

    /** By site and pattern. The versions are sorted by age. */
    private final LruTable<List<Version>> versions = new LruTable<>(MAX_TABLE_BYTES);

    private boolean isLoaded;

    private record Version(String key, long storedAtMillis) {}

    Dictionaries(ResponseStore store) {
        this.store = store;
        this.slab = store.slab();
    }

    /** A response as the difference to a dictionary, in the format of {@code dcb}. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Delta(long dictionary, byte[] bytes) {}

    /**
     * Returns a response as the difference to each of its earlier versions, and remembers it as the
     * latest one.
     *
     * @param maxBytes longer ones are omitted
     */
    List<Delta> deltas(
            long handle, String key, StoredHead head, ActivePurges activePurges, long maxBytes) {
        String pattern = DictionaryRules.pattern(key);
        if (pattern == null
                || !DictionaryRules.isAdvertised(pattern, head.fields())
                || store.bodyLength(handle) > MAX_BYTES) {
            return List.of();
        }
        load();
        List<Delta> deltas = new ArrayList<>();
        for (Version version : add(pattern, new Version(key, slab.storedAtMillis(handle)))) {
            try {
                Delta delta = delta(handle, version.key(), activePurges);
                if (delta != null && delta.bytes().length <= maxBytes) {
                    deltas.add(delta);
                }
            } catch (IOException e) {
                LOG.warn(
                        "{} is not sent as a difference to {}",
                        UrlText.of(key),
                        UrlText.of(version.key()),
                        e);
            }
        }
        return deltas;
    }

    /** Adds a version. Returns the others, the latest first. */
    private List<Version> add(String pattern, Version added) {
        String group = CacheKey.authority(added.key()) + pattern;
        List<Version> known = Objects.requireNonNullElseGet(versions.get(group), ArrayList::new);
        known.removeIf(version -> version.key().equals(added.key()));
        List<Version> others = List.copyOf(known);
        known.add(added);
        known.sort(Comparator.comparingLong(Version::storedAtMillis).reversed());
        if (known.size() > MAX_VERSIONS) {
            known.removeLast();
        }
        int bytes =
                known.stream().mapToInt(each -> VERSION_BYTES + LruTable.bytesOf(each.key())).sum();
        versions.put(group, known, bytes);
        return others;
    }

    /** Finds the versions that were stored before the last start. */
    private void load() {
        if (!isLoaded) {
            isLoaded = true;
            slab.forEach(handle -> {
                byte[] slabKey = slab.key(handle);
                String key = StoredKey.cacheKey(slabKey);
                String pattern = StoredKey.isVariant(slabKey) ? null : DictionaryRules.pattern(key);
                if (pattern != null) {
                    add(pattern, new Version(key, slab.storedAtMillis(handle)));
                }
            });
        }
    }

    private @Nullable Delta delta(long handle, String version, ActivePurges activePurges)
            throws IOException {
        long dictionary = store.acquire(CacheKey.bytes(version));
        if (dictionary == Slab.NONE) {
            return null;
        }
        try (Arena arena = Arena.ofConfined()) {
            StoredHead head = StoredHead.read(slab.meta(dictionary));
            long length = store.bodyLength(dictionary);
            if (head == null
                    || head.verdict(activePurges, version) != Verdict.CURRENT
                    || length == 0
                    || length > MAX_BYTES
                    || !store.verify(dictionary)) {
                return null;
            }
            store.touched(dictionary);
            ByteBuffer bytes = arena.allocate(length).asByteBuffer();
            store.copyBody(dictionary, bytes::put);
            return DictionaryEncoder.encode(bytes.flip(), to -> store.copyBody(handle, to));
        } finally {
            slab.release(dictionary);
        }
    }
}
