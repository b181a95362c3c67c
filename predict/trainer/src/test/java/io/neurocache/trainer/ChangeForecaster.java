package io.neurocache.trainer;

import static io.neurocache.predict.gpt.Tokens.CONTEXT;
import static io.neurocache.predict.gpt.Tokens.FACTS;

import ai.djl.ndarray.NDArray;
import ai.djl.ndarray.NDManager;
import ai.djl.nn.Activation;
import io.neurocache.predict.forecast.Gaps;
import io.neurocache.predict.gpt.Tokens;
import io.neurocache.predict.gpt.Weights;
import io.neurocache.trainer.CopyLog.Copy;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Trains the project's GPT-2 to forecast whether an expired copy has changed. Each token is one
 * refetch of an object, and the first output for that token is read as the log-odds of a change.
 */
final class ChangeForecaster {
    private static final int ROWS = 64;

    /** Rows overlap by half when forecasting, so that every token can see its predecessors. */
    private static final int STRIDE = CONTEXT / 2;

    private final Network network;
    private final Gpt gpt;
    private final RandomGenerator random;

    ChangeForecaster(NDManager manager, RandomGenerator random) {
        this.network =
                new Network(manager, Weights.GPT, Network.initialWeights(Weights.GPT, random));
        this.gpt = new Gpt(network);
        this.random = random;
    }

    /** Trains on rows that are drawn equally from all logs. */
    void train(List<CopyLog> logs, int steps) {
        List<List<Copy>> sorted = logs.stream().map(ChangeForecaster::byObject).toList();
        gpt.minimize(manager -> crossEntropy(manager, sorted), steps, _ -> {});
    }

    private NDArray crossEntropy(NDManager manager, List<List<Copy>> logs) {
        List<Copy> batch = new ArrayList<>();
        for (int row = 0; row < ROWS; row++) {
            List<Copy> log = logs.get(random.nextInt(logs.size()));
            addRow(batch, log, random.nextInt(log.size()));
        }
        double[] signs = batch.stream().mapToDouble(copy -> copy.hasChanged ? -1 : 1).toArray();
        NDArray errors = logOdds(manager, batch).mul(manager.create(CopyLog.floats(signs)));
        return Activation.softPlus(errors).mean();
    }

    /** Sets the risk of every refetched copy in the log. */
    void forecast(CopyLog log) {
        List<Copy> copies = byObject(log);
        for (int first = 0; first < copies.size(); first += ROWS * STRIDE) {
            List<Copy> batch = new ArrayList<>();
            for (int row = 0; row < ROWS; row++) {
                addRow(batch, copies, first + (row - 1) * STRIDE);
            }
            float[] risks = network.evaluate(manager -> logOdds(manager, batch));
            for (int token = 0; token < risks.length; token++) {
                if (token % CONTEXT >= STRIDE) {
                    batch.get(token).risk = risks[token];
                }
            }
        }
    }

    private static List<Copy> byObject(CopyLog log) {
        return log.refetched.stream().sorted(Comparator.comparingInt(copy -> copy.key)).toList();
    }

    private static void addRow(List<Copy> batch, List<Copy> log, int first) {
        for (int i = 0; i < CONTEXT; i++) {
            batch.add(log.get(Math.floorMod(first + i, log.size())));
        }
    }

    private NDArray logOdds(NDManager manager, List<Copy> batch) {
        Tokens layout = new Tokens(ROWS);
        float[] gaps = new float[batch.size()];
        float[] facts = new float[batch.size() * FACTS];
        int start = 0;
        for (int token = 0; token < batch.size(); token++) {
            Copy copy = batch.get(token);
            gaps[token] = (int) Gaps.bin((double) copy.ageSeconds);
            System.arraycopy(copy.facts, 0, facts, token * FACTS, FACTS);
            int next = token + 1;
            if (next % CONTEXT == 0 || !copy.equals(batch.get(next).previous)) {
                layout.add(new long[next - start]);
                start = next;
            }
        }
        return gpt.forward(manager, layout, gaps, facts).get(":, 0");
    }
}
