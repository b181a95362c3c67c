package io.neurocache.cluster.btree;

import io.neurocache.base.Check;
import io.neurocache.raft.ByteString;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Reads and writes one page of a {@link BPlusTree}. Leaves and branches are slotted pages with the
 * following layout:
 *
 * <pre>
 *   0  byte   kind
 *   2  short  number of cells
 *   4  short  start of the cell heap, which extends to the end of the page
 *   6  short  bytes in the heap that no longer belong to a cell
 *   8  long   epoch in which the page was created
 *  16  int    link: in a branch, the child whose keys are less than the first cell's key
 *  24  short  slots: the offset of each cell within the page, ordered by key
 *      ...    free space
 *      ...    cells in insertion order, growing downward
 * </pre>
 *
 * Overflow pages and free pages use only the kind, the epoch and the link, which points to the next
 * page in their chain. Numbers are big-endian, so that eight bytes of a key can be compared as a
 * single number.
 *
 * @param chunk the mapped region of the file that contains the page
 * @param base the offset of the page within its chunk
 */
record Page(int number, ByteBuffer chunk, int base) {
    static final int BYTES = 4096;
    static final byte LEAF = 1;
    static final byte BRANCH = 2;
    static final byte OVERFLOW = 3;
    static final byte FREE = 4;

    private static final int KIND = 0;
    private static final int COUNT = 2;
    private static final int HEAP_START = 4;
    private static final int GARBAGE = 6;
    private static final int EPOCH = 8;
    private static final int LINK = 16;
    private static final int SLOTS = 24;
    private static final int SLOT_BYTES = 2;
    private static final int CELL_WORD = 2;
    private static final int CELL_KEY = 6;
    private static final int OVERFLOW_BIT = 1 << 31;
    private static final int NO_SPACE = -1;

    /** The number of bytes in a page that are available for cells and their slots. */
    private static final int CAPACITY = BYTES - SLOTS;

    private static final VarHandle LONG =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    /**
     * An entry in a page, stored as {short key length, int word, key, data}. In a leaf, the word is
     * the length of the value and the data is the value itself. If the top bit of the word is set,
     * the data is instead the number of the first overflow page. In a branch, the word is the page
     * number of a child whose keys are greater than or equal to the cell's key.
     */
    record Cell(ByteString key, int word, ByteString data) {
        static Cell ofChild(ByteString key, int child) {
            return new Cell(key, child, ByteString.EMPTY);
        }

        static Cell ofOverflow(ByteString key, int valueBytes, int firstPage) {
            byte[] link = ByteBuffer.allocate(Integer.BYTES).putInt(firstPage).array();
            return new Cell(key, valueBytes | OVERFLOW_BIT, ByteString.wrap(link));
        }

        /** Returns the size of the cell in bytes, including its slot. */
        int bytes() {
            return CELL_KEY + key.length() + data.length() + SLOT_BYTES;
        }

        /**
         * Returns whether four cells of this size fit into a leaf. The value of a larger cell is
         * moved to overflow pages.
         */
        boolean isSmall() {
            return bytes() <= CAPACITY / 4;
        }
    }

    /** Initializes this page as an empty page of the given kind. */
    void init(byte kind, long epoch, int link) {
        chunk.put(base + KIND, kind);
        set(COUNT, 0);
        set(HEAP_START, BYTES);
        set(GARBAGE, 0);
        chunk.putLong(base + EPOCH, epoch);
        chunk.putInt(base + LINK, link);
    }

    /** Copies the contents of another page into this page, but keeps this page's epoch. */
    void copyFrom(Page other) {
        long epoch = epoch();
        chunk.put(base, other.chunk, other.base, BYTES).putLong(base + EPOCH, epoch);
    }

    private int get(int field) {
        return chunk.getShort(base + field);
    }

    private void set(int field, int value) {
        chunk.putShort(base + field, (short) value);
    }

    byte kind() {
        return chunk.get(base + KIND);
    }

