package io.neurocache.trainer;

import static io.neurocache.predict.gpt.Tokens.CONTEXT;
import static io.neurocache.predict.gpt.Weights.HEADS;
import static io.neurocache.predict.gpt.Weights.WIDTH;

import ai.djl.ndarray.NDArray;
import ai.djl.ndarray.NDManager;
import ai.djl.ndarray.types.DataType;
import ai.djl.ndarray.types.Shape;
import ai.djl.ndarray.types.SparseFormat;
import ai.djl.nn.Activation;
import ai.djl.nn.core.Embedding;
import ai.djl.nn.core.Linear;
import ai.djl.nn.norm.LayerNorm;
import ai.djl.training.optimizer.Optimizer;
import ai.djl.training.tracker.Tracker;
import io.neurocache.predict.forecast.Gaps;
import io.neurocache.predict.gpt.Forecast;
import io.neurocache.predict.gpt.Tokens;
import io.neurocache.predict.gpt.Weights;
import java.util.Arrays;
import java.util.List;
import java.util.function.DoubleConsumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * A trainable GPT-2 implementation in DJL, based on Radford et al., "Language Models are
 * Unsupervised Multitask Learners", 2019. Each token represents the time between two visits to an
 * object. The output layer shares its weights with the token embedding and predicts a hazard for
 * each time bin in which the next visit could fall.
 */
final class Gpt {
    private static final int ROWS = 96;
    private static final float LEARNING_RATE = 5e-3f;
    private static final float WEIGHT_DECAY = .05f;
    private static final float EPSILON = 1e-5f;
    private static final int HEAD_WIDTH = WIDTH / HEADS;

    private final Network network;

    Gpt(NDManager manager, float[] weights) {
        this(new Network(manager, Weights.GPT, weights));
    }

    Gpt(Network network) {
        this.network = network;
    }

    /**
     * Trains the model and returns its weights. Examples are drawn equally from all logs.
     *
     * @param progress a callback that receives the completed fraction, from 0 to 1
     */
    float[] train(List<Visits> logs, int steps, RandomGenerator random, DoubleConsumer progress) {
        return minimize(manager -> loss(manager, sample(logs, random)), steps, progress);
    }

    private static Batch sample(List<Visits> logs, RandomGenerator random) {
        Batch batch = new Batch();
        for (int row = 0; row < ROWS; row++) {
            Visits visits = logs.get(random.nextInt(logs.size()));
            batch.addRow(visits, visits.sample(random));
        }
        return batch;
    }

    /**
     * Minimizes a loss function and returns the trained weights. The function draws a new batch at
     * every step.
     */
    float[] minimize(Function<NDManager, NDArray> loss, int steps, DoubleConsumer progress) {
        Tracker warmUpThenDecay =
                step ->
                        LEARNING_RATE
                                * Math.min(10f * step / steps, 1.1f * (steps + 1 - step) / steps);
        Optimizer optimizer =
                Optimizer.adamW()
                        .optLearningRateTracker(warmUpThenDecay)
                        .optBeta2(.99f)
                        .optWeightDecays(WEIGHT_DECAY)
                        .build();
        for (int step = 1; step <= steps; step++) {
            network.minimize(optimizer, loss);
            progress.accept((double) step / steps);
        }
        return network.weights();
    }

    /**
     * A training batch, which consists of rows of visits and the target values for each visit and
     * time bin.
     */
    private static final class Batch {
        final Tokens tokens = new Tokens(ROWS);

        /** For each token and bin, the fraction of the bin that elapsed without a visit. */
        final float[] waited = new float[ROWS * CONTEXT * Gaps.BINS];

        /** For each token and bin, 1 if the next visit fell in that bin and 0 otherwise. */
        final float[] arrived = new float[ROWS * CONTEXT * Gaps.BINS];

