package io.neurocache.edge.rules;

import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.HopByHop;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.Tokens;
import java.util.Set;

/** Updates stored responses after a validation (RFC 9111 §3.2, §4.3.3 to §4.3.5). */
public final class Freshening {

    /**
     * Fields of a 304 that do not replace stored ones: Content-Length by §3.2, and those that
     * describe how the stored bytes are encoded, because those bytes are unchanged.
     */
    private static final Set<String> KEPT =
            Set.of(
                    "content-length",
                    "content-encoding",
                    "content-range",
                    Tokens.lower(Slices.FIELD));

    private Freshening() {}

    /** The outcome for a stored response. */
    public sealed interface Result {}

    /** Store this head in place of the old one, keep the content, and serve it. */
    public record Updated(ResponseHead head, Freshness freshness) implements Result {}

    /** Serve this head with the stored content once, and leave the stored response unchanged. */
    public record ServeOnce(ResponseHead head, Freshness freshness, Storability.Reason reason)
            implements Result {}

    /**
     * Returns whether a 304 is for the stored response whose validators were sent (§4.3.4). If not,
     * the request must be repeated without preconditions.
     */
    public static boolean validates(ResponseHead notModified, ResponseHead stored) {
        String tag = notModified.fields().first("ETag");
        if (tag == null) {
            String lastModified = notModified.fields().first("Last-Modified");
            return lastModified == null
                    || lastModified.equals(stored.fields().first("Last-Modified"));
        }
        String own = stored.fields().first("ETag");
        return own != null
                && (EntityTags.isWeak(tag)
                        ? EntityTags.weakMatch(own, tag)
                        : EntityTags.strongMatch(own, tag));
    }

    /** Merges a 304 into a stored response that it validates (§3.2, §4.3.4). */
    public static Result notModified(
            RequestHead request,
            ResponseHead stored,
            ResponseHead notModified,
            ResponseTimes responseTimes,
            StorePolicy policy) {
        ResponseHead merged = stored.withFields(merge(stored.fields(), notModified.fields()));
        return switch (Storability.decide(
                request.withMethod("GET"), merged, responseTimes, policy)) {
            case Storability.Store(ResponseHead head, Freshness freshness) ->
                    new Updated(head, freshness);
            case Storability.DoNotStore(Storability.Reason reason) ->
                    new ServeOnce(
                            withoutAge(merged),
                            Freshness.of(merged, responseTimes, policy),
                            reason);
        };
    }

    private static Fields merge(Fields stored, Fields received) {
        Fields fresh =
                HopByHop.endToEnd(received)
                        .without(line -> KEPT.contains(Tokens.lower(line.name())));
        // Without a Date the response was generated now: the stored Date would make it look old.
        return stored.toBuilder().remove("Date").setAll(fresh).build();
    }

    private static ResponseHead withoutAge(ResponseHead head) {
        return head.withFields(head.fields().toBuilder().remove("Age").build());
    }
}
