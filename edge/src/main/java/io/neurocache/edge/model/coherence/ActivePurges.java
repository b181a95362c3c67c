package io.neurocache.edge.model.coherence;

import io.neurocache.base.Check;
import io.neurocache.base.Hashes;
import io.neurocache.edge.http.rules.CacheKey;
import java.lang.foreign.MemorySegment;
import java.util.BitSet;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.AtomicReferenceArray;

/**
 * The purges that are active on this edge. A purge is identified by the index of its log entry and
 * covers objects as of an earlier index, that is, requested by an edge that had applied less of the
 * log.
 *
 * <p>Hard purges of keys are not in the table, because applying one removes the object. The table
 * has an entry for the hash of each soft-purged key, tag and prefix. A lookup takes time in
 * proportion to the key, whatever the number of entries.
 *
 * <p>An entry is dropped only after a sweep has applied it to all stored objects, and only when the
 * table has grown large. So a verdict holds for what is in the slab. Whatever is outside, such as a
 * response in transit, must not be older than {@link #droppedIndex}.
 *
 * <p>Purges are applied in log order. Safe from any thread; lookups take no lock.
 */
public final class ActivePurges {
    private static final int RECENT_TAGS = 1024;
    private static final int MEMOS = 4096;

    private final int maxNames;
    private final Map<Long, Epoch> names = new ConcurrentHashMap<>();

    /** The lengths of purged prefixes. Copied on write. */
    private volatile BitSet prefixLengths = new BitSet();

    private volatile Epoch everything = Epoch.NONE;

    /** A ring of the latest purged tags. An entry is written before {@link #purgedTags}. */
    private final AtomicLongArray recentTags = new AtomicLongArray(RECENT_TAGS);

    private volatile long purgedTags;
    private final AtomicReferenceArray<Memo> memos = new AtomicReferenceArray<>(MEMOS);

    // The last purge of each kind, and of any. Written after the entries, which they publish.
    private volatile long lastOfKey;
    private volatile long lastOfTag;
    private volatile long lastOfPrefix;
    private volatile long last;

    // The last purge before the latest sweep that began, that finished, and that was dropped.
    private long begunIndex;
    private long sweptIndex;
    private volatile long droppedIndex;

    // The entries that have changed since the latest sweep that began, and that finished.
    private int sinceBegun;
    private volatile int sinceSwept;

    /** The indexes of the last hard and soft purge, 0 for none, and the time of the soft one. */
    private record Epoch(long hard, long soft, long softMillis) {
        static final Epoch NONE = new Epoch(0, 0, 0);

