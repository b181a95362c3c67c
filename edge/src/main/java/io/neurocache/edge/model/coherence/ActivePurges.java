package io.neurocache.edge.model.coherence;

import static io.neurocache.edge.model.coherence.PurgedName.ANY_HOST;

import io.neurocache.base.Check;
import io.neurocache.base.Hashes;
import io.neurocache.edge.http.rules.CacheKey;
import io.neurocache.edge.http.rules.Freshness;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReferenceArray;

/**
 * The table of purges that cache lookups on this node still have to check. Each purge is identified
 * by its index in the cluster's log. Each object has an <i>as-of index</i>, which is the last log
 * index that had been applied when its fetch started. A purge matches only objects whose as-of
 * index is lower than the purge's index.
 *
 * <p>The table has an entry for each purged tag, purged prefix and soft-purged key. A hard purge of
 * a key, like its invalidation, reaches its objects immediately, so it needs an entry only to match
 * {@linkplain DecodedUrls other encodings} of a URL. Lookup time depends on the length of the key,
 * not on the number of entries.
 *
 * <p>An entry can be dropped only after a <i>sweep</i>, a background pass that applies the purges
 * to every stored object. Verdicts are therefore always accurate for stored objects. For any other
 * response, such as a response that is still in transit, the caller must also check that it is not
 * older than {@link #droppedIndex}.
 *
 * <p>Purges must be applied in log order. This class is thread-safe, and lookups are lock-free.
 */
public final class ActivePurges {
    private static final int RECENT_TAGS = 1024;
    private static final int MEMOS = 4096;

    private final int maxNames;
    private final Map<PurgedName, Epoch> names = new ConcurrentHashMap<>();

    /**
     * The lengths of all purged prefixes. The set is copied on write so that lookups need no lock.
     */
    private volatile BitSet prefixLengths = new BitSet();

    private volatile Epoch everything = Epoch.NONE;

    /**
     * A ring buffer of the most recently purged tag hashes. Each entry is written before {@link
     * #purgedTags} is incremented.
     */
    private final AtomicReferenceArray<PurgedName> recentTags =
            new AtomicReferenceArray<>(RECENT_TAGS);

    private volatile long purgedTags;
    private final AtomicReferenceArray<Memo> memos = new AtomicReferenceArray<>(MEMOS);

    // The index of the latest purge of each kind, and of the latest purge overall. These fields are
    // written after the table entries, so a reader that sees an index also sees its entries.
    private volatile long lastOfKey;
    private volatile long lastOfTag;
    private volatile long lastOfSiteTag;
    private volatile long lastOfPrefix;
    private volatile long last;

    // Log indexes of, respectively, the last purge in the most recently started sweep, the last
    // purge in a finished sweep, and the last purge dropped from the table.
    private long begunIndex;
    private long sweptIndex;
    private volatile long droppedIndex;

    // The number of entries that have changed since begunIndex and since sweptIndex, respectively.
    private int sinceBegun;
    private volatile int sinceSwept;

    /**
     * The log indexes of a name's latest purge in each {@link Purge.Mode}, and the time of the
     * latest one that was not hard. An index of 0 means that there was no such purge.
     */
    private record Epoch(
            long hard,
            long soft,
            long invalidation,
            long outdating,
            long withdrawal,
            long softMillis) {
        static final Epoch NONE = new Epoch(0, 0, 0, 0, 0, 0);

        Epoch or(Epoch other) {
            return other.hard <= hard
                            && other.soft <= soft
                            && other.invalidation <= invalidation
                            && other.outdating <= outdating
                            && other.withdrawal <= withdrawal
                    ? this
                    : new Epoch(
                            Math.max(hard, other.hard),
                            Math.max(soft, other.soft),
                            Math.max(invalidation, other.invalidation),
                            Math.max(outdating, other.outdating),
                            Math.max(withdrawal, other.withdrawal),
                            other.latestSoft() > latestSoft() ? other.softMillis : softMillis);
        }

        long latestSoft() {
            return Math.max(Math.max(soft, invalidation), Math.max(outdating, withdrawal));
        }

        long latest() {
            return Math.max(hard, latestSoft());
        }

        Verdict of(long asOfIndex) {
            return asOfIndex < hard
                    ? Verdict.PURGED
                    : asOfIndex < latestSoft() ? Verdict.SOFT_PURGED : Verdict.CURRENT;
        }
    }

