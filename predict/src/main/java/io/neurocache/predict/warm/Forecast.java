package io.neurocache.predict.warm;

import java.util.List;

/**
 * The {@link Warmer}'s prediction for an object, and the decision that it would make if the object
 * expired now.
 *
 * @param lifetimeSeconds how long the object would stay fresh after a refresh, or 0 if it cannot be
 *     refreshed
 * @param chance the probability that the object is visited during that lifetime
 * @param files the keys of the assets that a request for this page would prefetch if they were
 *     stale
 */
public record Forecast(
        double lifetimeSeconds, double chance, Decision decision, List<String> files) {

    /** Whether an object would be refreshed and, if not, the reason. */
    public enum Decision {
        /** The object would be refreshed. */
        REFRESH,
        /** The object is a long-lived page, and its origin's savings cover its rank. */
        KEPT_WARM,
        /** The object is a long-lived page, but its origin's savings go to likelier pages. */
        NO_SAVINGS,
        /** The chance of a visit is below {@link Warmer#MIN_CHANCE}. */
        UNLIKELY,
        /** Too few of the origin's similar forecasts have come true so far. */
        UNPROVEN,
        /** The origin's prefetch budget is exhausted, or its prefetch queue is full. */
        NO_BUDGET,
        /** Only one client has requested the object. */
        ONE_CLIENT,
        /** The object has been refreshed too many times in a row without being requested. */
        UNUSED,

        /**
         * The response cannot be refreshed, its lifetime is too short, or its last refresh failed.
         */
        NOT_CACHEABLE,
        /**
         * The object's route forbids prefetching, the origin is failing, or the node is too busy.
         */
        FORBIDDEN,
        /** Prefetching is disabled because the budget is set to 0. */
        OFF
    }

    public Forecast {
        files = List.copyOf(files);
    }
}
