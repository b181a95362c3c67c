package io.neurocache.edge.cache.upstream;

import com.aayushatharva.brotli4j.Brotli4jLoader;
import com.aayushatharva.brotli4j.decoder.BrotliInputStream;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.neurocache.edge.http.ResponseHead;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.zip.GZIPInputStream;

/**
 * A complete response that is held on the heap, so that it can be examined or stored after it has
 * arrived. Instances are immutable.
 */
public final class RecordedResponse {
    /** The maximum size of a recorded body. */
    public static final int MAX_BYTES = 1 << 20;

    private final ResponseHead head;
    private final byte[] body;

    /** Creates a response and takes ownership of the array. */
    public RecordedResponse(ResponseHead head, byte[] body) {
        this.head = head;
        this.body = body;
    }

    public ResponseHead head() {
        return head;
    }

    /** Returns the size of the body in bytes, before any decompression. */
    public int length() {
        return body.length;
    }

    /**
     * Returns a view of the body, which the caller must not modify and does not have to release.
     */
    public ByteBuf body() {
        return Unpooled.wrappedBuffer(body);
    }

    /** Returns whether both responses have the same status, redirect target and body. */
    public boolean isSameAs(RecordedResponse other) {
        return head.status() == other.head.status()
                && head.fields().all("Location").equals(other.head.fields().all("Location"))
                && Arrays.equals(body, other.body);
    }

    /**
     * Returns the body without its content coding.
     *
     * @throws IOException if the coding is unsupported or invalid, or if the result exceeds {@code
     *     maxBytes}
     */
    public byte[] decode(int maxBytes) throws IOException {
        try (InputStream in = decoder()) {
            byte[] bytes = in.readNBytes(maxBytes);
            if (in.read() >= 0) {
                throw new IOException("the decoded body is larger than " + maxBytes + " bytes");
            }
            return bytes;
        }
    }

    private InputStream decoder() throws IOException {
        InputStream raw = new ByteArrayInputStream(body);
        return switch (head.fields().combined("Content-Encoding")) {
            case null -> raw;
            case "identity" -> raw;
            case "gzip" -> new GZIPInputStream(raw);
            case String coding when coding.equals("br") && Brotli4jLoader.isAvailable() ->
                    new BrotliInputStream(raw);
            default -> throw new IOException("the content coding is not supported");
        };
    }
}
