package io.neurocache.cluster.protocol;

import io.neurocache.base.Check;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.wire.Encoded;

/**
 * Size, hash and expiry of a cached object.
 *
 * @param size the size of its body in bytes
 * @param hash the CRC-32C of its body, {@value #HASH_BYTES} bytes
 * @param expires when it becomes stale, in seconds since 1970
 */
public record CacheObject(long size, @Encoded(Encoded.As.HEX) ByteString hash, long expires) {
    public static final int HASH_BYTES = Integer.BYTES;

    public CacheObject {
        Check.argument(size >= 0, "size must not be negative", size);
        Check.argument(hash.length() == HASH_BYTES, "hash must have 4 bytes", hash.length());
        Check.argument(expires >= 0, "expires must not be negative", expires);
    }
}
