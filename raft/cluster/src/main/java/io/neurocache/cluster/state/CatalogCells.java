package io.neurocache.cluster.state;

import io.neurocache.base.Check;
import io.neurocache.base.Sha256;
import io.neurocache.cluster.protocol.CacheEntry;
import io.neurocache.cluster.protocol.CacheObject;
import io.neurocache.raft.ByteString;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.Arrays;

/**
 * Encodes catalog entries as cells in the table of keys. Their keys start with a control character,
 * which clients' keys cannot contain.
 *
 * <pre>
 * key     0x01, then the cache key; if that is too long, its start and its SHA-256
 * value   size (8), hash (4), expires (8), access count (8),  number of edges (1; the
 *         highest bit is set after a PUT, whose index (8) and version (8) follow), ids of the edges (4 each), then
 *         the full cache key if it is too long for the table
 * </pre>
 *
 * Stateless; safe from any thread.
 */
final class CatalogCells {
    /** The first byte of every key. */
    static final byte MARK = 1;

    /** The prefix of every key. */
    static final ByteString PREFIX = ByteString.wrap(new byte[] {MARK});

    /** After all catalog cells and before the keys of clients. */
    static final ByteString END = ByteString.wrap(new byte[] {MARK + 1});

    private static final int MAX_BYTES = 1024;
    private static final int DIGEST_BYTES = 32;
    private static final int KEY_PREFIX_BYTES = MAX_BYTES - 1 - DIGEST_BYTES;

    /** A flag in the byte that holds the number of edges. */
    private static final int IS_PUT = 0x80;

    private static final int FIXED_BYTES = 3 * Long.BYTES + CacheObject.HASH_BYTES + 1;

    private CatalogCells() {}

    static boolean isCatalogKey(ByteString tableKey) {
        return tableKey.length() > 0 && tableKey.backing()[tableKey.offset()] == MARK;
    }

    static ByteString key(ByteString cacheKey) {
        if (fits(cacheKey)) {
            ByteBuffer key = ByteBuffer.allocate(1 + cacheKey.length());
            return ByteString.wrap(key.put(MARK).put(cacheKey.buffer()).array());
        }
        ByteBuffer key = ByteBuffer.allocate(MAX_BYTES);
        key.put(MARK).put(cacheKey.backing(), cacheKey.offset(), KEY_PREFIX_BYTES);
        return ByteString.wrap(key.put(digest(cacheKey)).array());
    }

    /** Returns the common prefix of the matching cells; other cells may have it too. */
    static ByteString prefix(ByteString ofCacheKey) {
        int length = Math.min(ofCacheKey.length(), KEY_PREFIX_BYTES);
        ByteBuffer prefix = ByteBuffer.allocate(1 + length);
        prefix.put(MARK).put(ofCacheKey.backing(), ofCacheKey.offset(), length);
        return ByteString.wrap(prefix.array());
    }

    static boolean startsWith(ByteString key, ByteString prefix) {
        int length = prefix.length();
        int from = key.offset();
        return key.length() >= length
                && Arrays.equals(
                        key.backing(),
                        from,
                        from + length,
                        prefix.backing(),
                        prefix.offset(),
                        prefix.offset() + length);
    }

    private static boolean fits(ByteString cacheKey) {
        // A key of the maximum size could be mistaken for a shortened one.
        return 1 + cacheKey.length() < MAX_BYTES;
    }

    private static byte[] digest(ByteString byteString) {
        MessageDigest digest = Sha256.newDigest();
        digest.update(byteString.backing(), byteString.offset(), byteString.length());
        return digest.digest();
    }

    static KvEntry cell(CacheEntry entry) {
        int[] edges = entry.edges();
        Check.invariant(edges.length < IS_PUT, "too many edges in a catalog entry", edges.length);
        int keyBytes = fits(entry.key()) ? 0 : entry.key().length();
        boolean isPut = entry.putIndex() > 0;
        int variableBytes = (isPut ? 2 * Long.BYTES : 0) + Integer.BYTES * edges.length + keyBytes;
        ByteBuffer value = ByteBuffer.allocate(FIXED_BYTES + variableBytes);
        value.putLong(entry.object().size()).put(entry.object().hash().buffer());
        value.putLong(entry.object().expires());
        value.putLong(entry.accessCount());
        value.put((byte) (isPut ? edges.length | IS_PUT : edges.length));
        if (isPut) {
            value.putLong(entry.putIndex()).putLong(entry.version());
        }
        for (int edge : edges) {
            value.putInt(edge);
        }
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

        int count = Byte.toUnsignedInt(value.get());
        long putIndex = (count & IS_PUT) != 0 ? value.getLong() : 0;
        long version = (count & IS_PUT) != 0 ? value.getLong() : 0;
        int[] edges = new int[count & ~IS_PUT];
        for (int i = 0; i < edges.length; i++) {
            edges[i] = value.getInt();
        }
        byte[] fullKey = new byte[value.remaining()];
        value.get(fullKey);
        byte[] tableKey = cell.key().array();
        ByteString key =
                fullKey.length > 0
                        ? ByteString.wrap(fullKey)
                        : ByteString.wrap(Arrays.copyOfRange(tableKey, 1, tableKey.length));
        CacheObject object = new CacheObject(size, ByteString.wrap(hash), expires);
        return new CacheEntry(key, object, accessCount, cell.index(), putIndex, version, edges);
    }
}
