package io.neurocache.edge.cache.fill;

import io.neurocache.edge.cache.upstream.FetchPath.Hop;
import io.neurocache.edge.client.OriginFailure;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.rules.ResponseTimes;
import io.neurocache.edge.http.rules.Storability;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.environment.EdgeContext;
import io.neurocache.edge.model.environment.SteadyClock;
import io.neurocache.edge.model.insight.CacheObserver;
import io.neurocache.edge.model.insight.EdgeCounters;
import io.neurocache.edge.model.insight.OriginError;
import io.neurocache.edge.model.insight.OriginResponse;
import io.neurocache.edge.model.insight.RequestHistory;
import io.neurocache.edge.store.ObjectRef;

/**
 * Reports the results of {@linkplain Fill fills} to the metrics, the cache observer, and the
 * request history that the {@code explain} command displays.
 *
 * <p>This class is thread-safe.
 */
final class FillReports {
    private final SteadyClock clock;
    private final EdgeCounters counters;
    private final CacheObserver observer;
    private final RequestHistory history;

    FillReports(EdgeContext context, RequestHistory history) {
        this.clock = context.clock();
        this.counters = context.counters();
        this.observer = context.observer();
        this.history = history;
    }

    /** Notifies the observer that a request was sent to the origin. Prefetches are not reported. */
    void forwarded(FillRequest request, long startMillis, boolean isCacheable) {
        Route route = request.client().route();
        if (route != null && !request.isPrefetch()) {
            long tookMillis = clock.millis() - startMillis;
            if (request.firstHop() == Hop.OWNER) {
                observer.forwarded(request.key(), route, tookMillis, isCacheable);
            } else {
                observer.forwardedForPeer(request.key());
            }
        }
    }

    /**
     * Notifies the observer of the body size for a request that {@link #forwarded} has reported.
     */
    void transferred(FillRequest request, long bodyBytes) {
        Route route = request.client().route();
        if (route != null
                && !request.isPrefetch()
                && request.firstHop() == Hop.OWNER
                && bodyBytes > 0) {
            observer.transferred(request.key(), route, bodyBytes);
        }
    }

    /**
     * Records why a response was not stored, in the cases where no client receives it. These are
     * prefetches, and full fetches for a range or conditional request that is then forwarded
     * unchanged. The response to a prefetch never replaces an earlier record, because the origin
     * may treat prefetches differently.
     */
    void discarded(
            FillRequest request,
            ResponseHead head,
            Storability.Reason reason,
            String upstream,
            long startMillis) {
        ResponseTimes times = new ResponseTimes(startMillis, clock.millis(), clock.wallMillis());
        Fields fields = request.unkeyedFields();
        history.responded(
                request.key(),
                OriginResponse.notStored(times, upstream, reason, fields, head),
                /* isTypical= */ !request.isPrefetch());
    }

    /**
     * Counts an upstream failure, and adds it to the history if the response had already started.
     * Earlier failures are added to the history by the waiting requests.
     */
    void failed(String key, OriginFailure failure, boolean hasBegun) {
        if (failure.kind() != OriginFailure.Kind.ABSENT) {
            counters.originFailures.increment();
        }
        if (hasBegun) {
            history.failed(
                    key,
                    new OriginError(
                            clock.millis(),
                            failure.origin(),
                            failure.detail(),
                            OriginError.Stage.BODY));
        }
    }

    /** Records an error response that clients did not see because they got a stale response. */
    void replacedError(String key, String upstream, int status) {
        history.failed(
                key,
                new OriginError(
                        clock.millis(),
                        upstream,
                        "it responded with status " + status,
                        OriginError.Stage.HEAD));
    }

    /** Reports a response that has been published. */
    void stored(String key, ObjectRef object, CacheObserver.FillInfo how) {
        counters.stored.increment();
        observer.stored(key, object.id(), how);
    }

    /** Reports that a fill gave up on a response that it had started to store. */
    void notStored(String key, Storability.Reason reason) {
        switch (reason) {
            case OVER_ALLOWANCE -> counters.overAllowance.increment();
            case ON_PEER -> {}
            case NOT_ADMITTED -> counters.notAdmitted.increment();
            default -> counters.notStored.increment();
        }
        history.notStored(key, reason);
    }

    /** Reports that a complete response was not published because of a concurrent purge or PUT. */
    void superseded() {
        counters.superseded.increment();
    }
}
