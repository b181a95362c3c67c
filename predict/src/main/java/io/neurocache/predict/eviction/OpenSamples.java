package io.neurocache.predict.eviction;

import java.util.Arrays;

/**
 * Holds training samples until their outcome is known. A sample is a snapshot of an object's
 * features, and its outcome is whether the object is requested again within the time horizons of
 * the {@link SurvivalModel}.
 *
 * <p>Samples are stored chronologically in a ring buffer, with one cursor for each of the model's
 * heads (outputs). When a head's horizon passes without a request, the sample trains that head as a
 * negative example. The samples are also linked into hash chains, newest first, so that they can be
 * looked up by object. Links are sequence numbers, which makes it possible to recognize a link to a
 * sample that has left the ring. New samples are discarded while the ring is full. Each sample uses
 * 41 bytes.
 */
final class OpenSamples {
    private static final int HEADS = SurvivalModel.HEADS;
    private static final int NONE = -1;

    /**
     * The value in {@link #passed} that marks a sample as finished, so that it is not used for
     * training again.
     */
    private static final byte CLOSED = HEADS;

    private final SurvivalModel model;
    private final int mask;

    // The fields of each sample, indexed by position in the ring. The arrays grow until they reach
    // the ring's capacity.
    private long[] hashes = {};
    private long[] features = {};
    private float[] priors = {};
    private final int[][] deadlines = new int[HEADS][0];
    private long[] older = {};
    private byte[] passed = {};

    /** The sequence number of the next sample to be added. */
    private long next;

    /** For each head, the sequence number of the oldest sample whose horizon has not yet passed. */
    private final long[] cursors = new long[HEADS];

    /**
     * The sequence number of the newest sample in each hash chain, indexed by the low bits of the
     * hash.
     */
    private final long[] newest;

    OpenSamples(SurvivalModel model, int capacity) {
        this.model = model;
        mask = capacity - 1;
        newest = new long[capacity];
        Arrays.fill(newest, NONE);
    }

    private void grow() {
        int length = Math.max(1, 2 * hashes.length);
        hashes = Arrays.copyOf(hashes, length);
        features = Arrays.copyOf(features, length);
        priors = Arrays.copyOf(priors, length);
        Arrays.setAll(deadlines, head -> Arrays.copyOf(deadlines[head], length));
        older = Arrays.copyOf(older, length);
        passed = Arrays.copyOf(passed, length);
    }

    void add(long hash, long objectFeatures, float prior, int now, float evictionAge) {
        if (next - cursors[HEADS - 1] > mask) {
            return;
        }
        int at = (int) next & mask;
        if (at == hashes.length) {
            grow();
        }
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

    /**
     * Trains the model on all open samples of an object that has just been requested, and closes
     * those samples.
     */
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

    /** Trains the model on samples whose horizon has passed without a request. */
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