    /**
     * A cached lookup result for a large set of tags, which is identified by its digest and its
     * host. The result reflects the first {@code purgedTags} tags that were purged.
     */
    private record Memo(long host, long digest, long purgedTags, Epoch epoch) {}

    /**
     * The effect that the active purges have on an object. The constants are in order of increasing
     * severity.
     */
    public enum Verdict {
        /** No purge matches the object. */
        CURRENT,
        /**
         * The object is stale and must be revalidated, unless serving a stale response is allowed.
         */
        SOFT_PURGED,
        /**
         * The object has been purged, or may have been, so it must not be served or revalidated.
         */
        PURGED
    }

    /**
     * Creates an empty table.
     *
     * @param maxNames the number of entries above which the table {@linkplain #isFull is full};
     *     must be at least 2
     */
    public ActivePurges(int maxNames) {
        Check.argument(maxNames >= 2, "maxNames must be at least 2", maxNames);
        this.maxNames = maxNames;
    }

    /**
     * Returns the log index of the latest purge in the table. Objects whose as-of index is at least
     * this high are unaffected by the table.
     */
    public long last() {
        return last;
    }

    /**
     * Returns the log index up to which purges may have been dropped from the table. Call this
     * after getting a verdict, so that entries dropped during the lookup are accounted for.
     */
    public long droppedIndex() {
        return droppedIndex;
    }

    /**
     * Checks an object against the active purges.
     *
     * @param asOfIndex the last log index that had been applied when the object's fetch started
     * @param tags the object's tags, hashed with {@link NameHashes#tag}
     */
    public Verdict verdict(long asOfIndex, String key, long[] tags) {
        if (asOfIndex >= last) {
            return Verdict.CURRENT;
        }
        Epoch epoch = ofKey(asOfIndex, key);
        for (long tag : tags) {
            epoch = epoch.or(named(ANY_HOST, tag));
        }
        if (mayMatchSiteTags(asOfIndex, key)) {
            byte[] encoded = TagHashes.encode(Arrays.stream(tags).sorted().toArray());
            epoch = epoch.or(ofSiteTags(key, MemorySegment.ofArray(encoded)));
        }
        return epoch.of(asOfIndex);
    }

    /**
     * Checks an object against the active purges, given its tags as encoded by {@link
     * TagHashes#encode}. Results for large tag sets are cached to avoid looking up every tag.
     */
    public Verdict verdict(long asOfIndex, String key, MemorySegment tags) {
        return ofObject(asOfIndex, key, tags).of(asOfIndex);
    }

    /**
     * Returns an object's freshness after the soft purges and invalidations that match it. The
     * result is meaningful only if the verdict is {@link Verdict#SOFT_PURGED}.
     */
    public Freshness applyTo(Freshness stored, long asOfIndex, String key, MemorySegment tags) {
        Epoch epoch = ofObject(asOfIndex, key, tags);
        if (asOfIndex < epoch.withdrawal) {
            return stored.withdrawnAt(epoch.softMillis);
        }
        if (asOfIndex < epoch.invalidation) {
            return stored.invalidatedAt(epoch.softMillis);
        }
        if (asOfIndex >= epoch.outdating) {
            return stored.staleFrom(epoch.softMillis);
        }
        Freshness purged = asOfIndex < epoch.soft ? stored.staleFrom(epoch.softMillis) : stored;
        return purged.outdatedAt(epoch.softMillis);
    }

    private Epoch ofObject(long asOfIndex, String key, MemorySegment tags) {
        Epoch epoch = ofKey(asOfIndex, key).or(ofTags(tags, ANY_HOST));
        return mayMatchSiteTags(asOfIndex, key) ? epoch.or(ofSiteTags(key, tags)) : epoch;
    }

    private boolean mayMatchSiteTags(long asOfIndex, String key) {
        return asOfIndex < lastOfSiteTag && CacheKey.isPage(key);
    }

    /** Returns the latest purges that are {@linkplain SiteTags limited} to a page's host. */
    private Epoch ofSiteTags(String page, MemorySegment tags) {
        Epoch epoch =
                onHost(SiteTags.hashOfHost(page), tags)
                        .or(onHost(SiteTags.hashOfWildcard(page), tags));
        return epoch.or(onSite(SiteTags.hashOfWildcardSite(page), tags))
                .or(onSite(SiteTags.DEFAULT_SITE_HASH, tags));
    }

