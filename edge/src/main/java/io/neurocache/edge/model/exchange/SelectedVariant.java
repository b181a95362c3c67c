package io.neurocache.edge.model.exchange;

/**
 * Identifies which of the variants stored under a cache key was served for a request.
 *
 * @param headers the request headers that select the variant, as lines of a name, a colon and a
 *     value. The text is empty if the response does not vary, or if it is not refreshable.
 * @param isRefreshable whether the node can request this variant again in a background refresh
 */
public record SelectedVariant(String headers, boolean isRefreshable) {
    /** The placeholder for a response that is not stored. */
    public static final SelectedVariant NONE = new SelectedVariant("", false);
}
