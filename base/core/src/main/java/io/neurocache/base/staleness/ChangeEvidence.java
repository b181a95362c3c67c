package io.neurocache.base.staleness;

import java.nio.ByteBuffer;

/**
 * The results of past refetches, summarized so that they show which expired copies are safe to
 * serve. This class is not thread-safe.
 */
final class ChangeEvidence {
    static final int BYTES = 2 * Long.BYTES + RiskTable.BYTES + CircuitBreaker.BYTES;

    private final RiskTable risks = new RiskTable();
    private final CircuitBreaker breaker = new CircuitBreaker();

    private long servedStale;
    private long outdated;

    boolean allows(ExpiredCopy copy, double tolerance) {
        return !isStopped() && isSafe(copy, tolerance);
    }

    boolean isStopped() {
        return breaker.isOpen();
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

    /**
     * Adds the result of a refetch.
     *
     * @param clients the result's weight, which is the number of clients that it affected
     */
    void record(Revalidation result, int clients, double tolerance) {
        if (result.staleResponses() > 0) {
            servedStale += clients;
            outdated += result.isChanged() ? clients : 0;
            breaker.served(clients, result.isChanged(), tolerance);
        } else if (isSafe(result.old(), tolerance)) {
            breaker.withheld(result.isChanged(), tolerance);
        }
        risks.record(result.old(), result.isChanged(), tolerance);
    }

    ChangeEvidence copy() {
        ByteBuffer state = ByteBuffer.allocate(BYTES);
        writeTo(state);
        ChangeEvidence copy = new ChangeEvidence();
        copy.readFrom(state.flip());
        return copy;
    }

    void writeTo(ByteBuffer out) {
        out.putLong(servedStale).putLong(outdated);
        risks.writeTo(out);
        breaker.writeTo(out);
    }

    /** Reads the output of {@link #writeTo} and returns whether the values are valid. */
    boolean readFrom(ByteBuffer in) {
        servedStale = in.getLong();
        outdated = in.getLong();
        return (servedStale | outdated) >= 0 && risks.readFrom(in) && breaker.readFrom(in);
    }
}
