package io.neurocache.edge.cache.upstream;

import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.PeerRequestInfo;
import io.neurocache.edge.http.ReprDigest;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.StructuredDictionary;
import io.neurocache.edge.http.StructuredDictionary.StringItem;
import io.neurocache.edge.http.rules.ByteRanges;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The range that a fetch requests while the size of the object is still unknown. The response shows
 * whether the object should be stored in slices, without making the origin start a large download.
 * If the object is uncacheable, the same response serves the client.
 *
 * @param range the value of the {@code Range} header, which has a single range
 */
public record RangeProbe(String range) {
    /**
     * A range within this many bytes of the start is extended to all of them, so that a small file
     * arrives whole.
     */
    private static final int START_BYTES = 64 << 10;

    private static final Pattern FIRST_RANGE =
            Pattern.compile("bytes=(?:(\\d{1,15})-(\\d{1,15})?|-\\d{1,15})(?=$|[ ,])");

    /** The status codes with which an origin responds to the range rather than to the URL. */
    private static final Set<Integer> RANGE_STATUSES = Set.of(206, 400, 416, 501);

    /**
     * A partial response.
     *
     * @param whole the status and headers that the whole object would have
     * @param wholeBytes the length of the whole object
     * @param range the bytes that the response contains
     */
    record Part(ResponseHead whole, long wholeBytes, ByteRanges.Single range) {
        /**
         * Returns whether the body can be stored as the whole object. A digest prevents that,
         * because only the digest of a 200 response is verified.
         */
        boolean isComplete() {
            return range.length() == wholeBytes && !whole.fields().contains(ReprDigest.NAME);
        }
    }

    /**
     * Returns the probe for the first range that a client or peer has requested, or null if the
     * whole object should be fetched.
     */
    public static @Nullable RangeProbe of(RequestHead request) {
        Fields fields = request.fields();
        String asked =
                fields.contains(PeerRequestInfo.NAME)
                                && StructuredDictionary.of(fields, PeerRequestInfo.NAME)
                                                .get("range")
                                        instanceof StringItem(String text)
                        ? text
                        : fields.first("Range");
        if (asked == null || asked.equals("bytes=0-") || !request.method().equals("GET")) {
            return null;
        }
        Matcher first = FIRST_RANGE.matcher(asked);
        if (!first.lookingAt()) {
            return null;
        }
        long last = first.group(2) == null ? Long.MAX_VALUE : Long.parseLong(first.group(2));
        if (first.group(1) != null && Long.parseLong(first.group(1)) > last) {
            return null;
        }
        return new RangeProbe(last < START_BYTES ? "bytes=0-" + (START_BYTES - 1) : first.group());
    }

    /**
     * Adds the range to a fetch. A peer uses it only if it has to contact the origin, and otherwise
     * sends what it has stored.
     */
    public FetchRequest addTo(FetchRequest fetch) {
        return fetch.withRequests(
                        toPeers ->
                                toPeers.withFields(
                                        toPeers.fields().toBuilder()
                                                .add(PeerRequestInfo.NAME, "range=\"" + range + '"')
                                                .build()),
                        fetch.toOrigin().with("Range", range))
                .asProbe();
    }

    /**
     * Returns the part in a response, or null if the response is not a 206 with one range of an
     * object of known length.
     *
     * @param bodyLength the length of the body in bytes, or -1 if it is unknown
     */
    static @Nullable Part partIn(ResponseHead response, long bodyLength) {
        ServedRange served =
                response.status() == 206
                        ? ServedRange.part(response.fields(), bodyLength, "", null)
                        : null;
        if (served == null || served.length() == ServedRange.UNKNOWN) {
            return null;
        }
        Fields.Builder whole =
                response.fields().toBuilder()
                        .remove("Content-Range")
                        .remove("Content-Digest")
                        .remove("Content-MD5")
                        .set("Content-Length", Long.toString(served.length()));
        if (!response.fields().contains("Accept-Ranges")) {
            // nginx sends this header only with a 200.
            whole.add("Accept-Ranges", "bytes");
        }
        return new Part(
                new ResponseHead(200, whole.build()),
                served.length(),
                new ByteRanges.Single(served.from(), served.end() - 1));
    }

    /**
     * Returns whether a response is evidently not the one that a request without a range would get.
     */
    static boolean hasShaped(ResponseHead response) {
        return RANGE_STATUSES.contains(response.status())
                || response.fields().contains("Content-Range");
    }
}
