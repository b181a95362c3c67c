package io.neurocache.predict.evaluation;

import io.neurocache.predict.gpt.GptEngine;
import io.neurocache.predict.gpt.GptMetadata;
import io.neurocache.predict.gpt.GptModel;
import io.neurocache.predict.gpt.GptPrediction;
import io.neurocache.predict.gpt.GptSource;
import io.neurocache.predict.model.ModelException;
import io.neurocache.predict.model.ModelFile;
import io.neurocache.predict.nextkey.Ranker;
import io.neurocache.predict.nextkey.RankerConfig;
import io.neurocache.predict.nextkey.ResourceKind;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Runs successive models over a trace. Each is used from the time until which it was trained, so it
 * knows nothing about the requests it predicts. Predictions are available at once, which is not
 * always so in a daemon.
 */
final class GptReplay implements Predictor, AutoCloseable {
    private static final int SESSIONS = 1_024;

    /** A model, and the last second of its training data. */
    private record Stage(GptModel model, long trainedUntil) {}

    private final GptEngine engine = new GptEngine(SESSIONS);
    private final List<Stage> stages = new ArrayList<>();
    private final Map<Long, GptPrediction> predictions = new HashMap<>();
    private final Map<Long, Long> lastSeconds = new HashMap<>();
    private int current = -1;

    /**
     * Loads models written by the trainer.
     *
     * @throws ModelException if one is invalid, or lacks the time until which it was trained
     */
    GptReplay(List<ModelFile> files) throws ModelException {
        boolean isLoaded = false;
        try {
            for (ModelFile file : files) {
                long until = trainedUntil(file);
                stages.add(new Stage(GptModel.load(file), until));
            }
            stages.sort(Comparator.comparingLong(Stage::trainedUntil));
            isLoaded = true;
        } finally {
            if (!isLoaded) {
                close();
            }
        }
    }

    private static long trainedUntil(ModelFile file) throws ModelException {
        String note = GptMetadata.parse(file.metadata()).notes().getOrDefault("trained_until", "");
        try {
            return Long.parseLong(note);
        } catch (NumberFormatException e) {
            throw new ModelException("the model lacks the time until which it was trained", e);
        }
    }

    /** Returns the second after which the first model is used. */
    long start() {
        return stages.isEmpty() ? Long.MIN_VALUE : stages.getFirst().trainedUntil();
    }

    /** Starts over with the first model, as a source of a new ranker. */
    Predictor mixedWithRanker(RankerConfig config) {
        current = -1;
        predictions.clear();
        engine.clear();
        Ranker ranker = new Ranker(config, List.of(new GptSource(predictions::get)));
        return new RankerPredictor(ranker, this::learn);
    }

    @Override
    public boolean isContinued(long client, long seconds) {
        Long last = lastSeconds.get(client);
        return last != null && seconds - last <= GptEngine.SESSION_SECONDS;
    }

    @Override
    public List<String> rank(long client, long seconds, int limit) {
        GptPrediction prediction = predictions.get(client);
        return prediction == null
                ? List.of()
                : prediction.expected().stream().limit(limit).map(each -> each.key()).toList();
    }

    @Override
    public void learn(long client, long seconds, String key) {
        lastSeconds.put(client, seconds);
        while (current + 1 < stages.size() && seconds > stages.get(current + 1).trainedUntil()) {
            engine.use(stages.get(++current).model());
        }
        if (current < 0) {
            return;
        }
        try {
            predictions.put(client, engine.predict(client, seconds, key, ResourceKind.ofKey(key)));
        } catch (ModelException e) {
            throw new IllegalStateException("a verified model failed during the replay", e);
        }
    }

    @Override
    public void close() throws ModelException {
        for (Stage stage : stages) {
            stage.model().close();
        }
        stages.clear();
    }
}
