package io.neurocache.base.staleness;

import java.nio.ByteBuffer;

/**
 * The state that a {@link StaleRule} keeps for one kind of content. The rule's lock guards all
 * access.
 */
final class KindStatistics {
    static final int BYTES = 6 * Long.BYTES + RiskTable.BYTES + CircuitBreaker.BYTES;

    private final RiskTable risks = new RiskTable();
    private final CircuitBreaker breaker = new CircuitBreaker();

    private long refetches;
    private long changes;
    private long servedStale;
    private long outdated;
    private long avoidableWaits;
    private long avoidableOutdated;

    boolean allows(ExpiredCopy copy, double tolerance) {
        return !isStopped() && isSafe(copy, tolerance);
    }

    /**
     * Returns whether a copy is unlikely to have changed. The tolerance is halved while the overall
     * share of outdated responses exceeds it, to make up for mistakes that were made while the
     * estimates were still rough.
     */
    private boolean isSafe(ExpiredCopy copy, double tolerance) {
        boolean isBehind = outdated > tolerance * servedStale;
        return risks.isProbablyUnchanged(copy, isBehind ? tolerance / 2 : tolerance);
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
        if (staleResponses > 0) {
            breaker.served(staleResponses, changed, tolerance);
        } else if (isSafe(old, tolerance)) {
            breaker.withheld(changed, tolerance);
        }
        risks.record(old, changed, tolerance);
    }

    boolean isStopped() {
        return breaker.isOpen();
    }

    StaleRule.Counts counts() {
        return new StaleRule.Counts(
                refetches, changes, servedStale, outdated, avoidableWaits, avoidableOutdated);
    }

    void writeTo(ByteBuffer out) {
        out.putLong(refetches).putLong(changes).putLong(servedStale).putLong(outdated);
        out.putLong(avoidableWaits).putLong(avoidableOutdated);
        risks.writeTo(out);
        breaker.writeTo(out);
    }

    /** Reads the output of {@link #writeTo} and returns whether the values are valid. */
    boolean readFrom(ByteBuffer in) {
        refetches = in.getLong();
        changes = in.getLong();
        servedStale = in.getLong();
        outdated = in.getLong();
        avoidableWaits = in.getLong();
        avoidableOutdated = in.getLong();

        long all =
                refetches | changes | servedStale | outdated | avoidableWaits | avoidableOutdated;
        return all >= 0 && risks.readFrom(in) && breaker.readFrom(in);
    }
}
