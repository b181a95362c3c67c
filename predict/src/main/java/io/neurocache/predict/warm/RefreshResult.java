package io.neurocache.predict.warm;

/**
 * The result of a refresh that the {@link Warmer} has started.
 *
 * @param tookSeconds the time from the start of the refresh to its end
 * @param secondsLeft how much longer clients now get the stored copy without waiting
 * @param lifetimeSeconds how long a new copy can be served without waiting, or 0 if no copy has
 *     been stored
 */
public record RefreshResult(
        Ending ending, double tookSeconds, double secondsLeft, double lifetimeSeconds) {

    /** The ways in which a refresh can end. */
    public enum Ending {
        /** The origin got no request, because a visitor or a peer had already fetched the URL. */
        NOT_NEEDED,
        /** The origin responded with status 200 or 304. The response may still be unusable. */
        ANSWERED,
        /** The origin said that the URL has been deleted or moved. */
        GONE,
        /** The origin sent any other status, or no response at all. */
        FAILED
    }
}
