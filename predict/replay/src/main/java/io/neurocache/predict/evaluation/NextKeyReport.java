package io.neurocache.predict.evaluation;

import static io.neurocache.predict.evaluation.Accuracy.Moment.AFTER_SERVING;
import static io.neurocache.predict.evaluation.Accuracy.Moment.ON_ARRIVAL;

import io.neurocache.predict.model.ModelException;
import io.neurocache.predict.model.ModelFile;
import io.neurocache.predict.nextkey.RankerConfig;
import io.neurocache.predict.trace.Trace;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Compares the baselines and the ranker over a trace. With GPT-2 models, it adds them alone and as
 * a source of the ranker, and counts only the steps after the first model was trained.
 *
 * <p>The baselines predict when the next request arrives, which favors them as much as published
 * results do. The others predict right after serving, as a daemon must.
 */
public final class NextKeyReport {
    /** The column names of {@link #rows}. */
    public static final List<String> HEADER =
            List.of(
                    "trace", "model", "steps", "top1", "top5", "won1", "lost1", "p1", "won5",
                    "lost5", "p5");

    private NextKeyReport() {}

    /**
     * Returns one row per predictor; the last cells compare it with the ranker, step by step.
     *
     * @throws ModelException if a model is invalid, or no requests are later than its training
     */
    public static List<List<String>> rows(Trace trace, RankerConfig config, List<ModelFile> models)
            throws ModelException {
        try (GptReplay gpt = new GptReplay(models)) {
            long after = gpt.start();
            Accuracy ranker = Accuracy.of(new RankerPredictor(config), trace, AFTER_SERVING, after);
            if (ranker.steps() == 0 && !models.isEmpty()) {
                throw new ModelException(
                        "the model was trained on all requests of this log, so there are none left"
                                + " to judge it by; train it with --until 0.7, or use a later log");
            }
            Map<String, Accuracy> results = new LinkedHashMap<>();
            results.put("markov-1", Accuracy.of(new PartialMatching(1), trace, ON_ARRIVAL, after));
            results.put("ppm-3", Accuracy.of(new PartialMatching(3), trace, ON_ARRIVAL, after));
            results.put("ranker", ranker);
            if (!models.isEmpty()) {
                results.put("gpt-2", Accuracy.of(gpt, trace, AFTER_SERVING, after));
                Predictor mixed = gpt.mixedWithRanker(config);
                results.put("ranker+gpt-2", Accuracy.of(mixed, trace, AFTER_SERVING, after));
            }
            List<List<String>> rows = new ArrayList<>();
            results.forEach((model, result) -> rows.add(row(trace, model, result, ranker)));
            return rows;
        }
    }

    private static List<String> row(Trace trace, String model, Accuracy result, Accuracy ranker) {
        List<String> row = new ArrayList<>(List.of(trace.name(), model));
        Collections.addAll(row, "" + result.steps(), number(result.top1()), number(result.top5()));
        Comparison first = Comparison.of(result.first(), ranker.first());
        Comparison firstFive = Comparison.of(result.firstFive(), ranker.firstFive());
        for (Comparison with : List.of(first, firstFive)) {
            Collections.addAll(row, "" + with.won(), "" + with.lost(), number(with.p()));
        }
        return row;
    }

    private static String number(double number) {
        return String.format(Locale.ROOT, "%.4f", number);
    }
}
