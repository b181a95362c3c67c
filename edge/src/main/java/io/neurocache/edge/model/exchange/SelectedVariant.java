package io.neurocache.edge.model.exchange;

/**
 * Identifies which of the variants stored under a cache key was served for a request.
 *
 * @param id a hash of the variant's route and Vary values, which stays the same when the variant is
 *     fetched again
 * @param isRefreshable whether the node can request this variant again in a background refresh
 */
public record SelectedVariant(long id, boolean isRefreshable) {
    /** The placeholder for a response that is not stored. */
    public static final SelectedVariant NONE = new SelectedVariant(0, false);
}
