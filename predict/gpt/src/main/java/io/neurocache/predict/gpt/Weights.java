package io.neurocache.predict.gpt;

import io.neurocache.predict.forecast.Gaps;
import io.neurocache.predict.model.ModelException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** The weights of both networks, whose dimensions are fixed. Immutable. */
public final class Weights {
    /** The size of GPT-2's embeddings. */
    public static final int WIDTH = 32;

    public static final int LAYERS = 2;

    public static final int HEADS = 4;

    /** The number of the actor's hidden units. */
    public static final int HIDDEN = 32;

    public static final List<Parameter> GPT = gptParameters();

    public static final List<Parameter> ACTOR = perceptron("actor", Observation.SIZE);

    /** Trained weights stay far below. Larger ones could overflow. */
    private static final float MAX_WEIGHT = 100;

    private static final int COUNT = size(GPT) + size(ACTOR);

    private final float[] values;

    /**
     * A tensor of weights.
     *
     * @param offset its position among the weights of its network
     */
    @SuppressWarnings("ArrayRecordComponent") // Neither modified nor compared.
    public record Parameter(String name, long[] dimensions, int offset) {

        public int size() {
            return (int) Arrays.stream(dimensions()).reduce(1, Math::multiplyExact);
        }

        /** Returns its part of the weights of its network. */
        public float[] slice(float[] network) {
            return Arrays.copyOfRange(network, offset, offset + size());
        }
    }

    private Weights(float[] values) {
        this.values = values;
    }

    /**
     * Checks and copies the numbers of a model file.
     *
     * @throws ModelException if there are too many or too few, or one is huge or not a number
     */
    public static Weights of(float[] values) throws ModelException {
        if (values.length != COUNT) {
            throw new ModelException(
                    "invalid model: it has " + values.length + " weights, expected " + COUNT);
        }
        for (float value : values) {
            if (Float.isNaN(value) || Math.abs(value) > MAX_WEIGHT) {
                throw new ModelException(
                        "invalid model: a weight is " + value + ", the limit is " + MAX_WEIGHT);
            }
        }
        return new Weights(values.clone());
    }

    /** Joins the weights of both networks, and checks them like {@link #of(float[])}. */
    public static Weights of(float[] gpt, float[] actor) throws ModelException {
        float[] both = Arrays.copyOf(gpt, gpt.length + actor.length);
        System.arraycopy(actor, 0, both, gpt.length, actor.length);
        return of(both);
    }

    /** Returns a copy of all weights, as in a model file. */
    public float[] all() {
        return values.clone();
    }

    /** Returns a copy of GPT-2's weights. */
    public float[] gpt() {
        return Arrays.copyOf(values, size(GPT));
    }

    /** Returns a copy of the actor's weights. */
    public float[] actor() {
        return Arrays.copyOfRange(values, size(GPT), COUNT);
    }

    public static int size(List<Parameter> network) {
        return network.isEmpty() ? 0 : network.getLast().offset() + network.getLast().size();
    }

    /** Returns the parameters of a network with one hidden layer and one output. */
    public static List<Parameter> perceptron(String name, int inputs) {
        List<Parameter> all = new ArrayList<>();
        addLinear(all, name + ".hidden", inputs, HIDDEN);
        addLinear(all, name + ".output", HIDDEN, 1);
        return List.copyOf(all);
    }

    private static List<Parameter> gptParameters() {
        List<Parameter> all = new ArrayList<>();
        add(all, "gaps", Gaps.BINS, WIDTH);
        add(all, "positions", Tokens.CONTEXT, WIDTH);
        addLinear(all, "facts", Tokens.FACTS, WIDTH);
        for (int layer = 0; layer < LAYERS; layer++) {
            String block = "block" + layer;
            addNorm(all, block + ".norm1");
            addLinear(all, block + ".query", WIDTH, WIDTH);
            addLinear(all, block + ".key", WIDTH, WIDTH);
            addLinear(all, block + ".value", WIDTH, WIDTH);
            addLinear(all, block + ".projection", WIDTH, WIDTH);
            addNorm(all, block + ".norm2");
            addLinear(all, block + ".up", WIDTH, 4 * WIDTH);
            addLinear(all, block + ".down", 4 * WIDTH, WIDTH);
        }
        addNorm(all, "norm");
        add(all, "hazards.bias", Gaps.BINS);
        return List.copyOf(all);
    }

    private static void addLinear(List<Parameter> all, String name, int inputs, int outputs) {
        add(all, name + ".weight", outputs, inputs);
        add(all, name + ".bias", outputs);
    }

    private static void addNorm(List<Parameter> all, String name) {
        add(all, name + ".scale", WIDTH);
        add(all, name + ".shift", WIDTH);
    }

    private static void add(List<Parameter> all, String name, long... shape) {
        all.add(new Parameter(name, shape, size(all)));
    }
}
