package io.neurocache.edge.http.rules;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** The codings in which the node keeps smaller copies of cached responses. */
public enum ContentCoding {
    /** Brotli (RFC 7932). */
    BROTLI(1, "br"),
    /** Gzip (RFC 1952). */
    GZIP(2, "gzip"),
    /** Brotli with a shared dictionary that the client already has (RFC 9842). */
    DICTIONARY(3, "dcb"),
    /** An image in the AVIF format. Content-Type names it, and Content-Encoding does not. */
    AVIF(4, "avif");

    private static final List<ContentCoding> ALL = List.of(values());

    private final int code;
    private final String token;

    ContentCoding(int code, String token) {
        this.code = code;
        this.token = token;
    }

    /**
     * Returns the number that identifies this coding on disk. These numbers must never be changed
     * or reused.
     */
    public int code() {
        return code;
    }

    /** Returns the name used in entity tags, Accept-Encoding and Content-Encoding. */
    public String token() {
        return token;
    }

    /** Returns the coding with the given {@link #code()}, or null if the code is unknown. */
    public static @Nullable ContentCoding ofCode(int code) {
        for (ContentCoding each : ALL) {
            if (each.code == code) {
                return each;
            }
        }
        return null;
    }
}
