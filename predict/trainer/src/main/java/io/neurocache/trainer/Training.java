package io.neurocache.trainer;

import ai.djl.ndarray.NDManager;
import io.neurocache.predict.gpt.Weights;
import io.neurocache.predict.model.ModelException;
import io.neurocache.trainer.Visits.Variation;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.DoubleConsumer;

/** Trains GPT-2 on logs and on faster and slower variations of them. */
final class Training {
    private static final List<Variation> VARIATIONS =
            List.of(
                    Variation.NONE,
                    new Variation(.3, true),
                    new Variation(.6, true),
                    new Variation(1.7, true),
                    new Variation(3, true),
                    new Variation(6, true),
                    new Variation(1.3, false));

    private static final int BAR_WIDTH = 30;

    private final SplittableRandom random;
    private final Consumer<String> progress;

    /**
     * Prepares a training run with the given random seed.
     *
     * @param progress a callback that receives an updated progress bar after each step
     */
    Training(long seed, Consumer<String> progress) {
        this.random = new SplittableRandom(seed);
        this.progress = progress;
    }

    /** Returns untrained weights. */
    Weights initialWeights() throws ModelException {
        return Weights.of(Network.initialWeights(Weights.GPT, random));
    }

    /**
     * Trains the model, beginning with the {@code start} weights, and returns the new weights.
     *
     * @throws IOException if a native library cannot be loaded or training diverges
     */
    Weights run(Weights start, List<Requests> logs, int steps) throws IOException {
        try (NDManager manager = Torch.start().newBaseManager()) {
            List<Visits> varied = new ArrayList<>();
            for (Requests log : logs) {
                VARIATIONS.forEach(variation -> varied.add(new Visits(log, variation)));
            }
            float[] gpt =
                    new Gpt(manager, start.all())
                            .train(varied, steps, random, bar("GPT-2", progress));
            return Weights.of(gpt);
        }
    }

    /** Returns a callback that shows the completed fraction of the work as a progress bar. */
    static DoubleConsumer bar(String model, Consumer<String> progress) {
        return share -> {
            String done = "#".repeat((int) (share * BAR_WIDTH));
            String bar = done + " ".repeat(BAR_WIDTH - done.length());
            progress.accept("training %-5s [%s] %3.0f%%".formatted(model, bar, 100 * share));
        };
    }
}
