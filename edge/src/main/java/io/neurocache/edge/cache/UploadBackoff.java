package io.neurocache.edge.cache;

import io.netty.channel.EventLoop;
import io.neurocache.edge.model.coherence.Cluster;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Schedules a limited number of retries, with exponential backoff, for a request that is waiting
 * for an uploaded object. This class is thread-safe.
 */
public final class UploadBackoff {
    /** The maximum backoff. The delay starts at 1 ms and doubles until it reaches this value. */
    static final Duration MAX_BACKOFF = Duration.ofMillis(250);

    /**
     * The maximum number of attempts while this node has no lease from the cluster's leader.
     * Together, these attempts take less than a second.
     */
    private static final int MAX_UNLEASED_ATTEMPTS = 10;

    private final Cluster cluster;

    /**
     * Creates a backoff policy that gives up sooner while this node has no lease from the given
     * cluster.
     */
    public UploadBackoff(Cluster cluster) {
        this.cluster = cluster;
    }

    /**
     * Schedules another attempt on the event loop after a backoff.
     *
     * @param earlier the number of attempts so far
     * @param maxAttempts the maximum number of attempts while this node has a lease
     * @return false if the limit has been reached, in which case nothing is scheduled
     */
    public boolean schedule(EventLoop loop, int earlier, int maxAttempts, Runnable attempt) {
        boolean hasLease = cluster.isLeased(cluster.appliedIndex());
        if (earlier >= (hasLease ? maxAttempts : MAX_UNLEASED_ATTEMPTS)) {
            return false;
        }
        long millis = Math.min(MAX_BACKOFF.toMillis(), 1L << Math.min(earlier, Integer.SIZE));
        var _ = loop.schedule(attempt, millis, TimeUnit.MILLISECONDS);
        return true;
    }
}