        Epoch or(Epoch other) {
            return other.hard <= hard && other.soft <= soft
                    ? this
                    : new Epoch(
                            Math.max(hard, other.hard),
                            Math.max(soft, other.soft),
                            other.soft > soft ? other.softMillis : softMillis);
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

    /** The purges of the many tags with a digest, among the first {@code purgedTags} purged. */
    private record Memo(long digest, long purgedTags, Epoch epoch) {}

    /** Whether an object may be served, from best to worst. */
    public enum Verdict {
        /** No purge covers it. */
        CURRENT,
        /** It is stale: validate it, or serve it where a stale response is allowed. */
        SOFT_PURGED,
        /** It is purged, or may be: it must be neither served nor validated. */
        PURGED
    }

    /**
     * Creates an empty table.
     *
     * @param maxNames the number of entries above which it {@linkplain #isFull is full}, at least 2
     */
    public ActivePurges(int maxNames) {
        Check.argument(maxNames >= 2, "maxNames must be at least 2", maxNames);
        this.maxNames = maxNames;
    }

    /** Returns the index of the last purge. Objects as of this index or later are current. */
    public long last() {
        return last;
    }

    /** Returns the index up to which purges may have been dropped. Read it after the verdict. */
    public long droppedIndex() {
        return droppedIndex;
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
        Epoch epoch = ofKey(asOfIndex, key);
        for (long tag : tags) {
            epoch = epoch.or(named(tag));
        }
        return epoch.of(asOfIndex);
    }

    /** Does the same for tags from {@link TagHashes#encode}, without looking up each of many. */
    public Verdict verdict(long asOfIndex, String key, MemorySegment tags) {
        return ofObject(asOfIndex, key, tags).of(asOfIndex);
    }

    /** Returns when an object with the verdict {@link Verdict#SOFT_PURGED} became stale. */
    public long softPurgeMillis(long asOfIndex, String key, MemorySegment tags) {
        return ofObject(asOfIndex, key, tags).softMillis();
    }

    private Epoch ofObject(long asOfIndex, String key, MemorySegment tags) {
        return ofKey(asOfIndex, key)
                .or(TagHashes.areMany(tags) ? ofManyTags(tags) : ofTags(tags, 0));
    }

    private Epoch ofKey(long asOfIndex, String key) {
        Epoch epoch = everything;
        if (asOfIndex < lastOfKey) {
            epoch = epoch.or(named(NameHashes.key(CacheKey.unconditional(key))));
        }
        String urlTag = asOfIndex < lastOfTag ? LongUrls.tagOf(CacheKey.unconditional(key)) : null;
        if (urlTag != null) {
            epoch = epoch.or(named(NameHashes.tag(urlTag)));
        }
        if (asOfIndex < lastOfPrefix) {
            BitSet lengths = prefixLengths;
            int start = CacheKey.schemeLength(key);
            int end = Math.min(key.length(), start + lengths.length() - 1);
            long state = NameHashes.beginPrefix(key);
            for (int i = start; i < end; i++) {
                state = NameHashes.next(state, key.charAt(i));
                if (lengths.get(i + 1 - start)) {
                    epoch = epoch.or(named(Hashes.mix(state)));
                }
            }
        }
        return epoch;
    }

    private Epoch ofTags(MemorySegment tags, int first) {
        Epoch epoch = Epoch.NONE;
        for (int i = first; i < TagHashes.words(tags); i++) {
            epoch = epoch.or(named(TagHashes.word(tags, i)));
        }
        return epoch;
    }

    /** Considers only the tags that were purged since the last call for the same digest. */
    private Epoch ofManyTags(MemorySegment tags) {
        long digest = TagHashes.word(tags, 0);
        int slot = Math.floorMod(digest, MEMOS);
        long count = purgedTags;
        Memo memo = memos.get(slot);
        boolean isKnown = memo != null && memo.digest() == digest;
        if (isKnown && memo.purgedTags() >= count) {
            return memo.epoch();
        }
        Epoch epoch = isKnown ? updated(memo, count, tags) : ofTags(tags, 1);
        memos.set(slot, new Memo(digest, count, epoch));
        return epoch;
    }

    private Epoch updated(Memo memo, long count, MemorySegment tags) {
        Epoch epoch = memo.epoch();
        for (long i = memo.purgedTags(); i < count && isRecent(memo); i++) {
            long tag = recentTags.get((int) (i % RECENT_TAGS));
            if (TagHashes.contains(tags, tag)) {
                epoch = epoch.or(named(tag));
            }
        }
        // Again, because the ring may have been overwritten while it was read.
        return isRecent(memo) ? epoch : ofTags(tags, 1);
    }

    private boolean isRecent(Memo memo) {
        return purgedTags - memo.purgedTags() < RECENT_TAGS;
    }

    private Epoch named(long name) {
        return names.getOrDefault(name, Epoch.NONE);
    }

    /**
     * Adds a purge. The caller must remove the objects of hard-purged keys itself, and must finish
     * a sweep before the next purge if the table {@linkplain #isFull is full}.
     */
    public synchronized void apply(long index, Purge purge, long nowMillis) {
        if (purge.isImmediate()) {
            return;
        }
        Epoch epoch = purge.isSoft() ? new Epoch(0, index, nowMillis) : new Epoch(index, 0, 0);
        switch (purge.target()) {
            case KEYS -> {
                purge.names().forEach(key -> add(NameHashes.key(key), epoch));
                lastOfKey = index;
            }
            case TAGS -> {
                purge.names().forEach(tag -> addTag(NameHashes.tag(tag), epoch));
                lastOfTag = index;
            }
            case PREFIX -> {
                purge.names().forEach(prefix -> addPrefix(prefix, epoch));
                lastOfPrefix = index;
            }
            case ALL -> everything = everything.or(epoch);
        }
        last = Math.max(last, index);
        if (isFull()) {
            dropSwept();
        }
    }

    private void addTag(long tag, Epoch epoch) {
        add(tag, epoch);
        long count = purgedTags;
        recentTags.set((int) (count % RECENT_TAGS), tag);
        purgedTags = count + 1;
    }

    private void addPrefix(String prefix, Epoch epoch) {
        add(NameHashes.prefix(prefix), epoch);
        if (!prefixLengths.get(prefix.length())) {
            BitSet lengths = (BitSet) prefixLengths.clone();
            lengths.set(prefix.length());
            prefixLengths = lengths;
        }
    }

    private void add(long name, Epoch epoch) {
        Epoch old = named(name);
        names.put(name, old.or(epoch));
        sinceBegun += old.latest() <= begunIndex ? 1 : 0;
        int unswept = sinceSwept;
        sinceSwept = old.latest() <= sweptIndex ? unswept + 1 : unswept;
    }

    /** Returns whether half of the table has been filled since the last sweep began. */
    public synchronized boolean isSweepDue() {
        return sinceBegun >= maxNames / 2;
    }

    /** Returns whether nearly all of the table waits for a sweep, so that publishers should. */
    public boolean isNearlyFull() {
        return sinceSwept > maxNames - maxNames / 8;
    }

    /** Returns the number of tags, prefixes and keys in the table. */
    public int size() {
        return names.size();
    }

    /** Returns whether there are too many entries. */
    public boolean isFull() {
        return names.size() > maxNames;
    }

    /** Records that a sweep begins to apply the purges up to now. Returns the last one's index. */
    public synchronized long beginSweep() {
        begunIndex = last;
        sinceBegun = 0;
        return begunIndex;
    }

    /** Records that no stored object needs the purges before {@link #beginSweep} anymore. */
    public synchronized void finishSweep() {
        sweptIndex = begunIndex;
        sinceSwept = sinceBegun;
    }

    /** Returns whether no stored object needs any purge in the table. */
    public synchronized boolean isSwept() {
        return sweptIndex == last;
    }

    /** Drops the entries that no stored object needs. */
    public void dropSwept() {
        dropSweptThrough(Long.MAX_VALUE);
    }

    /** Drops the entries that no stored object needs, except for those after a log index. */
    public synchronized void dropSweptThrough(long index) {
        long through = Math.max(droppedIndex, Math.min(index, sweptIndex));
        // First: a lookup that misses an entry must see the new index.
        droppedIndex = through;
        names.values().removeIf(epoch -> epoch.latest() <= through);
        if (everything.latest() <= through) {
            everything = Epoch.NONE;
        }
    }
}
