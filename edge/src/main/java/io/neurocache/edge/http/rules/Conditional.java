package io.neurocache.edge.http.rules;

import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.HttpDate;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.Tokens;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Conditional requests (RFC 9110 §13): evaluates the preconditions of a client against a
 * representation, and creates those with which a cache validates at the origin (RFC 9111 §4.3).
 */
public final class Conditional {

    private static final String IF_MATCH = "If-Match";
    private static final String IF_NONE_MATCH = "If-None-Match";
    private static final String IF_MODIFIED_SINCE = "If-Modified-Since";
    private static final String IF_UNMODIFIED_SINCE = "If-Unmodified-Since";
    private static final String IF_RANGE = "If-Range";

    private Conditional() {}

    public enum Role {
        /** For an uploaded object, of which this edge is the origin: all preconditions apply. */
        ORIGIN,
        /**
         * For the stored response of an origin: If-Match and If-Unmodified-Since are left to the
         * origin.
         */
        CACHE
    }

    public enum Outcome {
        PROCEED,
        NOT_MODIFIED,
        PRECONDITION_FAILED
    }

    /** Returns whether a request has preconditions on its target; If-Range is not one. */
    public static boolean isConditional(Fields fields) {
        return fields.contains(IF_NONE_MATCH)
                || fields.contains(IF_MODIFIED_SINCE)
                || fields.contains(IF_MATCH)
                || fields.contains(IF_UNMODIFIED_SINCE);
    }

    public static boolean mayGetPartialResponse(Fields fields) {
        return fields.contains("Range") || isConditional(fields);
    }

    /**
     * Evaluates the preconditions of a request in the order of RFC 9110 §13.2.2.
     *
     * @param selected the representation that the request selects, or null if nothing is stored
     */
    public static Outcome evaluate(
            RequestHead request, @Nullable ResponseHead selected, Role role, long nowMillis) {
        // Ignored if the response would not be successful without them (§13.2.1).
        if (selected != null && !StatusCodes.isSuccess(selected.status())) {
            return Outcome.PROCEED;
        }
        Fields fields = request.fields();
        if (role == Role.ORIGIN && !originPreconditionsHold(fields, selected, nowMillis)) {
            return Outcome.PRECONDITION_FAILED;
        }
        if (fields.contains(IF_NONE_MATCH)) {
            if (!matches(fields, IF_NONE_MATCH, selected, EntityTags::weakMatch)) {
                return Outcome.PROCEED;
            }
            return request.isRead() ? Outcome.NOT_MODIFIED : Outcome.PRECONDITION_FAILED;
        }
        boolean unmodified =
                selected != null
                        && request.isRead()
                        && !isModifiedSince(fields, selected.fields(), nowMillis);
        return unmodified ? Outcome.NOT_MODIFIED : Outcome.PROCEED;
    }

    private static boolean originPreconditionsHold(
            Fields request, @Nullable ResponseHead selected, long nowMillis) {
        if (request.contains(IF_MATCH)) {
            return matches(request, IF_MATCH, selected, EntityTags::strongMatch);
        }
        long since = HttpDate.parse(request, IF_UNMODIFIED_SINCE, nowMillis);
        if (since == HttpDate.INVALID) {
            return true;
        }
        if (selected == null) {
            return false;
        }
        // Ignored without a modification date to compare with (§13.1.4).
        long modified = HttpDate.parse(selected.fields(), "Last-Modified", nowMillis);
        return modified == HttpDate.INVALID || modified <= since;
    }

    /** Returns whether there is a representation, and a precondition is a star or lists its tag. */
    private static boolean matches(
            Fields request,
            String name,
            @Nullable ResponseHead selected,
            BiPredicate<String, String> match) {
        String tag = selected == null ? null : selected.fields().first("ETag");
        return (selected != null && EntityTags.isStar(request, name))
                || (tag != null && EntityTags.anyMatch(request, name, tag, match));
    }

    /**
     * Returns false only if the date is valid and the representation is not newer. Uses Date if
     * there is no Last-Modified (RFC 9111 §4.3.2).
     */
    private static boolean isModifiedSince(Fields request, Fields stored, long nowMillis) {
        if (!request.contains(IF_MODIFIED_SINCE)) {
            return true;
        }
        long since = HttpDate.parse(request, IF_MODIFIED_SINCE, nowMillis);
        String compared = stored.contains("Last-Modified") ? "Last-Modified" : "Date";
        long modified = HttpDate.parse(stored, compared, nowMillis);
        return since == HttpDate.INVALID || modified == HttpDate.INVALID || modified > since;
    }

    /**
     * Returns whether Range applies: without If-Range, or if it identifies exactly the selected
     * representation by strong comparison (RFC 9110 §13.1.5).
     */
    public static boolean rangeApplies(Fields request, Fields selected, long nowMillis) {
        String validator = request.first(IF_RANGE);
        if (validator == null) {
            return true;
        }
        if (request.count(IF_RANGE) != 1) {
            return false;
        }
        validator = Tokens.trim(validator);
        if (validator.startsWith("\"") || EntityTags.isWeak(validator)) {
            String tag = selected.first("ETag");
            return tag != null && EntityTags.strongMatch(validator, tag);
        }
        long since = HttpDate.parse(validator, nowMillis);
        long modified = HttpDate.parse(selected, "Last-Modified", nowMillis);
        return since != HttpDate.INVALID
                && since == modified
                // Other codings of the content may have the same date.
                && !Tokens.has(selected, "Vary", "Accept-Encoding")
                && isStrongDate(selected, modified, nowMillis);
    }

    /**
     * Returns whether a modification date is a strong validator: the response is at least a second
     * newer (RFC 9110 §8.8.2.2).
     */
    static boolean isStrongDate(Fields selected, long modified, long nowMillis) {
        long date = HttpDate.parse(selected, "Date", nowMillis);
        return date != HttpDate.INVALID && date - modified >= 1000;
    }

    /**
     * Returns the request that validates a stored response (RFC 9111 §4.3.1): a request without
     * preconditions, with the stored validators added.
     */
    public static RequestHead validationRequest(RequestHead client, ResponseHead stored) {
        Fields.Builder fields = client.fields().toBuilder();
        String tag = stored.fields().first("ETag");
        if (tag != null && !tag.isEmpty()) {
            fields.add(IF_NONE_MATCH, tag);
        }
        String lastModified = stored.fields().first("Last-Modified");
        if (lastModified != null) {
            fields.add(IF_MODIFIED_SINCE, lastModified);
        }
        return client.withFields(fields.build());
    }

    /**
     * Returns the fields of a 304 for a stored response (RFC 9110 §15.4.5): those that update the
     * client's cache or identify the representation, without those that describe the omitted
     * content.
     */
    public static Fields notModifiedFields(Fields stored) {
        return stored.toBuilder()
                .remove("Content-Length")
                .remove("Content-Encoding")
                .remove("Content-Language")
                .remove("Content-Range")
                .remove("Content-Type")
                .build();
    }
}