        /**
         * Fills a row with consecutive visits starting at {@code first}, continuing with the next
         * object whenever an object's visits run out.
         */
        void addRow(Visits visits, int first) {
            int from = first;
            for (int free = CONTEXT; free > 0; ) {
                int count = 1;
                while (count < free && !visits.isLast(from + count - 1)) {
                    count++;
                }
                int lastToken = tokens.add(visits.facts(from, from + count));
                for (int back = 0; back < count; back++) {
                    setTarget(lastToken - back, visits, from + count - 1 - back);
                }
                free -= count;
                from = (from + count) % visits.size();
            }
        }

        /**
         * Sets the training target for one token. An object's final visit is a censored
         * observation, because all we know is that no further visit occurred before the log ended.
         */
        private void setTarget(int token, Visits visits, int visit) {
            double until = Math.min(visits.end(), visits.nextTime(visit));
            double position = Gaps.bin(until - visits.time(visit));
            int bin = token * Gaps.BINS + (int) position;
            Arrays.fill(waited, token * Gaps.BINS, bin, 1);
            waited[bin] = (float) (position % 1);
            arrived[bin] = visits.isLast(visit) ? 0 : 1;
        }
    }

    /** Returns the mean negative log-likelihood of the gaps. */
    private NDArray loss(NDManager manager, Batch batch) {
        NDArray logHazards =
                logHazards(manager, batch.tokens).flatten().clip(-30, Forecast.MAX_LOG_HAZARD);
        return logHazards
                .exp()
                .dot(manager.create(batch.waited))
                .sub(logHazards.dot(manager.create(batch.arrived)))
                .div(ROWS * CONTEXT);
    }

    /** Runs the forward pass and returns the log hazards as a tensor of shape [tokens, bins]. */
    NDArray logHazards(NDManager manager, Tokens tokens) {
        return forward(manager, tokens, tokens.gaps(), tokens.facts());
    }

    /**
     * Runs the forward pass on the given gaps and facts. Only the positions and the attention mask
     * are taken from {@code tokens}.
     */
    NDArray forward(NDManager manager, Tokens tokens, float[] gaps, float[] facts) {
        NDArray mask = manager.create(tokens.mask(), new Shape(tokens.rows(), 1, CONTEXT, CONTEXT));
        NDArray x =
                network.linear(manager.create(facts).reshape(-1, Tokens.FACTS), "facts")
                        .add(rows("gaps", manager.create(gaps)))
                        .add(rows("positions", manager.create(tokens.positions())));
        for (int layer = 0; layer < Weights.LAYERS; layer++) {
            String block = "block" + layer;
            NDArray attended = attention(norm(x, block + ".norm1"), block, mask);
            x = x.add(network.linear(attended, block + ".projection"));
            NDArray up = network.linear(norm(x, block + ".norm2"), block + ".up");
            x = x.add(network.linear(Activation.gelu(up), block + ".down"));
        }
        return Linear.linear(norm(x, "norm"), network.get("gaps"), network.get("hazards.bias"))
                .singletonOrThrow();
    }

    private NDArray attention(NDArray x, String block, NDArray mask) {
        NDArray query = heads(network.linear(x, block + ".query"));
        NDArray key = heads(network.linear(x, block + ".key"));
        NDArray value = heads(network.linear(x, block + ".value"));
        NDArray scores = query.matMul(key.swapAxes(2, 3)).mul((float) (1 / Math.sqrt(HEAD_WIDTH)));
        return scores.add(mask).softmax(-1).matMul(value).swapAxes(1, 2).reshape(-1, WIDTH);
    }

    private static NDArray heads(NDArray x) {
        return x.reshape(-1, CONTEXT, HEADS, HEAD_WIDTH).swapAxes(1, 2);
    }

    private NDArray rows(String table, NDArray indexes) {
        return Embedding.embedding(
                        indexes.toType(DataType.INT64, false),
                        network.get(table),
                        SparseFormat.DENSE)
                .singletonOrThrow();
    }

    private NDArray norm(NDArray x, String name) {
        NDArray scale = network.get(name + ".scale");
        NDArray shift = network.get(name + ".shift");
        return LayerNorm.layerNorm(x, new Shape(WIDTH), scale, shift, EPSILON).singletonOrThrow();
    }
}
