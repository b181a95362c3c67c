package io.neurocache.edge.http.rules;

import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.Tokens;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Range requests (RFC 9110 §14). Never throws on input.
 *
 * <p>Many small or overlapping ranges can make a server send far more than the representation
 * (§17.15). So a request for more than {@link #MAX_RANGES} ranges gets the whole representation,
 * and ranges that overlap or are close together are merged. A response is never much larger than
 * the representation.
 */
public final class ByteRanges {

    public static final int MAX_RANGES = 16;

    /** A gap smaller than the head of a part is cheaper to send than to skip (§15.3.7.2). */
    static final int MERGE_GAP_BYTES = 80;

    private static final String UNIT = "bytes=";
    private static final Selection WHOLE = new Whole();

    private ByteRanges() {}

    public sealed interface Selection {}

    /** The whole representation, status 200. */
    public record Whole() implements Selection {}

    /**
     * One range, status 206 with Content-Range.
     *
     * @param first offset of the first byte
     * @param last offset of the last byte, inclusive
     */
    public record Single(long first, long last) implements Selection {
        public long length() {
            return last - first + 1;
        }
    }

    /** Two or more ranges, status 206 as multipart/byteranges, in the order to send them. */
    public record Multi(List<Single> parts) implements Selection {
        public Multi {
            parts = List.copyOf(parts);
        }
    }

    /** No range exists in the representation, status 416 with {@link #unsatisfiedContentRange}. */
    public record Unsatisfiable() implements Selection {}

    /**
     * Decides what to send of the selected representation. Only a GET that selects a 200, with
     * exactly one Range field and a matching If-Range if any, gets ranges (§14.2).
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

    /** Parses a Range value. Other units and invalid values select the whole representation. */
    public static Selection parse(String range, long length) {
        String value = Tokens.trim(range);
        List<String> specs = Tokens.list(value.substring(value.indexOf('=') + 1));
        if (!value.regionMatches(true, 0, UNIT, 0, UNIT.length())
                || specs.isEmpty()
                || specs.size() > MAX_RANGES) {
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
            // An empty suffix is satisfiable, but no Content-Range can express it.
            return WHOLE;
        }
        List<Single> merged = merge(parts);
        return merged.size() == 1 ? merged.getFirst() : new Multi(merged);
    }

    /** Adds the range that a spec selects, if any. Returns false if the spec is not valid. */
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
     * Merges ranges that overlap or are close together. A merged range takes the place of its first
     * member.
     */
    private static List<Single> merge(List<Single> parts) {
        List<Single> merged = new ArrayList<>(parts);
        for (int i = 0; i < merged.size(); i++) {
            int j = i + 1;
            while (j < merged.size()) {
                Single union = unionIfClose(merged.get(i), merged.get(j));
                if (union == null) {
                    j++;
                } else {
                    merged.set(i, union);
                    merged.remove(j);
                    // The larger range may now touch one that was checked before.
                    j = i + 1;
                }
            }
        }
        return merged;
    }

    private static @Nullable Single unionIfClose(Single one, Single other) {
        long gap = Math.max(one.first(), other.first()) - Math.min(one.last(), other.last()) - 1;
        return gap > MERGE_GAP_BYTES
                ? null
                : new Single(
                        Math.min(one.first(), other.first()), Math.max(one.last(), other.last()));
    }

    /** Returns the Content-Range of a range: {@code bytes 0-4/10}. */
    public static String contentRange(Single part, long length) {
        return "bytes " + part.first() + '-' + part.last() + '/' + length;
    }

    /** Returns the Content-Range of a 416: {@code bytes *}{@code /10}. */
    public static String unsatisfiedContentRange(long length) {
        return "bytes */" + length;
    }

    /**
     * Returns the text before each part of a multipart response, and then that after the last.
     *
     * @param type of the representation, or null if it has none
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
