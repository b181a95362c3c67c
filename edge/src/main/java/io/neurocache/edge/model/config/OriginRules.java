package io.neurocache.edge.model.config;

import io.neurocache.base.Check;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How a route uses its origins.
 *
 * @param weights the share of each origin, from 1 to {@link #MAX_WEIGHT}; empty if all are equal
 * @param maxRequests how many requests one origin may have at a time; 0 exempts the route
 * @param headTimeout how long a client may wait for a response header if there is nothing else to
 *     try: no other origin, and no stale response. Not less than the response timeout
 * @param s3 how to sign requests to private S3-compatible buckets; null if the origins are others
 */
public record OriginRules(
        Balance balance,
        List<Integer> weights,
        int maxRequests,
        Duration headTimeout,
        @Nullable S3Access s3,
        Http2 http2,
        OriginCost cost) {
    public static final int MAX_WEIGHT = 1000;

    /** How long clients may wait by default. Enough for the usual long polls. */
    public static final Duration DEFAULT_HEAD_TIMEOUT = Duration.ofMinutes(10);

    public OriginRules {
        weights = List.copyOf(weights);
        for (int weight : weights) {
            Check.argument(
                    weight >= 1 && weight <= MAX_WEIGHT, "weights must be from 1 to " + MAX_WEIGHT);
        }
        Check.argument(maxRequests >= 0, "max-requests must not be negative");
    }

    /** Which origin gets a request, among those that are healthy. */
    public enum Balance {
        /** The one with the fewest requests in progress. */
        LEAST_REQUESTS,
        /** The first one; the others are for failover. */
        FIRST,
        /**
         * The same one for each URL, so that origins with a cache of their own need less memory.
         */
        URL,
        /** The same one for each client address, for sessions in the memory of one server. */
        CLIENT
    }

    /** When to use HTTP/2, except for WebSockets, which always use HTTP/1.1. */
    public enum Http2 {
        /** If an origin with TLS selects it, and for gRPC. */
        AUTO,
        /** For all requests: without TLS, too, the origin must speak it. */
        ON,
        OFF
    }
}
