package io.neurocache.base.staleness;

import java.nio.ByteBuffer;
import java.time.Duration;

/**
 * Estimates whether an expired copy has changed by counting how often similar copies had changed.
 * Two copies are similar if their objects have recently changed about equally often, and if they
 * are about equally stale relative to how long their content had remained unchanged.
 *
 * <p>Until enough refetches have been counted, the estimate relies on a prior. An object
 * <i>earns</i> a grace period of a quarter of the time that it has remained unchanged, up to a day.
 * The prior is optimistic for a copy that is within this grace period, and pessimistic for all
 * others.
 *
 * <p>The constants were tuned on the access logs listed in docs/benchmarks/staleness.md. This class
 * is not thread-safe.
 */
final class RiskTable {
    /** The rows hold objects with 0, 1, 2 to 3, and 4 or more recent changes. */
    private static final int ROWS = 4;

    /** The upper bound of each column's {@linkplain #relativeStaleness relative staleness}. */
    private static final double[] COLUMNS = {
        1 / 1024.0, 1 / 256.0, 1 / 64.0, 1 / 16.0, 1 / 4.0, 1, 4, 16, 64, 256, 1024
    };

    private static final int CELLS = ROWS * COLUMNS.length;
    private static final int TOO_STALE = -1;

    static final int BYTES = 2 * CELLS * Double.BYTES;

    private static final long MAX_EARNED_MILLIS = Duration.ofDays(1).toMillis();

    /**
     * The number of unchanged refetches to assume as a prior for a copy within its grace period.
     */
    private static final double ASSUMED_UNCHANGED = 20;

    /** The number of changes to assume as a prior for a copy that is past its grace period. */
    private static final double ASSUMED_CHANGES = 0.5;

    /**
     * Controls how quickly old counts decay. Each cell covers roughly its last {@code MEMORY /
     * tolerance} refetches, because it takes a larger sample to measure a small risk.
     */
    private static final double MEMORY = 50;

    private final double[] refetches = new double[CELLS];
    private final double[] changes = new double[CELLS];

    /** Returns whether the estimated probability of a change is within the tolerance. */
    boolean isProbablyUnchanged(ExpiredCopy copy, double tolerance) {
        int cell = cell(copy);
        if (cell == TOO_STALE) {
            return false;
        }
        return hasEarnedStaleness(copy)
                ? changes[cell] < tolerance * (refetches[cell] + ASSUMED_UNCHANGED)
                : changes[cell] + ASSUMED_CHANGES < tolerance * refetches[cell];
    }

    void record(ExpiredCopy copy, boolean changed, double tolerance) {
        int cell = cell(copy);
        if (cell != TOO_STALE) {
            double decay = 1 - tolerance / MEMORY;
            refetches[cell] = refetches[cell] * decay + 1;
            changes[cell] = changes[cell] * decay + (changed ? 1 : 0);
        }
    }

    private static boolean hasEarnedStaleness(ExpiredCopy copy) {
        long earned = Math.min(MAX_EARNED_MILLIS, copy.history().unchangedMillis() / 4);
        return earned > 0 && copy.staleMillis() <= earned;
    }

    private static int cell(ExpiredCopy copy) {
        if (copy.isTooStale()) {
            return TOO_STALE;
        }
        int row =
                switch (copy.history().recentChanges()) {
                    case 0 -> 0;
                    case 1 -> 1;
                    case 2, 3 -> 2;
                    default -> 3;
                };
        double staleness = relativeStaleness(copy);
        for (int column = 0; column < COLUMNS.length; column++) {
            if (staleness <= COLUMNS[column]) {
                return row * COLUMNS.length + column;
            }
        }
        return TOO_STALE;
    }

    /**
     * Divides the time since a copy expired by how long its content had remained unchanged, or by
     * its lifetime if that is longer.
     */
    private static double relativeStaleness(ExpiredCopy copy) {
        long trustedMillis = Math.max(copy.history().unchangedMillis(), copy.lifetimeMillis());
        return (double) copy.staleMillis() / Math.max(1, trustedMillis);
    }

    void writeTo(ByteBuffer out) {
        for (int cell = 0; cell < CELLS; cell++) {
            out.putDouble(refetches[cell]).putDouble(changes[cell]);
        }
    }

    /** Reads the output of {@link #writeTo} and returns whether the values are valid. */
    boolean readFrom(ByteBuffer in) {
        boolean isPossible = true;
        for (int cell = 0; cell < CELLS; cell++) {
            refetches[cell] = in.getDouble();
            changes[cell] = in.getDouble();
            isPossible &= Double.isFinite(refetches[cell]);
            isPossible &= changes[cell] >= 0 && changes[cell] <= refetches[cell];
        }
        return isPossible;
    }
}
