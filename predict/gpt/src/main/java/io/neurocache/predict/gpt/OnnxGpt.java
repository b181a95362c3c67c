package io.neurocache.predict.gpt;

import static io.neurocache.predict.gpt.Tokens.CONTEXT;

import io.neurocache.predict.model.ModelException;
import io.neurocache.predict.onnx.OrtModel;
import io.neurocache.predict.onnx.OrtModel.Input;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs inference for GPT-2 on ONNX Runtime. An instance holds native memory until it is closed, and
 * it is not thread-safe.
 */
public final class OnnxGpt implements AutoCloseable {
    /**
     * The maximum batch size for GPT-2. Larger batches would use more native memory without being
     * any faster.
     */
    private static final int MAX_SEQUENCES = 32;

    private final OrtModel gpt;

    /**
     * Loads the network.
     *
     * @throws ModelException if ONNX Runtime is not available
     */
    public OnnxGpt(Weights weights) throws ModelException {
        gpt = OrtModel.load(Graphs.gpt(weights));
    }

    /**
     * Returns one forecast for each sequence of visits. See {@link Tokens#add} for the format of a
     * sequence.
     *
     * @throws ModelException if inference fails or produces a non-finite value
     */
    public List<Forecast> forecast(List<long[]> sequences) throws ModelException {
        List<Forecast> forecasts = new ArrayList<>(sequences.size());
        for (int from = 0; from < sequences.size(); from += MAX_SEQUENCES) {
            int count = Math.min(MAX_SEQUENCES, sequences.size() - from);
            float[] logHazards = logHazards(sequences.subList(from, from + count));
            for (int row = 0; row < count; row++) {
                forecasts.add(new Forecast(logHazards, row));
            }
        }
        return forecasts;
    }

    /**
     * Runs GPT-2 and returns its raw output as a flattened tensor of shape [sequences, bins].
     *
     * @throws ModelException if inference fails or produces a non-finite value
     */
    public float[] logHazards(List<long[]> sequences) throws ModelException {
        Tokens tokens = new Tokens(sequences.size());
        float[] last = new float[sequences.size()];
        for (int i = 0; i < last.length; i++) {
            last[i] = tokens.add(sequences.get(i));
        }
        int count = tokens.rows() * CONTEXT;
        return gpt.run(
                new Input(Graphs.GAPS, tokens.gaps(), count),
                new Input(Graphs.POSITIONS, tokens.positions(), count),
                new Input(Graphs.FACTS, tokens.facts(), count, Tokens.FACTS),
                new Input(Graphs.MASK, tokens.mask(), tokens.rows(), 1, CONTEXT, CONTEXT),
                new Input(Graphs.LAST, last, last.length));
    }

    /** Frees the native memory. */
    @Override
    public void close() {
        gpt.close();
    }
}
