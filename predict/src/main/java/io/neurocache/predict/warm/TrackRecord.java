package io.neurocache.predict.warm;

import io.neurocache.predict.warm.WarmedCache.Reason;

/**
 * A safety net that stops prefetching unless at least one forecast in four comes true. A forecaster
 * can be consistently wrong about a site, for example if crawlers or scheduled jobs make its pages
 * look popular.
 *
 * <p>Every forecast that would justify a prefetch takes one point from a score, and returns four
 * points if a client then needs the fetch. The score therefore grows only while enough forecasts
 * come true. The outcome can be seen without prefetching, so it costs the origin nothing to
 * establish a record or to recover from a bad one.
 */
final class TrackRecord {
    /**
     * The score at which prefetching starts, which takes four correct forecasts. It stops at the
     * negative of this score.
     */
    private static final double MARGIN = 10;

    /**
     * The score holds steady when an avoided wait costs three extra requests. This demands much
     * less than {@link Warmer#MIN_CHANCE}, so that forecasts which are only somewhat too high still
     * pass.
     */
    private static final double REWARD = 4;

    private static final double HIGH_CHANCE = .9;

    // The score fades over a day, or more slowly if outcomes take long to arrive.
    private static final double MEMORY_SECONDS = 86_400;
    private static final double MEMORY_LIFETIMES = 100;

    private double score;
    private double batchTime = Double.NEGATIVE_INFINITY;
    private boolean wasGood;

    /** The forecasts that share a record, so that one group cannot hide the failures of another. */
    enum Group {
        /** Refreshes of the most popular objects. */
        NEARLY_CERTAIN,
        /** Refreshes that follow an unused prefetch of the same object. */
        REPEATED,
        /** All other refreshes. */
        LIKELY,
        /** The files of a requested page. */
        PAGE,
        /** Refills after a purge. */
        PURGE;

        static Group of(Reason reason, double chance, int unusedFetches) {
            return switch (reason) {
                case PAGE -> PAGE;
                case PURGE -> PURGE;
                case EXPIRY ->
                        unusedFetches > 0
                                ? REPEATED
                                : chance >= HIGH_CHANCE ? NEARLY_CERTAIN : LIKELY;
            };
        }
    }

    TrackRecord(Group group) {
        // Purges are too rare to learn from in advance, so refills are trusted until they fail.
        wasGood = group == Group.PURGE;
    }

    /**
     * Returns whether the forecasts justify prefetching. Forecasts that are made at the same time,
     * such as those after a purge, all get the same verdict.
     */
    boolean isGood(double now) {
        // With a single threshold, prefetching would start after each success and stop after each
        // failure, and so pick exactly the wrong forecasts if the two alternate.
        return now > batchTime ? score >= (wasGood ? -MARGIN : MARGIN) : wasGood;
    }

    /** Enters the forecast that a client will need a fetch within the given lifetime. */
    Entry enter(double now, double lifetime) {
        if (now > batchTime) {
            wasGood = isGood(now);
            score *=
                    Math.exp(
                            (batchTime - now)
                                    / Math.max(MEMORY_SECONDS, MEMORY_LIFETIMES * lifetime));
            batchTime = now;
        }
        score--;
        return new Entry(now + lifetime);
    }

    /** A single forecast, which counts as wrong until it comes true. */
    final class Entry {
        private double deadline;

        private Entry(double deadline) {
            this.deadline = deadline;
        }

        boolean isOpen(double time) {
            return time < deadline;
        }

        /** Records a request that needs a fetch unless the object has been prefetched. */
        void needed(double time) {
            if (isOpen(time)) {
                score += REWARD;
                deadline = Double.NEGATIVE_INFINITY;
            }
        }

        /** Takes back a reward, because the prefetch only moved the wait to a later request. */
        void postponedWait() {
            score -= REWARD;
        }
    }
}
