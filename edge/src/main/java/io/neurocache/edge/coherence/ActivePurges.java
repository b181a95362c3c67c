package io.neurocache.edge.coherence;

import io.neurocache.base.Check;
import io.neurocache.edge.rules.CacheKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The purges that are active on this edge. A purge is identified by the index of its log entry and
 * covers objects as of an earlier index, that is, requested by an edge that had applied less of the
 * log.
 *
 * <p>Hard purges of keys are not in the table, because applying one removes the object. The table
 * has an entry for each soft-purged key, tag and prefix, and two indexes for purges of everything.
 * If it is full, it drops the oldest entries and raises a floor: objects as of before the floor are
 * {@link Verdict#PURGED}, because an origin may confirm a purged response with 304.
 *
 * <p>Purges are applied by one thread, in log order. The other methods are safe from any thread.
 */
public final class ActivePurges {
    private static final int MAX_PREFIXES = 256;

    private final int maxNames;
    private final Map<Long, Epoch> names = new ConcurrentHashMap<>();
    private volatile List<PrefixEpoch> prefixes = List.of();
    private volatile Epoch everything = Epoch.NONE;

    /** Purges up to this index may have been dropped. */
    private volatile long floor;

    /**
     * The last purge that lookups have to consider. Written last, so that it publishes the rest.
     */
    private volatile long last;

    /** The indexes of the last hard and soft purge; 0 for none. */
    private record Epoch(long hard, long soft) {
        static final Epoch NONE = new Epoch(0, 0);

        Epoch with(long index, boolean isSoft) {
            return isSoft ? new Epoch(hard, index) : new Epoch(index, soft);
        }

        long latest() {
            return Math.max(hard, soft);
        }

        Verdict of(long asOfIndex) {
            return asOfIndex < hard
                    ? Verdict.PURGED
                    : asOfIndex < soft ? Verdict.SOFT_PURGED : Verdict.CURRENT;
        }
    }

    private record PrefixEpoch(String prefix, Epoch epoch) {}

    /** Whether an object may be served, from best to worst. */
    public enum Verdict {
        /** No purge covers it. */
        CURRENT,
        /** It is stale: validate it, or serve it where a stale response is allowed. */
        SOFT_PURGED,

        /** It is purged, or may be: it must be neither served nor validated. */
        PURGED;

        private Verdict or(Verdict other) {
            return compareTo(other) >= 0 ? this : other;
        }
    }

    /**
     * Creates an empty table.
     *
     * @param maxNames the maximum number of tags and soft-purged keys, at least 2
     */
    public ActivePurges(int maxNames) {
        Check.argument(maxNames >= 2, "maxNames must be at least 2", maxNames);
        this.maxNames = maxNames;
    }

    /** Returns the index of the last purge. Objects as of this index or later are current. */
    public long last() {
        return last;
    }

    /**
     * Returns whether an object may be served.
     *
     * @param asOfIndex the object's index: how much of the log its edge had applied when it
     *     requested it
     * @param tags hashes from {@link NameHashes#tag}
     */
    public Verdict verdict(long asOfIndex, String key, long[] tags) {
        if (asOfIndex >= last) {
            return Verdict.CURRENT;
        }
        long name = NameHashes.key(CacheKey.unconditional(key));
        Verdict verdict = everything.of(asOfIndex).or(named(name, asOfIndex));
        for (long tag : tags) {
            verdict = verdict.or(named(tag, asOfIndex));
        }
        for (PrefixEpoch prefix : prefixes) {
            if (CacheKey.isCovered(key, prefix.prefix())) {
                verdict = verdict.or(prefix.epoch().of(asOfIndex));
            }
        }
        return asOfIndex < floor ? Verdict.PURGED : verdict;
    }

    private Verdict named(long name, long asOfIndex) {
        Epoch epoch = names.get(name);
        return epoch == null ? Verdict.CURRENT : epoch.of(asOfIndex);
    }

    /** Adds a purge. The caller must remove the objects of hard-purged keys itself. */
    public void apply(long index, Purge purge) {
        switch (purge.target()) {
            case KEYS -> {
                if (!purge.isSoft()) {
                    return;
                }
                purge.names().forEach(key -> name(NameHashes.key(key), index, true));
            }
            case TAGS ->
                    purge.names().forEach(tag -> name(NameHashes.tag(tag), index, purge.isSoft()));
            case PREFIX -> prefix(purge.names().getFirst(), index, purge.isSoft());
            case ALL -> everything = everything.with(index, purge.isSoft());
        }
        last = Math.max(last, index);
    }

    /** Purges all objects as of before an index, because purges up to there may be missing. */
    public void markMissed(long index) {
        floor = Math.max(floor, index);
        last = Math.max(last, index);
    }

    private void name(long name, long index, boolean isSoft) {
        if (names.size() >= maxNames && !names.containsKey(name)) {
            dropOldestHalf();
        }
        names.merge(name, Epoch.NONE.with(index, isSoft), (old, _) -> old.with(index, isSoft));
    }

    private void dropOldestHalf() {
        long[] latest = names.values().stream().mapToLong(Epoch::latest).sorted().toArray();
        long median = latest[(latest.length - 1) / 2];
        markMissed(median);
        names.values().removeIf(epoch -> epoch.latest() <= median);
    }

    private void prefix(String prefix, long index, boolean isSoft) {
        @Nullable PrefixEpoch same = null;
        for (PrefixEpoch other : prefixes) {
            if (other.prefix().equals(prefix)) {
                same = other;
            }
        }
        Epoch epoch = (same == null ? Epoch.NONE : same.epoch()).with(index, isSoft);
        List<PrefixEpoch> next = new ArrayList<>(prefixes);
        next.remove(same);
        next.add(new PrefixEpoch(prefix, epoch));
        if (next.size() > MAX_PREFIXES) {
            // The list is ordered by latest purge, oldest first.
            markMissed(next.removeFirst().epoch().latest());
        }
        prefixes = List.copyOf(next);
    }
}
