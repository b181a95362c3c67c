package io.neurocache.edge.model.insight;

/**
 * Describes the origin's most recent failure to send a usable response for a URL.
 *
 * @param timeMillis the time of the failure according to the node's monotonic clock, or according
 *     to the wall clock when this record is part of a {@link UrlReport}
 * @param upstream the last address that was tried
 */
public record OriginError(long timeMillis, String upstream, String detail, Stage stage) {
    /** The stage at which the request failed. */
    public enum Stage {
        /**
         * The node could not connect to the origin. Such a failure affects all of that origin's
         * URLs.
         */
        CONNECTION,
        /** The origin sent no response headers, or an error that a stale response replaced. */
        HEAD,
        /** The origin started a response but did not finish the body. */
        BODY
    }
}
