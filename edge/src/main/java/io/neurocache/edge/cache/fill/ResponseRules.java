package io.neurocache.edge.cache.fill;

import io.neurocache.edge.cache.fill.ResponsePlan.Freshen;
import io.neurocache.edge.cache.fill.ResponsePlan.Pass;
import io.neurocache.edge.cache.fill.ResponsePlan.ServeStale;
import io.neurocache.edge.cache.fill.ResponsePlan.Store;
import io.neurocache.edge.cache.fill.ResponsePlan.StoreSliced;
import io.neurocache.edge.cache.fill.ResponsePlan.StoreUpload;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.HttpDate;
import io.neurocache.edge.http.PeerResponseInfo;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.rules.ResponseTimes;
import io.neurocache.edge.http.rules.Sender;
import io.neurocache.edge.http.rules.SharingRules;
import io.neurocache.edge.http.rules.Slice;
import io.neurocache.edge.http.rules.StaleIfError;
import io.neurocache.edge.http.rules.Storability;
import io.neurocache.edge.http.rules.Storability.Reason;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.insight.CacheRefresher;
import org.jspecify.annotations.Nullable;

/**
 * Decides what a {@link Fill} should do with a response. {@link SharingRules} decides whether it
 * may be stored, and this class adds the rules for validation, slicing, uploaded objects and the
 * {@link OriginAllowance}.
 *
 * <p>The decision depends only on the arguments and has no side effects. The fill carries out the
 * resulting plan.
 */
final class ResponseRules {
    /** A file that was modified at most this long ago may still be growing. */
    private static final long GROWING_MILLIS = 2_000;

    private ResponseRules() {}

    /**
     * The status and headers of an upstream response, along with details of how it arrived.
     *
     * @param bodyLength the length of the body in bytes, or -1 if it is unknown
     * @param peer the information supplied by the edge that sent the response, or null if it came
     *     from an origin
     */
    record Received(
            ResponseHead head,
            long bodyLength,
            ResponseTimes times,
            @Nullable PeerResponseInfo peer) {
        /** Returns whether the response is a copy that a peer has stored. */
        boolean isCopy() {
            return peer != null && peer.asOfIndex() != PeerResponseInfo.NOW;
        }

        /** Returns whose request the origin has answered. */
        Sender sender(FillRequest request) {
            return isCopy() ? Sender.IRRELEVANT : request.sender();
        }
    }

    /**
     * The information about a fill that the rules need. It is computed on demand, because most
     * responses need little of it and some of it depends on the response. These methods must not
     * have side effects.
     */
    interface Facts {
        /** Returns whether the request carried the validators of a stored response. */
        boolean isConditional();

        /** Returns whether a stale response may replace an error with this status. */
        boolean mayServeStale(int status);

        /** Returns whether a body of this length, in bytes, is better fetched in slices. */
        boolean suitsSlices(Storability.Store response, long bodyLength);

        /**
         * Returns whether the client that started the fill has exceeded its allowance, so that only
         * the bytes it reads may be fetched.
         */
        boolean isOverAllowance();
    }

    /**
     * Returns the plan for a response. The rules are checked in order, and the first match wins.
     */
    static ResponsePlan decide(FillRequest request, Received received, Facts facts) {
        ResponseHead head = received.head();
        Slice slice = Slice.ofKey(request.key());
        if (slice != null && !slice.isIn(head)) {
            return never(Reason.PARTIAL, /* removesCopy= */ false);
        }
        PeerResponseInfo peer = received.peer();
        if (peer != null && peer.isUpload()) {
            return new StoreUpload(Storability.ofUpload(head, received.times()));
        }
        if (head.status() == 304 && facts.isConditional()) {
            return new Freshen();
        }
        if (facts.mayServeStale(head.status())) {
            // Only an error that a visitor's request has received shows that there is an outage.
            return request.isReplacement() && !received.isCopy()
                    ? never(Reason.STATUS, /* removesCopy= */ false)
                    : new ServeStale();
        }
        return storeOrPass(request, received, facts);
    }

    private static ResponsePlan storeOrPass(FillRequest request, Received received, Facts facts) {
        ResponseHead head = received.head();
        Route route = request.client().route();
        if (route != null && route.isForOneClient(head.fields())) {
            return never(Reason.VARY, request.own() != null && !StaleIfError.isServerTrouble(head));
        }
        SharingRules.Decision decision =
                SharingRules.decide(
                        received.sender(request),
                        request.headForStoring(),
                        head,
                        received.times(),
                        request.storePolicy());
        return switch (decision.storage()) {
            case Storability.DoNotStore(Reason reason) -> new Pass(reason, decision);
            case Storability.Store _
                    when !received.isCopy() && request.dependsOnUnkeyed(head.fields()) ->
                    withheld(Reason.FIRST_VISIT, decision, /* removesCopy= */ false);
            case Storability.Store storable
                    when !received.isCopy()
                            && !Slice.isKey(request.key())
                            && request.carriedTooMuch(storable.head().fields()) ->
                    // The old copy has to go, because its Vary header would make the next request
                    // the same.
                    withheld(Reason.ONE_REQUEST, decision, /* removesCopy= */ true);
            case Storability.Store storable ->
                    howToStore(request, received, storable, decision, facts);
        };
    }

    /** Returns the plan for a response that only shows that its URL is cacheable. */
    private static Pass withheld(
            Reason reason, SharingRules.Decision decision, boolean removesCopy) {
        return new Pass(
                reason,
                new SharingRules.Decision(
                        new Storability.DoNotStore(reason),
                        decision.terms(),
                        decision.fields(),
                        removesCopy));
    }

    private static Pass never(Reason reason, boolean removesCopy) {
        return new Pass(reason, SharingRules.Decision.never(reason, removesCopy));
    }

    private static ResponsePlan howToStore(
            FillRequest request,
            Received received,
            Storability.Store storable,
            SharingRules.Decision decision,
            Facts facts) {
        // Only the edge that contacts the origin decides to slice a response, so that all edges use
        // the same slice keys.
        boolean isSliced =
                received.peer() == null
                        && Slice.ofKey(request.key()) == null
                        && facts.suitsSlices(storable, received.bodyLength());
        if (request.isReadAhead() && mayBeGrowing(received)) {
            return never(Reason.PARTIAL, /* removesCopy= */ false);
        }
        if (request.isReadAhead()
                && !isSliced
                && received.bodyLength() > CacheRefresher.MAX_BODY_BYTES) {
            return never(Reason.NOT_READ, /* removesCopy= */ false);
        }
        // A peer receives the metadata of a sliced response regardless of the origin allowance,
        // because the peer then fetches only the slices that it needs.
        if (facts.isOverAllowance() && !(isSliced && request.isForPeer())) {
            return new Pass(Reason.OVER_ALLOWANCE, decision);
        }
        return isSliced ? new StoreSliced(storable, decision) : new Store(storable, decision);
    }

    /**
     * Returns whether the origin may still be writing the file. Some live encoders write a segment
     * in place before they list it, and a web server sends the part that exists as if it were
     * complete.
     */
    private static boolean mayBeGrowing(Received received) {
        Fields fields = received.head().fields();
        long now = received.times().wallMillis();
        long modified = HttpDate.parse(fields, "Last-Modified", now);
        long date = HttpDate.parse(fields, "Date", now);
        return !received.isCopy()
                && modified != HttpDate.INVALID
                && (date == HttpDate.INVALID ? now : date) - modified <= GROWING_MILLIS;
    }
}
