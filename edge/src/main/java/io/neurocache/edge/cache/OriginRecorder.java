package io.neurocache.edge.cache;

import io.neurocache.edge.client.OriginFailure;
import io.neurocache.edge.config.Route;
import io.neurocache.edge.environment.EdgeClock;
import io.neurocache.edge.exchange.Exchange;
import io.neurocache.edge.fill.FillResult;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.insight.OriginError;
import io.neurocache.edge.insight.OriginResponse;
import io.neurocache.edge.insight.RequestHistory;
import io.neurocache.edge.rules.CacheStatus;
import io.neurocache.edge.rules.ResponseTimes;
import io.neurocache.edge.rules.Storability;
import org.jspecify.annotations.Nullable;

/** Records what origins sent for each key, for {@code explain}. */
final class OriginRecorder {
    private final RequestHistory history;
    private final EdgeClock clock;

    OriginRecorder(RequestHistory history, EdgeClock clock) {
        this.history = history;
        this.clock = clock;
    }

    /** Returns the times of a response that has just arrived. */
    private ResponseTimes times(long sinceNanos) {
        long now = clock.millis();
        return new ResponseTimes(now - microsSince(sinceNanos) / 1_000, now);
    }

    /** Records the response of a fill, unless the request has only joined it. */
    void fetched(CacheRequest cacheRequest, FillResult result) {
        if (result.status() instanceof CacheStatus.Forwarded forwarded
                && forwarded.sharing() != CacheStatus.Sharing.COLLAPSED) {
            long millis = microsSince(result.startNanos()) / 1_000;
            history.responded(
                    cacheRequest.key(),
                    new OriginResponse(
                            clock.millis(),
                            forwarded.status(),
                            millis,
                            result.source().address(),
                            null,
                            Fields.EMPTY),
                    true);
        }
    }

    /**
     * Records a response that is not stored.
     *
     * @param reason why; null if the request bypassed the cache
     * @param isBypass whether the request itself kept the cache from being used
     * @return why it may not be stored; null if it could have been
     */
    Storability.@Nullable Reason passed(
            Exchange exchange,
            CacheRequest cacheRequest,
            ResponseHead response,
            Storability.@Nullable Reason reason,
            boolean isBypass,
            String upstream,
            long sinceNanos) {
        Storability.Reason known =
                reason == null ? reasonOf(exchange, cacheRequest, response) : reason;
        if (known == null && isBypass) {
            known = Storability.Reason.BYPASSED;
        }
        if (known != null) {
            Fields request =
                    cacheRequest.storePolicy().keyFields().removeFrom(cacheRequest.head().fields());
            history.responded(
                    cacheRequest.key(),
                    OriginResponse.notStored(times(sinceNanos), upstream, known, request, response),
                    isTypical(cacheRequest, known));
        }
        return known;
    }

    /**
     * Returns why a response could not be stored although no fetch tried; null if it could, as if a
     * client requests a part of a large file.
     */
    private Storability.@Nullable Reason reasonOf(
            Exchange exchange, CacheRequest cacheRequest, ResponseHead response) {
        RequestHead request = cacheRequest.head();
        RequestHead asGet = request.method().equals("HEAD") ? request.withMethod("GET") : request;
        long now = clock.millis();
        Storability.Decision decision =
                Storability.decide(
                        asGet, response, new ResponseTimes(now, now), cacheRequest.storePolicy());
        return decision instanceof Storability.DoNotStore(Storability.Reason reason)
                ? isRequestedPart(request, reason) ? Storability.Reason.ONE_REQUEST : reason
                : exchange.requestBodyLength() == 0 ? null : Storability.Reason.REQUEST_BODY;
    }

    /** Returns whether a response is a part because the client requested one. */
    private static boolean isRequestedPart(RequestHead request, Storability.Reason reason) {
        return reason == Storability.Reason.PARTIAL && request.fields().contains("Range");
    }

    /** Returns whether a reason also holds for other requests for the URL. */
    private static boolean isTypical(CacheRequest cacheRequest, Storability.Reason reason) {
        return switch (reason) {
            case METHOD, REQUEST_BODY, BYPASSED, PARTIAL, ONE_REQUEST, REQUEST_NO_STORE -> false;
            case CACHE_OFF -> {
                Route route = cacheRequest.route();
                yield route == null || !route.isConditional();
            }
            default -> true;
        };
    }

    /** Records that the origin sent no response. There may be a stale one to serve. */
    void originFailed(CacheRequest cacheRequest, OriginFailure failure) {
        if (cacheRequest.route() != null) {
            history.failed(
                    cacheRequest.key(),
                    new OriginError(
                            clock.millis(),
                            failure.origin(),
                            failure.detail(),
                            failure.kind() == OriginFailure.Kind.UNREACHABLE
                                    ? OriginError.Stage.CONNECTION
                                    : OriginError.Stage.HEAD));
        }
    }

    private long microsSince(long nanos) {
        return Math.max(0, (clock.nanoTime() - nanos) / 1_000);
    }
}
