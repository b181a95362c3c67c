package io.neurocache.trainer;

import io.neurocache.predict.trace.Trace;
import java.io.IOException;
import java.util.Arrays;
import java.util.stream.IntStream;

/**
 * The requests from one log that are used for training, in chronological order. A large log is
 * reduced to the requests for a sample of its keys.
 */
@SuppressWarnings("ArrayRecordComponent") // Instances are never compared for equality.
record Requests(Trace trace, int[] indexes, double[] times) {
    /**
     * The number of requests above which a log is sampled. Training needs about 400 bytes of memory
     * per request.
     */
    private static final int MAX_REQUESTS = 400_000;

    /** The minimum number of requests for training and evaluation to be meaningful. */
    private static final int MIN_REQUESTS = 1_000;

    /**
     * Selects the requests to use from a trace.
     *
     * @throws IOException if the trace has no timestamps or too few requests
     */
    static Requests of(Trace trace) throws IOException {
        int[] indexes = sample(trace);
        if (indexes.length < MIN_REQUESTS) {
            throw new IOException(
                    "%s has only %d requests, but at least %d are needed for training"
                            .formatted(trace.name(), indexes.length, MIN_REQUESTS));
        }
        if (trace.seconds() <= 0) {
            throw new IOException(
                    trace.name()
                            + " has no timestamps or its timestamps do not advance, so it cannot be"
                            + " used for training");
        }
        double[] times = new double[indexes.length];
        for (int i = 1; i < times.length; i++) {
            // Force times to be monotonic. Timestamps can be slightly out of order because servers
            // log a request when it finishes.
            times[i] =
                    Math.max(
                            times[i - 1], (double) trace.time(indexes[i]) - trace.time(indexes[0]));
        }
        return new Requests(trace, indexes, times);
    }

    private static int[] sample(Trace trace) {
        // Keys are numbered in order of first appearance, so taking every nth key gives an unbiased
        // sample.
        int stride = Math.ceilDiv(trace.requests(), MAX_REQUESTS);
        return IntStream.range(0, trace.requests())
                .filter(request -> trace.key(request) % stride == 0)
                .toArray();
    }

    /** Returns the first {@code count} requests. */
    Requests head(int count) {
        return new Requests(trace, Arrays.copyOf(indexes, count), Arrays.copyOf(times, count));
    }

    int size() {
        return indexes.length;
    }

    /** Returns a request's time in seconds, relative to the first request. */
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
