package io.neurocache.cluster.state;

import io.neurocache.base.InvariantViolation;
import io.neurocache.cluster.btree.BPlusTree;
import io.neurocache.cluster.btree.TreeView;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.store.DamagedStateException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A table in a memory-mapped file: a {@link BPlusTree} whose values consist of the entry's index
 * (eight bytes), the value, and a CRC-32C of key, index and value. The kernel may read a page from
 * disk again at any time, so each read verifies it and may throw {@link DamagedStateException}.
 *
 * <p>The file is derived from snapshot and log. So it starts empty and is deleted on close, unless
 * the table is closed cleanly or abandoned. Confined to the thread that applies entries, except for
 * reading a view.
 */
public final class TreeTable implements KvTable, AutoCloseable {
    /** Longer cells get a new array for each use, as few values are that long. */
    private static final int MAX_SCRATCH_BYTES = 16 << 10;

    private static final VarHandle LONG =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    private static final VarHandle INT =
            MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);

    private final Path file;
    private final byte[] keyScratch = new byte[BPlusTree.MAX_KEY_BYTES];
    private final byte[] cellScratch = new byte[MAX_SCRATCH_BYTES];
    private BPlusTree tree;

    private TreeTable(Path file, BPlusTree tree) {
        this.file = file;
        this.tree = tree;
    }

    /**
     * Creates an empty table.
     *
     * @throws IOException if the file cannot be created or the disk is full
     */
    public static TreeTable create(Path file) throws IOException {
        return new TreeTable(file, BPlusTree.create(file));
    }

    /**
     * Opens a table that was {@linkplain #closeCleanly closed cleanly} with this mark, and removes
     * the mark so that it can be opened only once. Returns null if there is no such table.
     */
    public static @Nullable TreeTable openMarked(Path file, long mark) throws IOException {
        BPlusTree tree = BPlusTree.openMarked(file, mark);
        return tree == null ? null : new TreeTable(file, tree);
    }

    /**
     * Closes the table and keeps the file. Blocks until all of it is on disk.
     *
     * @param mark identifies the content
     */
    public void closeCleanly(long mark) throws IOException {
        tree.closeCleanly(mark);
    }

    /** Closes the table. Its content is lost, but {@link #create} can use the file again. */
    public void abandon() throws IOException {
        tree.close();
    }

    /** Returns the path of the table's file. */
    public Path file() {
        return file;
    }

    @Override
    public @Nullable KvEntry get(ByteString key) {
        byte[] name = scratch(key);
        byte @Nullable [] cell;
        try {
            cell = tree.get(name, key.length());
        } catch (IndexOutOfBoundsException | NegativeArraySizeException | InvariantViolation e) {
            throw new DamagedStateException(file, e);
        }
        return cell == null ? null : entry(file, key, cell);
    }

    /**
     * {@inheritDoc}
     *
     * @throws UncheckedIOException if the disk is full; nothing has changed then
     */
    @Override
    public void put(KvEntry entry) {
        ByteString key = entry.key();
        ByteString value = entry.value();
        int end = Long.BYTES + value.length();
        int length = end + Integer.BYTES;
        byte[] cell = length <= MAX_SCRATCH_BYTES ? cellScratch : new byte[length];
        LONG.set(cell, 0, entry.index());
        System.arraycopy(value.backing(), value.offset(), cell, Long.BYTES, value.length());
        INT.set(cell, end, checksum(key, cell, end));
        try {
            tree.put(scratch(key), key.length(), cell, length);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * {@inheritDoc}
     *
     * @throws UncheckedIOException as for {@link #put}
     */
    @Override
    public boolean remove(ByteString key) {
        try {
            return tree.remove(key.array());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void scan(ByteString prefix, ByteString after, Visitor visitor) {
        byte[] start = prefix.array();
        byte[] from = Arrays.compareUnsigned(after.array(), start) < 0 ? start : successor(after);
        tree.scan(
                from,
                (key, cell) ->
                        startsWith(key, start)
                                && visitor.visit(entry(file, ByteString.wrap(key), cell)));
    }

    private byte[] scratch(ByteString key) {
        System.arraycopy(key.backing(), key.offset(), keyScratch, 0, key.length());
        return keyScratch;
    }

    /**
     * Returns the smallest key after another. No key is empty, so an empty one starts at the first.
     */
    private static byte[] successor(ByteString key) {
        return key.length() == 0 ? key.array() : Arrays.copyOf(key.array(), key.length() + 1);
    }

    private static boolean startsWith(byte[] key, byte[] prefix) {
        return key.length >= prefix.length
                && Arrays.equals(key, 0, prefix.length, prefix, 0, prefix.length);
    }

    private static KvEntry entry(Path file, ByteString key, byte[] cell) {
        int end = cell.length - Integer.BYTES;
        if (end < Long.BYTES || (int) INT.get(cell, end) != checksum(key, cell, end)) {
            throw new DamagedStateException(file, null);
        }
        long index = (long) LONG.get(cell, 0);
        return new KvEntry(key, ByteString.wrap(cell, Long.BYTES, end - Long.BYTES), index);
    }

    private static int checksum(ByteString key, byte[] cell, int end) {
        CRC32C crc = new CRC32C();
        crc.update(key.backing(), key.offset(), key.length());
        crc.update(cell, 0, end);
        return (int) crc.getValue();
    }

    @Override
    public long size() {
        return tree.count();
    }

    @Override
    public void clear() {
        try {
            tree.close();
            tree = BPlusTree.create(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** {@inheritDoc} Close it on the thread that applies entries, after the last read. */
    @Override
    public View view() {
        return new Frozen(file, tree.view());
    }

    private record Frozen(Path file, TreeView tree) implements View {
        @Override
        public long size() {
            return tree.count();
        }

        @Override
        public void scan(Visitor visitor) {
            tree.forEach((key, cell) -> visitor.visit(entry(file, ByteString.wrap(key), cell)));
        }

        @Override
        public void close() {
            tree.close();
        }
    }

    /** Closes and deletes the file. */
    @Override
    public void close() throws IOException {
        try {
            tree.close();
        } finally {
            Files.deleteIfExists(file);
        }
    }
}
