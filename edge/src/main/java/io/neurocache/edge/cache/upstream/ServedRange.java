package io.neurocache.edge.cache.upstream;

import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.ReprDigest;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.Tokens;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Which part of which object a response contains, according to its head.
 *
 * @param from offset in the object of the first byte of the body
 * @param end offset after its last byte, or {@link #UNKNOWN}
 * @param length of the whole object, or {@link #UNKNOWN}
 * @param etag a strong entity tag, or empty
 * @param digest the SHA-256 of the whole object, or null
 */
record ServedRange(long from, long end, long length, String etag, @Nullable ReprDigest digest) {
    static final long UNKNOWN = -1;

    private static final String BYTES = "bytes ";

    /**
     * Returns the range in a response to a GET; null unless it is a whole object or a single part.
     *
     * @param bodyLength length of the body in bytes; -1 if unknown
     */
    static @Nullable ServedRange of(RequestHead request, ResponseHead head, long bodyLength) {
        if (!request.method().equals("GET")) {
            return null;
        }
        String etag = strongTag(head.fields());
        ReprDigest digest = ReprDigest.of(head.fields());
        return switch (head.status()) {
            case 200 -> new ServedRange(0, bodyLength, bodyLength, etag, digest);
            case 206 -> part(head.fields(), bodyLength, etag, digest);
            default -> null;
        };
    }

    /**
     * Parses a Content-Range such as {@code bytes 7-9/10}, where the length may be a star (RFC 9110
     * §14.4).
     */
    private static @Nullable ServedRange part(
            Fields fields, long bodyLength, String etag, @Nullable ReprDigest digest) {
        String range = fields.first("Content-Range");
        if (range == null
                || fields.count("Content-Range") != 1
                || !range.regionMatches(true, 0, BYTES, 0, BYTES.length())) {
            return null;
        }
        int dash = range.indexOf('-');
        int slash = range.indexOf('/');
        if (dash < 0 || slash < dash) {
            return null;
        }
        String size = range.substring(slash + 1);
        long first = Tokens.digits(range.substring(BYTES.length(), dash), Long.MAX_VALUE);
        long last = Tokens.digits(range.substring(dash + 1, slash), Long.MAX_VALUE - 1);
        long length = size.equals("*") ? UNKNOWN : Tokens.digits(size, Long.MAX_VALUE);
        boolean valid =
                first >= 0
                        && last >= first
                        && (size.equals("*") || length > last)
                        && (bodyLength < 0 || bodyLength == last - first + 1);
        return valid ? new ServedRange(first, last + 1, length, etag, digest) : null;
    }

    private static String strongTag(Fields fields) {
        String tag = fields.first("ETag");
        if (tag == null || fields.count("ETag") != 1) {
            return "";
        }
        boolean strong = tag.length() >= 2 && tag.startsWith("\"") && tag.endsWith("\"");
        return strong ? tag : "";
    }

    /** Returns whether the object can be identified in the response of another upstream. */
    boolean isIdentified() {
        return !etag.isEmpty() || digest != null;
    }

    /**
     * Returns whether another part belongs to the same object: they have an equal entity tag or
     * digest, and neither of these nor the length differs.
     */
    boolean isSameObject(ServedRange other) {
        boolean bothTagged = !etag.isEmpty() && !other.etag.isEmpty();
        boolean bothDigested = digest != null && other.digest != null;
        boolean tagDiffers = bothTagged && !etag.equals(other.etag);
        boolean digestDiffers = bothDigested && !Objects.equals(digest, other.digest);
        boolean lengthDiffers = length != UNKNOWN && other.length != length;
        return (bothTagged || bothDigested) && !tagDiffers && !digestDiffers && !lengthDiffers;
    }

    /** Returns this range, with an unknown end and length taken from another one. */
    ServedRange completedBy(ServedRange other) {
        return new ServedRange(
                from,
                end == UNKNOWN ? other.end : end,
                length == UNKNOWN ? other.length : length,
                etag,
                digest);
    }
}
