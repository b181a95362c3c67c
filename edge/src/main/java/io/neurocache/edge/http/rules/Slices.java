package io.neurocache.edge.http.rules;

import io.neurocache.base.Hashes;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.HttpDate;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.Tokens;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * How a large response is divided. It is stored as a head, which has no body but this record in a
 * field, and as {@linkplain Slice slices}, which are objects of their own.
 *
 * <p>The ID is in the key of each slice, and has two halves. The <i>version</i> is a hash of the
 * strong validator, the length and the coding. Each part that an origin sends is compared with it,
 * so the slices of a head are never of two versions. The <i>generation</i> is random, and only
 * copies and validations of the head keep it. So a slice was fetched later than its head, and
 * whatever purges or replaces the head leaves its slices unreachable on all nodes. That is why
 * slices need no check of freshness, purges or the lease.
 *
 * @param id the version and the generation, 16 hex digits each
 * @param length of the whole body in bytes
 * @param sliceBytes the length of each slice but the last
 */
public record Slices(String id, long length, int sliceBytes) {
    /** The field of a head. Peers get it, clients do not. */
    public static final String FIELD = "NeuroCache-Slices";

    /** The length of slices, unless the cache is too small for it. */
    public static final int MAX_SLICE_BYTES = 2 << 20;

    /** A body up to this size is stored whole if it fits. */
    public static final int MAX_WHOLE_BYTES = 4 * MAX_SLICE_BYTES;

    private static final Pattern VALUE =
            Pattern.compile("(\\p{XDigit}{32}) ([1-9]\\d{0,17}) ([1-9]\\d{0,8})");

    /** Divides a response that {@linkplain #areSupported supports} it. */
    public static Slices of(Fields response, long length, int sliceBytes, long generation) {
        String id = version(response, length) + HexFormat.of().toHexDigits(generation);
        return new Slices(id, length, sliceBytes);
    }

    /** Parses the field of a head; null if it is absent or not valid. */
    public static @Nullable Slices of(Fields head) {
        String value = head.first(FIELD);
        Matcher parts = value == null ? null : VALUE.matcher(value);
        return parts == null || !parts.matches()
                ? null
                : new Slices(
                        parts.group(1),
                        Long.parseLong(parts.group(2)),
                        Integer.parseInt(parts.group(3)));
    }

    /** Returns whether a response offers ranges that may be combined (RFC 9110 §15.3.7.3). */
    public static boolean areSupported(ResponseHead response, long nowMillis) {
        Fields fields = response.fields();
        String tag = fields.first("ETag");
        long modified = HttpDate.parse(fields, "Last-Modified", nowMillis);
        boolean isStrong =
                tag != null
                        ? !tag.isEmpty() && !EntityTags.isWeak(tag)
                        : modified != HttpDate.INVALID
                                && Conditional.isStrongDate(fields, modified, nowMillis);
        return isStrong
                && response.status() == StatusCodes.OK
                && Tokens.has(fields, "Accept-Ranges", "bytes");
    }

    /** Returns the version of a whole response or of a part, given the length of the whole. */
    static String version(Fields response, long length) {
        String validator = response.combined(response.contains("ETag") ? "ETag" : "Last-Modified");
        String text = validator + '\n' + response.combined("Content-Encoding");
        long hash = Hashes.mix(length);
        for (int i = 0; i < text.length(); i++) {
            hash = Hashes.mix(hash ^ text.charAt(i));
        }
        return HexFormat.of().toHexDigits(hash);
    }

    public String fieldValue() {
        return id + ' ' + length + ' ' + sliceBytes;
    }

    /** Returns the slice that contains an offset. */
    public Slice at(long position) {
        long first = position - position % sliceBytes;
        return new Slice(id, first, Math.min(length, first + sliceBytes) - 1);
    }
}
