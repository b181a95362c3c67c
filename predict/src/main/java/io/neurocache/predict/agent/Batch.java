package io.neurocache.predict.agent;

/**
 * Past eviction decisions together with their outcomes. Each decision is an episode of one step, in
 * which the agent chose one of {@value #CANDIDATES} candidates. Both arrays have one element for
 * each candidate, and the candidates of an episode are adjacent. This class is not thread-safe.
 */
public final class Batch {
    public static final int EPISODES = 16;
    public static final int CANDIDATES = 16;
    public static final int ROWS = EPISODES * CANDIDATES;

    /** The {@link Observation} of each candidate at the time of the decision. */
    public final float[][] observations = new float[ROWS][Observation.LENGTH];

    /**
     * The reward for evicting each candidate. It is 0 if the candidate was not requested again in
     * time. Otherwise, it is the negated {@link Observation#COST}, discounted by the delay.
     */
    public final float[] rewards = new float[ROWS];

    /** Creates a batch that is filled with zeros. */
    public Batch() {}

    /** Overwrites this batch with the contents of another. */
    public void copyFrom(Batch other) {
        for (int row = 0; row < ROWS; row++) {
            System.arraycopy(other.observations[row], 0, observations[row], 0, Observation.LENGTH);
        }
        System.arraycopy(other.rewards, 0, rewards, 0, ROWS);
    }
}
