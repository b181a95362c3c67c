package io.neurocache.cluster.state;

import io.neurocache.base.Check;
import io.neurocache.base.Sha256;
import io.neurocache.cluster.protocol.CacheEntry;
import io.neurocache.cluster.protocol.CacheObject;
import io.neurocache.raft.ByteString;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes {@link Catalog} entries as cells (key-value pairs) in the state machine's table. Their
 * keys start with a control character, which is not allowed in client keys, so catalog keys and
 * client keys never collide.
 *
 * <pre>
 * key     0x01, then the cache key; a key that is too long is shortened to a prefix and its SHA-256
 * value   size (8 bytes), hash (4), expires (8), access count (8), index and version of the PUT
 *         (8 each), number of nodes (1), node IDs (4 each), the full cache key if it was shortened
 * </pre>
 *
 * <p>The highest bit of the number of nodes is set if the entry is expendable.
 */
final class CatalogCells {
    static final byte MARK = 1;

    static final ByteString PREFIX = ByteString.wrap(new byte[] {MARK});

    /** A key that sorts after all catalog cells and before all client keys. */
    static final ByteString END = ByteString.wrap(new byte[] {MARK + 1});

    private static final int MAX_BYTES = 1024;
    private static final int DIGEST_BYTES = 32;
    private static final int KEY_PREFIX_BYTES = MAX_BYTES - 1 - DIGEST_BYTES;

    private static final int FIXED_BYTES = 5 * Long.BYTES + CacheObject.HASH_BYTES + 1;

    private static final int EXPENDABLE = 0x80;

    private CatalogCells() {}

    static ByteString key(ByteString cacheKey) {
        if (fits(cacheKey)) {
            ByteBuffer key = ByteBuffer.allocate(1 + cacheKey.length());
            return ByteString.wrap(key.put(MARK).put(cacheKey.buffer()).array());
        }
        ByteBuffer key = ByteBuffer.allocate(MAX_BYTES);
        key.put(MARK).put(cacheKey.backing(), cacheKey.offset(), KEY_PREFIX_BYTES);
        return ByteString.wrap(key.put(Sha256.of(cacheKey.array())).array());
    }

    private static boolean fits(ByteString cacheKey) {
        // The maximum length is reserved for shortened keys, so that a complete key is never
        // mistaken for a shortened key.
        return 1 + cacheKey.length() < MAX_BYTES;
    }

    static KvEntry cell(CacheEntry entry) {
        List<Integer> edges = entry.edges();
        Check.invariant(edges.size() <= CacheEntry.MAX_EDGES, "too many edges", edges.size());
        int keyBytes = fits(entry.key()) ? 0 : entry.key().length();
        ByteBuffer value =
                ByteBuffer.allocate(FIXED_BYTES + Integer.BYTES * edges.size() + keyBytes);
        value.putLong(entry.object().size()).put(entry.object().hash().buffer());
        value.putLong(entry.object().expires());
        value.putLong(entry.accessCount());
        value.putLong(entry.putIndex()).putLong(entry.version());
        value.put((byte) (edges.size() | (entry.isExpendable() ? EXPENDABLE : 0)));
        edges.forEach(value::putInt);
        if (keyBytes > 0) {
            value.put(entry.key().buffer());
        }
        return new KvEntry(key(entry.key()), ByteString.wrap(value.array()), entry.index());
    }

    static CacheEntry entry(KvEntry cell) {
        ByteBuffer value = cell.value().buffer();
        Check.invariant(value.remaining() >= FIXED_BYTES, "truncated catalog entry");
        long size = value.getLong();
        byte[] hash = new byte[CacheObject.HASH_BYTES];
        value.get(hash);
        long expires = value.getLong();
        long accessCount = value.getLong();

        long putIndex = value.getLong();
        long version = value.getLong();
        List<Integer> edges = new ArrayList<>();
        int count = Byte.toUnsignedInt(value.get());
        for (int left = count & ~EXPENDABLE; left > 0; left--) {
            edges.add(value.getInt());
        }
        byte[] fullKey = new byte[value.remaining()];
        value.get(fullKey);
        ByteString tableKey = cell.key();
        ByteString key =
                fullKey.length > 0
                        ? ByteString.wrap(fullKey)
                        : ByteString.wrap(
                                tableKey.backing(), tableKey.offset() + 1, tableKey.length() - 1);
        CacheObject object = new CacheObject(size, ByteString.wrap(hash), expires);
        return new CacheEntry(
                key,
                object,
                accessCount,
                cell.index(),
                putIndex,
                version,
                edges,
                (count & EXPENDABLE) != 0);
    }
}
