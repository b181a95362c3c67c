package io.neurocache.edge.client;

/**
 * The load that a node has put on a site's origins. It includes every request that an origin
 * received, whether or not a client was waiting for it, so the count matches the origin's access
 * log.
 *
 * @param requests the number of requests, including prefetches, retries and health checks
 * @param errors the number of requests that failed or received a 5xx response
 * @param micros the total time from sending each request until its response headers arrived or the
 *     attempt ended
 */
public record OriginWork(long requests, long errors, long micros) {
    /** Returns the sum of this work and {@code other}. */
    public OriginWork plus(OriginWork other) {
        return new OriginWork(
                requests + other.requests, errors + other.errors, micros + other.micros);
    }
}
