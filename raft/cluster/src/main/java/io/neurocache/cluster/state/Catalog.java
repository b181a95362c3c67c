package io.neurocache.cluster.state;

import io.neurocache.cluster.protocol.CacheEntry;
import io.neurocache.cluster.protocol.CacheObject;
import io.neurocache.cluster.protocol.EdgeRequest;
import io.neurocache.cluster.protocol.PlacedObject;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.Configuration;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Records which members hold the uploaded objects and the most frequently requested objects. The
 * catalog is part of the replicated state and is stored in the same table as the key-value data.
 *
 * <p>The entry for an uploaded object specifies which version is current and where it is stored.
 * The number of such entries is bounded by the size of the caches. All other entries are only
 * hints, and each node limits how many of them it reports.
 */
final class Catalog {
    private final KvTable table;
    private Configuration members = Configuration.EMPTY;
    private long count;

    /**
     * The log index of the last hard purge of the entire cache. Entries with a lower index are
     * treated as having no holders.
     */
    private long clearedAt;

    Catalog(KvTable table) {
        this.table = table;
    }

    /** The part of the catalog's state that is not stored in the table. */
    record Position(long count, long clearedAt) {}

    /** Returns the number of entries, including entries for objects that no node holds anymore. */
    long count() {
        return count;
    }

    Position position() {
        return new Position(count, clearedAt);
    }

    /** Restores the state that was saved together with the table's contents. */
    void resume(Position position) {
        count = position.count;
        clearedAt = position.clearedAt;
    }

    /** Returns the cluster's membership, which is empty until a configuration has been applied. */
    Configuration members() {
        return members;
    }

    /**
     * Sets the cluster's membership. From then on, copies held by removed members are ignored. The
     * affected entries are not rewritten until their next update, because there may be a million of
     * them.
     */
    void setMembers(Configuration next) {
        members = next;
    }

    private CacheEntry entry(KvEntry cell) {
        CacheEntry stored = CatalogCells.entry(cell);
        return stored.restrictedTo(edge ->
                cell.index() >= clearedAt
                        && (members.voters().isEmpty() || members.contains(edge)));
    }

    /**
     * Returns the entry for a cache key, or null if the key is not listed. The entry's list of
     * nodes may be empty.
     */
    @Nullable CacheEntry get(ByteString key) {
        KvEntry cell = table.get(CatalogCells.key(key));
        return cell == null ? null : entry(cell);
    }

    /**
     * Visits the entries after the given key in order, until the visitor returns false. An empty
     * key starts the scan at the beginning.
     */
    void scan(ByteString after, Predicate<CacheEntry> visitor) {
        ByteString start = after.length() == 0 ? ByteString.EMPTY : CatalogCells.key(after);
        table.scan(CatalogCells.PREFIX, start, cell -> visitor.test(listed(cell)));
    }

    /**
     * Returns an entry as it should appear in a listing. A purged entry is blanked, so that it is
     * not mistaken for an uploaded object whose holders have all left the cluster.
     */
    private CacheEntry listed(KvEntry cell) {
        CacheEntry entry = entry(cell);
        return cell.index() < clearedAt ? CacheEntry.unknown(entry.key(), entry.object()) : entry;
    }

    /**
     * Applies a member's report of the objects that it has stored and removed. If the member
     * observed an object before a PUT replaced it, that part of the report is ignored, even if the
     * report follows the PUT in the log. This matters because after a crash, the catalog determines
     * whether an uploaded object is published.
     */
    void place(long index, EdgeRequest.Place place) {
        place.expired().forEach(this::expire);
        place.placed().forEach(placed -> place(index, place.member(), placed, place.applied()));
        for (ByteString key : place.removed()) {
            remove(key, place.applied(), entry -> entry.evictedBy(place.member()));
        }
        for (ByteString key : place.lost()) {
            remove(
                    key,
                    place.applied(),
                    entry -> entry.restrictedTo(edge -> edge != place.member()));
        }
    }

    private void place(long index, int member, PlacedObject placed, long applied) {
        CacheEntry known = get(placed.key());
        // Skip a report that is outdated or already recorded. The same log entry is applied a
        // second time if the first attempt failed on a full disk.
        if (known != null && (known.putIndex() > applied || known.index() == index)) {
            return;
        }
        CacheObject object = placed.object();
        if (known == null
                || known.edges().isEmpty()
                || (known.putIndex() > 0 && !isSameBody(known.object(), object))) {
            known = CacheEntry.unknown(placed.key(), object);
        }
        // Keep an uploaded object's original expiration time. An origin may serve an identical
        // body, and a copy fetched from the origin must not extend the uploaded object's lifetime.
        put(
                known.placed(
                        known.putIndex() > 0 ? known.object() : object,
                        member,
                        placed.hits(),
                        index));
    }

    private static boolean isSameBody(CacheObject one, CacheObject other) {
        return one.size() == other.size() && one.hash().equals(other.hash());
    }

    /** Records an object that a client uploaded with PUT, replacing all previous copies. */
    void supersede(long index, EdgeRequest.Supersede supersede) {
        put(CacheEntry.put(supersede, index));
    }

    private void expire(EdgeRequest.Place.Expired upload) {
        CacheEntry known = get(upload.key());
        if (known != null && known.putIndex() > 0 && known.putIndex() <= upload.index()) {
            drop(CatalogCells.key(upload.key()));
        }
    }

    private void remove(ByteString key, long applied, UnaryOperator<CacheEntry> removal) {
        CacheEntry known = get(key);
        if (known != null && known.putIndex() <= applied) {
            CacheEntry rest = removal.apply(known);
            if (rest.edges().isEmpty()) {
                drop(CatalogCells.key(key));
            } else {
                table.put(CatalogCells.cell(rest));
            }
        }
    }

    /**
     * Removes the entries that a hard purge matches, provided that the purge targets specific keys
     * or the entire cache.
     */
    void purge(long index, EdgeRequest.Purge purge) {
        if (purge.mode() != EdgeRequest.Purge.Mode.HARD) {
            return;
        }
        switch (purge.target()) {
            case KEYS -> purge.names().forEach(key -> drop(CatalogCells.key(key)));
            case ALL -> clearedAt = index;
            // There is nothing to do here, because each node reports the objects that it removes.
            case PREFIX, TAGS -> {}
        }
    }

    private void put(CacheEntry entry) {
        KvEntry cell = CatalogCells.cell(entry);
        boolean isNew = table.get(cell.key()) == null;
        table.put(cell);
        count += isNew ? 1 : 0;
    }

    private void drop(ByteString tableKey) {
        if (table.remove(tableKey)) {
            count--;
        }
    }
}
