package io.neurocache.predict.evaluation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.neurocache.predict.nextkey.RankerConfig;
import io.neurocache.predict.trace.Trace;
import io.neurocache.predict.trace.TraceBuilder;
import java.util.List;
import org.junit.jupiter.api.Test;

class NextKeyReportTest {
    private static final RankerConfig CONFIG = new RankerConfig(1_024, 1_024, 256, 64, 16, 0);

    /** Two clients request four keys in a cycle. */
    private static Trace trace() {
        TraceBuilder trace = new TraceBuilder("round");
        for (int i = 0; i < 200; i++) {
            trace.add(i, "c" + i % 2, "/p" + i / 2 % 4, 1);
        }
        return trace.build();
    }

    @Test
    void allPredictorsAreComparedWithTheRanker() {
        List<List<String>> rows = NextKeyReport.rows(trace(), CONFIG);
        assertEquals(
                List.of("markov-1", "ppm-3", "ranker"),
                rows.stream().map(row -> row.get(1)).toList());
        for (List<String> row : rows) {
            assertEquals(NextKeyReport.HEADER.size(), row.size());
        }
        assertEquals(
                List.of("0", "0", "1.0000"), rows.get(2).subList(5, 8), "compared with itself");
    }
}
