package io.neurocache.edge.cache.inspection;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.neurocache.base.Sha256;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import org.jspecify.annotations.Nullable;

/**
 * As much of an encoded body as has been read. A visitor's image is only hashed, so that a page
 * with many large ones takes no memory while they pass. This class is not thread-safe.
 */
final class Body {
    private final ByteArrayOutputStream kept = new ByteArrayOutputStream();
    private final @Nullable MessageDigest digest;
    private int size;

    private Body(@Nullable MessageDigest digest) {
        this.digest = digest;
    }

    /** Returns a body that keeps its bytes, starting with the given ones. */
    static Body kept(byte[] start) {
        var body = new Body(null);
        body.kept.writeBytes(start);
        body.size = start.length;
        return body;
    }

    /** Returns an empty body of which only the {@link #hash} can be read. */
    static Body hashed() {
        return new Body(Sha256.newDigest());
    }

    boolean isKept() {
        return digest == null;
    }

    /** Adds the first bytes of a buffer without consuming them. */
    void add(ByteBuf data, int bytes) {
        size += bytes;
        if (digest == null) {
            kept.writeBytes(ByteBufUtil.getBytes(data, data.readerIndex(), bytes));
        } else {
            digest.update(data.nioBuffer(data.readerIndex(), bytes));
        }
    }

    /** Returns the number of bytes that have been added. */
    int size() {
        return size;
    }

    byte[] bytes() {
        return kept.toByteArray();
    }

    /** Returns the same hash as {@link PageText#hash}. Call this method only once. */
    long hash() {
        return ByteBuffer.wrap(digest == null ? Sha256.of(bytes()) : digest.digest()).getLong();
    }
}
