package io.neurocache.base.staleness;

import java.nio.ByteBuffer;

/**
 * The state that a {@link StaleRule} keeps for one kind of content. The rule's lock guards all
 * access.
 */
final class KindStatistics {
    static final int BYTES = 6 * Long.BYTES + EvidencePool.BYTES;

    private final EvidencePool pool = new EvidencePool();

    private long refetches;
    private long changes;
    private long servedStale;
    private long outdated;
    private long avoidableWaits;
    private long avoidableOutdated;

    EvidencePool pool() {
        return pool;
    }

    void refetched(Revalidation result, boolean hasWaited, double tolerance) {
        int change = result.isChanged() ? 1 : 0;
        refetches++;
        changes += change;
        servedStale += result.staleResponses();
        outdated += change * result.staleResponses();
        if (hasWaited
                && result.clients().stream()
                        .anyMatch(client -> pool.of(client).allows(result.old(), tolerance))) {
            avoidableWaits++;
            avoidableOutdated += change;
        }
        pool.record(result, tolerance);
    }

    StaleRule.Counts counts() {
        return new StaleRule.Counts(
                refetches, changes, servedStale, outdated, avoidableWaits, avoidableOutdated);
    }

    void writeTo(ByteBuffer out) {
        out.putLong(refetches).putLong(changes).putLong(servedStale).putLong(outdated);
        out.putLong(avoidableWaits).putLong(avoidableOutdated);
        pool.writeTo(out);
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
        return all >= 0 && pool.readFrom(in);
    }
}
