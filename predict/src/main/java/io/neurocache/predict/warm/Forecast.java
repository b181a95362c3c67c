package io.neurocache.predict.warm;

import java.util.List;

/**
 * What the {@link Warmer} expects of an object, and what it would do if the object expired now.
 *
 * @param lifetimeSeconds for how long a refresh makes it fresh; 0 if it cannot be refreshed
 * @param chance the probability of a visit within that time
 * @param worth the highest price at which it is refreshed; more if the origin is slow for it
 * @param price the current one of its origin
 * @param files the keys that a request for it would fetch if they were stale
 */
public record Forecast(
        double lifetimeSeconds,
        double chance,
        double worth,
        double price,
        Decision decision,
        List<String> files) {
    /** Whether an object is refreshed, or why not. */
    public enum Decision {
        /** It is refreshed. */
        REFRESH,
        /** Its worth is below the price. */
        BELOW_PRICE,
        /** The budget of its origin is used up. */
        NO_BUDGET,
        /** Only one client has requested it. */
        ONE_CLIENT,
        /** Its last refreshes were not followed by a request. */
        UNUSED,
        /** Its response cannot be refreshed, or its last refresh failed. */
        NOT_CACHEABLE,
        /** Its route forbids prefetching, its origin is failing, or the node is busy. */
        FORBIDDEN,
        /** The budget is 0. */
        OFF
    }

    public Forecast {
        files = List.copyOf(files);
    }
}
