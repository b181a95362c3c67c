package io.neurocache.neurod.monitoring.health;

import java.util.Arrays;

/** The requests and errors of the last ten seconds. */
final class RecentErrors {
    private static final int SECONDS = 10;

    /** Fewer errors only count if at least half of the requests failed. */
    private static final int MIN_ERRORS = 3;

    private final long[] requests = new long[SECONDS + 1];
    private final long[] errors = new long[SECONDS + 1];
    private int next;
    private long errorsInARow;
    private boolean isEmpty = true;

    /** Adds the numbers since the start. To be called every second. */
    void add(long allRequests, long allErrors) {
        if (isEmpty) {
            isEmpty = false;
            Arrays.fill(requests, allRequests);
            Arrays.fill(errors, allErrors);
        }
        long newErrors = allErrors - errors[last()];
        errorsInARow = allRequests - requests[last()] > newErrors ? 0 : errorsInARow + newErrors;
        requests[next] = allRequests;
        errors[next] = allErrors;
        next = (next + 1) % requests.length;
    }

    /** Starts again, as if nothing had happened before. */
    void forget() {
        isEmpty = true;
        errorsInARow = 0;
    }

    private int last() {
        return (next + SECONDS) % requests.length;
    }

    /** Returns the errors of the last second. */
    long latest() {
        return errors[last()] - errors[(last() + SECONDS) % errors.length];
    }

    /** Returns whether there were errors, at least one in this many requests. */
    boolean isAtLeastOneIn(int share) {
        long recentRequests = requests[last()] - requests[next];
        long recentErrors = errors[last()] - errors[next];
        return recentErrors > 0
                && recentErrors * share >= recentRequests
                && (recentErrors >= MIN_ERRORS || 2 * recentErrors >= recentRequests);
    }

    /** Returns whether the last requests have all failed, however long ago. */
    boolean haveLastFailed() {
        return errorsInARow >= MIN_ERRORS;
    }
}
