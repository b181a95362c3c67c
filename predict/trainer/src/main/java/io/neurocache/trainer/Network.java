package io.neurocache.trainer;

import ai.djl.ndarray.NDArray;
import ai.djl.ndarray.NDList;
import ai.djl.ndarray.NDManager;
import ai.djl.ndarray.types.Shape;
import ai.djl.nn.core.Linear;
import ai.djl.training.GradientCollector;
import ai.djl.training.optimizer.Optimizer;
import io.neurocache.predict.gpt.Weights;
import io.neurocache.predict.gpt.Weights.Parameter;
import java.nio.FloatBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * Holds a network's trainable parameters as DJL arrays. The arrays are freed when their {@link
 * NDManager} is closed.
 */
final class Network {
    private final NDManager manager;
    private final List<Parameter> parameters;
    private final Map<String, NDArray> arrays = new LinkedHashMap<>();

    Network(NDManager manager, List<Parameter> parameters, float[] weights) {
        this.manager = manager;
        this.parameters = parameters;
        for (Parameter parameter : parameters) {
            NDArray array =
                    manager.create(parameter.slice(weights), new Shape(parameter.dimensions()));
            array.setRequiresGradient(true);
            arrays.put(parameter.name(), array);
        }
    }

    /** Returns initial weights for training from scratch. */
    static float[] initialWeights(List<Parameter> parameters, RandomGenerator random) {
        float[] weights = new float[Weights.size(parameters)];
        for (Parameter parameter : parameters) {
            for (int i = 0; i < parameter.size(); i++) {
                weights[parameter.offset() + i] = (float) initialWeight(parameter, i, random);
            }
        }
        return weights;
    }

    private static double initialWeight(Parameter parameter, int index, RandomGenerator random) {
        String name = parameter.name();
        if (name.equals("gaps")) {
            // Initialize the embedding with cosine waves so that adjacent bins start with similar
            // vectors.
            int bin = index / Weights.WIDTH;
            int frequency = index % Weights.WIDTH + 1;
            double angle = Math.PI * bin * frequency / parameter.dimensions()[0];
            return .3 * Math.cos(angle) / Math.sqrt(frequency);
        }
        if (name.equals("hazards.bias")) {
            return -3;
        }
        if (name.endsWith(".weight")) {
            return random.nextDouble(-1, 1) / Math.sqrt((double) parameter.dimensions()[1]);
        }
        return name.endsWith(".scale") ? 1 : 0;
    }

    NDArray get(String name) {
        return Objects.requireNonNull(arrays.get(name), name);
    }

    NDArray linear(NDArray x, String name) {
        return Linear.linear(x, get(name + ".weight"), get(name + ".bias")).singletonOrThrow();
    }

    /** Performs one optimizer step on the given loss and frees all intermediate arrays. */
    void minimize(Optimizer optimizer, Function<NDManager, NDArray> loss) {
        try (NDManager step = newStep()) {
            try (GradientCollector collector = manager.getEngine().newGradientCollector()) {
                collector.backward(loss.apply(step));
            }
            arrays.forEach((name, array) -> optimizer.update(name, array, array.getGradient()));
        }
    }

    /**
     * Creates a manager for one step's intermediate arrays. The parameters are temporarily attached
     * to it, because DJL assigns each result to the manager of its operand.
     */
    private NDManager newStep() {
        NDManager step = manager.newSubManager();
        step.tempAttachAll(new NDList(arrays.values()));
        return step;
    }

    /** Returns a copy of the current weights. */
    float[] weights() {
        FloatBuffer weights = FloatBuffer.allocate(Weights.size(parameters));
        arrays.values().forEach(array -> weights.put(array.toFloatArray()));
        return weights.array();
    }
}
