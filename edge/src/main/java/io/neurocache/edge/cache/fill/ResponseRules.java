package io.neurocache.edge.cache.fill;

import io.neurocache.edge.cache.fill.ResponsePlan.Freshen;
import io.neurocache.edge.cache.fill.ResponsePlan.Pass;
import io.neurocache.edge.cache.fill.ResponsePlan.ServeStale;
import io.neurocache.edge.cache.fill.ResponsePlan.Store;
import io.neurocache.edge.cache.fill.ResponsePlan.StoreSliced;
import io.neurocache.edge.cache.fill.ResponsePlan.StoreUpload;
import io.neurocache.edge.http.FieldKind;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.PeerResponseInfo;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.Tokens;
import io.neurocache.edge.http.rules.Audience;
import io.neurocache.edge.http.rules.ResponseTimes;
import io.neurocache.edge.http.rules.Slice;
import io.neurocache.edge.http.rules.Storability;
import io.neurocache.edge.http.rules.Storability.Reason;
import io.neurocache.edge.model.config.Route;
import org.jspecify.annotations.Nullable;

/**
 * Decides what a {@link Fill} should do with a response. {@link Storability} implements the HTTP
 * caching rules, and this class adds the rules for validation, slicing, uploaded objects,
 * credentials and the {@link OriginAllowance}.
 *
 * <p>The decision depends only on the arguments and has no side effects. The fill carries out the
 * resulting plan.
 */
final class ResponseRules {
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
            @Nullable PeerResponseInfo peer) {}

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

        /**
         * Returns whether the fill repeats a request without its credentials on behalf of a {@link
         * GuestCheck}.
         */
        boolean isGuestCheck();

        /**
         * Returns whether the response came straight from an origin that did not get the client's
         * address.
         */
        boolean isForStranger();

        /** Returns whether the client's referrer was removed to keep a refetched page shared. */
        boolean omitsReferer();
    }

    /**
     * Returns the plan for a response. The rules are checked in order, and the first match wins.
     */
    static ResponsePlan decide(FillRequest request, Received received, Facts facts) {
        ResponseHead head = received.head();
        Slice slice = Slice.ofKey(request.key());
        if (slice != null && !slice.isIn(head)) {
            return new Pass(Reason.PARTIAL);
        }
        PeerResponseInfo peer = received.peer();
        if (peer != null && peer.isUpload()) {
            return new StoreUpload(Storability.ofUpload(head, received.times()));
        }
        if (head.status() == 304 && facts.isConditional()) {
            return new Freshen();
        }
        if (facts.mayServeStale(head.status())) {
            return new ServeStale();
        }
        return storeOrPass(request, received, facts);
    }

    private static ResponsePlan storeOrPass(FillRequest request, Received received, Facts facts) {
        ResponseHead head = received.head();
        if (facts.isForStranger() && (head.status() != 200 || needsReferer(request, head))) {
            return new Pass(Reason.ADDRESS);
        }
        if (facts.omitsReferer() && mayDependOnReferer(head)) {
            return new Pass(Reason.ONE_REQUEST);
        }
        Route route = request.client().route();
        if (route != null && route.isForOneClient(head.fields())) {
            return new Pass(Reason.VARY);
        }
        return switch (Storability.decide(
                request.headForStoring(), head, received.times(), request.storePolicy())) {
            case Storability.Store storable -> howToStore(request, received, storable, facts);
            case Storability.DoNotStore(Reason reason) ->
                    reason == Reason.SET_COOKIE && facts.isGuestCheck()
                            ? forMembersOnly(request, received)
                            : new Pass(reason);
        };
    }

    /**
     * Returns whether a response varies by the Referer header, which the edge omits whenever it
     * hides the client's address from the origin.
     */
    private static boolean needsReferer(FillRequest request, ResponseHead response) {
        return request.hasUnkeyedReferer() && Tokens.has(response.fields(), "Vary", "Referer");
    }

    /**
     * Returns whether the origin might have responded differently if the request had included a
     * referrer. Status 429 does not count, because repeating the request would only add to the
     * load.
     */
    static boolean mayDependOnReferer(ResponseHead response) {
        int status = response.status();
        boolean isRefusal = status >= 300 && status < 500 && status != 429;
        return isRefusal || Tokens.has(response.fields(), "Vary", "Referer");
    }

    private static ResponsePlan howToStore(
            FillRequest request, Received received, Storability.Store storable, Facts facts) {
        if (mayDependOnAddress(request, received, storable) && !facts.isForStranger()) {
            return new Pass(Reason.ADDRESS);
        }
        // Only the edge that contacts the origin decides to slice a response, so that all edges use
        // the same slice keys.
        boolean isSliced =
                received.peer() == null
                        && Slice.ofKey(request.key()) == null
                        && facts.suitsSlices(storable, received.bodyLength());
        // A peer receives the metadata of a sliced response regardless of the origin allowance,
        // because the peer then fetches only the slices that it needs.
        if (facts.isOverAllowance() && !(isSliced && request.isForPeer())) {
            return new Pass(Reason.OVER_ALLOWANCE);
        }
        Audience audience = audienceOf(request, storable);
        return isSliced
                ? new StoreSliced(storable, audience)
                : new Store(storable, audience, received.head());
    }

    /**
     * Returns the plan for a guest check whose response sets a cookie. Many origins set a cookie
     * for every new visitor, so rejecting these responses would make the check fail every time. If
     * the response is otherwise cacheable, it is stored without the cookie. It is then served only
     * to clients that already have credentials, because new visitors still need a cookie from the
     * origin.
     */
    private static ResponsePlan forMembersOnly(FillRequest request, Received received) {
        ResponseHead head = received.head();
        ResponseHead plain =
                head.withFields(head.fields().toBuilder().remove("Set-Cookie").build());
        if (received.bodyLength() <= FetchCharge.IN_FLIGHT_BYTES
                && !hasSecret(plain.fields())
                && Storability.decide(
                                request.headForStoring(),
                                plain,
                                received.times(),
                                request.storePolicy())
                        instanceof Storability.Store storable) {
            Audience audience = audienceOf(request, storable);
            if (audience.kind() == Audience.Kind.COMPARED) {
                return new Store(storable, audience.withoutGuests(), plain);
            }
        }
        return new Pass(Reason.SET_COOKIE);
    }

    /**
     * Returns whether the response has a secret header, such as {@code X-CSRF-Token}, that would be
     * tied to the session started by the response's cookie.
     */
    private static boolean hasSecret(Fields fields) {
        String name =
                fields.findName(line ->
                        line.is(FieldKind.SECRET)
                                && !Tokens.lower(line.name()).startsWith("access-control-"));
        return name != null;
    }

    /**
     * Returns whether the edge must check that the origin also serves this response to an unknown
     * address. A peer's stored copy has already passed that check, and so has the object to which a
     * slice belongs.
     */
    private static boolean mayDependOnAddress(
            FillRequest request, Received received, Storability.Store storable) {
        PeerResponseInfo peer = received.peer();
        return request.storePolicy()
                        .needsAddressCheck(storable.head().fields(), storable.freshness())
                && (peer == null || peer.asOfIndex() == PeerResponseInfo.NOW)
                && !Slice.isKey(request.key());
    }

    private static Audience audienceOf(FillRequest request, Storability.Store storable) {
        return Audience.of(storable.head(), storable.freshness(), request.storePolicy());
    }
}
