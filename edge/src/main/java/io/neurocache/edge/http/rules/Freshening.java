package io.neurocache.edge.http.rules;

import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.HopByHop;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.Tokens;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The head of a stored response after a validation (RFC 9111 §3.2, §4.3.3 to §4.3.5).
 *
 * @param notStored why it is served only once, and the stored head stays; null if it replaces that
 */
public record Freshening(
        ResponseHead head, Freshness freshness, Storability.@Nullable Reason notStored) {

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
    public static Freshening of(
            RequestHead request,
            ResponseHead stored,
            ResponseHead notModified,
            ResponseTimes times,
            StorePolicy policy) {
        Fields fresh =
                HopByHop.endToEnd(notModified.fields())
                        .without(line -> KEPT.contains(Tokens.lower(line.name())));
        // Without a Date the response was generated now: the stored Date would make it look old.
        Fields.Builder fields = stored.fields().toBuilder().remove("Date").setAll(fresh);
        ResponseHead merged = stored.withFields(fields.build());
        return switch (Storability.decide(request.withMethod("GET"), merged, times, policy)) {
            case Storability.Store store -> new Freshening(store.head(), store.freshness(), null);
            case Storability.DoNotStore(Storability.Reason reason) ->
                    new Freshening(
                            merged.withFields(fields.remove("Age").build()),
                            Freshness.of(merged, times, policy),
                            reason);
        };
    }
}
