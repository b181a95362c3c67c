package io.neurocache.edge.cache.upstream;

import io.neurocache.edge.client.OwnRequest;
import io.neurocache.edge.http.Field;
import io.neurocache.edge.http.FieldKind;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.KeyedFields;
import io.neurocache.edge.http.PeerRequestInfo;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.SessionCookie;
import io.neurocache.edge.http.Signatures;
import io.neurocache.edge.http.Tokens;
import io.neurocache.edge.http.UpstreamFields;
import io.neurocache.edge.http.UpstreamFields.Trust;
import io.neurocache.edge.http.address.OriginAddress;
import io.neurocache.edge.http.rules.CacheKey;
import io.neurocache.edge.http.rules.CompressionRules;
import io.neurocache.edge.http.rules.Slice;
import io.neurocache.edge.model.config.RequestValues;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.config.UrlChange;
import io.neurocache.edge.model.exchange.Visitor;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Builds the requests that are sent to origins and peers. This class is thread-safe.
 *
 * <p>The node sets the headers that describe the client, as listed in
 * docs/reference/origin-requests.md. Objects under {@code /cache/} do not belong to a site, so
 * their requests use the origin's own host name in {@code Host}. Connection-specific headers are
 * added later, when the request is sent.
 */
public final class UpstreamRequestBuilder {
    private static final String RANGE = "Range";

    /**
     * The header used for loop detection. {@code Via} is avoided because it makes nginx and other
     * servers disable compression.
     */
    private static final String LOOP = "CDN-Loop";

    private static final int MAX_PROXIED_ORIGINS = 10_000;

    private final Supplier<String> pseudonym;

    /**
     * The latest visitor who reached each origin through a trusted proxy, as a stranger. It shows
     * which address headers the origin expects. Only the latest one counts, so that a header that
     * one client slips past the proxy has no lasting effect.
     */
    private final Map<List<OriginAddress>, Visitor> lastProxied = new ConcurrentHashMap<>();

    /**
     * Creates a builder.
     *
     * @param pseudonym supplies the name that identifies this cluster in the {@code CDN-Loop}
     *     header
     */
    public UpstreamRequestBuilder(Supplier<String> pseudonym) {
        this.pseudonym = pseudonym;
    }

    /** Returns whether a request has passed through this cluster before (RFC 8586). */
    public boolean hasLooped(RequestHead request) {
        return request.fields().contains(LOOP)
                && request.fields().all(LOOP).stream()
                        .anyMatch(line -> line.contains(pseudonym.get()));
    }

    /**
     * Builds a request for the whole object, so that the response can be shared. For a URL key, the
     * host, path and query are taken from the key, so that parts of the URL outside the key cannot
     * influence the response.
     */
    public RequestHead shared(ClientRequest client) {
        Fields shared = UpstreamFields.forSharedResponse(client.head().fields());
        Fields kept =
                asInHttp3(UpstreamFields.forPassThrough(shared, changed(client), Trust.CLIENT));
        String key = client.key();
        RequestHead ofKey =
                CacheKey.isPage(key)
                        ? ofPage(key, Fields.EMPTY)
                        : new RequestHead("GET", "", "", client.target(), Fields.EMPTY);
        Visitor visitor = shownVisitor(client);
        return toOrigin(client, visitor, new RequestValues(ofKey, visitor, Map.of()), kept);
    }

    /** Returns the visitor whose addresses the origin receives. */
    private Visitor shownVisitor(ClientRequest client) {
        Visitor visitor = client.visitor();
        if (visitor.isProxied()) {
            if (lastProxied.size() > MAX_PROXIED_ORIGINS) {
                lastProxied.clear();
            }
            lastProxied.put(originsOf(client), visitor.asStranger());
        }
        return visitor.isEdge() ? withProxies(client).asStranger() : visitor;
    }

    /** Returns the visitor, and adds what is known about the proxies if it is the node itself. */
    private Visitor withProxies(ClientRequest client) {
        Visitor visitor = client.visitor();
        return visitor.isEdge()
                ? visitor.withProxiesOf(lastProxied.getOrDefault(originsOf(client), visitor))
                : visitor;
    }

    private static List<OriginAddress> originsOf(ClientRequest client) {
        Route route = client.route();
        return route == null ? List.of() : route.origins();
    }

    /**
     * Normalizes headers to the form in which a peer receives them over HTTP/3, with lowercase
     * names and a single cookie header at the end. The origin then sees the same request regardless
     * of which node sends it.
     */
    private static Fields asInHttp3(Fields fields) {
        Fields.Builder lower = Fields.builder(fields.count());
        for (int i = 0; i < fields.count(); i++) {
            Field line = fields.line(i);
            lower.add(
                    line.is(FieldKind.LOWER_CASE)
                            ? line
                            : new Field(Tokens.lower(line.name()), line.value()));
        }
        List<String> cookies = fields.all("cookie");
        return (cookies.isEmpty() ? lower : lower.set("cookie", String.join("; ", cookies)))
                .build();
    }