    private Epoch onSite(long site, MemorySegment tags) {
        return TagHashes.contains(tags, site) ? ofTags(tags, site) : Epoch.NONE;
    }

    private Epoch onHost(long host, MemorySegment tags) {
        return named(host, PurgedName.WHOLE_HOST).or(ofTags(tags, host));
    }

    private Epoch ofKey(long asOfIndex, String key) {
        Epoch epoch = everything;
        if (asOfIndex < lastOfKey) {
            epoch = epoch.or(named(nameOfKey(CacheKey.unconditional(key))));
        }
        String urlTag = asOfIndex < lastOfTag ? LongUrls.tagOf(CacheKey.unconditional(key)) : null;
        if (urlTag != null) {
            epoch = epoch.or(named(ANY_HOST, NameHashes.tag(urlTag)));
        }
        if (asOfIndex < lastOfPrefix) {
            BitSet lengths = prefixLengths;
            int start = CacheKey.schemeLength(key);
            String decoded = DecodedUrls.ofKey(key);
            int end = Math.min(decoded.length(), start + lengths.length() - 1);
            long state = NameHashes.beginPrefix(key);
            long host = hostOf(decoded);
            int hostEnd = SiteTags.hostEnd(decoded);
            for (int i = start; i < end; i++) {
                state = NameHashes.next(state, decoded.charAt(i));
                if (lengths.get(i + 1 - start)) {
                    epoch = epoch.or(named(i < hostEnd ? ANY_HOST : host, Hashes.mix(state)));
                }
            }
        }
        return epoch;
    }

    private static PurgedName nameOfKey(String key) {
        String decoded = DecodedUrls.ofKey(key);
        return new PurgedName(hostOf(decoded), NameHashes.key(decoded));
    }

    /** Returns the hash of the host in a key or prefix, unless the text ends within the host. */
    private static long hostOf(String name) {
        boolean hasHost = CacheKey.isPage(name) && SiteTags.hostEnd(name) < name.length();
        return hasHost ? SiteTags.hashOfHost(name) : ANY_HOST;
    }

    private Epoch ofTags(MemorySegment tags, long host) {
        return TagHashes.areMany(tags) ? ofManyTags(tags, host) : ofEach(tags, 0, host);
    }

    private Epoch ofEach(MemorySegment tags, int first, long host) {
        Epoch epoch = Epoch.NONE;
        for (int i = first; i < TagHashes.words(tags); i++) {
            epoch = epoch.or(named(host, TagHashes.word(tags, i)));
        }
        return epoch;
    }

    /**
     * Returns the latest purges that match a large tag set. If a result for the same set is cached,
     * only the tags purged since then are checked.
     */
    private Epoch ofManyTags(MemorySegment tags, long host) {
        long digest = TagHashes.word(tags, 0);
        int slot = Math.floorMod(digest ^ host, MEMOS);
        long count = purgedTags;
        Memo memo = memos.get(slot);
        boolean isKnown = memo != null && memo.host() == host && memo.digest() == digest;
        if (isKnown && memo.purgedTags() >= count) {
            return memo.epoch();
        }
        Epoch epoch = isKnown ? updated(memo, count, tags, host) : ofEach(tags, 1, host);
        memos.set(slot, new Memo(host, digest, count, epoch));
        return epoch;
    }

    private Epoch updated(Memo memo, long count, MemorySegment tags, long host) {
        Epoch epoch = memo.epoch();
        for (long i = memo.purgedTags(); i < count && isRecent(memo); i++) {
            PurgedName tag = recentTags.get((int) (i % RECENT_TAGS));
            if (tag.host() == host && TagHashes.contains(tags, tag.hash())) {
                epoch = epoch.or(named(tag));
            }
        }
        // Check again, because the ring buffer may have been overwritten during the loop.
        return isRecent(memo) ? epoch : ofEach(tags, 1, host);
    }

    private boolean isRecent(Memo memo) {
        return purgedTags - memo.purgedTags() < RECENT_TAGS;
    }

    private Epoch named(long host, long hash) {
        return named(new PurgedName(host, hash));
    }

