package io.neurocache.predict.evaluation;

import static io.neurocache.predict.evaluation.Accuracy.Moment.AFTER_SERVING;
import static io.neurocache.predict.evaluation.Accuracy.Moment.ON_ARRIVAL;

import io.neurocache.predict.nextkey.RankerConfig;
import io.neurocache.predict.trace.Trace;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Compares the baselines and the ranker over a trace.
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

    /** Returns one row per predictor; the last cells compare it with the ranker, step by step. */
    public static List<List<String>> rows(Trace trace, RankerConfig config) {
        long after = Long.MIN_VALUE;
        Accuracy ranker = Accuracy.of(new RankerPredictor(config), trace, AFTER_SERVING, after);
        Map<String, Accuracy> results = new LinkedHashMap<>();
        results.put("markov-1", Accuracy.of(new PartialMatching(1), trace, ON_ARRIVAL, after));
        results.put("ppm-3", Accuracy.of(new PartialMatching(3), trace, ON_ARRIVAL, after));
        results.put("ranker", ranker);
        List<List<String>> rows = new ArrayList<>();
        results.forEach((model, result) -> rows.add(row(trace, model, result, ranker)));
        return rows;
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
