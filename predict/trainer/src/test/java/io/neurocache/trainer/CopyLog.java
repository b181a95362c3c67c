package io.neurocache.trainer;

import io.neurocache.base.staleness.ChangeHistory;
import io.neurocache.base.staleness.ContentKind;
import io.neurocache.base.staleness.ExpiredCopy;
import io.neurocache.base.staleness.StaleRule;
import io.neurocache.predict.trace.Trace;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The copies that an unlimited cache would fetch for an access log, as input for {@link
 * StalenessExperiment}. Serving stale does not change when objects are fetched, so all methods can
 * be judged on the same copies.
 */
final class CopyLog {
    static final long LIFETIME_SECONDS = 600;

    /** The time constant of an object's visit rate, which gives a half-life of eight hours. */
    private static final double RATE_SECONDS = 8 * 3_600 / Math.log(2);

    final Trace trace;

    /** All copies, in the order in which they were fetched. */
    final List<Copy> copies = new ArrayList<>();

    /** The copies that were requested after they had expired, in the order of those requests. */
    final List<Copy> refetched = new ArrayList<>();

    private final Map<ContentKind, Neighbors> neighbors = new EnumMap<>(ContentKind.class);

    /** One fetch of an object, and what became of the copy. */
    static final class Copy {
        final int key;
        final ContentKind kind;
        final long fetchedSecond;
        final @Nullable Copy previous;
        final ChangeHistory history;

        /** A moving average of how often the object's earlier copies had changed. */
        final double changeRate;

        /** A moving average of the object's fetches per lifetime. */
        final double visitRate;

        private int neighborRefetches;
        private int neighborChanges;

        /** The age at the first request after expiry, or 0 if there was no such request. */
        long ageSeconds;

        /** Whether the object had changed by that request. No method may use this to decide. */
        boolean hasChanged;

        /** GPT-2's features, which contain only what was known when that request arrived. */
        float[] facts = {};

        /** GPT-2's forecast, as the log-odds that the copy has changed. */
        float risk;

        private Copy(int key, ContentKind kind, long second, @Nullable Copy previous) {
            this.key = key;
            this.kind = kind;
            this.fetchedSecond = second;
            this.previous = previous;
            if (previous == null) {
                history = ChangeHistory.NONE;
                changeRate = 0;
                visitRate = LIFETIME_SECONDS / RATE_SECONDS;
            } else {
                history = previous.history.after(previous.ageSeconds * 1_000, previous.hasChanged);
                changeRate = .9 * previous.changeRate + (previous.hasChanged ? .1 : 0);
                double decay = Math.exp(-previous.ageSeconds / RATE_SECONDS);
                visitRate = previous.visitRate * decay + LIFETIME_SECONDS / RATE_SECONDS;
            }
        }

        ExpiredCopy at(long seconds) {
            return new ExpiredCopy(kind, history, seconds * 1_000, LIFETIME_SECONDS * 1_000);
        }

        long staleSeconds() {
            return ageSeconds - LIFETIME_SECONDS;
        }

        double unchangedSeconds() {
            return history.unchangedMillis() / 1e3;
        }

        /** Returns whether a request arrived within the limit that applies to every method. */
        boolean canBeServedStale() {
            return ageSeconds > 0 && staleSeconds() * 1_000 <= StaleRule.MAX_STALE_MILLIS;
        }

        /** Returns whether a refresh at expiry would still be fresh at the next request. */
        boolean isRefreshUsed() {
            return ageSeconds > 0 && staleSeconds() < LIFETIME_SECONDS;
        }

        /** Returns the chance that a change came after that refresh, if its time was uniform. */
        double outdatedDespiteRefresh() {
            return hasChanged ? (double) staleSeconds() / ageSeconds : 0;
        }
    }

    CopyLog(Trace trace) {
        this.trace = trace;
        Map<Integer, Copy> cache = new HashMap<>();
        long now = 0;
        for (int i = 0; i < trace.requests(); i++) {
            now = Math.max(now, trace.second(i));
            int key = trace.key(i);
            Copy old = cache.get(key);
            if (old != null) {
                old.hasChanged |= trace.isChange(i);
            }
            if (old == null || now >= old.fetchedSecond + LIFETIME_SECONDS) {
                cache.put(key, fetch(key, old, now));
            }
        }
    }

    private Copy fetch(int key, @Nullable Copy old, long now) {
        ContentKind kind = ContentKind.ofPath(trace.keyName(key));
        Neighbors others = neighbors.computeIfAbsent(kind, _ -> new Neighbors());
        if (old != null) {
            old.ageSeconds = now - old.fetchedSecond;
            old.facts = others.facts(old);
            others.record(old);
            refetched.add(old);
        }
        Copy copy = new Copy(key, kind, now, old);
        copy.neighborRefetches = others.refetches;
        copy.neighborChanges = others.changes;
        copies.add(copy);
        return copy;
    }

    static float[] floats(double... values) {
        float[] floats = new float[values.length];
        for (int i = 0; i < values.length; i++) {
            floats[i] = (float) values[i];
        }
        return floats;
    }

    /** Scales the log-odds of a change to roughly the range from -2 to 2. */
    private static double scaledOdds(double changes, double refetches) {
        return (Math.log((changes + .1) / (refetches - changes + 1)) + 3) / 3;
    }

    /** The results of the refetches of all objects of one kind. */
    private static final class Neighbors {
        private final Rate recent = new Rate(8);
        private final Rate overall = new Rate(500);
        private final Map<List<Long>, Rate> groups = new HashMap<>();
        int refetches;
        int changes;

        float[] facts(Copy copy) {
            return floats(
                    copy.previous == null ? 1 : 0,
                    copy.previous != null && copy.previous.hasChanged ? 1 : 0,
                    2 * Math.sqrt(copy.changeRate),
                    (Math.log(copy.unchangedSeconds() + LIFETIME_SECONDS) - 11) / 3,
                    logRelativeAge(copy) / 3,
                    copy.kind == ContentKind.PAGE ? 1 : 0,
                    copy.kind == ContentKind.FILE ? 1 : 0,
                    recent.scaled(),
                    overall.scaled(),
                    similarTo(copy).scaled(),
                    Math.log1p(similarTo(copy).refetches) / 3 - 1,
                    scaledOdds(changes - copy.neighborChanges, refetches - copy.neighborRefetches));
        }

        void record(Copy copy) {
            refetches++;
            changes += copy.hasChanged ? 1 : 0;
            List.of(recent, overall, similarTo(copy)).forEach(rate -> rate.add(copy.hasChanged));
        }

        /** Groups copies much as the rule does, so that the model has the rule's evidence too. */
        private Rate similarTo(Copy copy) {
            long changeGroup = Math.round(3 * Math.sqrt(copy.changeRate));
            long ageGroup = Math.round(logRelativeAge(copy) / Math.log(4));
            return groups.computeIfAbsent(List.of(changeGroup, ageGroup), _ -> new Rate(500));
        }

        private static double logRelativeAge(Copy copy) {
            return Math.log(copy.ageSeconds / (copy.unchangedSeconds() + LIFETIME_SECONDS));
        }
    }

    /** Exponentially decaying counts of refetches and changes. */
    private static final class Rate {
        private final double decay;
        double refetches;
        private double changes;

        Rate(int memory) {
            decay = 1 - 1.0 / memory;
        }

        void add(boolean changed) {
            refetches = refetches * decay + 1;
            changes = changes * decay + (changed ? 1 : 0);
        }

        double scaled() {
            return scaledOdds(changes, refetches);
        }
    }
}