    long epoch() {
        return chunk.getLong(base + EPOCH);
    }

    int link() {
        return chunk.getInt(base + LINK);
    }

    boolean isLeaf() {
        byte kind = kind();
        Check.invariant(
                kind == LEAF || kind == BRANCH, "the page is neither a leaf nor a branch", kind);
        return kind == LEAF;
    }

    int count() {
        return get(COUNT);
    }

    /** Returns the number of bytes that the cells and their slots occupy. */
    int liveBytes() {
        return BYTES - get(HEAP_START) - get(GARBAGE) + SLOT_BYTES * count();
    }

    boolean hasSpace(int bytes) {
        return liveBytes() + bytes <= CAPACITY;
    }

    /** Returns whether the page should be merged with a sibling. */
    boolean isSparse() {
        return liveBytes() < CAPACITY / 4;
    }

    /**
     * Returns the index of the cell with the given key, or {@code -(insertion point) - 1} if there
     * is no such cell.
     */
    int find(ByteString key) {
        int low = 0;
        int high = count() - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            int order = compare(cell(middle), key.backing(), key.offset(), key.length());
            if (order == 0) {
                return middle;
            }
            if (order < 0) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return -low - 1;
    }

    /**
     * Returns the index of the branch cell whose child covers the key, or -1 for the leftmost
     * child, which has no cell.
     */
    int childIndex(ByteString key) {
        int found = find(key);
        return found >= 0 ? found : -found - 2;
    }

    /** Compares a cell's key with the given key, treating the bytes as unsigned. */
    private int compare(int cell, byte[] key, int keyOffset, int keyLength) {
        int length = chunk.getShort(cell);
        int at = cell + CELL_KEY;
        int shared = Math.min(length, keyLength);
        int i = 0;
        for (; i + Long.BYTES <= shared; i += Long.BYTES) {
            long mine = chunk.getLong(at + i);
            long other = (long) LONG.get(key, keyOffset + i);
            if (mine != other) {
                return Long.compareUnsigned(mine, other);
            }
        }
        for (; i < shared; i++) {
            int difference = Byte.compareUnsigned(chunk.get(at + i), key[keyOffset + i]);
            if (difference != 0) {
                return difference;
            }
        }
        return length - keyLength;
    }

    /** Returns the offset of a cell in the chunk. */
    private int cell(int index) {
        return base + get(SLOTS + SLOT_BYTES * index);
    }

    private int word(int index) {
        return chunk.getInt(cell(index) + CELL_WORD);
    }

    /** Returns the offset of a cell's data in the chunk. */
    private int data(int index) {
        int cell = cell(index);
        return cell + CELL_KEY + chunk.getShort(cell);
    }

    private int cellBytes(int index) {
        int dataBytes = !isLeaf() ? 0 : overflows(index) ? Integer.BYTES : word(index);
        return data(index) - cell(index) + dataBytes;
    }

    ByteString key(int index) {
        int cell = cell(index);
        byte[] key = new byte[chunk.getShort(cell)];
        chunk.get(cell + CELL_KEY, key);
        return ByteString.wrap(key);
    }

    int valueBytes(int index) {
        return word(index) & ~OVERFLOW_BIT;
    }

    boolean overflows(int index) {
        return word(index) < 0;
    }

    int overflowPage(int index) {
        return chunk.getInt(data(index));
    }

    /** Copies a value that is stored inline in its cell into the given array. */
    void readValue(int index, byte[] into) {
        chunk.get(data(index), into);
    }

    /** Returns the page number of a child, given an index from {@link #childIndex}. */
    int child(int index) {
        return index < 0 ? link() : word(index);
    }

    void setChild(int index, int child) {
        chunk.putInt(index < 0 ? base + LINK : cell(index) + CELL_WORD, child);
    }

    /**
     * Overwrites an inline value in place. Returns false if the old value is stored in overflow
     * pages or has a different length.
     */
    boolean overwrite(int index, ByteString value) {
        boolean fits = word(index) == value.length();
        if (fits) {
            put(data(index), value);
        }
        return fits;
    }

