package io.neurocache.predict.gpt;

import static io.neurocache.predict.gpt.Tokens.CONTEXT;

import io.neurocache.predict.model.ModelException;
import io.neurocache.predict.onnx.OrtModel;
import io.neurocache.predict.onnx.OrtModel.Input;
import java.util.ArrayList;
import java.util.List;

/** GPT-2 and the actor, loaded by ONNX Runtime. */
public final class Networks implements AutoCloseable {
    /** Limits the native memory of a run. Larger batches are no faster. */
    private static final int MAX_SEQUENCES = 32;

    private final OrtModel gpt;
    private final OrtModel actor;

    /**
     * Loads both networks.
     *
     * @throws ModelException if ONNX Runtime is not available
     */
    public Networks(Weights weights) throws ModelException {
        gpt = OrtModel.load(Graphs.gpt(weights));
        try {
            actor = OrtModel.load(Graphs.actor(weights));
        } catch (ModelException e) {
            gpt.close();
            throw e;
        }
    }

    /** Returns a forecast for each sequence of visits, see {@link Tokens#add}. */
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

    /** Returns the output of GPT-2: [sequences, bins]. */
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

    /** Returns the output of the actor for at least one observation. */
    public float[] corrections(List<Observation> observations) throws ModelException {
        float[] inputs = new float[observations.size() * Observation.SIZE];
        for (int i = 0; i < observations.size(); i++) {
            float[] row = observations.get(i).inputs();
            System.arraycopy(row, 0, inputs, i * Observation.SIZE, Observation.SIZE);
        }
        return actor.run(
                new Input(Graphs.OBSERVATIONS, inputs, observations.size(), Observation.SIZE));
    }

    /** Frees the native memory. */
    @Override
    public void close() {
        try (gpt) {
            actor.close();
        }
    }
}
