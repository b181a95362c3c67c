package io.neurocache.base.staleness;

import java.nio.ByteBuffer;

/**
 * The state that a {@link StaleRule} keeps for one kind of content. The rule's lock guards all
 * access.
 */
final class KindStatistics {
    static final int BYTES = 6 * Long.BYTES + Double.BYTES + 1;

    /** The number of outdated responses beyond the tolerance at which stale responses stop. */
    private static final double MAX_EXCESS = 5;

    private long refetches;
    private long changes;
    private long servedStale;
    private long outdated;
    private long avoidableWaits;
    private long avoidableOutdated;

    /** The recent number of outdated responses beyond what the tolerance permits. */
    private double excess;

    private boolean isStopped;

    boolean allows(ExpiredCopy copy, double tolerance) {
        return !isStopped && isProbablyUnchanged(copy, tolerance);
    }

    private static boolean isProbablyUnchanged(ExpiredCopy copy, double tolerance) {
        long earned = Math.min(StaleRule.MAX_STALE_MILLIS, copy.history().unchangedMillis() / 4);
        return tolerance > 0 && earned > 0 && copy.staleMillis() <= earned;
    }

    void refetched(
            ExpiredCopy old,
            boolean changed,
            long staleResponses,
            boolean hasWaited,
            double tolerance) {
        int change = changed ? 1 : 0;
        refetches++;
        changes += change;
        servedStale += staleResponses;
        outdated += change * staleResponses;
        if (hasWaited && allows(old, tolerance)) {
            avoidableWaits++;
            avoidableOutdated += change;
        }
        if (isProbablyUnchanged(old, tolerance)) {
            excess += (change - tolerance) * Math.max(1, staleResponses);
            excess = Math.clamp(excess, 0, MAX_EXCESS);
            isStopped = isStopped ? excess > 0 : excess >= MAX_EXCESS;
        }
    }

    boolean isStopped() {
        return isStopped;
    }

    StaleRule.Counts counts() {
        return new StaleRule.Counts(
                refetches, changes, servedStale, outdated, avoidableWaits, avoidableOutdated);
    }

    void writeTo(ByteBuffer out) {
        out.putLong(refetches).putLong(changes).putLong(servedStale).putLong(outdated);
        out.putLong(avoidableWaits).putLong(avoidableOutdated);
        out.putDouble(excess).put((byte) (isStopped ? 1 : 0));
    }

    /** Reads the output of {@link #writeTo} and returns whether the values are possible. */
    boolean readFrom(ByteBuffer in) {
        refetches = in.getLong();
        changes = in.getLong();
        servedStale = in.getLong();
        outdated = in.getLong();
        avoidableWaits = in.getLong();
        avoidableOutdated = in.getLong();
        excess = in.getDouble();
        isStopped = in.get() != 0;
        long all =
                refetches | changes | servedStale | outdated | avoidableWaits | avoidableOutdated;
        return all >= 0 && Double.isFinite(excess);
    }
}
