package io.neurocache.predict.gpt;

import io.neurocache.predict.forecast.Gaps;
import io.neurocache.predict.model.ModelException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * An immutable set of weights for GPT-2. This class also defines the dimensions of the network,
 * which a model file cannot change.
 */
public final class Weights {
    /** The size of GPT-2's embeddings. */
    public static final int WIDTH = 32;

    public static final int LAYERS = 2;

    public static final int HEADS = 4;

    public static final List<Parameter> GPT = gptParameters();

    /**
     * The maximum magnitude of a weight. Trained weights are far smaller, and larger values could
     * cause an overflow.
     */
    private static final float MAX_WEIGHT = 100;

    private static final int COUNT = size(GPT);

    private final float[] values;

    /**
     * Describes a named weight tensor.
     *
     * @param offset the index of the tensor's first element in its network's flat weight array
     */
    @SuppressWarnings("ArrayRecordComponent") // Instances are never compared for equality.
    public record Parameter(String name, long[] dimensions, int offset) {

        public int size() {
            return (int) Arrays.stream(dimensions()).reduce(1, Math::multiplyExact);
        }

        /** Copies this tensor's values out of the network's flat weight array. */
        public float[] slice(float[] network) {
            return Arrays.copyOfRange(network, offset, offset + size());
        }
    }

    private Weights(float[] values) {
        this.values = values;
    }

    /**
     * Validates and copies the weights from a model file.
     *
     * @throws ModelException if the number of weights is wrong, or if any weight is NaN or outside
     *     the range -100 to 100
     */
    public static Weights of(float[] values) throws ModelException {
        if (values.length != COUNT) {
            throw new ModelException(
                    "invalid model: it has " + values.length + " weights, expected " + COUNT);
        }
        for (float value : values) {
            if (Float.isNaN(value) || Math.abs(value) > MAX_WEIGHT) {
                throw new ModelException(
                        "invalid model: a weight is "
                                + value
                                + ", but its magnitude must not exceed "
                                + MAX_WEIGHT);
            }
        }
        return new Weights(values.clone());
    }

    /** Returns a copy of all weights, in the order in which a model file stores them. */
    public float[] all() {
        return values.clone();
    }

    /** Returns the total number of weights in a network. */
    public static int size(List<Parameter> network) {
        return network.isEmpty() ? 0 : network.getLast().offset() + network.getLast().size();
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
