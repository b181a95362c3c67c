package io.neurocache.predict.evaluation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.neurocache.predict.trace.Trace;
import io.neurocache.predict.trace.TraceBuilder;
import org.junit.jupiter.api.Test;

class AccuracyTest {
    @Test
    void stepsAndHitsAreCounted() {
        Trace trace = trace("1 a", "1 b", "2 a", "2 b", "3 a", "3 c", "3 z");
        Accuracy accuracy =
                Accuracy.of(new PartialMatching(1), trace, Accuracy.Moment.AFTER_SERVING, -1);
        assertEquals(4, accuracy.steps());

        assertEquals(1, accuracy.first().cardinality());
        assertEquals(1, accuracy.firstFive().cardinality());
        assertEquals(.25, accuracy.top1());
    }

    @Test
    void predictionsOnArrivalUseRequestsOfOtherClients() {
        Trace trace = trace("1 a", "2 a", "2 b", "1 b");
        PartialMatching after = new PartialMatching(1);
        assertEquals(
                0,
                Accuracy.of(after, trace, Accuracy.Moment.AFTER_SERVING, -1).first().cardinality());
        PartialMatching arrival = new PartialMatching(1);
        assertEquals(
                1,
                Accuracy.of(arrival, trace, Accuracy.Moment.ON_ARRIVAL, -1).first().cardinality());
    }

    private static Trace trace(String... requests) {
        TraceBuilder builder = new TraceBuilder("test");
        for (String request : requests) {
            String[] parts = request.split(" ", -1);
            builder.add(0, parts[0], parts[1], TraceBuilder.NO_SIZE);
        }
        return builder.build();
    }
}
