package io.neurocache.edge.cache.upstream;

import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.ReprDigest;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.Tokens;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Identifies the object and the byte range that a response contains, according to its headers. It
 * is used to check that partial responses can be combined.
 *
 * @param from the offset of the body's first byte within the object
 * @param end the offset just past the body's last byte, or {@link #UNKNOWN}
 * @param length the length of the whole object in bytes, or {@link #UNKNOWN}
 * @param etag the strong entity tag, or an empty string if there is none
 * @param digest the SHA-256 digest of the whole object, or null if there is none
 * @param coding the content coding, or an empty string if there is none
 */
public record ServedRange(
        long from, long end, long length, String etag, @Nullable ReprDigest digest, String coding) {
    static final long UNKNOWN = -1;

    private static final String BYTES = "bytes ";

    /**
     * Returns the range contained in a response to a GET request, or null if the response is
     * neither a whole object nor a single range.
     *
     * @param bodyLength the length of the body in bytes, or -1 if it is unknown
     */
    public static @Nullable ServedRange of(
            RequestHead request, ResponseHead head, long bodyLength) {
        if (!request.method().equals("GET")) {
            return null;
        }
        String etag = strongTag(head.fields());
        ReprDigest digest = ReprDigest.of(head.fields());
        return switch (head.status()) {
            case 200 ->
                    new ServedRange(
                            0, bodyLength, bodyLength, etag, digest, codingOf(head.fields()));
            case 206 -> part(head.fields(), bodyLength, etag, digest);
            default -> null;
        };
    }

    /**
     * Parses a {@code Content-Range} header such as {@code bytes 7-9/10}, in which the total length
     * may be an asterisk (RFC 9110 §14.4). Returns null if the header is invalid.
     */
    static @Nullable ServedRange part(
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
        return valid
                ? new ServedRange(first, last + 1, length, etag, digest, codingOf(fields))
                : null;
    }

    private static String codingOf(Fields fields) {
        return Objects.requireNonNullElse(fields.combined("Content-Encoding"), "");
    }

    private static String strongTag(Fields fields) {
        String tag = fields.first("ETag");
        if (tag == null || fields.count("ETag") != 1) {
            return "";
        }
        boolean strong = tag.length() >= 2 && tag.startsWith("\"") && tag.endsWith("\"");
        return strong ? tag : "";
    }

    /**
     * Returns whether the object has an entity tag or digest by which it can be recognized in
     * another upstream's response.
     */
    boolean isIdentified() {
        return !etag.isEmpty() || digest != null;
    }

    /**
     * Returns whether another range belongs to the same object. The ranges must share an entity tag
     * or a digest, and must not disagree on the tag, the digest or the total length. Their content
     * codings must match as well, because some servers use one tag for all codings.
     */
    boolean isSameObject(ServedRange other) {
        boolean bothTagged = !etag.isEmpty() && !other.etag.isEmpty();
        boolean bothDigested = digest != null && other.digest != null;
        boolean tagDiffers = bothTagged && !etag.equals(other.etag);
        boolean digestDiffers = bothDigested && !Objects.equals(digest, other.digest);
        boolean lengthDiffers = length != UNKNOWN && other.length != length;
        return (bothTagged || bothDigested)
                && !tagDiffers
                && !digestDiffers
                && !lengthDiffers
                && coding.equals(other.coding);
    }

    /**
     * Returns a copy of this range in which an unknown end or length is filled in from the other
     * range.
     */
    ServedRange completedBy(ServedRange other) {
        return new ServedRange(
                from,
                end == UNKNOWN ? other.end : end,
                length == UNKNOWN ? other.length : length,
                etag,
                digest,
                coding);
    }
}
