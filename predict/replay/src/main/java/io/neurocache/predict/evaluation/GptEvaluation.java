package io.neurocache.predict.evaluation;

import static io.neurocache.predict.evaluation.Accuracy.Moment.AFTER_SERVING;

import io.neurocache.predict.model.ModelException;
import io.neurocache.predict.model.ModelFile;
import io.neurocache.predict.nextkey.RankerConfig;
import io.neurocache.predict.trace.Trace;
import java.util.List;

/**
 * Measures whether a GPT-2 model improves the ranker, on the requests after its training.
 *
 * @param steps number of requests after the training that continued a session
 * @param without share of steps where the ranker's most likely key was right, without the model
 * @param with the same with the model
 * @param comparison step by step
 */
public record GptEvaluation(int steps, double without, double with, Comparison comparison) {
    /** Minimum number of steps; with fewer, the result depends on chance. */
    public static final int MIN_STEPS = 20_000;

    /** Minimum gain in accuracy, because the model costs time on every request. */
    public static final double MIN_GAIN = .002;

    /** Maximum p-value of the comparison. */
    public static final double MAX_P = .01;

    /**
     * Evaluates a model; takes seconds for 100,000 requests.
     *
     * @param trace the requests it was trained on, and later ones
     * @throws ModelException if the model is invalid, or lacks the time until which it was trained
     */
    public static GptEvaluation of(Trace trace, RankerConfig config, ModelFile model)
            throws ModelException {

        try (GptReplay gpt = new GptReplay(List.of(model))) {
            long after = gpt.start();
            Accuracy ranker = Accuracy.of(new RankerPredictor(config), trace, AFTER_SERVING, after);
            Accuracy mixed = Accuracy.of(gpt.mixedWithRanker(config), trace, AFTER_SERVING, after);
            return new GptEvaluation(
                    ranker.steps(),
                    ranker.top1(),
                    mixed.top1(),
                    Comparison.of(mixed.first(), ranker.first()));
        }
    }

    /** Returns whether the model should go live. */
    public boolean isWorthActivating() {
        return steps >= MIN_STEPS && with - without >= MIN_GAIN && comparison.p() < MAX_P;
    }
}
