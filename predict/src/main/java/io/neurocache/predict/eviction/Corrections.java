package io.neurocache.predict.eviction;

import java.util.List;

/**
 * Collects objects near eviction for an agent, and turns its estimates into corrections.
 *
 * <p>An estimate arrives seconds later, and most objects never get one. So it cannot replace the
 * value model's, or judged and other objects would be compared on different scales. A correction is
 * what the two estimates differ by, beyond their usual difference. It is a feature of the value
 * model, which starts by believing half of it and then learns how far it holds. So an agent that is
 * wrong about a site does little harm.
 *
 * <p>A correction stays with the object, also outside the cache. It is renewed after a request and
 * whenever the object's age has doubled.
 */
final class Corrections {
    /** More objects displace those that have waited longest. */
    private static final int MAX_QUEUED = 256;

    /** A value is near that of the last victim if log2 of their ratio is within this. */
    private static final float NEAR = 1;

    /**
     * The bin of a difference of 0. There are two bins per octave, and bin 0 is for no estimate.
     */
    private static final int MIDDLE_BIN = 8;

    private static final int MAX_BIN = 15;

    /** What a bin adds to a logit before the model has learned: half of its half octave. */
    private static final float LOGIT_PER_BIN = (float) Math.log(2) / 4;

    /** Keeps a single estimate from distorting the mean. */
    private static final float MIN_HITS = 1e-6f;

    private static final int AVERAGED_DIFFERENCES = 100;

    /** The first step of an age is a quarter of the eviction age. */
    private static final float STEPS_PER_EVICTION_AGE = 4;

    private final ObjectTable objects;
    private final AccessHistories histories;
    private final ValueModelTrainer trainer;
    private final long[] queue = new long[MAX_QUEUED];
    private int end;
    private int queued;
    private float victimValue = Float.NEGATIVE_INFINITY;
    private float meanDifference;
    private int differences;

    Corrections(ObjectTable objects, ValueModelTrainer trainer) {
        this.objects = objects;
        this.histories = objects.histories;
        this.trainer = trainer;
    }

    /** Records the lowest value that a search for victims has found. */
    void searched(float lowestValue) {
        victimValue = lowestValue;
    }

    /** Records a miss, after which an object has a value. */
    void missed(int node, float value) {
        histories.setJudged(node, 0);
        if (Math.abs(value - victimValue) < NEAR) {
            nearEviction(node);
        }
    }

    /** Records a hit. Objects that have never been near eviction cost nothing. */
    void hit(int node) {
        if (histories.judged(node) > 0) {
            missed(node, trainer.value(node));
        }
    }

    /** Queues an object, unless it was judged at about the same age. */
    void nearEviction(int node) {
        float steps = STEPS_PER_EVICTION_AGE * trainer.age(node) / trainer.evictionAge();
        int step = Math.min(MAX_BIN, 1 + (int) FastLog.log2(1 + steps));
        if (histories.judged(node) < step) {
            histories.setJudged(node, step);
            queue[end] = objects.hash(node);
            end = (end + 1) % MAX_QUEUED;
            queued = Math.min(MAX_QUEUED, queued + 1);
        }
    }

    boolean needsReview() {
        return queued > 0;
    }

    /** Moves the hashes of at most some of the waiting objects to a list, the latest first. */
    void review(int max, List<Long> hashes) {
        for (int i = 0; i < max && queued > 0; i++, queued--) {
            end = Math.floorMod(end - 1, MAX_QUEUED);
            hashes.add(queue[end]);
        }
    }

    /** Moves an object's value toward an agent's estimate. Ignores unknown objects. */
    void correct(long hash, float hitsPerEvictionAge) {
        int node = objects.find(hash);
        if (node == ObjectTable.NONE || !Float.isFinite(hitsPerEvictionAge)) {
            return;
        }
        float difference =
                FastLog.log2(Math.max(MIN_HITS, hitsPerEvictionAge)) - trainer.hitsLog(node);
        differences = Math.min(AVERAGED_DIFFERENCES, differences + 1);
        meanDifference += (difference - meanDifference) / differences;
        int bin = MIDDLE_BIN + Math.round(2 * (difference - meanDifference));
        histories.setCorrection(node, Math.clamp(bin, 1, MAX_BIN));
    }

    /** Returns what the correction in a bin adds to the value model's prior logit. */
    static float prior(int bin) {
        return bin == 0 ? 0 : (bin - MIDDLE_BIN) * LOGIT_PER_BIN;
    }
}
