package io.neurocache.predict.evaluation;

import java.util.List;

/** Predicts next keys and learns from each request. */
interface Predictor {
    /** Returns whether a request of the client at this time would continue its session. */
    boolean isContinued(long client, long seconds);

    /** Returns the client's most likely next keys, at most {@code limit}; empty if unknown. */
    List<String> rank(long client, long seconds, int limit);

    /** Learns from a request. */
    void learn(long client, long seconds, String key);
}
