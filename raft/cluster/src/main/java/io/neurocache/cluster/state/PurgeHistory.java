package io.neurocache.cluster.state;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.neurocache.base.Check;
import io.neurocache.cluster.protocol.EdgeRequest;
import io.neurocache.cluster.protocol.EdgeRequest.Purge.Mode;
import io.neurocache.cluster.protocol.EdgeRequest.Purge.Target;
import io.neurocache.raft.ByteString;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Keeps the most recent purges, so that a node that was offline can apply the purges that it
 * missed. The history is stored in the same table as the key-value data and is included in every
 * snapshot. When it exceeds its size limit, the oldest purges are dropped. Every server drops the
 * same purges. Each purge is stored as follows:
 *
 * <pre>
 * key     0x00, then the log index (8 bytes)
 * value   target (1 byte), mode (1 byte), then the names, each terminated by a line feed
 * </pre>
 */
public final class PurgeHistory {
    /**
     * The size limit of the history. It is enough for one week at four purges per second, assuming
     * 75 bytes of names per purge.
     */
    public static final long MAX_BYTES = 256L << 20;

    /**
     * The estimated number of bytes that a purge occupies in the table in addition to its value.
     */
    private static final int OVERHEAD_BYTES = 32;

    private static final int FLAG_BYTES = 2;
    private static final ByteString PREFIX = ByteString.wrap(new byte[1]);

    /** The purge targets, indexed by the code that is stored in the table. */
    private static final List<Target> TARGETS =
            List.of(Target.KEYS, Target.PREFIX, Target.TAGS, Target.ALL);

    /** The modes in the order of their codes, which are stored on disk. */
    private static final List<Mode> MODES =
            List.of(Mode.HARD, Mode.SOFT, Mode.INVALIDATE, Mode.OUTDATE, Mode.WITHDRAW);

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

    /**
     * Returns the log index of the most recently dropped purge, or 0 if no purge has been dropped.
     */
    public long lastDropped() {
        return lastDropped;
    }

    /**
     * Visits the purges after the given log index, oldest first. The visitor must not modify the
     * table.
     */
    public void forEachAfter(long index, Consumer<KvPurge> visitor) {
        table.scan(
                PREFIX,
                key(index),
                cell -> {
                    visitor.accept(purge(cell));
                    return true;
                });
    }

    /** Returns the number of purges in the history. */
    long count() {
        return count;
    }

    /**
     * Adds a purge. Its index must be higher than that of every previous purge. If the call fails
     * because the disk is full, it can be retried and still produces the same result as on the
     * other servers.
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

    /**
     * Initializes the history from the purges that are already in the table.
     *
     * @param dropped the log index of the most recently dropped purge
     */
    void resume(long dropped) {
        count = 0;
        bytes = 0;
        last = dropped;
        lastDropped = dropped;
        table.scan(PREFIX, ByteString.EMPTY, this::register);
    }

    /** Returns whether a table entry is a purge. Purges sort before all other entries. */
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
        value.put((byte) TARGETS.indexOf(purge.target())).put((byte) MODES.indexOf(purge.mode()));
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
                        MODES.get(value[1]),
                        0));
    }
}
