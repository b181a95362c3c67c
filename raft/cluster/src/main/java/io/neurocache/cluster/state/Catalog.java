package io.neurocache.cluster.state;

import io.neurocache.base.Check;
import io.neurocache.cluster.protocol.CacheEntry;
import io.neurocache.cluster.protocol.EdgeRequest;
import io.neurocache.cluster.protocol.PlacedObject;
import io.neurocache.cluster.protocol.TouchedObject;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.Configuration;
import io.neurocache.raft.wire.Encoded;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The catalog of cached objects and the edges that hold them. It is part of the replicated state
 * and shares the table with the keys.
 *
 * <p>Entries are hints: edges report in batches and with a delay, and an edge that gets a request
 * checks for itself. So entries may be evicted, except those of uploads, which say which version is
 * current and where it is; the space in the caches limits their number. When the catalog is full, a
 * clock hand moves over the entries and evicts the least recently used of the next few (sampled
 * LRU). The hand is part of the state, so that every server evicts the same entries.
 */
final class Catalog {
    /** A million entries take about 150 MB in the table's file. */
    static final long MAX_ENTRIES = 1_000_000;

    private static final int SAMPLE = 8;

    private final KvTable table;
    private final long maxEntries;
    private Configuration members = Configuration.EMPTY;
    private long count;
    private ByteString hand = CatalogCells.PREFIX;

    /** Entries placed before this index are invalid, because everything was purged there. */
    private long clearedAt;

    Catalog(KvTable table, long maxEntries) {
        Check.argument(maxEntries >= 1, "maxEntries must be at least 1", maxEntries);
        this.table = table;
        this.maxEntries = maxEntries;
    }

    /** The state that is not in the table. */
    record Position(long count, @Encoded(Encoded.As.BASE64) ByteString hand, long clearedAt) {
        Position {
            Check.argument(
                    CatalogCells.isCatalogKey(hand), "invalid position of the catalog's hand");
        }
    }

    /** Returns the number of entries, including those that {@link #clearedAt} makes invalid. */
    long count() {
        return count;
    }

    Position position() {
        return new Position(count, hand, clearedAt);
    }

    /** Restores the state of another catalog over the same table. */
    void resume(Position position) {
        count = position.count;
        hand = position.hand;
        clearedAt = position.clearedAt;
    }

    /** Resets the catalog after its table was cleared; the members are unknown then. */
    void clear() {
        resume(new Position(0, CatalogCells.PREFIX, 0));
        members = Configuration.EMPTY;
    }

    /** Returns the members of the cluster; empty until the log contains a configuration. */
    Configuration members() {
        return members;
    }

    /**
     * Sets the members of the cluster. Copies on removed members no longer count. Entries that
     * contain them are updated at the next write, because there may be a million.
     */
    void setMembers(Configuration next) {
        members = next;
    }

    private CacheEntry entry(KvEntry cell) {
        CacheEntry stored = CatalogCells.entry(cell);
        return members.voters().isEmpty() ? stored : stored.restrictedTo(members::contains);
    }

    /** Returns the entry of a cache key, or null. It may have no edges left. */
    @Nullable CacheEntry get(ByteString key) {
        KvEntry cell = table.get(CatalogCells.key(key));
        return cell == null || cell.index() < clearedAt ? null : entry(cell);
    }

    /**
     * Visits entries in key order, restricted to keys with the prefix and after {@code after}. Both
     * may be empty. Stops when the visitor returns false.
     */
    void scan(ByteString prefix, ByteString after, Predicate<CacheEntry> visitor) {
        ByteString start = after.length() == 0 ? ByteString.EMPTY : CatalogCells.key(after);
        table.scan(
                CatalogCells.prefix(prefix),
                start,
                cell -> {
                    CacheEntry entry = entry(cell);
                    boolean counts =
                            cell.index() >= clearedAt
                                    && CatalogCells.startsWith(entry.key(), prefix);
                    return !counts || visitor.test(entry);
                });
    }

