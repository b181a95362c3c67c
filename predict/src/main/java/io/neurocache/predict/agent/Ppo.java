package io.neurocache.predict.agent;

import static io.neurocache.predict.agent.Batch.CANDIDATES;
import static io.neurocache.predict.agent.Batch.ROWS;

/**
 * Improves the agent's weights by proximal policy optimization (Schulman et al., "Proximal policy
 * optimization algorithms", 2017), using the clipped objective and the Adam optimizer.
 *
 * <p>The policy is a softmax over the negated scores of an episode's candidates. A cache sees
 * whether a candidate is requested again regardless of whether it was evicted, so the reward of
 * every possible action is known. This simplifies the usual algorithm in three ways. The cache can
 * always take the most likely action, because it need not explore. The objective is an exact sum
 * over the actions rather than an estimate from one of them. Finally, the policy's expected reward
 * serves as the baseline, so there is no critic.
 *
 * <p>A penalty on the Kullback-Leibler divergence from the starting rule takes the place of an
 * entropy bonus. Without it, the policy would become so certain that it stopped learning.
 *
 * <p>This class is not thread-safe.
 */
public final class Ppo {
    /** The factor that turns a score into a logit of the policy. */
    public static final float POLICY_SCALE = -2;

    /** The factor that turns the starting rule's score into a logit of the reference policy. */
    public static final float RULE_SCALE = -.3f;

    /** How far an action's probability may change in one update before the objective is flat. */
    public static final float CLIP = .2f;

    /**
     * The weight of the penalty, relative to the average loss that the policy suffers in a batch. A
     * fixed weight would drown out the rewards on sites whose victims are rarely missed.
     */
    public static final float PENALTY = .07f;

    /** The number of optimizer steps on each batch. */
    public static final int EPOCHS = 2;

    public static final float LEARNING_RATE = .02f;

    // Adam's parameters. Its averages are shorter than usual because traffic keeps changing.
    public static final float BETA1 = .5f;
    public static final float BETA2 = .99f;

    /** Far larger than usual, so that Adam does not magnify noise when there is little to learn. */
    public static final float EPSILON = .1f;

    /**
     * The fraction by which each step moves a weight back to its initial value, so that weights do
     * not drift without limit over months of training.
     */
    private static final float DECAY = .002f;

    private final float[] initial;
    private final float[] mean = new float[AgentWeights.COUNT];
    private final float[] meanSquare = new float[AgentWeights.COUNT];
    private double steps;

    // Scratch space with one element for each row of a batch.
    private final float[] oldPolicy = new float[ROWS];
    private final float[] policy = new float[ROWS];
    private final float[] reference = new float[ROWS];
    private final float[] advantages = new float[ROWS];
    private float penalty;

    /** Creates an optimizer for an agent that starts with the given weights. */
    public Ppo(AgentWeights initial) {
        this.initial = initial.values();
    }

    /** Returns the weights that result from training {@code old} on a batch. */
    public AgentWeights update(AgentWeights old, Batch batch) {
        prepare(old, batch);
        AgentWeights weights = old;
        for (int epoch = 0; epoch < EPOCHS; epoch++) {
            float[] current = epoch == 0 ? oldPolicy : evaluate(weights, batch, policy);
            float[] values = weights.values();
            step(values, backpropagate(weights, current, batch));
            weights = new AgentWeights(values, old.updates() + 1);
        }
        return weights;
    }

    /**
     * Returns the gradient of the loss at {@code weights}, during an update that began at {@code
     * old}. The loss is the penalty minus the clipped objective, summed over the episodes.
     */
    public float[] lossGradient(AgentWeights old, AgentWeights weights, Batch batch) {
        prepare(old, batch);
        return backpropagate(weights, evaluate(weights, batch, policy), batch);
    }

