package io.neurocache.edge.cache.upstream;

import io.neurocache.edge.http.Field;
import io.neurocache.edge.http.FieldKind;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.PeerRequestInfo;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.SessionCookie;
import io.neurocache.edge.http.Signatures;
import io.neurocache.edge.http.Tokens;
import io.neurocache.edge.http.UpstreamFields;
import io.neurocache.edge.http.UpstreamFields.Sender;
import io.neurocache.edge.http.rules.CacheKey;
import io.neurocache.edge.http.rules.CompressionRules;
import io.neurocache.edge.http.rules.Slice;
import io.neurocache.edge.model.config.RequestValues;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.config.UrlChange;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Writes the requests that upstreams see. Immutable.
 *
 * <p>What they say about the client is set by the edge; docs/reference/http.md has the table. For
 * an object under /cache/ the origin gets its own name as Host, because such an object belongs to
 * no site. The connection's own fields are added where the request is sent.
 */
public final class UpstreamRequestBuilder {
    private static final String RANGE = "Range";

    /** Not Via, for which nginx and other servers stop compressing. */
    private static final String LOOP = "CDN-Loop";

    private final Supplier<String> pseudonym;

    /**
     * Creates a builder.
     *
     * @param pseudonym returns the name of the cluster in CDN-Loop, by which it detects loops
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
     * Builds a request for the whole object, whose response may be shared. Host, path and query of
     * a page come from its key, so that nothing else of the URL can change the response.
     */
    public RequestHead shared(ClientRequest client) {
        Fields shared = UpstreamFields.forSharedResponse(client.head().fields());
        Fields kept =
                asInHttp3(UpstreamFields.forPassThrough(shared, changed(client), Sender.CLIENT));
        String key = client.key();
        RequestHead ofKey =
                CacheKey.isPage(key)
                        ? ofPage(key, Fields.EMPTY)
                        : new RequestHead("GET", "", "", client.target(), Fields.EMPTY);
        return toOrigin(client, new RequestValues(ofKey, client.visitor(), Map.of()), kept);
    }

    /**
     * Returns fields as they are after a peer has received them, so that the origin cannot see who
     * fetches: with names in lower case, and the cookies in one line at the end.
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
     * Builds the same request for peers, with the site and path under which they find the object.
     * The edge that calls the origin adds the cluster to CDN-Loop, so that it is there once.
     *
     * @param toOrigin the result of {@link #shared}
     */
    public RequestHead toPeers(ClientRequest client, RequestHead toOrigin) {
        RequestHead request = client.head();
        Route route = client.route();

        Fields.Builder fields = toOrigin.fields().toBuilder().remove(LOOP);
        request.fields().all(LOOP).forEach(line -> fields.add(LOOP, line));
        if (route != null) {
            // The peer adds to these fields itself.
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
        fields.set(PeerRequestInfo.NAME, client.visitor().toPeer());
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
     * Builds a request that bypasses the cache, including preconditions and ranges.
     *
     * @param identity the fields that forward-auth has copied
     */
    public RequestHead forwarded(ClientRequest client, Sender sender, Fields identity) {
        RequestHead request = client.head();
        Fields fields = UpstreamFields.forPassThrough(request.fields(), changed(client), sender);
        String required = fields.combined("If-Match");
        if (required != null && !CompressionRules.ofOrigin(required).equals(required)) {
            fields =
                    fields.toBuilder().set("If-Match", CompressionRules.ofOrigin(required)).build();
        }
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
        RequestHead head = toOrigin(client, client.visitor().values(sent), fields);
        return identity.count() == 0
                ? head
                : head.withFields(head.fields().toBuilder().setAll(identity).build());
    }

    private static RequestHead ofPage(String key, Fields fields) {
        return new RequestHead(
                "GET", CacheKey.scheme(key), CacheKey.authority(key), CacheKey.target(key), fields);
    }

    /** With a dot at its end, the origin could take the host for that of another site. */
    private static String hostAsSent(RequestHead request) {
        String host = request.fields().first("Host");
        return host == null || host.endsWith(".") || host.contains(".:")
                ? request.authority()
                : host;
    }

    /** Returns the fields that the route sets or removes. No client may send their look-alikes. */
    private static List<String> changed(ClientRequest client) {
        Route route = client.route();
        return route == null ? List.of() : route.requestFields().names();
    }

    private RequestHead toOrigin(ClientRequest client, RequestValues values, Fields kept) {
        String site = values.request().authority();
        String target = values.request().target();
        String passed = kept.combined(LOOP);

        Fields.Builder fields =
                SessionCookie.removeFrom(kept).toBuilder()
                        .remove("Host")
                        .remove(SessionCookie.KEY_FIELD)
                        .remove(PeerRequestInfo.NAME)
                        .set(LOOP, (passed == null ? "" : passed + ", ") + pseudonym.get())
                        .add("X-Forwarded-For", client.visitor().forwardedFor());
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
                rewrite == null ? target : rewrite.apply(target),
                route == null
                        ? fields.build()
                        : route.requestFields().expand(values).applyToRequest(fields.build()));
    }

    /**
     * Builds the request for one peer.
     *
     * @param toPeers the result of {@link #toPeers}
     * @param mayFetch whether the peer may fetch the object; otherwise it only looks it up
     */
    static RequestHead toPeer(RequestHead toPeers, PeerRequestInfo info, boolean mayFetch) {
        Fields.Builder fields = toPeers.fields().toBuilder();
        fields.add(PeerRequestInfo.NAME, info.fieldValue());
        if (!mayFetch) {
            fields.set("Cache-Control", "only-if-cached");
        }
        return toPeers.withFields(fields.build());
    }

    /** Returns a request with the Range of other fields; without one it is for the whole object. */
    static RequestHead withRange(RequestHead whole, Fields other) {
        String range = other.first(RANGE);
        return range == null ? whole : whole.with(RANGE, range);
    }
}
