package io.neurocache.edge.http.rules;

import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.Tokens;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Parses Range headers and decides which bytes of a response to send (RFC 9110 §14). Malformed
 * headers are ignored.
 *
 * <p>A request with many small or overlapping ranges could make a server send far more data than
 * the representation contains (§17.15). To prevent this, ranges that overlap or lie close together
 * are merged, so no byte is sent twice. The size of the request header limits the number of ranges.
 */
public final class ByteRanges {

    /**
     * The largest gap across which two ranges are merged. Sending the bytes in such a gap costs no
     * more than sending the headers of an additional part (§15.3.7.2).
     */
    static final int MERGE_GAP_BYTES = 80;

    private static final String UNIT = "bytes=";
    private static final Selection WHOLE = new Whole();

    private ByteRanges() {}

    /** The parts of a representation that should be sent in response to a request. */
    public sealed interface Selection {}

    /** The whole representation, which is sent with status 200. */
    public record Whole() implements Selection {}

    /**
     * A single range, which is sent with status 206 and a Content-Range header.
     *
     * @param first the offset of the first byte
     * @param last the offset of the last byte, inclusive
     */
    public record Single(long first, long last) implements Selection {
        public long length() {
            return last - first + 1;
        }
    }

    /**
     * Two or more ranges, which are sent in list order as a multipart/byteranges response with
     * status 206.
     */
    public record Multi(List<Single> parts) implements Selection {
        public Multi {
            parts = List.copyOf(parts);
        }
    }

    /**
     * Indicates that all requested ranges lie outside the representation. The response has status
     * 416 and the header value from {@link #unsatisfiedContentRange}.
     */
    public record Unsatisfiable() implements Selection {}

    /**
     * Decides which parts of a response to send. Ranges apply only if the request is a GET with
     * exactly one Range header, the response has status 200, and any If-Range condition matches
     * (§14.2).
     *
     * @param length the length of the representation in bytes
     */
    public static Selection select(
            RequestHead request, ResponseHead selected, long length, long nowMillis) {
        String range = request.fields().first("Range");
        boolean applies =
                range != null
                        && request.method().equals("GET")
                        && selected.status() == StatusCodes.OK
                        && request.fields().count("Range") == 1
                        && Conditional.rangeApplies(request.fields(), selected.fields(), nowMillis);
        return range != null && applies ? parse(range, length) : WHOLE;
    }

    /**
     * Parses a Range header for a representation of {@code length} bytes. If the header is invalid
     * or uses a unit other than bytes, the whole representation is selected.
     */
    public static Selection parse(String range, long length) {
        String value = Tokens.trim(range);
        List<String> specs = Tokens.list(value.substring(value.indexOf('=') + 1));
        if (!value.regionMatches(true, 0, UNIT, 0, UNIT.length()) || specs.isEmpty()) {
            return WHOLE;
        }
        List<Single> parts = new ArrayList<>(2);
        for (String spec : specs) {
            if (!addPart(spec, length, parts)) {
                return WHOLE;
            }
        }
        if (parts.isEmpty()) {
            return new Unsatisfiable();
        }
        if (length == 0) {
            // A suffix range of an empty body is technically satisfiable, but Content-Range cannot
            // express it.
            return WHOLE;
        }
        List<Single> merged = parts.size() == 1 ? parts : merge(parts);
        return merged.size() == 1 ? merged.getFirst() : new Multi(merged);
    }

    /**
     * Parses a single range such as {@code 0-499} and adds it to {@code parts} if it is
     * satisfiable. Returns false if the range is malformed.
     */
    private static boolean addPart(String spec, long length, List<Single> parts) {
        int dash = spec.indexOf('-');
        if (dash < 0) {
            return false;
        }
        long first = Tokens.digits(spec.substring(0, dash), Long.MAX_VALUE);
        long last = Tokens.digits(spec.substring(dash + 1), Long.MAX_VALUE);
        if (dash == 0) {
            if (last > 0) {
                parts.add(new Single(Math.max(0, length - last), length - 1));
            }
            return last != Tokens.NOT_A_NUMBER;
        }
        boolean openEnded = dash == spec.length() - 1;
        if (first == Tokens.NOT_A_NUMBER || (!openEnded && last < first)) {
            return false;
        }
        if (first < length) {
            parts.add(new Single(first, openEnded ? length - 1 : Math.min(last, length - 1)));
        }
        return true;
    }

    /**
     * Merges ranges that overlap or lie close together. A merged range keeps the list position of
     * the first range that went into it.
     */
    private static List<Single> merge(List<Single> parts) {
        NavigableMap<Long, Single> unions = new TreeMap<>();
        for (Single part :
                parts.stream().sorted(Comparator.comparingLong(Single::first)).toList()) {
            Single previous = unions.isEmpty() ? part : unions.lastEntry().getValue();
            Single union =
                    part.first() - previous.last() - 1 > MERGE_GAP_BYTES
                            ? part
                            : new Single(previous.first(), Math.max(previous.last(), part.last()));
            unions.put(union.first(), union);
        }
        return parts.stream()
                .map(part -> Objects.requireNonNull(unions.floorEntry(part.first())).getValue())
                .distinct()
                .toList();
    }

    /** Returns the Content-Range value for a range, such as {@code bytes 0-4/10}. */
    public static String contentRange(Single part, long length) {
        return "bytes " + part.first() + '-' + part.last() + '/' + length;
    }

    /** Returns the Content-Range value for a 416 response, such as {@code bytes *}{@code /10}. */
    public static String unsatisfiedContentRange(long length) {
        return "bytes */" + length;
    }

    /**
     * Returns the boundary and headers that precede each part of a multipart response, followed by
     * the closing boundary.
     *
     * @param type the Content-Type of the representation, or null if it is unknown
     */
    public static List<String> delimiters(
            String boundary, @Nullable String type, Multi multi, long length) {
        String start = "\r\n--" + boundary;
        String typeLine = type == null ? "" : "\r\nContent-Type: " + type;
        List<String> texts = new ArrayList<>();
        for (Single part : multi.parts()) {
            String rangeLine = "\r\nContent-Range: " + contentRange(part, length);
            texts.add(start + typeLine + rangeLine + "\r\n\r\n");
        }
        texts.add(start + "--\r\n");
        return texts;
    }
}
