package io.neurocache.base.staleness;

import java.nio.ByteBuffer;

/**
 * Suspends the serving of stale responses when too many of them turn out to be outdated, meaning
 * that the origin had already replaced their content. The breaker reacts to a sudden wave of
 * changes, such as a deployment, much faster than the averages in {@link RiskTable}.
 *
 * <p>The breaker tracks the <i>excess</i>, a cumulative sum of the outdated responses beyond the
 * tolerated share (Page, "Continuous Inspection Schemes", 1954). The sum never falls below zero, so
 * a long quiet period cannot offset later mistakes. The breaker opens when the sum reaches a limit,
 * and closes when the sum is back at zero. This class is not thread-safe.
 */
final class CircuitBreaker {
    static final int BYTES = 2 * Double.BYTES + 1;

    /**
     * The cap on the excess, as a multiple of the limit. It bounds how long the breaker stays open.
     */
    private static final double MAX_OVERSHOOT = 10;

    /** The weight of the latest refetch in {@link #responsesPerRefetch}. */
    private static final double SMOOTHING = 0.05;

    /**
     * The moving average of the number of stale responses served per refetch. The excess is
     * measured in this unit, because otherwise every single edit would open the breaker on a busy
     * site.
     */
    private double responsesPerRefetch = 1;

    private double excess;
    private boolean isOpen;

    boolean isOpen() {
        return isOpen;
    }

    /** Records the outcome of one or more stale responses that were served from the same copy. */
    void served(long responses, boolean wereOutdated, double tolerance) {
        double weight = responses / responsesPerRefetch;
        responsesPerRefetch += SMOOTHING * (responses - responsesPerRefetch);
        add(weight, wereOutdated, tolerance);
    }

    /**
     * Records the outcome of a refetch for a copy that was judged safe to serve stale but was not
     * actually served.
     */
    void withheld(boolean wasOutdated, double tolerance) {
        // Once the excess has reached the limit, an outdated copy that no client received does not
        // increase it further, so that the breaker can close soon after the content stops changing.
        if (!wasOutdated || excess < limit(tolerance)) {
            add(1, wasOutdated, tolerance);
        }
    }

    private void add(double weight, boolean isOutdated, double tolerance) {
        double added = weight * ((isOutdated ? 1 : 0) - tolerance);
        excess = Math.clamp(excess + added, 0, MAX_OVERSHOOT * limit(tolerance));
        isOpen = isOpen ? excess > 0 : excess >= limit(tolerance);
    }

    /**
     * Returns the excess at which the breaker opens. The limit grows with the tolerance, because
     * content that changes more often also produces longer runs of changes by chance.
     */
    private static double limit(double tolerance) {
        return 6 + 100 * tolerance;
    }

    void writeTo(ByteBuffer out) {
        out.putDouble(responsesPerRefetch).putDouble(excess).put((byte) (isOpen ? 1 : 0));
    }

    /** Reads the output of {@link #writeTo} and returns whether the values are valid. */
    boolean readFrom(ByteBuffer in) {
        responsesPerRefetch = in.getDouble();
        excess = in.getDouble();
        isOpen = in.get() != 0;
        return responsesPerRefetch >= 1
                && excess >= 0
                && Double.isFinite(responsesPerRefetch + excess);
    }
}
