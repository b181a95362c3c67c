package io.neurocache.predict.agent;

import io.neurocache.base.Check;
import io.neurocache.predict.model.ModelException;
import io.neurocache.predict.model.ModelFile;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Objects;
import java.util.SplittableRandom;

/**
 * The immutable weights of the agent's network, which has one hidden layer of {@value #HIDDEN}
 * leaky ReLU units. The network's output is added to the score of the {@linkplain Observation#RULE
 * starting rule}, and the candidate with the lowest sum is evicted.
 *
 * <p>The weights are ordered as a {@code [HIDDEN][INPUTS]} matrix for the hidden layer, followed by
 * one output weight for each hidden unit.
 */
public final class AgentWeights {
    public static final int HIDDEN = 8;

    /** The index of the first output weight. */
    public static final int OUTPUT = HIDDEN * Observation.INPUTS;

    public static final int COUNT = OUTPUT + HIDDEN;

    /** The slope of a hidden unit below 0, which lets an inactive unit keep learning. */
    public static final float LEAK = .1f;

    /** The largest magnitude of a weight. It keeps every score finite. */
    static final float MAX_WEIGHT = 100;

    /** The start of a file's metadata. Its version must change whenever the network does. */
    private static final String METADATA = "{\"agent\":1,\"updates\":";

    private final float[] values;
    private final long updates;

    /**
     * Copies the given weights.
     *
     * @param values {@value #COUNT} numbers between -100 and 100
     * @param updates how many updates a node has made to these weights
     * @throws IllegalArgumentException if an argument is out of range
     */
    public AgentWeights(float[] values, long updates) {
        Check.argument(values.length == COUNT, "wrong number of weights", values.length);
        Check.argument(updates >= 0, "the number of updates is negative", updates);
        for (float value : values) {
            Check.argument(Math.abs(value) <= MAX_WEIGHT, "a weight is out of range");
        }
        this.values = values.clone();
        this.updates = updates;
    }

    /** Returns weights with a random hidden layer that score exactly like the starting rule. */
    public static AgentWeights untrained(long seed) {
        var random = new SplittableRandom(seed);
        float[] values = new float[COUNT];
        for (int i = 0; i < OUTPUT; i++) {
            values[i] = (float) random.nextDouble(-.7, .7);
        }
        return new AgentWeights(values, 0);
    }

    /**
     * Returns the weights that a new node starts with, which were trained by {@code neurod train}.
     *
     * @throws UncheckedIOException if the installation is damaged
     */
    public static AgentWeights shipped() {
        try (InputStream in = AgentWeights.class.getResourceAsStream("eviction.model")) {
            return of(ModelFile.parse(Objects.requireNonNull(in).readAllBytes()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Reads the weights from a model file.
     *
     * @throws ModelException if the file holds another kind of model or a value is out of range
     */
    public static AgentWeights of(ModelFile file) throws ModelException {
        String text = file.metadata();
        try {
            Check.argument(
                    text.startsWith(METADATA) && text.endsWith("}"),
                    "the file holds another kind or version of model");
            long updates = Long.parseLong(text, METADATA.length(), text.length() - 1, 10);
            return new AgentWeights(file.weights(), updates);
        } catch (IllegalArgumentException e) {
            throw new ModelException("invalid eviction model: " + e.getMessage(), e);
        }
    }

    /** Returns a model file that {@link #of} can read. */
    public ModelFile toFile() {
        return new ModelFile(METADATA + updates + "}", values());
    }

    /** Returns a copy of the weights. */
    public float[] values() {
        return values.clone();
    }

    /** Returns how many updates a node has made to these weights, including before restarts. */
    public long updates() {
        return updates;
    }

    /**
     * Returns how much a candidate is worth keeping, per byte and on a log2 scale.
     *
     * @param observation the candidate's {@link Observation}
     */
    public float score(float[] observation) {
        float score = observation[Observation.RULE];
        for (int unit = 0; unit < HIDDEN; unit++) {
            score += values[OUTPUT + unit] * activation(unit, observation);
        }
        return score;
    }

    /** Adds the gradient of {@link #score}, multiplied by {@code factor}, to {@code gradient}. */
    void addGradient(float[] observation, float factor, float[] gradient) {
        for (int unit = 0; unit < HIDDEN; unit++) {
            float activation = activation(unit, observation);
            gradient[OUTPUT + unit] += factor * activation;
            float slope = factor * values[OUTPUT + unit] * (activation > 0 ? 1 : LEAK);
            for (int input = 0; input < Observation.INPUTS; input++) {
                gradient[unit * Observation.INPUTS + input] += slope * observation[input];
            }
        }
    }

    private float activation(int unit, float[] observation) {
        float sum = 0;
        for (int input = 0; input < Observation.INPUTS; input++) {
            sum += values[unit * Observation.INPUTS + input] * observation[input];
        }
        return Math.max(sum, LEAK * sum);
    }
}