    /**
     * Builds the peer version of an origin request, using the site and path under which peers look
     * up the object. The cluster's name is left out of {@code CDN-Loop}, because the node that
     * contacts the origin adds that name.
     *
     * @param toOrigin the result of {@link #shared}
     */
    public RequestHead toPeers(ClientRequest client, RequestHead toOrigin) {
        RequestHead request = client.head();
        Route route = client.route();

        Fields.Builder fields =
                toOrigin.fields().without(line -> line.is(FieldKind.ADDRESS)).toBuilder()
                        .remove(LOOP);
        request.fields().all(LOOP).forEach(line -> fields.add(LOOP, line));
        if (route != null) {
            // Undo the route's additions to the request headers, because the peer will make the
            // same additions again.
            route.requestFields()
                    .added()
                    .forEach((name, _) -> {
                        if (!route.requestFields().names().contains(name)) {
                            String own = UpstreamFields.sharedValue(request.fields(), name);
                            fields.remove(name)
                                    .addAll(own == null ? Fields.EMPTY : Fields.of(name, own));
                        }
                    });
        }
        Visitor visitor = withProxies(client);
        fields.addAll(visitor.checkedAddressFields());
        fields.set(PeerRequestInfo.NAME, visitor.toPeer());
        if (KeyedFields.names(request.fields()).contains(KeyedFields.ORIGIN)) {
            fields.add(PeerRequestInfo.NAME, KeyedFields.PEER_MEMBER);
        }
        if (OwnRequest.isForCrawler(request.fields())) {
            fields.add(PeerRequestInfo.NAME, OwnRequest.CRAWLER);
        }
        String key = client.key();
        Slice slice = Slice.ofKey(key);
        if (slice != null) {
            fields.add(PeerRequestInfo.NAME, slice.toPeer());
        }
        return CacheKey.isPage(key)
                ? ofPage(key, fields.build())
                : new RequestHead(
                        "GET",
                        request.scheme(),
                        request.authority(),
                        request.target(),
                        fields.build());
    }

    /**
     * Builds a request that bypasses the cache and keeps the client's preconditions and ranges.
     *
     * @param identity the headers that were copied from the {@code forward-auth} response
     */
    public RequestHead forwarded(ClientRequest client, Trust trust, Fields identity) {
        RequestHead request = client.head();
        Fields fields = UpstreamFields.forPassThrough(request.fields(), changed(client), trust);
        fields = CompressionRules.toOrigin(fields);
        boolean isSigned = Signatures.isSigned(request);
        if (!isSigned && fields.contains("Expect")) {
            fields = fields.toBuilder().remove("Expect").build();
        }
        RequestHead sent =
                new RequestHead(
                        request.method(),
                        request.scheme(),
                        isSigned ? hostAsSent(request) : request.authority(),
                        client.target(),
                        request.fields());
        Visitor visitor = shownVisitor(client);
        RequestHead head = toOrigin(client, visitor, visitor.values(sent), fields);
        return identity.count() == 0
                ? head
                : head.withFields(head.fields().toBuilder().setAll(identity).build());
    }

    private static RequestHead ofPage(String key, Fields fields) {
        return new RequestHead(
                "GET", CacheKey.scheme(key), CacheKey.authority(key), CacheKey.target(key), fields);
    }

    /**
     * Returns the {@code Host} header as the client sent it. If the host name has a trailing dot,
     * the normalized authority is used instead, because the origin could treat the name with the
     * dot as a different site.
     */
    private static String hostAsSent(RequestHead request) {
        String host = request.fields().first("Host");
        return host == null || host.endsWith(".") || host.contains(".:")
                ? request.authority()
                : host;
    }

    /**
     * Returns the names of the headers that the route sets or removes. Client headers with
     * look-alike names must be removed as well.
     */
    private static List<String> changed(ClientRequest client) {
        Route route = client.route();
        return route == null ? List.of() : route.requestFields().names();
    }

    private RequestHead toOrigin(
            ClientRequest client, Visitor visitor, RequestValues values, Fields kept) {
        String site = values.request().authority();
        String target = values.request().target();
        String passed = kept.combined(LOOP);

        Fields.Builder fields =
                SessionCookie.removeFrom(kept).toBuilder()
                        .remove("Host")
                        .remove(SessionCookie.KEY_FIELD)
                        .remove(PeerRequestInfo.NAME)
                        .set(LOOP, (passed == null ? "" : passed + ", ") + pseudonym.get())
                        .add("X-Forwarded-For", visitor.forwardedFor())
                        .addAll(visitor.checkedAddressFields());
        Route route = client.route();
        UrlChange rewrite = route == null ? null : route.rewrite();
        String scheme = client.visitor().scheme();
        String authority = "";
        if (CacheKey.isPage(client.key())) {
            scheme = CacheKey.scheme(client.key());
            fields.add("X-Forwarded-Proto", scheme);
            if (!site.isEmpty()) {
                fields.add("X-Forwarded-Host", site);
            }
            authority = route == null || route.preserveHost() ? site : "";
        }
        return new RequestHead(
                values.request().method(),
                scheme,
                authority,
                rewrite == null ? target : Objects.requireNonNull(rewrite.apply(target)),
                route == null
                        ? fields.build()
                        : route.requestFields().expand(values).applyToRequest(fields.build()));
    }

    /**
     * Builds the request for one peer.
     *
     * @param toPeers the result of {@link #toPeers}
     * @param mayFetch whether the peer may fetch the object, rather than only checking its cache
     */
    static RequestHead toPeer(RequestHead toPeers, PeerRequestInfo info, boolean mayFetch) {
        Fields.Builder fields = toPeers.fields().toBuilder();
        fields.add(PeerRequestInfo.NAME, info.fieldValue());
        if (!mayFetch) {
            fields.set("Cache-Control", "only-if-cached");
        }
        return toPeers.withFields(fields.build());
    }

    /**
     * Copies the {@code Range} header from {@code other} to {@code whole}. If there is no such
     * header, the request is returned unchanged.
     */
    static RequestHead withRange(RequestHead whole, Fields other) {
        String range = other.first(RANGE);
        return range == null ? whole : whole.with(RANGE, range);
    }
}
