package io.neurocache.edge.model.insight;

import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.rules.ResponseTimes;
import io.neurocache.edge.http.rules.Storability;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The last response for a URL from its origin, and whether it may be stored.
 *
 * @param timeMillis when it arrived, by the edge's steady clock; in a {@link UrlReport}, by the
 *     wall clock
 * @param status 304 if it confirmed a stored response
 * @param tookMillis since the request was sent; {@link #UNKNOWN} if the response was stored before
 *     this edge started, or without a request of a client
 * @param upstream the address of the origin or edge that sent it
 * @param reason why it is not stored; null if it may be
 * @param fields those that affect caching, shortened; empty if it may be stored
 * @param requestField the name of the request's field that is the reason, shortened; may be empty
 */
public record OriginResponse(
        long timeMillis,
        int status,
        long tookMillis,
        String upstream,
        Storability.@Nullable Reason reason,
        Fields fields,
        String requestField) {
    public static final long UNKNOWN = -1;

    private static final List<String> SHOWN =
            List.of(
                    "Cache-Control",
                    "CDN-Cache-Control",
                    "Expires",
                    "Set-Cookie",
                    "Vary",
                    "ETag",
                    "Last-Modified",
                    "Content-Type",
                    "Content-Length");

    private static final int MAX_VALUE_CHARS = 80;

    public static OriginResponse notStored(
            ResponseTimes times,
            String upstream,
            Storability.Reason reason,
            Fields request,
            ResponseHead head) {
        return new OriginResponse(
                times.responseTimeMillis(),
                head.status(),
                times.responseTimeMillis() - times.requestTimeMillis(),
                upstream,
                reason,
                shown(head),
                cut(Storability.requestField(reason, request, head.fields())));
    }

    OriginResponse shiftedBy(long millis) {
        return new OriginResponse(
                timeMillis + millis, status, tookMillis, upstream, reason, fields, requestField);
    }

    OriginResponse withReason(Storability.Reason other) {
        return new OriginResponse(timeMillis, status, tookMillis, upstream, other, fields, "");
    }

    /**
     * Returns the fields that affect caching. Values are shortened, and those of cookies hidden.
     */
    public static Fields shown(ResponseHead head) {
        Fields.Builder shown = Fields.builder(SHOWN.size());
        for (String name : SHOWN) {
            String value = head.fields().first(name);
            if (value != null) {
                shown.add(name, name.equals("Set-Cookie") ? withoutSecret(value) : cut(value));
            }
        }
        return shown.build();
    }

    private static String withoutSecret(String cookie) {
        int equals = cookie.indexOf('=');
        return equals < 0 ? "…" : cut(cookie.substring(0, equals)) + "=…";
    }

    private static String cut(String value) {
        return value.length() <= MAX_VALUE_CHARS
                ? value
                : value.substring(0, MAX_VALUE_CHARS - 1) + "…";
    }
}
