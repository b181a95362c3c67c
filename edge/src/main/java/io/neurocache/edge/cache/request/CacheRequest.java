package io.neurocache.edge.cache.request;

import io.neurocache.edge.cache.fill.FillRequest;
import io.neurocache.edge.cache.fill.FillSource;
import io.neurocache.edge.cache.fill.Outlook;
import io.neurocache.edge.cache.upstream.ClientRequest;
import io.neurocache.edge.cache.upstream.FetchPath.Hop;
import io.neurocache.edge.client.OwnRequest;
import io.neurocache.edge.http.AcceptEncoding;
import io.neurocache.edge.http.Credentials;
import io.neurocache.edge.http.FieldKind;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.KeyedFields;
import io.neurocache.edge.http.PeerRequestInfo;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.Tokens;
import io.neurocache.edge.http.UpstreamFields;
import io.neurocache.edge.http.UrlPath;
import io.neurocache.edge.http.rules.CacheControl;
import io.neurocache.edge.http.rules.CacheKey;
import io.neurocache.edge.http.rules.Label;
import io.neurocache.edge.http.rules.ResponseTimes;
import io.neurocache.edge.http.rules.Sender;
import io.neurocache.edge.http.rules.SharingRules;
import io.neurocache.edge.http.rules.SharingTerms;
import io.neurocache.edge.http.rules.Slice;
import io.neurocache.edge.http.rules.StaleIfError;
import io.neurocache.edge.http.rules.StorePolicy;
import io.neurocache.edge.http.rules.Witness;
import io.neurocache.edge.model.config.FieldChanges;
import io.neurocache.edge.model.config.OriginGroup;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.config.StaticSite;
import io.neurocache.edge.model.config.UrlMap;
import io.neurocache.edge.model.environment.SteadyClock;
import io.neurocache.edge.model.exchange.Purpose;
import io.neurocache.edge.model.exchange.Visitor;
import io.neurocache.edge.store.StoredHead;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP request together with its cache key and matching route. It translates the route's
 * settings into the parameters that the caching rules need. Instances are immutable.
 *
 * @param head the request, without the headers that the route sets or removes. For a cacheable GET
 *     or HEAD request, any cookies that the route filters out are removed as well.
 * @param key the {@linkplain CacheKey cache key}, in which each char represents one byte
 * @param target the path and query to send to the origin if the request is forwarded rather than
 *     shared
 * @param route the matching route, or null if there is none
 * @param fillsAtArrival the number of fills (shared upstream fetches) that had been started when
 *     the request arrived. The count is used to recognize fills that started later.
 * @param peer information about the node that sent the request, or null if it came from a client
 * @param own describes the node's own request, or is null if this is a visitor's request
 */
