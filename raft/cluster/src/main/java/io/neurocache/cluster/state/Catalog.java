package io.neurocache.cluster.state;

import io.neurocache.cluster.protocol.CacheEntry;
import io.neurocache.cluster.protocol.CacheObject;
import io.neurocache.cluster.protocol.EdgeRequest;
import io.neurocache.cluster.protocol.PlacedObject;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.Configuration;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The catalog of uploads and of the most requested objects, with the edges that hold them. It is
 * part of the replicated state and shares the table with the keys.
 *
 * <p>The entry of an upload says which version is current and where it is; the space in the caches
 * limits their number. The others are hints, and each edge limits how many it lists.
 */
final class Catalog {
    private final KvTable table;
    private Configuration members = Configuration.EMPTY;
    private long count;

    /** Entries placed before this index have no edges, because everything was purged there. */
    private long clearedAt;

    Catalog(KvTable table) {
        this.table = table;
    }

    /** The state that is not in the table. */
    record Position(long count, long clearedAt) {}

    /** Returns the number of entries, including those without edges. */
    long count() {
        return count;
    }

    Position position() {
        return new Position(count, clearedAt);
    }

    /** Restores the state of another catalog over the same table. */
    void resume(Position position) {
        count = position.count;
        clearedAt = position.clearedAt;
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
        return stored.restrictedTo(edge ->
                cell.index() >= clearedAt
                        && (members.voters().isEmpty() || members.contains(edge)));
    }

    /** Returns the entry of a cache key, or null. It may have no edges left. */
    @Nullable CacheEntry get(ByteString key) {
        KvEntry cell = table.get(CatalogCells.key(key));
        return cell == null ? null : entry(cell);
    }

    /** Visits the entries after a key, which is empty for all, until the visitor returns false. */
    void scan(ByteString after, Predicate<CacheEntry> visitor) {
        ByteString start = after.length() == 0 ? ByteString.EMPTY : CatalogCells.key(after);
        table.scan(CatalogCells.PREFIX, start, cell -> visitor.test(listed(cell)));
    }

    /** An upload that was purged must not look like one whose holders have left. */
    private CacheEntry listed(KvEntry cell) {
        CacheEntry entry = entry(cell);
        return cell.index() < clearedAt ? CacheEntry.unknown(entry.key(), entry.object()) : entry;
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
        // The index is its own if the disk was full and this entry is applied again.
        if (known != null && (known.putIndex() > applied || known.index() == index)) {
            return;
        }
        CacheObject object = placed.object();
        if (known == null
                || known.edges().isEmpty()
                || (known.putIndex() > 0 && !isSameBody(known.object(), object))) {
            known = CacheEntry.unknown(placed.key(), object);
        }
        // An origin may have the body of an upload. That must not make the upload current again.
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

    /** Applies a client's PUT, which replaces all other copies. */
    void supersede(long index, EdgeRequest.Supersede supersede) {
        put(CacheEntry.put(supersede, index));
    }

    private void remove(ByteString key, int member, long applied) {
        CacheEntry known = get(key);
        if (known != null && known.putIndex() <= applied) {
            CacheEntry rest = known.restrictedTo(edge -> edge != member);
            if (rest.edges().isEmpty()) {
                drop(CatalogCells.key(key));
            } else {
                table.put(CatalogCells.cell(rest));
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
            // Edges report these removals.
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
