package io.neurocache.predict.nextkey;

import io.neurocache.base.Check;

/**
 * Records which keys each client has requested, and in which visit to a page, in a table of fixed
 * size.
 *
 * <p>A cell is {tag 14, session 6, visit 12}. Cells form sets of two, in which a new entry replaces
 * the older one. Replaced entries count as never requested. One lookup in 4,000 mistakes another
 * client's key for this client's.
 */
final class RequestHistory {
    /** Never requested by the client. */
    static final int NEVER = 0;

    /** Requested by the client, but not in this session. */
    static final int BEFORE = 1;

    /** Requested in this session, but not since the current page. */
    static final int EARLIER = 2;

    /** Requested since the current page, or the page itself. */
    static final int THIS_VISIT = 3;

    private static final int VISIT_BITS = 12;
    private static final int SERIAL_BITS = 6;
    private static final int TAG_SHIFT = VISIT_BITS + SERIAL_BITS;

    private final int[] cells;

    RequestHistory(int capacity) {
        Check.argument(Integer.bitCount(capacity) == 1, "capacity is not a power of two", capacity);
        this.cells = new int[capacity];
    }

    /** Returns when the session's client last requested a key: one of the four constants. */
    int when(Session session, long keyHash) {
        long hash = Hash.of(session.client, keyHash);
        int first = first(hash);
        int at = isOf(cells[first], hash) ? first : first + 1;
        int cell = cells[at];
        if (!isOf(cell, hash)) {
            return NEVER;
        }
        if (((cell >>> VISIT_BITS) & ((1 << SERIAL_BITS) - 1)) != session.serial) {
            return BEFORE;
        }
        return (cell & ((1 << VISIT_BITS) - 1)) == session.visit ? THIS_VISIT : EARLIER;
    }

    /** Records a request by the session's client in the current visit. */
    void put(Session session, long keyHash) {
        long hash = Hash.of(session.client, keyHash);
        int first = first(hash);
        if (isOf(cells[first + 1], hash)) {
            first++;
        } else if (!isOf(cells[first], hash)) {
            cells[first + 1] = cells[first];
        }
        int stamp = (session.serial << VISIT_BITS) | session.visit;
        cells[first] = (tag(hash) << TAG_SHIFT) | stamp;
    }

    private int first(long hash) {
        return (int) hash & (cells.length - 2);
    }

    private static boolean isOf(int cell, long hash) {
        return cell >>> TAG_SHIFT == tag(hash);
    }

    private static int tag(long hash) {
        return (int) (hash >>> 51) | (1 << 13);
    }
}
