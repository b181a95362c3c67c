package io.neurocache.trainer;

import io.neurocache.predict.trace.Trace;
import java.io.IOException;
import java.util.Arrays;
import java.util.stream.IntStream;

/** The requests of a log in order of time. Of a large log, only those for a sample of the keys. */
@SuppressWarnings("ArrayRecordComponent") // Neither modified nor compared.
record Requests(Trace trace, int[] indexes, double[] times) {
    /** Training keeps about 400 bytes for each. */
    private static final int MAX_REQUESTS = 400_000;

    /** With fewer, neither training nor a comparison means anything. */
    private static final int MIN_REQUESTS = 1_000;

    /**
     * Selects the requests of a trace.
     *
     * @throws IOException if it has no times or too few requests
     */
    static Requests of(Trace trace) throws IOException {
        int[] indexes = sample(trace);
        if (indexes.length < MIN_REQUESTS) {
            throw new IOException(
                    "%s has %d requests, at least %d are needed"
                            .formatted(trace.name(), indexes.length, MIN_REQUESTS));
        }
        if (trace.seconds() <= 0) {
            throw new IOException(trace.name() + " has no times, or they do not advance");
        }
        double[] times = new double[indexes.length];
        for (int i = 1; i < times.length; i++) {
            // Servers log a request when it ends, so times can go back a little.
            times[i] =
                    Math.max(
                            times[i - 1], (double) trace.time(indexes[i]) - trace.time(indexes[0]));
        }
        return new Requests(trace, indexes, times);
    }

    private static int[] sample(Trace trace) {
        // Keys are numbered by first appearance, so every n-th one is a fair sample.
        int stride = Math.ceilDiv(trace.requests(), MAX_REQUESTS);
        return IntStream.range(0, trace.requests())
                .filter(request -> trace.key(request) % stride == 0)
                .toArray();
    }

    /** Returns the oldest requests. */
    Requests head(int count) {
        return new Requests(trace, Arrays.copyOf(indexes, count), Arrays.copyOf(times, count));
    }

    int size() {
        return indexes.length;
    }

    /** Returns a bound on the numbers of keys. */
    int keys() {
        return trace.keys();
    }

    /** Returns the seconds since the first request. */
    double time(int request) {
        return times[request];
    }

    int key(int request) {
        return trace.key(indexes[request]);
    }

    int client(int request) {
        return trace.client(indexes[request]);
    }

    boolean isCrawler(int request) {
        return trace.isCrawler(indexes[request]);
    }
}
