package io.neurocache.predict.eviction;

import java.util.Arrays;

/**
 * How much more a hit counts for some objects than for others at the moment, by the group of an
 * object. A change applies at once, to cached objects, too. Confined to the thread of the policy.
 */
public final class GroupWeights {
    /** The group of objects that always have a weight of 1. */
    public static final int NONE = 0;

    /** The largest number of a group. */
    public static final int MAX_GROUP = 255;

    private final float[] weights = new float[MAX_GROUP + 1];
    private final float[] logs = new float[MAX_GROUP + 1];

    public GroupWeights() {
        Arrays.fill(weights, 1);
    }

    /**
     * Sets the weight of a group.
     *
     * @param group from 1 to {@link #MAX_GROUP}
     * @param weight above 0
     */
    public void set(int group, float weight) {
        weights[group] = weight;
        logs[group] = FastLog.log2(weight);
    }

    float of(int group) {
        return weights[group];
    }

    /** Returns log2 of the weight. */
    float log(int group) {
        return logs[group];
    }
}
