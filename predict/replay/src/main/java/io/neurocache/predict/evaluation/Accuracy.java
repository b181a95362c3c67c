package io.neurocache.predict.evaluation;

import io.neurocache.predict.trace.Trace;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The accuracy of a predictor over a trace, in one online pass.
 *
 * <p>Each request is served, then learned from, and then the client's next request is predicted, so
 * no future knowledge is used. A step is a request that continues a session and so could have been
 * predicted. A step without a prediction counts as wrong.
 *
 * @param steps number of requests that continued a session
 * @param first the steps where the most likely key was requested
 * @param firstFive the steps where one of the five most likely keys was requested
 */
record Accuracy(int steps, BitSet first, BitSet firstFive) {
    private static final int TOP = 5;

    /** When the prediction is made. */
    enum Moment {
        /** Right after a request was served, as in a daemon. */
        AFTER_SERVING,
        /** When the client's next request arrives, so the requests of other clients are known. */
        ON_ARRIVAL
    }

    /**
     * Runs a predictor over a trace. Requests without a time or client share a single one.
     *
     * @param after only steps later than this second count; the predictor learns from all requests
     */
    static Accuracy of(Predictor predictor, Trace trace, Moment moment, long after) {
        BitSet first = new BitSet();
        BitSet firstFive = new BitSet();
        int steps = 0;
        Map<Integer, List<String>> made = new HashMap<>();
        for (int i = 0; i < trace.requests(); i++) {
            int client = trace.client(i);
            long seconds = trace.time(i) == Trace.NO_TIME ? 0 : trace.time(i);
            String key = trace.keyName(trace.key(i));
            if (seconds > after && predictor.isContinued(client, seconds)) {
                List<String> ranked =
                        moment == Moment.ON_ARRIVAL
                                ? predictor.rank(client, seconds, TOP)
                                : made.getOrDefault(client, List.of());
                first.set(steps, ranked.indexOf(key) == 0);
                firstFive.set(steps, ranked.contains(key));
                steps++;
            }
            predictor.learn(client, seconds, key);
            if (moment == Moment.AFTER_SERVING) {
                made.put(client, predictor.rank(client, seconds, TOP));
            }
        }
        return new Accuracy(steps, first, firstFive);
    }

    double top1() {
        return (double) first.cardinality() / Math.max(steps, 1);
    }

    double top5() {
        return (double) firstFive.cardinality() / Math.max(steps, 1);
    }
}