public record CacheRequest(
        RequestHead head,
        String key,
        String target,
        @Nullable Route route,
        long fillsAtArrival,
        @Nullable PeerRequestInfo peer,
        @Nullable OwnRequest own) {
    private static final FieldChanges PASSWORD =
            new FieldChanges(List.of("Authorization"), Fields.EMPTY);

    /** The path prefix for objects that are addressed by key rather than by URL. */
    public static final String CACHE_PATH = "/cache/";

    /**
     * Creates a request for a URL on one of the sites that this node serves.
     *
     * @param scheme the scheme that the client used
     * @param path the parsed request path, which is matched against the routes
     * @param peer information about the node that sent the request, or null if it came from a
     *     client
     */
    public static CacheRequest ofPage(
            Routes routes,
            RequestHead request,
            @Nullable InetAddress client,
            String scheme,
            UrlPath path,
            long fillsAtArrival,
            @Nullable PeerRequestInfo peer) {
        String authority = request.authority();
        Route route = routes.match(authority, path, request, client);
        String target = route == null ? request.target() : route.unsigned(request.target());
        return new CacheRequest(
                shared(request, scheme, route),
                route == null
                        ? CacheKey.ofPage(scheme, authority, target)
                        : route.pageKey(scheme, authority, target),
                target,
                route,
                fillsAtArrival,
                peer,
                null);
    }

    /** Creates a synthetic GET request for an absolute URL, with the given headers. */
    public static CacheRequest ofUrl(Routes routes, String url, Fields fields) {
        String scheme = CacheKey.scheme(url);
        var head =
                new RequestHead(
                        "GET", scheme, CacheKey.authority(url), CacheKey.target(url), fields);
        return ofPage(routes, head, null, scheme, UrlPath.of(head.target()), 0, null);
    }

    /**
     * Creates a request for an object under {@code /cache/}. Such objects do not belong to a site,
     * so the {@code Host} header affects neither the choice of route nor the request to the origin.
     */
    public static CacheRequest ofKey(
            Routes routes,
            RequestHead request,
            @Nullable InetAddress client,
            String name,
            long fillsAtArrival) {
        Route route = routes.match("", UrlPath.of("/" + name), request, client);
        String key = route == null ? name : route.unsigned(name);
        return new CacheRequest(
                shared(request, request.scheme(), route),
                route == null ? key : route.variantOf(key),
                "/" + key,
                route,
                fillsAtArrival,
                PeerRequestInfo.of(request.fields()),
                null);
    }

    private static RequestHead shared(RequestHead request, String scheme, @Nullable Route route) {
        RequestHead changed =
                changed(request, route, route == null ? FieldChanges.NONE : route.requestFields());
        if (route == null || !route.isCached() || !request.isRead()) {
            return changed;
        }
        Fields kept = withoutUnneeded(route.filterCookies(changed.fields()), route);
        if (route.readsOnlyDestination()) {
            kept = withoutUsualDestination(kept, request.target());
        }
        if (kept.contains(KeyedFields.ORIGIN) && !needsCors(request, scheme, route)) {
            return changed.withFields(KeyedFields.withUnkeyedOrigin(kept));
        }
        return kept.equals(changed.fields()) ? changed : changed.withFields(kept);
    }

    /** Removes the headers that would cost hits although the origin has no use for them. */
    private static Fields withoutUnneeded(Fields fields, Route route) {
        if (fields.findName(line -> line.is(FieldKind.KEYED) || line.is(FieldKind.SELECTOR))
                == null) {
            return fields;
        }
        boolean hasFileOrigin = route.hasFileOrigin();
        return fields.without(line ->
                (UpstreamFields.namesAndroidApp(line)
                                || (hasFileOrigin
                                        && line.is(FieldKind.KEYED)
                                        && !line.isNamed(KeyedFields.ORIGIN)))
                        && !Tokens.isAmong(line.name(), route.selectingHeaders()));
    }

    /**
     * Removes the headers that ask for a page if the path looks like a page anyway. Otherwise, each
     * kind of browser would need its own copy of a page that stands in for a missing file. Requests
     * for other files are far more common, and are left alone to save copying their headers.
     */
    private static Fields withoutUsualDestination(Fields fields, String target) {
        return StaticSite.mayBePage(target) && StaticSite.wantsPage(fields, target)
                ? fields.without(
                        line -> Tokens.isAmong(line.name(), StaticSite.DESTINATION_HEADERS))
                : fields;
    }

    /** Returns whether a request with an Origin header depends on the origin's CORS headers. */
    private static boolean needsCors(RequestHead request, String scheme, Route route) {
        return KeyedFields.isCrossOrigin(request, scheme)
                && !route.responseFields(200).added().contains(KeyedFields.ALLOW_ORIGIN);
    }

    /**
     * Returns a copy of this request with the client's original headers, for use when the response
     * will not be shared.
     */
    public CacheRequest unshared(RequestHead sent) {
        CacheRequest original = with(changed(sent, route, FieldChanges.NONE));
        // A peer may store the response even though this node does not.
        return peer == null ? original : original.trustingKeyHeaders();
    }

    /**
     * Returns the visitor's request with the cookies and the parts of its URL that the cache
     * ignores, or null if it has none. The result's key is the URL that the visitor has requested.
     *
     * @param sent the request from which this one was created
     */
    public @Nullable ClientRequest unfiltered(RequestHead sent, Visitor visitor) {
        if (route == null || own != null) {
            return null;
        }
        List<String> cookies = Tokens.cookies(route.requestFields().without(sent.fields()));
        cookies.removeIf(String::isEmpty);
        boolean hasLostCookies = cookies.size() > Tokens.cookies(head.fields()).size();
        if (!hasLostCookies && !hasOtherUrl()) {
            return null;
        }
        return new ClientRequest(
                hasLostCookies ? head.with("Cookie", String.join("; ", cookies)) : head,
                hasOtherUrl()
                        ? CacheKey.ofPage(CacheKey.scheme(key), head.authority(), target)
                        : key,
                target,
                route,
                visitor);
    }

    /** Returns the names of the headers that the route has made part of the cache key. */
    public List<String> keyHeaders() {
        return route == null ? List.of() : route.storePolicy().keyFields().names();
    }

    /**
     * Returns a copy of this request that trusts the proxy headers listed in {@link #keyHeaders},
     * such as CF-IPCountry. Call this method only if the request comes from a trusted proxy or a
     * peer.
     */
    @SuppressWarnings("ReferenceEquality") // Equal headers can differ in whether they are trusted.
    public CacheRequest trustingKeyHeaders() {
        Fields trusted = UpstreamFields.trusting(head.fields(), keyHeaders());
        return trusted == head.fields() ? this : with(head.withFields(trusted));
    }

    /** Returns a copy of this request with another head, but the same key and route. */
    public CacheRequest with(RequestHead other) {
        return new CacheRequest(other, key, target, route, fillsAtArrival, peer, own);
    }

    private static RequestHead changed(
            RequestHead request, @Nullable Route route, FieldChanges changes) {
        if (route == null) {
            return request;
        }
        Fields kept = changes.without(request.fields());
        if (kept.count() < request.fields().count()
                && kept.contains(PeerRequestInfo.NAME)
                && CacheControl.ofRequest(request.fields()).onlyIfCached()) {
            // A route that changes Cache-Control must not turn a peer's lookup into a fetch.
            kept = kept.toBuilder().set("Cache-Control", "only-if-cached").build();
        }
        if (!route.access().users().isEmpty()) {
            // Remove the password, which is meant for this node. All authenticated users share the
            // same cached responses.
            kept = PASSWORD.without(kept);
        }
        return kept.equals(request.fields()) ? request : request.withFields(kept);
    }

    /**
     * Returns whether the route sends the origin a client-specific value that is not part of the
     * cache key.
     */
    public boolean isPersonal(RequestHead sent, Visitor visitor) {
        return route != null
                && peer == null
                && !route.personalVariables().isEmpty()
                && visitor.values(sent).hasAny(route.personalVariables());
    }

    /**
     * Returns whether this is a GET or HEAD request from a peer that matched the request to the
     * same route as this node.
     */
    public boolean isFromEqualPeer() {
        return peer != null && hasRouteOf(peer) && head.isRead();
    }

    private boolean hasRouteOf(PeerRequestInfo peer) {
        return peer.routeHash() == (route == null ? 0 : route.identity());
    }

    /** Returns the {@linkplain Route#identity identity} of the route, or 0 if there is no route. */
    public long routeIdentity() {
        return route == null ? 0 : route.identity();
    }

    /**
     * Returns the request to process on behalf of a peer. If the peer matched a different route,
     * the returned request has no route. This can happen briefly while a configuration change
     * propagates through the cluster.
     */
    public CacheRequest forPeer(PeerRequestInfo peer) {
        return hasRouteOf(peer) ? as(head, OwnRequest.ofPeer(head.fields())) : withoutRoute();
    }

    /**
     * Returns a copy of this request without a route, so that only an uploaded object can satisfy
     * it.
     */
    public CacheRequest withoutRoute() {
        return new CacheRequest(head, key, target, null, fillsAtArrival, peer, own);
    }

    /** Returns the request for a slice of the response, without preconditions or ranges. */
    public CacheRequest ofSlice(Slice slice) {
        RequestHead whole = head.withFields(UpstreamFields.forSharedResponse(head.fields()));
        return new CacheRequest(whole, slice.key(key), target, route, fillsAtArrival, peer, own);
    }

    /**
     * Returns whether the request has credentials that count. A bucket or directory never sees
     * them, so they do not count there.
     */
    public boolean isSignedIn() {
        return Credentials.find(head.fields()) != null
                && Credentials.find(unkeyedFields()) != null
                && !hasFileOrigin();
    }

    /** Returns the kind of visitor who sent this request. */
    public Sender sender() {
        return isSignedIn() ? Sender.SIGNED_IN : Sender.ANONYMOUS;
    }

    /**
     * Applies the sharing rules to the response that this request got when it was forwarded. The
     * answer to a HEAD or range request is judged like the whole response.
     */
    public SharingRules.Decision judge(ResponseHead response, SteadyClock clock) {
        boolean isPart = response.status() == 206 && head.fields().contains("Range");
        long now = clock.millis();
        return SharingRules.decide(
                sender(),
                head.method().equals("HEAD") ? head.withMethod("GET") : head,
                isPart ? new ResponseHead(200, response.fields()) : response,
                new ResponseTimes(now, now, clock.wallMillis()),
                storePolicy());
    }

    public boolean hasFileOrigin() {
        return route != null && route.hasFileOrigin();
    }

    /**
     * Returns whether a stored response whose key and variant match this request may be served to
     * it.
     */
    public boolean mayGet(StoredHead stored) {
        SharingTerms terms = stored.terms();
        if (hasFileOrigin() || stored.isUpload()) {
            return true;
        }
        Fields fields = head.fields();
        return !needsBetterProof(stored)
                && (terms.includesSignedIn() || !isSignedIn())
                && (!Outlook.mayNotFit(terms, fields)
                        || Outlook.of(terms, head, stored.fields()).fits(fields));
    }

    /** Returns whether only more distant visitors than this one have confirmed a response. */
    public boolean needsBetterProof(StoredHead stored) {
        return stored.terms().isForeign()
                && Witness.of(head.fields(), key, stored.fields())
                        .isCloserThan(Label.in(stored.fields()).witness());
    }

    /**
     * Returns the node's own request for the variant that this request selects. The request must
     * have a route.
     */
    public CacheRequest asOwn(OwnRequest request) {
        return as(request.replacing(head, Objects.requireNonNull(route)), request);
    }

    /** Returns the node's own request for a response that is stored for this request. */
    public CacheRequest asOwn(Purpose purpose, StoredHead stored) {
        return asOwn(Outlook.of(stored.terms(), head, stored.fields()).request(purpose));
    }

    /** Marks a request that the node has made up as a prefetch. */
    public CacheRequest asPrefetch(Purpose purpose) {
        return as(head, new OwnRequest(purpose, List.of()));
    }

    private CacheRequest as(RequestHead other, @Nullable OwnRequest request) {
        return new CacheRequest(other, key, target, route, fillsAtArrival, peer, request);
    }

    /**
     * Returns the request with which to fetch the slices of a stored response. They are shared like
     * the response itself, so a visitor may fetch them only if that visitor could have stored the
     * response.
     */
    public CacheRequest forSlicesOf(StoredHead stored) {
        boolean isAllowed = stored.terms().allowStoringFrom(sender()) && !hasFileOrigin();
        return route == null || isAllowed || isOnlyIfCached() ? this : asOwn(Purpose.SLICE, stored);
    }

    /**
     * Returns the request with which to pass the rest of a sliced response through. It is the
     * visitor's, unless the origin is a bucket or a directory.
     */
    public CacheRequest forRemainderOf(StoredHead stored) {
        return (hasFileOrigin() ? forSlicesOf(stored) : this).inCodingOf(stored.fields());
    }

    /**
     * Returns a copy of this request that rules out content codings if the given response is not
     * encoded. Otherwise, an origin that omits {@code Vary} could switch to gzip.
     */
    public CacheRequest inCodingOf(Fields response) {
        return response.contains("Content-Encoding")
                ? this
                : with(head.with(AcceptEncoding.NAME, AcceptEncoding.UNENCODED));
    }

    /** Returns whether a visitor waits for the response, either at this node or at a peer. */
    public boolean isForVisitor() {
        return purpose() == Purpose.VISITOR || purpose() == Purpose.REPLACEMENT;
    }

    /** Returns why the request would be sent to the origin. */
    public Purpose purpose() {
        return own == null ? Purpose.VISITOR : own.purpose();
    }

    /**
     * Returns the mapping that rewrites URLs in headers for this client, or null if they are not
     * rewritten.
     */
    public @Nullable UrlMap urls() {
        return UrlMap.of(route, key, head.authority());
    }

    /** Returns whether the URL that the client requested differs from the URL in the cache key. */
    public boolean differsFromKey() {
        return peer == null && hasOtherUrl();
    }

    private boolean hasOtherUrl() {
        int host = CacheKey.schemeLength(key) + "//".length();
        return CacheKey.isPage(key)
                && !(key.startsWith(head.authority(), host)
                        && key.startsWith(target, host + head.authority().length()));
    }

    /**
     * Returns the headers of a shared response, with their URLs rewritten for this client if
     * necessary.
     */
    public Fields toVisitor(int status, Fields shared) {
        UrlMap urls = differsFromKey() ? urls() : null;
        return urls == null ? shared : urls.toVisitor(status, shared, key, target);
    }

    /**
     * Returns whether this is a client's request for a page on a route with {@code observe: on}.
     */
    public boolean isObserved() {
        return route != null && route.isObserved() && peer == null && CacheKey.isPage(key);
    }

    public OriginGroup group() {
        return Objects.requireNonNull(route, "no route").originGroup();
    }

    /** Returns the information needed to build the upstream request. */
    public ClientRequest client(Visitor visitor) {
        return new ClientRequest(head, key, target, route, visitor);
    }

    /**
     * Returns the fetch that would satisfy this request.
     *
     * @param isUnsettled tests whether peers may still hold an outdated copy of a key
     */
    public FillRequest toFetch(Visitor visitor, Predicate<String> isUnsettled) {
        return new FillRequest(
                client(visitor),
                own,
                route == null ? null : group(),
                routeIdentity(),
                isUnsettled.test(key) ? Hop.ORIGIN : firstHop(),
                storePolicy(),
                staleIfError(),
                fillTimeout(),
                new FillSource.Usual(),
                /* unfiltered= */ null,
                peer != null && FillRequest.isFilteredByPeer(head.fields()));
    }

    /**
     * Returns the first hop that a fetch may use. A request from a peer skips the hops that it has
     * already taken.
     */
    private Hop firstHop() {
        return peer == null ? Hop.OWNER : peer.isForShield() ? Hop.PREVIOUS_OWNER : Hop.SHIELD;
    }

    /**
     * Returns the total time to wait for response headers from any upstream. It is long enough to
     * try one unreachable address and one unresponsive address before reaching a working server.
     */
    private Duration fillTimeout() {
        if (route == null) {
            return RouteKey.RESPONSE_TIMEOUT.defaultValue();
        }
        Duration once =
                route.get(RouteKey.CONNECT_TIMEOUT).plus(route.get(RouteKey.RESPONSE_TIMEOUT));
        return once.plus(once);
    }

    /**
     * Returns the policy that determines which responses may be stored and how long they stay
     * fresh.
     */
    public StorePolicy storePolicy() {
        return route == null ? StorePolicy.DEFAULT : route.storePolicy(key);
    }

    /** Returns the request headers, excluding any that the route has made part of the cache key. */
    Fields unkeyedFields() {
        return route == null
                ? head.fields()
                : route.storePolicy().keyFields().removeFrom(head.fields());
    }

    public StaleIfError staleIfError() {
        return route == null ? StaleIfError.NONE : route.staleIfError();
    }

    public boolean isOnlyIfCached() {
        return CacheControl.ofRequest(head.fields()).onlyIfCached();
    }

    /** Returns whether a peer sent this request to refresh its own copy. */
    public boolean isRefresh(Visitor visitor) {
        return peer != null && visitor.isPrefetching(head);
    }

    /**
     * Returns whether a peer sent this request to copy an object that no visitor has asked it for.
     */
    public boolean isCopyingAhead() {
        return peer != null && purpose().isPrefetch() && isOnlyIfCached();
    }
}
