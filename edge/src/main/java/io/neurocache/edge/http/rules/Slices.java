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
 * Describes how a large response is split into {@linkplain Slice slices}. Each slice is stored as a
 * separate object. The response's own key holds a metadata object, which has no body and carries
 * this record in a header.
 *
 * <p>Every slice key contains an ID made of two parts. The <i>version</i> is a hash of the strong
 * validator, the length and the content coding. Each range received from the origin is checked
 * against the version, so slices from different versions are never mixed. The <i>generation</i> is
 * a random number that is preserved only when the metadata is copied or revalidated.
 *
 * <p>A slice is therefore always newer than its metadata, and purging or replacing the metadata
 * makes its slices unreachable on all nodes. For this reason, the freshness, purge and lease checks
 * are needed only for the metadata.
 *
 * <p>Slices come in six sizes, so that a small range needs only a small fetch. Each size is a power
 * of two, and each slice starts at a multiple of its size. If two slices overlap, one therefore
 * contains the other.
 *
 * @param id the version followed by the generation, each written as 16 hex digits
 * @param length the length of the full body in bytes
 * @param sliceBytes the size of the largest slices
 */
public record Slices(String id, long length, int sliceBytes) {
    /**
     * The header that holds this record in the metadata object. It is sent to peers but not to
     * clients.
     */
    public static final String FIELD = "NeuroCache-Slices";

    /** The size of the largest slices, unless the cache is too small for it. */
    public static final int MAX_SLICE_BYTES = 2 << 20;

    /**
     * The size up to which a body that fits in the cache is stored in one piece, even if it was
     * fetched for a range or a HEAD request.
     */
    public static final int MAX_WHOLE_BYTES = 4 * MAX_SLICE_BYTES;

    /** How many of the smallest slices make up one of the largest. */
    private static final int SIZE_RATIO = 32;

    private static final Pattern VALUE =
            Pattern.compile("(\\p{XDigit}{32})\\.([1-9]\\d{0,17})\\.([1-9]\\d{0,8})");

    /**
     * Creates the slice layout for a response, which must {@linkplain #areSupported support}
     * slicing.
     */
    public static Slices of(Fields response, long length, int sliceBytes, long generation) {
        String id = version(response, length) + HexFormat.of().toHexDigits(generation);
        return new Slices(id, length, sliceBytes);
    }

    /** Parses the {@link #FIELD} header, or returns null if it is missing or invalid. */
    public static @Nullable Slices of(Fields head) {
        String value = head.first(FIELD);
        return value == null ? null : parse(value);
    }

    static @Nullable Slices parse(String value) {
        Matcher parts = VALUE.matcher(value);
        return !parts.matches()
                ? null
                : new Slices(
                        parts.group(1),
                        Long.parseLong(parts.group(2)),
                        Integer.parseInt(parts.group(3)));
    }

    /**
     * Returns whether a response can be fetched in slices. It must support byte ranges and have a
     * strong validator, so that its ranges can be combined safely (RFC 9110 §15.3.7.3).
     */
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

    /**
     * Computes the version hash of a full or partial response. In both cases, {@code length} is the
     * length of the full body.
     */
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
        return id + '.' + length + '.' + sliceBytes;
    }

    /** Returns the largest slice that contains the given byte offset. */
    public Slice at(long position) {
        return at(position, sliceBytes);
    }

    /**
     * Returns the smallest slice that contains the given byte offset and whose size is at least
     * {@code minBytes}, or the largest slice if no size is sufficient.
     */
    public Slice at(long position, long minBytes) {
        long size = sliceBytes;
        while (size / 2 >= Math.max(minBytes, Math.ceilDiv(sliceBytes, SIZE_RATIO))) {
            size /= 2;
        }
        long first = position - position % size;
        return new Slice(this, first, Math.min(length, first + size) - 1);
    }
}
