package io.neurocache.cluster.state;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.neurocache.base.Check;
import io.neurocache.cluster.protocol.EdgeRequest;
import io.neurocache.cluster.protocol.EdgeRequest.Purge.Target;
import io.neurocache.raft.ByteString;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * The latest purges, for edges that were offline when they were applied. They share the table with
 * the keys, and are part of every snapshot. Above a size limit the oldest are dropped, the same
 * ones on every server.
 *
 * <pre>
 * key     0x00, then the index (8 bytes)
 * value   target (1), whether it is soft (1), then the names, each ended by a line feed
 * </pre>
 */
public final class PurgeHistory {
    /** Holds a week of four purges a second with names of 75 bytes. */
    public static final long MAX_BYTES = 256L << 20;

    /** What a cell takes in the table besides its value. */
    private static final int OVERHEAD_BYTES = 32;

    private static final int FLAG_BYTES = 2;
    private static final ByteString PREFIX = ByteString.wrap(new byte[1]);

    /** By their code in the table. */
    private static final List<Target> TARGETS =
            List.of(Target.KEYS, Target.PREFIX, Target.TAGS, Target.ALL);

    private final KvTable table;
    private final long maxBytes;
    private long count;
    private long bytes;
    private long last;
    private long lastDropped;

    PurgeHistory(KvTable table, long maxBytes) {
        this.table = table;
        this.maxBytes = maxBytes;
    }

    /** Returns the index of the last purge that was dropped; 0 if no purge was dropped. */
    public long lastDropped() {
        return lastDropped;
    }

    /** Visits the purges after an index, oldest first. The visitor must not change the table. */
    public void forEachAfter(long index, Consumer<KvPurge> visitor) {
        table.scan(
                PREFIX,
                key(index),
                cell -> {
                    visitor.accept(purge(cell));
                    return true;
                });
    }

    /** Returns the number of cells in the table. */
    long count() {
        return count;
    }

    /**
     * Adds a purge; its index must be higher than all before. If the disk is full, the call can be
     * repeated and has the same result as on other servers.
     */
    void add(KvPurge purge) {
        Check.argument(purge.index() > last, "purges must be added in order", purge.index());
        KvEntry cell = cell(purge);
        while (count > 0 && bytes + cost(cell) > maxBytes) {
            dropOldest();
        }
        table.put(cell);
        register(cell);
    }

    private void dropOldest() {
        List<KvEntry> found = new ArrayList<>(1);
        table.scan(PREFIX, ByteString.EMPTY, cell -> !found.add(cell));
        KvEntry oldest = found.getFirst();
        table.remove(oldest.key());
        count--;
        bytes -= cost(oldest);
        lastDropped = oldest.index();
    }

    private boolean register(KvEntry cell) {
        count++;
        bytes += cost(cell);
        last = cell.index();
        return true;
    }

    private static long cost(KvEntry cell) {
        return (long) OVERHEAD_BYTES + cell.value().length();
    }

    /** Starts from the purges that are in the table, and the index of the last dropped one. */
    void resume(long dropped) {
        count = 0;
        bytes = 0;
        last = dropped;
        lastDropped = dropped;
        table.scan(PREFIX, ByteString.EMPTY, this::register);
    }

    /** Returns whether a cell of the table is a purge. These come before all others. */
    static boolean isPurge(KvEntry cell) {
        return cell.key().startsWith(PREFIX);
    }

    private static ByteString key(long index) {
        return ByteString.wrap(ByteBuffer.allocate(1 + Long.BYTES).putLong(1, index).array());
    }

    private static KvEntry cell(KvPurge entry) {
        EdgeRequest.Purge purge = entry.purge();
        int length = FLAG_BYTES;
        for (ByteString name : purge.names()) {
            length += name.length() + 1;
        }
        ByteBuffer value = ByteBuffer.allocate(length);
        value.put((byte) TARGETS.indexOf(purge.target())).put((byte) (purge.isSoft() ? 1 : 0));
        purge.names().forEach(name -> value.put(name.buffer()).put((byte) '\n'));
        return new KvEntry(key(entry.index()), ByteString.wrap(value.array()), entry.index());
    }

    static KvPurge purge(KvEntry cell) {
        byte[] value = cell.value().array();
        String names = new String(value, FLAG_BYTES, value.length - FLAG_BYTES, UTF_8);
        return new KvPurge(
                cell.index(),
                new EdgeRequest.Purge(
                        0,
                        TARGETS.get(value[0]),
                        names.lines().map(ByteString::utf8).toList(),
                        value[1] == 1));
    }
}
