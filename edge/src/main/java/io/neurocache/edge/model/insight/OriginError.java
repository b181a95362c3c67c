package io.neurocache.edge.model.insight;

/**
 * The last request for a URL whose origin sent no complete response.
 *
 * @param timeMillis when it failed, by the edge's steady clock; in a {@link UrlReport}, by the wall
 *     clock
 * @param upstream the address that was tried last
 */
public record OriginError(long timeMillis, String upstream, String detail, Stage stage) {
    public enum Stage {
        /** There was no connection, which concerns all URLs of the origin. */
        CONNECTION,
        /** No response began. */
        HEAD,
        /** A response began, but its body did not end. */
        BODY
    }
}
