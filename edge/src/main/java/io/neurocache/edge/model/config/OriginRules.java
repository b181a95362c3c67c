package io.neurocache.edge.model.config;

import io.neurocache.base.Check;
import io.neurocache.base.FetchCost;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.rules.CacheStatus;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The settings that control how a route distributes and sends requests to its origins.
 *
 * @param weights the relative weight of each origin, from 1 to {@link #MAX_WEIGHT}, or an empty
 *     list for equal weights
 * @param maxRequests the maximum number of concurrent requests to each origin, or 0 if this route
 *     is not limited
 * @param headTimeout how long to wait for response headers when there is no other origin or stale
 *     response to fall back on. It must be at least as long as the response timeout.
 * @param s3 the credentials for an S3-compatible bucket, or null for ordinary origins
 * @param staticSite whether the origin is a static site, and its page for missing files
 * @param showsMaintenance whether the origins have a maintenance page; see {@link #isMaintenance}
 */
public record OriginRules(
        Balance balance,
        List<Integer> weights,
        int maxRequests,
        Duration headTimeout,
        @Nullable S3Access s3,
        StaticSite staticSite,
        Http2 http2,
        FetchCost cost,
        boolean showsMaintenance) {
    public static final int MAX_WEIGHT = 1000;

    /**
     * The default time to wait for response headers. It is long enough for typical long polling.
     */
    public static final Duration DEFAULT_HEAD_TIMEOUT = Duration.ofMinutes(10);

    public OriginRules {
        weights = List.copyOf(weights);
        for (int weight : weights) {
            Check.argument(
                    weight >= 1 && weight <= MAX_WEIGHT,
                    "weights must be between 1 and " + MAX_WEIGHT);
        }
        Check.argument(maxRequests >= 0, "max-requests must not be negative");
    }

    /**
     * Returns whether an origin's response says that the site has been closed on purpose. Such a
     * response is meant for visitors to see, and does not show that the server is failing. The
     * refusal of another NeuroCache node looks similar, but is not a maintenance page.
     */
    public boolean isMaintenance(ResponseHead response) {
        return showsMaintenance
                && response.status() == 503
                && response.fields().contains("Retry-After")
                && !CacheStatus.hasDetail(response.fields(), CacheStatus.OVERLOADED);
    }

    /** The load balancing strategy for choosing among the healthy origins. */
    public enum Balance {
        /** Chooses the origin with the fewest requests in progress. */
        LEAST_REQUESTS,
        /** Chooses the first healthy origin and uses the remaining origins only for failover. */
        FIRST,
        /**
         * Always sends a given URL to the same origin, so that origins with their own cache need
         * less memory.
         */
        URL,
        /**
         * Always sends a given client address to the same origin, for applications that keep
         * sessions in server memory.
         */
        CLIENT
    }

    /**
     * Determines when the node uses HTTP/2 to talk to an origin. WebSocket connections always use
     * HTTP/1.1.
     */
    public enum Http2 {
        /** Uses HTTP/2 only for gRPC. */
        AUTO,
        /**
         * Uses HTTP/2 for all requests, so the origin must support it even on connections without
         * TLS.
         */
        ON,
        OFF
    }
}
