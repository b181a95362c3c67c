package io.neurocache.edge.cache.audit;

import io.neurocache.base.Pace;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.environment.SteadyClock;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Limits the origin requests that one site's checks cause on this node. In production, hits earn
 * checks, and all requests share a rate limit. In a trial, page views earn the node's own requests,
 * which start with no credit. This class is thread-safe.
 */
final class CheckBudget {
    private static final int HITS_PER_CHECK = 1_000;
    private static final Duration REQUEST_INTERVAL = Duration.ofSeconds(10);
    private static final int BURST = 30;

    /** One request in five views leaves room for the checks of the home page within a quarter. */
    private static final int VIEWS_PER_REQUEST = 5;

    private final SteadyClock clock;

    private final AtomicInteger hits = new AtomicInteger();

    // Guarded by this.
    private final Pace requests;
    private int views;
    private boolean isRequesting;

    CheckBudget(SteadyClock clock) {
        this.clock = clock;

        this.requests = new Pace(BURST, REQUEST_INTERVAL, clock.nanoTime());
    }

    /** Counts hits, and returns whether they have earned a check. */
    boolean countHits(int count) {
        return hits.accumulateAndGet(count, (sum, more) -> Math.min(sum + more, HITS_PER_CHECK))
                >= HITS_PER_CHECK;
    }

    /** Uses up the counted hits, and returns whether the rate allows a hit to be forwarded. */
    synchronized boolean tryCheck() {
        hits.set(0);
        return requests.tryTake(clock.nanoTime());
    }

    synchronized void countView() {
        views = Math.min(views + 1, BURST * VIEWS_PER_REQUEST);
    }

    /** Pays for a request of the node's own, unless one is in flight or the budget is exhausted. */
    synchronized boolean tryStartRequest(Route route) {
        if (isRequesting) {
            return false;
        }
        if (!route.isObserved()) {
            isRequesting = requests.tryTake(clock.nanoTime());
        } else if (views >= VIEWS_PER_REQUEST) {
            views -= VIEWS_PER_REQUEST;
            isRequesting = true;
        }
        return isRequesting;
    }

    synchronized void requestEnded() {
        isRequesting = false;
    }
}
