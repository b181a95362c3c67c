package io.neurocache.predict.eviction;

import java.util.Arrays;

/**
 * Samples of objects whose next request is awaited, to train the model.
 *
 * <p>They are kept in a ring in order of time, with one cursor per head of the model. If a head's
 * interval ends without a request, the model learns that its event did not occur. Samples are found
 * by the hash of the object's key, in chains that start at the newest; a link to a sample that has
 * left the ring is recognized by its number. When the ring is full, no sample is taken. 41 bytes
 * per sample.
 */
final class OpenSamples {
    private static final int HEADS = SurvivalModel.HEADS;
    private static final int NONE = -1;

    /** In {@link #passed}: the object was requested, and there is nothing more to learn. */
    private static final byte CLOSED = HEADS;

    private final SurvivalModel model;
    private final int mask;

    // By index in the ring.
    private final long[] hashes;
    private final long[] features;
    private final float[] priors;
    private final int[][] deadlines;
    private final long[] older;
    private final byte[] passed;

    /** Numbers of the samples: the next one, and by head the first whose interval has not ended. */
    private long next;

    private final long[] cursors = new long[HEADS];

    /** By the lowest bits of a hash: the number of the newest sample. */
    private final long[] newest;

    OpenSamples(SurvivalModel model, int capacity) {
        this.model = model;
        mask = capacity - 1;
        hashes = new long[capacity];
        newest = new long[capacity];
        Arrays.fill(newest, NONE);
        features = new long[capacity];
        priors = new float[capacity];
        deadlines = new int[HEADS][capacity];
        older = new long[capacity];
        passed = new byte[capacity];
    }

    void add(long hash, long objectFeatures, float prior, int now, float evictionAge) {
        if (next - cursors[HEADS - 1] > mask) {
            return;
        }
        int at = (int) next & mask;
        hashes[at] = hash;
        features[at] = objectFeatures;
        priors[at] = prior;
        deadlines[0][at] = now + Math.max(2, (int) (SurvivalModel.horizon(0) * evictionAge));
        deadlines[1][at] = now + Math.max(4, (int) (SurvivalModel.horizon(1) * evictionAge));
        passed[at] = 0;
        older[at] = newest[(int) hash & mask];
        newest[(int) hash & mask] = next;
        next++;
    }

    /** Learns from a request for an object, and closes its samples. */
    void requested(long hash, int now) {
        int newer = NONE;
        long number = newest[(int) hash & mask];
        while (number >= cursors[HEADS - 1]) {
            int at = (int) number & mask;
            number = older[at];
            if (hashes[at] != hash) {
                newer = at;
                continue;
            }
            trainExpired(at, now);
            if (newer == NONE) {
                newest[(int) hash & mask] = number;
            } else {
                older[newer] = number;
            }
        }
    }

    private void trainExpired(int at, int now) {
        int head = passed[at];
        if (head == 0 && deadlines[0][at] - now < 0) {
            model.train(0, features[at], priors[at], false);
            head = 1;
        }
        model.train(head, features[at], priors[at], head == 0 || deadlines[1][at] - now >= 0);
        passed[at] = CLOSED;
    }

    /** Learns from the intervals that ended without a request. */
    void expire(int now) {
        for (int head = 0; head < HEADS; head++) {
            long end = head == 0 ? next : cursors[head - 1];
            while (cursors[head] < end && deadlines[head][(int) cursors[head] & mask] - now < 0) {
                int at = (int) cursors[head]++ & mask;
                if (passed[at] == head) {
                    model.train(head, features[at], priors[at], false);
                    passed[at]++;
                }
            }
        }
    }
}
