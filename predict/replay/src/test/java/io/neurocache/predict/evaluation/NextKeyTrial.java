package io.neurocache.predict.evaluation;

import io.neurocache.predict.nextkey.Ranker;
import io.neurocache.predict.nextkey.RankerConfig;
import io.neurocache.predict.trace.Trace;
import io.neurocache.predict.trace.TraceReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/**
 * Manual experiment: measures accuracy and calibration of the ranker.
 *
 * <pre>java -cp ... io.neurocache.predict.evaluation.NextKeyTrial TRACE...</pre>
 */
final class NextKeyTrial {

    private NextKeyTrial() {}

    public static void main(String[] files) throws IOException {
        print(NextKeyReport.HEADER);
        for (String file : files) {
            Trace trace = TraceReader.read(Path.of(file));
            NextKeyReport.rows(trace, RankerConfig.DEFAULT).forEach(NextKeyTrial::print);
            print(PrefetchReport.HEADER);
            PrefetchReport.rows(trace, RankerConfig.DEFAULT).forEach(NextKeyTrial::print);
            Ranker ranker = new Ranker(RankerConfig.DEFAULT);
            Accuracy accuracy =
                    Accuracy.of(new RankerPredictor(ranker), trace, Accuracy.Moment.AFTER_SERVING);
            for (Calibration.Tenth tenth : accuracy.calibration().tenths()) {
                System.out.printf(
                        Locale.ROOT,
                        "predicted %.3f observed %.3f (%d)%n",
                        tenth.mean(),
                        tenth.hitShare(),
                        tenth.count());
            }
            System.out.println(ranker.stats());
        }
    }

    private static void print(List<String> cells) {
        System.out.println(String.join(",", cells));
    }
}
