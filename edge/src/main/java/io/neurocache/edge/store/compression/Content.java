package io.neurocache.edge.store.compression;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.neurocache.base.Sha256;
import io.neurocache.edge.http.rules.CacheKey;
import io.neurocache.edge.http.rules.CompressionRules;
import io.neurocache.edge.http.rules.DictionaryRules;
import io.neurocache.edge.store.ObjectRef;
import io.neurocache.edge.store.ResponseStore.ByteSink;
import java.io.IOException;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.zip.DataFormatException;
import org.jspecify.annotations.Nullable;

/**
 * The bytes that a stored body stands for, which are the decoded bytes if the origin has sent gzip.
 * They are read from the slab each time, so they take no space on the heap.
 *
 * <p>An instance borrows the object's reference, and is confined to one thread. Its methods block.
 */
final class Content {
    private static final int BUFFER_BYTES = 64 * 1024;

    private final ObjectRef object;
    private final int length;
    private final byte[] hash;

    private Content(ObjectRef object, int length, byte[] hash) {
        this.object = object;
        this.length = length;
        this.hash = hash;
    }

    /**
     * Measures and hashes an object's content. Returns null if it is empty, exceeds {@link
     * CompressionRules#MAX_SMALL_BYTES}, or is not the valid gzip that it claims to be. Decoding
     * stops at that limit, however far the body would expand.
     */
    static @Nullable Content of(ObjectRef object) {
        if (object.bodyLength() > CompressionRules.MAX_SMALL_BYTES) {
            return null;
        }
        MessageDigest digest = Sha256.newDigest();
        int[] length = {0};
        try {
            copy(
                    object,
                    (bytes, offset, count) -> {
                        length[0] += count;
                        if (length[0] > CompressionRules.MAX_SMALL_BYTES) {
                            throw new IOException("the decoded body is too large");
                        }
                        digest.update(bytes, offset, count);
                    });
        } catch (IOException _) {
            // Clients still get such a body as the origin has sent it.
            return null;
        }
        return length[0] == 0 ? null : new Content(object, length[0], digest.digest());
    }

    private static void copy(ObjectRef object, ByteSink sink) throws IOException {
        if (!object.head().needsDecoding()) {
            object.copyBody(sink);
            return;
        }
        ByteBuf decoded = Unpooled.wrappedBuffer(new byte[BUFFER_BYTES]);
        try (var decoder = new GzipDecoder()) {
            object.copyBody((bytes, offset, count) -> {
                decoder.add(Unpooled.wrappedBuffer(bytes, offset, count));
                do {
                    decode(decoder, decoded.clear());
                    sink.write(decoded.array(), 0, decoded.writerIndex());
                } while (!decoded.isWritable());
            });
            if (!decoder.isComplete()) {
                throw new IOException("the gzip stream is truncated");
            }
        }
    }

    private static void decode(GzipDecoder decoder, ByteBuf output) throws IOException {
        try {
            decoder.decode(output);
        } catch (DataFormatException e) {
            throw new IOException("the gzip stream is damaged", e);
        }
    }

    /**
     * Passes the content to a sink.
     *
     * @throws IOException if the sink fails to accept the data
     */
    void copyTo(ByteSink sink) throws IOException {
        copy(object, sink);
    }

    ObjectRef object() {
        return object;
    }

    int length() {
        return length;
    }

    /** Returns the content's SHA-256 hash, which the caller must not modify. */
    byte[] hash() {
        return hash;
    }

    /** Returns the ID under which a browser offers this content as a dictionary. */
    long dictionaryId() {
        return DictionaryRules.id(hash);
    }

    /**
     * Returns a name that is the same for identical content on one host. Hosts share nothing, so
     * that one site cannot find out what another site has stored.
     */
    String name() {
        String key = object.cacheKey();
        String host = CacheKey.isPage(key) ? CacheKey.authority(key) : "";
        return host + " " + HexFormat.of().formatHex(hash);
    }
}
