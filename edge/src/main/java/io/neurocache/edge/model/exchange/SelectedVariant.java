package io.neurocache.edge.model.exchange;

/**
 * Which of the responses under a cache key a request got.
 *
 * @param id a hash of its route and its selecting fields, which stays when it is fetched again
 * @param isRefreshable whether a request without a visitor can select it
 */
public record SelectedVariant(long id, boolean isRefreshable) {
    /** For a response that is not stored. */
    public static final SelectedVariant NONE = new SelectedVariant(0, false);
}
