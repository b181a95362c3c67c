package io.neurocache.edge.cache;

import io.neurocache.edge.client.OriginFailure;
import io.neurocache.edge.config.Route;
import io.neurocache.edge.environment.EdgeClock;
import io.neurocache.edge.exchange.Exchange;
import io.neurocache.edge.exchange.ResponseOutcome;
import io.neurocache.edge.explain.OriginError;
import io.neurocache.edge.explain.OriginResponse;
import io.neurocache.edge.explain.RequestHistory;
import io.neurocache.edge.fill.FillResult;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.insight.CacheObserver;
import io.neurocache.edge.insight.CacheObserver.ResponseKind;
import io.neurocache.edge.rules.CacheStatus;
import io.neurocache.edge.rules.ResponseTimes;
import io.neurocache.edge.rules.Storability;
import io.neurocache.edge.store.SelectedResponse;
import io.neurocache.edge.store.StoredHead;
import io.neurocache.edge.traffic.Outcome;
import org.jspecify.annotations.Nullable;

/**
 * Reports responses as they start: to the exchange, for the {@link
 * io.neurocache.edge.exchange.ResponseListener}, to a {@link CacheObserver} and to the {@link
 * RequestHistory}, except those to peers. Safe from any event loop.
 */
public final class ObserverNotifier {
    private static final int FIRST_ERROR = 400;
    private static final int FIRST_SERVER_ERROR = 500;

    private final CacheObserver cacheObserver;
    private final RequestHistory history;
    private final EdgeClock clock;

    /**
     * Creates a notifier.
     *
     * @param history gets all requests but hits
     */
    public ObserverNotifier(CacheObserver cacheObserver, RequestHistory history, EdgeClock clock) {
        this.history = history;
        this.cacheObserver = cacheObserver;
        this.clock = clock;
    }

    /**
     * Reports a response from the cache.
     *
     * @param attempts the number of fills that the request waited for before
     */
    void hit(
            Exchange exchange,
            CacheRequest cacheRequest,
            StoredHead head,
            long bytes,
            long ttlSeconds,
            int attempts) {
        ResponseOutcome outcome = ttlSeconds < 0 ? ResponseOutcome.STALE : ResponseOutcome.HIT;
        describe(exchange, cacheRequest, attempts == 0 ? outcome : ResponseOutcome.MISS, "");
        boolean isObserved = isObserved(exchange, cacheRequest, head.status());
        if (attempts > 0) {
            record(cacheRequest, Outcome.ORIGIN);
        } else if (ttlSeconds < 0 || !isObserved) {
            recordHit(cacheRequest, isObserved, ttlSeconds < 0);
        }
        if (isObserved) {
            ResponseKind how = attempts == 0 ? ResponseKind.HIT : ResponseKind.FETCHED;
            notifyResponse(exchange, cacheRequest, how, bytes, ttlSeconds, 0);
        }
    }

    /** Records a hit that is not among those that the observer counts, or that is stale. */
    private void recordHit(CacheRequest cacheRequest, boolean isObserved, boolean isStale) {
        if (isObserved) {
            history.addStaleHit(cacheRequest.key());
        } else {
            record(cacheRequest, isStale ? Outcome.STALE : Outcome.HIT);
        }
    }

    private void record(CacheRequest cacheRequest, Outcome outcome) {
        if (cacheRequest.peer() == null) {
            history.add(cacheRequest.key(), outcome);
        }
    }

    /** Returns the times of a response that has just arrived. */
    private ResponseTimes times(long sinceNanos) {
        long now = clock.millis();
        return new ResponseTimes(now - microsSince(sinceNanos) / 1_000, now);
    }