    private Epoch named(PurgedName name) {
        return names.getOrDefault(name, Epoch.NONE);
    }

    /**
     * Adds a purge to the table if it {@linkplain Purge#needsSweep needs a sweep}. For a hard purge
     * of keys, the caller must remove the objects stored under those keys. If the table {@linkplain
     * #isFull is full} afterward, the caller must finish a sweep before adding another purge.
     */
    public synchronized void apply(long index, Purge purge, long nowMillis) {
        if (!purge.needsSweep()) {
            return;
        }
        Epoch epoch =
                switch (purge.mode()) {
                    case HARD -> new Epoch(index, 0, 0, 0, 0, 0);
                    case SOFT -> new Epoch(0, index, 0, 0, 0, nowMillis);
                    case INVALIDATE -> new Epoch(0, 0, index, 0, 0, nowMillis);
                    case OUTDATE -> new Epoch(0, 0, 0, index, 0, nowMillis);
                    case WITHDRAW -> new Epoch(0, 0, 0, 0, index, nowMillis);
                };
        switch (purge.target()) {
            case KEYS -> {
                purge.names().stream()
                        .filter(key ->
                                !purge.mode().reachesKeysAtOnce()
                                        || DecodedUrls.hasOtherEncodings(key))
                        .forEach(key -> add(nameOfKey(key), epoch));
                lastOfKey = index;
            }
            case TAGS -> {
                purge.names().forEach(tag -> addTag(SiteTags.hash(tag), epoch));
                if (purge.names().stream().anyMatch(SiteTags::isOne)) {
                    lastOfSiteTag = index;
                }
                lastOfTag = index;
            }
            case PREFIX -> {
                purge.names().forEach(prefix -> addPrefix(DecodedUrls.ofPrefix(prefix), epoch));
                lastOfPrefix = index;
            }
            case ALL -> everything = everything.or(epoch);
        }
        last = Math.max(last, index);
        if (isFull()) {
            dropSwept();
        }
    }

    private void addTag(PurgedName tag, Epoch epoch) {
        add(tag, epoch);
        long count = purgedTags;
        recentTags.set((int) (count % RECENT_TAGS), tag);
        purgedTags = count + 1;
    }

    private void addPrefix(String prefix, Epoch epoch) {
        add(new PurgedName(hostOf(prefix), NameHashes.prefix(prefix)), epoch);
        if (!prefixLengths.get(prefix.length())) {
            BitSet lengths = (BitSet) prefixLengths.clone();
            lengths.set(prefix.length());
            prefixLengths = lengths;
        }
    }

    private void add(PurgedName name, Epoch epoch) {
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

    /**
     * Returns whether the table is almost full of unswept entries, in which case new purges should
     * be held back.
     */
    public boolean isNearlyFull() {
        return sinceSwept > maxNames - maxNames / 8;
    }

    /** Returns the number of tags, prefixes and keys in the table. */
    public int size() {
        return names.size();
    }

    /** Returns whether the table has more than its maximum number of entries. */
    public boolean isFull() {
        return names.size() > maxNames;
    }

    /**
     * Records the start of a sweep, which will apply all purges added so far. Returns the log index
     * of the latest of those purges.
     */
    public synchronized long beginSweep() {
        begunIndex = last;
        sinceBegun = 0;
        return begunIndex;
    }

    /**
     * Records that the purges added before {@link #beginSweep} have been applied to every stored
     * object.
     */
    public synchronized void finishSweep() {
        sweptIndex = begunIndex;
        sinceSwept = sinceBegun;
    }

    /** Returns whether every purge in the table has been applied to all stored objects. */
    public synchronized boolean isSwept() {
        return sweptIndex == last;
    }

    /** Drops the entries that a sweep has already applied to all stored objects. */
    public void dropSwept() {
        dropSweptThrough(Long.MAX_VALUE);
    }

    /** Drops the entries that have already been swept, up to and including the given log index. */
    public synchronized void dropSweptThrough(long index) {
        long through = Math.max(droppedIndex, Math.min(index, sweptIndex));
        // Publish the index before removing entries, so that a lookup that misses an entry is
        // guaranteed to see the new index.
        droppedIndex = through;
        names.values().removeIf(epoch -> epoch.latest() <= through);
        if (everything.latest() <= through) {
            everything = Epoch.NONE;
        }
    }
}
