package io.neurocache.predict.warm;

/**
 * The response to a {@link Visit}.
 *
 * @param isPage whether the response is an HTML page that the warmer should know about, even if it
 *     has not been stored
 * @param secondsLeft how much longer clients get the stored copy without waiting
 * @param lifetimeSeconds the value that {@code secondsLeft} would have right after a refresh, which
 *     includes the stale window. It is 0 if the response may not be refreshed.
 * @param variant a text by which the cache can request the same variant of the URL again
 */
public record Response(
        boolean isPage, double secondsLeft, double lifetimeSeconds, String variant) {}