    /** Inserts a cell at the given index, or returns false if the page is full. */
    boolean insert(int index, Cell cell) {
        int at = allocate(index, cell.bytes() - SLOT_BYTES);
        if (at == NO_SPACE) {
            return false;
        }
        chunk.putShort(at, (short) cell.key.length()).putInt(at + CELL_WORD, cell.word);
        put(at + CELL_KEY, cell.key);
        put(at + CELL_KEY + cell.key.length(), cell.data);
        return true;
    }

    private void put(int at, ByteString bytes) {
        chunk.put(at, bytes.backing(), bytes.offset(), bytes.length());
    }

    /**
     * Allocates a cell and its slot. Returns the cell's offset in the chunk, or {@link #NO_SPACE}
     * if the page is full.
     */
    private int allocate(int index, int cellBytes) {
        if (!hasSpace(cellBytes + SLOT_BYTES)) {
            return NO_SPACE;
        }
        int count = count();
        int slotsEnd = SLOTS + SLOT_BYTES * (count + 1);
        if (get(HEAP_START) - slotsEnd < cellBytes) {
            compact();
        }
        int offset = get(HEAP_START) - cellBytes;
        Check.invariant(offset >= slotsEnd, "a cell overlaps the page's slot array", offset);
        int slot = SLOTS + SLOT_BYTES * index;
        chunk.put(base + slot + SLOT_BYTES, chunk, base + slot, SLOT_BYTES * (count - index));
        set(slot, offset);
        set(COUNT, count + 1);
        set(HEAP_START, offset);
        return base + offset;
    }

    /** Removes the gaps between cells. */
    private void compact() {
        byte[] heap = new byte[BYTES];
        int start = BYTES;
        for (int i = 0; i < count(); i++) {
            int bytes = cellBytes(i);
            start -= bytes;
            chunk.get(cell(i), heap, start, bytes);
            set(SLOTS + SLOT_BYTES * i, start);
        }
        chunk.put(base + start, heap, start, BYTES - start);
        set(HEAP_START, start);
        set(GARBAGE, 0);
    }

    void remove(int index) {
        int count = count();
        Check.invariant(index >= 0 && index < count, "no such cell", index);
        set(GARBAGE, get(GARBAGE) + cellBytes(index));
        int slot = base + SLOTS + SLOT_BYTES * index;
        chunk.put(slot, chunk, slot + SLOT_BYTES, SLOT_BYTES * (count - index - 1));
        set(COUNT, count - 1);
    }

    /**
     * Chooses where to split a full page so that there is room for a new cell at {@code index}.
     * Returns the index of the first cell in the right half, which is at least 1 and less than the
     * cell count.
     *
     * <p>If the new cell goes after all existing cells, the page is split at its end. This keeps
     * pages full rather than half empty when keys are inserted in order, as they are when a
     * snapshot is loaded.
     */
    int cut(int index) {
        int count = count();
        Check.invariant(count >= 2, "too few cells to split", count);
        if (index == count) {
            return count - 1;
        }
        int half = liveBytes() / 2;
        int bytes = 0;
        int cut = 0;
        while (cut < count - 1) {
            int next = cellBytes(cut) + SLOT_BYTES;
            if (bytes + next / 2 >= half) {
                break;
            }
            bytes += next;
            cut++;
        }
        return Math.max(1, cut);
    }

    /**
     * Moves all cells starting at index {@code first} to the end of another page of the same kind.
     */
    void moveTail(int first, Page to) {
        for (int i = first; i < count(); i++) {
            int bytes = cellBytes(i);
            int at = to.allocate(to.count(), bytes);
            Check.invariant(at != NO_SPACE, "the cell does not fit in the destination page");
            to.chunk.put(at, chunk, cell(i), bytes);
        }
        while (count() > first) {
            remove(count() - 1);
        }
    }
}
