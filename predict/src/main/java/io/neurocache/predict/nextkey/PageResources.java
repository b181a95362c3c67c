package io.neurocache.predict.nextkey;

import java.util.Arrays;

/**
 * What earlier visits to the current page show about its resources: how many visits requested each,
 * in which order, and which are still missing.
 */
final class PageResources {
    /** The order of a candidate that is not, or no longer, expected. */
    static final int NOT_EXPECTED = 9;

    /** The share class of a candidate that is not a resource of the page. */
    static final int NO_SHARE = 16;

    static final int SHARE_CLASSES = 17;
    static final int EXPECTED_CLASSES = 6;

    private static final float MIN_SHARE = .1f;
    private static final float EXPECTED_SHARE = .5f;

    private final RankerTables rankerTables;
    private final float[] shares;
    private final byte[] orders;
    private final int[] missing = new int[ContextTable.MAX_SUCCESSORS];
    private final int[] positions = new int[ContextTable.MAX_SUCCESSORS];
    private int expected;

    PageResources(RankerTables rankerTables, int room) {
        this.rankerTables = rankerTables;
        this.shares = new float[room];
        this.orders = new byte[room];
    }

    /** Finds the page's resources among the candidates, given when each was last requested. */
    void find(Step step, byte[] lastRequested) {
        Arrays.fill(shares, 0, step.count, 0);
        Arrays.fill(orders, 0, step.count, (byte) NOT_EXPECTED);
        expected = 0;
        int at = rankerTables.contexts().place(Context.RESOURCES.number);
        if (at < 0) {
            return;
        }
        ContextTable table = rankerTables.contexts().table();
        int count = 0;
        for (int rank = 0; rank < table.size(at); rank++) {
            long successor = table.successor(at, rank);
            int reference = SuccessorPool.reference(successor);
            int index = rankerTables.candidates().indexOf(step, reference);
            if (index >= 0) {
                float share = Math.min((float) SuccessorPool.count(successor) / table.total(at), 1);
                shares[index] = share;
                if (lastRequested[index] != RequestHistory.THIS_VISIT && share >= MIN_SHARE) {
                    insert(count++, index, SuccessorPool.position(successor));
                    expected += share >= EXPECTED_SHARE ? 1 : 0;
                }
            }
        }
        for (int order = 0; order < count; order++) {
            orders[missing[order]] = (byte) Math.min(order, NOT_EXPECTED - 1);
        }
    }

    private void insert(int count, int index, int position) {
        int at = count;
        while (at > 0 && positions[at - 1] > position) {
            missing[at] = missing[at - 1];
            positions[at] = positions[at - 1];
            at--;
        }
        missing[at] = index;
        positions[at] = position;
    }

    /** Returns the share of the page's visits that requested the candidate. */
    float share(int index) {
        return shares[index];
    }

    int classOfShare(int index) {
        return shares[index] == 0 ? NO_SHARE : ContextInputs.classOfShare(shares[index]);
    }

    /** Returns the candidate's rank in the usual order of the missing resources, 0 to 8, or 9. */
    int order(int index) {
        return orders[index];
    }

    /** Returns whether visits often request the candidate and this one has not yet. */
    boolean isExpected(int index) {
        return orders[index] != NOT_EXPECTED;
    }

    /** Returns a class from 0 to 5 for the number of missing resources that most visits request. */
    int expectedClass() {
        return expected < 3 ? expected : expected < 5 ? 3 : expected < 9 ? 4 : 5;
    }
}
