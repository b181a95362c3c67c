package io.neurocache.cluster.state;

import io.neurocache.cluster.protocol.CacheEntry;
import io.neurocache.cluster.protocol.Content;
import io.neurocache.cluster.protocol.EdgeRequest;
import io.neurocache.cluster.protocol.KvRequest;
import io.neurocache.cluster.protocol.Reply;
import java.util.ArrayList;
import java.util.List;

/**
 * Collects the items of one reply to a scan, up to the request's limit and {@link #MAX_BYTES}. One
 * more item shows that others follow.
 *
 * @param <T> the type of the items
 */
final class ScanPage<T> {
    /** The size of keys and values at which a scan stops; even escaped, they fit into a frame. */
    static final int MAX_BYTES = 1 << 20;

    private static final int ITEM_OVERHEAD_BYTES = 32;
    private static final int ENTRY_OVERHEAD_BYTES = 200;

    private final int limit;
    private final List<T> items = new ArrayList<>();
    private long bytes;
    private boolean hasMore;

    private ScanPage(int limit) {
        this.limit = limit;
    }

    /** Reads a page of keys. */
    static Reply.Scanned ofKeys(KvTable table, KvRequest.Scan scan) {
        ScanPage<Reply.Item> page = new ScanPage<>(scan.limit());
        // Purges and catalog cells are in the same table, before the first key.
        boolean isAll = scan.prefix().length() == 0 && scan.after().length() == 0;
        table.scan(
                scan.prefix(),
                isAll ? CatalogCells.END : scan.after(),
                entry -> {
                    Content value =
                            scan.keysOnly()
                                    ? new Content.Absent()
                                    : new Content.Value(entry.value());
                    int valueBytes = scan.keysOnly() ? 0 : entry.value().length();
                    return page.offer(
                            new Reply.Item(entry.key(), value),
                            entry.key().length() + valueBytes + ITEM_OVERHEAD_BYTES);
                });
        return new Reply.Scanned(page.items, page.hasMore);
    }

    /** Reads a page of catalog entries. */
    static Reply.Entries ofEntries(Catalog catalog, EdgeRequest.Entries request) {
        ScanPage<CacheEntry> page = new ScanPage<>(request.limit());
        catalog.scan(
                request.prefix(),
                request.after(),
                entry ->
                        entry.edges().length == 0
                                || page.offer(entry, entry.key().length() + ENTRY_OVERHEAD_BYTES));
        return new Reply.Entries(page.items, page.hasMore);
    }

    /** Adds an item; returns false if the page is full. The first item may have any size. */
    private boolean offer(T item, int itemBytes) {
        bytes += itemBytes;
        if (items.size() == limit || (!items.isEmpty() && bytes > MAX_BYTES)) {
            hasMore = true;
            return false;
        }
        items.add(item);
        return true;
    }
}