    /**
     * Applies a member's report of stored and removed objects. Observations from before a PUT of
     * the same key are outdated, even if the report is later in the log. Correct entries matter
     * here: after a crash, they decide whether a staged PUT is published.
     */
    void place(long index, EdgeRequest.Place place) {
        place.placed().forEach(placed -> place(index, place.member(), placed, place.applied()));
        place.removed().forEach(key -> remove(key, place.member(), place.applied()));
    }

    private void place(long index, int member, PlacedObject placed, long applied) {
        CacheEntry known = get(placed.key());
        if (known != null && known.putIndex() > applied) {
            return;
        }
        // A different body under the key: the former holders have another object.
        boolean isSame = known != null && known.object().hash().equals(placed.object().hash());
        CacheEntry before =
                known != null && isSame && known.edges().length > 0
                        ? known
                        : CacheEntry.unknown(placed.key(), placed.object());
        // An origin may have the body of an upload. That must not make the upload current again.
        put(
                before.placed(
                        before.putIndex() > 0 ? before.object() : placed.object(), member, index));
    }

    /** Applies a client's PUT, which replaces all other copies. */
    void supersede(long index, EdgeRequest.Supersede supersede) {
        put(CacheEntry.put(supersede, index));
    }

    private void remove(ByteString key, int member, long applied) {
        CacheEntry known = get(key);
        if (known != null && known.isHeldBy(member) && known.putIndex() <= applied) {
            CacheEntry rest = known.without(member);
            if (rest.edges().length == 0) {
                drop(CatalogCells.key(key));
            } else {
                table.put(CatalogCells.cell(rest));
            }
        }
    }

    /** Applies a member's report of request counts. */
    void touch(long index, EdgeRequest.Touch touch) {
        for (TouchedObject touched : touch.touched()) {
            CacheEntry known = get(touched.key());
            // Skips counts that this entry added before the disk was full and it was retried.
            if (known != null && known.lastUse() < index) {
                table.put(CatalogCells.cell(known.used(touched.times(), index)));
            }
        }
    }

    /** Removes the entries that a hard purge covers, if they can be found by key. */
    void purge(long index, EdgeRequest.Purge purge) {
        if (purge.isSoft()) {
            return;
        }
        switch (purge.target()) {
            case KEYS -> purge.names().forEach(key -> drop(CatalogCells.key(key)));
            case ALL -> clearedAt = index;
            // Edges report these removals when they find the objects.
            case PREFIX, TAGS -> {}
        }
    }

    private void put(CacheEntry entry) {
        KvEntry cell = CatalogCells.cell(entry);
        boolean isNew = table.get(cell.key()) == null;
        if (isNew && count >= maxEntries && !evict() && entry.putIndex() == 0) {
            return;
        }
        table.put(cell);
        count += isNew ? 1 : 0;
    }

    private void drop(ByteString tableKey) {
        if (table.remove(tableKey)) {
            count--;
        }
    }

    /** Evicts an entry. Returns false if the sample has only uploads. */
    private boolean evict() {
        Sample sample = new Sample();
        table.scan(CatalogCells.PREFIX, hand, sample);
        if (sample.seen == 0) {
            table.scan(CatalogCells.PREFIX, ByteString.EMPTY, sample);
        }
        KvEntry victim = sample.oldest;
        Check.invariant(sample.seen > 0, "a full catalog must have entries");
        if (victim != null) {
            drop(victim.key());
        }
        hand = sample.last;
        return victim != null;
    }

    /** Finds the least recently used of the next few entries. */
    private final class Sample implements KvTable.Visitor {
        private @Nullable KvEntry oldest;
        private long oldestUse = Long.MAX_VALUE;
        private ByteString last = CatalogCells.PREFIX;
        private int seen;

        @Override
        public boolean visit(KvEntry cell) {
            CacheEntry entry = entry(cell);
            long use = cell.index() < clearedAt || entry.edges().length == 0 ? -1 : entry.lastUse();
            if (use < oldestUse && (use < 0 || entry.putIndex() == 0)) {
                oldestUse = use;
                oldest = cell;
            }
            last = cell.key();
            seen++;
            return seen < SAMPLE;
        }
    }
}