    /** Computes everything that stays constant during an update. */
    private void prepare(AgentWeights old, Batch batch) {
        evaluate(old, batch, oldPolicy);
        for (int row = 0; row < ROWS; row++) {
            reference[row] = RULE_SCALE * batch.observations[row][Observation.RULE];
        }
        softmax(reference);
        penalty = 0;
        for (int first = 0; first < ROWS; first += CANDIDATES) {
            float baseline = 0;
            // Rewards are divided by the victim's expected cost, which removes the unit of prices.
            float cost = 0;
            for (int row = first; row < first + CANDIDATES; row++) {
                baseline += oldPolicy[row] * batch.rewards[row];
                cost += oldPolicy[row] * batch.observations[row][Observation.COST];
            }
            for (int row = first; row < first + CANDIDATES; row++) {
                advantages[row] = (batch.rewards[row] - baseline) / cost;
            }
            penalty -= PENALTY * baseline / cost / Batch.EPISODES;
        }
    }

    private float[] backpropagate(AgentWeights weights, float[] current, Batch batch) {
        float[] gradient = new float[AgentWeights.COUNT];
        for (int first = 0; first < ROWS; first += CANDIDATES) {
            float expected = 0;
            for (int row = first; row < first + CANDIDATES; row++) {
                expected += current[row] * unclippedAdvantage(row, current[row]);
            }
            for (int row = first; row < first + CANDIDATES; row++) {
                float objective = current[row] * (unclippedAdvantage(row, current[row]) - expected);
                float byLogit = penalty * (current[row] - reference[row]) - objective;
                weights.addGradient(batch.observations[row], POLICY_SCALE * byLogit, gradient);
            }
        }
        return gradient;
    }

    /** Returns an action's advantage, or 0 if its probability has already changed far enough. */
    private float unclippedAdvantage(int row, float probability) {
        boolean isClipped =
                advantages[row] > 0
                        ? probability > (1 + CLIP) * oldPolicy[row]
                        : probability < (1 - CLIP) * oldPolicy[row];
        return isClipped ? 0 : advantages[row];
    }

    private void step(float[] values, float[] gradient) {
        steps++;
        double correction =
                Math.sqrt(1 - StrictMath.pow(BETA2, steps)) / (1 - StrictMath.pow(BETA1, steps));
        for (int i = 0; i < values.length; i++) {
            mean[i] += (1 - BETA1) * (gradient[i] - mean[i]);
            meanSquare[i] += (1 - BETA2) * (gradient[i] * gradient[i] - meanSquare[i]);
            float direction = (float) (correction * mean[i] / (Math.sqrt(meanSquare[i]) + EPSILON));
            float value = values[i] - LEARNING_RATE * direction - DECAY * (values[i] - initial[i]);
            values[i] = Math.clamp(value, -AgentWeights.MAX_WEIGHT, AgentWeights.MAX_WEIGHT);
        }
    }

    /** Fills the array with the probability of each action, and returns it. */
    private static float[] evaluate(AgentWeights weights, Batch batch, float[] probabilities) {
        for (int row = 0; row < ROWS; row++) {
            probabilities[row] = POLICY_SCALE * weights.score(batch.observations[row]);
        }
        softmax(probabilities);
        return probabilities;
    }

    /** Replaces the logits of each episode with probabilities. */
    private static void softmax(float[] values) {
        for (int first = 0; first < ROWS; first += CANDIDATES) {
            float highest = Float.NEGATIVE_INFINITY;
            for (int row = first; row < first + CANDIDATES; row++) {
                highest = Math.max(highest, values[row]);
            }
            float sum = 0;
            for (int row = first; row < first + CANDIDATES; row++) {
                // StrictMath gives the same decisions on every platform. The lower bound avoids
                // subnormal numbers, which are slow.
                values[row] = (float) StrictMath.exp(Math.max(-30, values[row] - highest));
                sum += values[row];
            }
            for (int row = first; row < first + CANDIDATES; row++) {
                values[row] /= sum;
            }
        }
    }
}
