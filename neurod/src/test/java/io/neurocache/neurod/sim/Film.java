package io.neurocache.neurod.sim;

import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.rules.ByteRanges;
import java.util.IntSummaryStatistics;
import org.jspecify.annotations.Nullable;

/** The body of a page that is stored in slices. Each frame has the version and its own offset. */
final class Film {
    static final int FRAME_BYTES = 16;
    static final int FRAMES = 1_100;
    static final int BYTES = FRAMES * FRAME_BYTES;

    /** The {@code max-body} setting for runs that include films. */
    static final long SLICE_BYTES = 4096;

    private static final int VERSION_DIGITS = 7;
    private static final int BASE = 1_000_000;

    private Film() {}

    /** Returns an origin's response with the given headers, for a range or for the whole film. */
    static Origin.Response respond(int version, @Nullable String range, Fields.Builder fields) {
        int status = 200;
        ByteRanges.Single part = new ByteRanges.Single(0, BYTES - 1);
        if (range != null && ByteRanges.parse(range, BYTES) instanceof ByteRanges.Single asked) {
            status = 206;
            part = asked;
            fields.add("Content-Range", ByteRanges.contentRange(part, BYTES));
        }
        fields.add("Accept-Ranges", "bytes").add("Content-Length", String.valueOf(part.length()));
        return new Origin.Response(
                new ResponseHead(status, fields.build()),
                part(version, (int) part.first(), (int) part.last() + 1));
    }

    /** Returns the bytes between two offsets. */
    static String part(int version, int first, int end) {
        StringBuilder text = new StringBuilder();
        for (int at = first - first % FRAME_BYTES; at < end; at += FRAME_BYTES) {
            text.append(BASE + version).append(' ').append(BASE + at).append(' ');
        }
        return text.substring(first % FRAME_BYTES, first % FRAME_BYTES + end - first);
    }

    /**
     * Returns the versions found in the complete frames, or null if the frames do not match the
     * given offset.
     */
    static @Nullable IntSummaryStatistics versions(String body, int first) {
        IntSummaryStatistics versions = new IntSummaryStatistics();
        for (int at = 0; at + FRAME_BYTES <= body.length(); at += FRAME_BYTES) {
            if (!body.startsWith(" " + (BASE + first + at) + " ", at + VERSION_DIGITS)) {
                return null;
            }
            versions.accept(Integer.parseInt(body, at, at + VERSION_DIGITS, 10) - BASE);
        }
        return versions;
    }
}
