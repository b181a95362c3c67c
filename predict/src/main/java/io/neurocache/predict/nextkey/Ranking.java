package io.neurocache.predict.nextkey;

import io.neurocache.base.Check;

/**
 * The keys that a client will most likely request next, best first.
 *
 * <p>A view that its {@link Ranker} reuses: valid until the next call of the ranker, on the
 * ranker's thread only.
 */
public final class Ranking {
    /** Maximum number of keys; the probabilities of further candidates are not reported. */
    public static final int MAX_SIZE = 24;

    private final KeyTable keyTable;
    private final int[] slots = new int[MAX_SIZE];
    private final float[] probabilities = new float[MAX_SIZE];
    private int size;
    private float otherProbability = 1;

    Ranking(KeyTable keyTable) {
        this.keyTable = keyTable;
    }

    void clear() {
        size = 0;
        otherProbability = 1;
    }

    void set(Step step) {
        clear();
        otherProbability = step.otherProbability;
        for (int index = 0; index < step.count; index++) {
            int slot = keyTable.slot(step.references[index]);
            if (slot >= 0) {
                insert(slot, step.probabilities[index]);
            }
        }
    }

    private void insert(int slot, float probability) {
        if (size == MAX_SIZE && probability <= probabilities[size - 1]) {
            return;
        }
        int at = size < MAX_SIZE ? size++ : size - 1;
        while (at > 0 && probabilities[at - 1] < probability) {
            probabilities[at] = probabilities[at - 1];
            slots[at] = slots[at - 1];
            at--;
        }
        probabilities[at] = probability;
        slots[at] = slot;
    }

    /** Returns the number of keys, 0 to {@link #MAX_SIZE}. */
    public int size() {
        return size;
    }

    /** Returns the key at a rank, starting at 0. */
    public String key(int rank) {
        Check.argument(rank < size, "rank out of range", rank);
        return keyTable.name(slots[rank]);
    }

    /** Returns the probability, 0 to 1, that the key at a rank is the client's next request. */
    public float probability(int rank) {
        Check.argument(rank < size, "rank out of range", rank);
        return probabilities[rank];
    }

    /** Returns the probability that the next key is not among the candidates. */
    public float otherProbability() {
        return otherProbability;
    }
}
