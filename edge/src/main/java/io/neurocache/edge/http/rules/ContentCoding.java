package io.neurocache.edge.http.rules;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** The content codings of compressed copies, preferred first. */
public enum ContentCoding {
    /** Brotli (RFC 7932). */
    BROTLI(1, "br"),
    /** Gzip (RFC 1952). */
    GZIP(2, "gzip"),
    /** Brotli with a dictionary that the client has (RFC 9842). */
    DICTIONARY(3, "dcb");

    private static final List<ContentCoding> ALL = List.of(values());

    private final int code;
    private final String token;

    ContentCoding(int code, String token) {
        this.code = code;
        this.token = token;
    }

    /** Returns the code in the slab. Never change or reuse one. */
    public int code() {
        return code;
    }

    /** Returns the name in HTTP fields. */
    public String token() {
        return token;
    }

    public static @Nullable ContentCoding ofCode(int code) {
        for (ContentCoding each : ALL) {
            if (each.code == code) {
                return each;
            }
        }
        return null;
    }
}