    /** Reports a response from a fill. */
    void fetched(Exchange exchange, CacheRequest cacheRequest, FillResult result) {
        ResponseOutcome outcome =
                result.kind() == ResponseKind.VALIDATED
                        ? ResponseOutcome.REVALIDATED
                        : result.source().isPeerCache()
                                ? ResponseOutcome.PEER
                                : ResponseOutcome.MISS;
        describe(exchange, cacheRequest, outcome, result.source().address());
        record(cacheRequest, result.source().isPeerCache() ? Outcome.PEER : Outcome.ORIGIN);
        if (result.response().head().status() >= FIRST_SERVER_ERROR) {
            notifyFailure(cacheRequest);
        }
        if (result.status() instanceof CacheStatus.Forwarded forwarded
                && forwarded.collapsing() == CacheStatus.Collapsing.ALONE) {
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
        notifyFetched(
                exchange, cacheRequest, result.response(), result.kind(), result.startNanos());
    }

    /**
     * Reports a stale response that replaces an error.
     *
     * @param sinceNanos when the request started to wait
     */
    void stale(
            Exchange exchange,
            CacheRequest cacheRequest,
            SelectedResponse selectedResponse,
            long sinceNanos) {
        describe(exchange, cacheRequest, ResponseOutcome.STALE, "");
        record(cacheRequest, Outcome.STALE);
        notifyFetched(exchange, cacheRequest, selectedResponse, ResponseKind.VALIDATED, sinceNanos);
    }

    private void notifyFetched(
            Exchange exchange,
            CacheRequest cacheRequest,
            SelectedResponse selectedResponse,
            ResponseKind how,
            long sinceNanos) {
        StoredHead head = selectedResponse.head();
        if (isObserved(exchange, cacheRequest, head.status())) {
            long ttl = head.freshness().ttlSeconds(clock.millis());
            notifyResponse(
                    exchange,
                    cacheRequest,
                    how,
                    selectedResponse.length(),
                    ttl,
                    microsSince(sinceNanos));
        }
    }

    /**
     * Reports a response that is not stored.
     *
     * @param reason why; null if the request bypassed the cache
     */
    void passed(
            Exchange exchange,
            CacheRequest cacheRequest,
            ResponseHead response,
            Storability.@Nullable Reason reason,
            String upstream,
            long sinceNanos) {
        int status = response.status();
        describe(exchange, cacheRequest, ResponseOutcome.PASS, upstream);
        record(cacheRequest, status < FIRST_SERVER_ERROR ? Outcome.ORIGIN : Outcome.ERROR);
        if (status >= FIRST_SERVER_ERROR) {
            notifyFailure(cacheRequest);
        }
        Storability.Reason known =
                reason == null ? reasonOf(exchange, cacheRequest, response) : reason;
        if (known != null) {
            Fields request = cacheRequest.head().fields();
            history.responded(
                    cacheRequest.key(),
                    OriginResponse.notStored(times(sinceNanos), upstream, known, request, response),
                    isTypical(cacheRequest, known));
        }
        if (isObserved(exchange, cacheRequest, status)) {
            notifyResponse(
                    exchange, cacheRequest, ResponseKind.PASSED, -1, 0, microsSince(sinceNanos));
        }
    }

    /**
     * Returns why a response could not be stored although nobody tried; null if it could, as if a
     * client asks for a part of a large file.
     */
    private Storability.@Nullable Reason reasonOf(
            Exchange exchange, CacheRequest cacheRequest, ResponseHead response) {
        RequestHead request = cacheRequest.head();
        RequestHead asGet =
                request.method().equals("HEAD")
                        ? new RequestHead(
                                "GET",
                                request.scheme(),
                                request.authority(),
                                request.target(),
                                request.fields())
                        : request;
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
            case METHOD, REQUEST_BODY, PARTIAL, ONE_REQUEST, REQUEST_NO_STORE -> false;
            case CACHE_OFF -> {
                Route route = cacheRequest.route();
                yield route == null || !route.isConditional();
            }
            default -> true;
        };
    }

    /** Reports that the origin sent no response. There may be a stale one to serve. */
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

    private void notifyFailure(CacheRequest cacheRequest) {
        if (cacheRequest.peer() == null && cacheRequest.head().method().equals("GET")) {
            cacheObserver.originFailed(cacheRequest.key());
        }
    }

    /**
     * Reports that the client gets an error.
     *
     * @param upstream the address that was tried last; empty for none
     */
    void failed(Exchange exchange, CacheRequest cacheRequest, String upstream) {
        exchange.describe(ResponseOutcome.LOCAL, cacheRequest.route(), upstream);
        if (cacheRequest.route() != null) {
            notifyFailure(cacheRequest);
            record(cacheRequest, Outcome.ERROR);
        }
    }

    /** Describes how a request is served. Another edge serves its client itself. */
    private static void describe(
            Exchange exchange,
            CacheRequest cacheRequest,
            ResponseOutcome outcome,
            String upstream) {
        ResponseOutcome known = cacheRequest.peer() == null ? outcome : ResponseOutcome.TO_PEER;
        exchange.describe(known, cacheRequest.route(), upstream);
    }

    private static boolean isObserved(Exchange exchange, CacheRequest cacheRequest, int status) {
        return status < FIRST_ERROR
                && cacheRequest.peer() == null
                && exchange.request().method().equals("GET");
    }

    private long microsSince(long nanos) {
        return Math.max(0, (clock.nanoTime() - nanos) / 1_000);
    }

    private void notifyResponse(
            Exchange exchange,
            CacheRequest cacheRequest,
            ResponseKind how,
            long bytes,
            long ttlSeconds,
            long waitedMicros) {
        cacheObserver.responseSent(
                exchange.visitor().address(),
                cacheRequest.key(),
                how,
                bytes,
                ttlSeconds,
                waitedMicros);
    }
}
