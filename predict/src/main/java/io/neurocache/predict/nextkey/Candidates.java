package io.neurocache.predict.nextkey;

import java.util.Arrays;

/**
 * Collects the distinct keys to rank in a step, and finds them by slot.
 *
 * <p>Contexts are queried from the most specific to the least, each for its most frequent
 * successors and its latest one, until there are enough candidates.
 */
final class Candidates {
    private static final int INDEX_BITS = 8;

    /** Maximum number of candidates per step. */
    static final int MAX_ROOM = 1 << INDEX_BITS;

    private static final Context[] ORDER = {
        Context.ORDER_3,
        Context.PAGE_SET,
        Context.ORDER_2,
        Context.ORDER_1,
        Context.OWN,
        Context.PAGE,
        Context.RESOURCES,
        Context.PAGE_ASSOCIATED,
        Context.PAGE_BEFORE,
        Context.ASSOCIATED,
        Context.PAGE_DIRECTORY,
        Context.SKIP_2,
        Context.PAGE_BEFORE_2,
        Context.DIRECTORY,
        Context.ORDER_0
    };

    /** Maximum number of successors per context, in the same order. */
    private static final int[] TAKEN = {8, 12, 12, 16, 8, 16, 32, 8, 8, 8, 8, 6, 6, 8, 8};

    private final KeyTable keyTable;
    private final Contexts contexts;

    /** By slot: {step number 24 bits, candidate index 8 bits}. */
    private final int[] marks;

    private int number;

    Candidates(KeyTable keyTable, Contexts contexts) {
        this.keyTable = keyTable;
        this.contexts = contexts;
        this.marks = new int[keyTable.capacity()];
    }

    /** Fills a new step with candidates of the current contexts, up to a maximum number. */
    void gather(Step step, int max) {
        beginStep();
        ContextTable table = contexts.table();
        for (int i = 0; i < ORDER.length && step.count < max; i++) {
            int at = contexts.place(ORDER[i].number);
            if (at >= 0) {
                int taken = Math.min(table.size(at), TAKEN[i]);
                for (int rank = 0; rank < taken && step.count < max; rank++) {
                    add(step, table.reference(at, rank));
                }
                if (step.count < max) {
                    add(step, table.last(at));
                }
            }
        }
    }

    private void beginStep() {
        number = (number + 1) & (-1 >>> INDEX_BITS);
        if (number == 0) {
            Arrays.fill(marks, 0);
            number = 1;
        }
    }

    /** Returns the index of a key, which is added if it is new and fits, or a negative number. */
    int add(Step step, int reference) {
        int index = indexOf(step, reference);
        int slot = keyTable.slot(reference);
        if (index < 0 && slot >= 0 && step.count < step.room) {
            index = step.count++;
            step.references[index] = reference;
            marks[slot] = (number << INDEX_BITS) | index;
        }
        return index;
    }

    /** Returns the index of a key, or {@link Step#OTHER}. */
    int indexOf(Step step, int reference) {
        int mark = marks[KeyTable.slotOf(reference)];
        int index = mark & (MAX_ROOM - 1);
        // The slot may belong to another key since it was marked, so compare the references.
        return mark >>> INDEX_BITS == number && step.references[index] == reference
                ? index
                : Step.OTHER;
    }
}
