package io.neurocache.edge.cache.fill;

import io.neurocache.base.Budget;
import io.neurocache.base.FetchCost;
import io.neurocache.edge.cache.upstream.ClientRequest;
import io.neurocache.edge.cache.upstream.FetchPath;
import io.neurocache.edge.cache.upstream.FetchPath.Hop;
import io.neurocache.edge.cache.upstream.FetchRequest;
import io.neurocache.edge.cache.upstream.RecordedResponse;
import io.neurocache.edge.cache.upstream.UpstreamRequestBuilder;
import io.neurocache.edge.client.Caller;
import io.neurocache.edge.client.OwnRequest;
import io.neurocache.edge.http.Credentials;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.KeyedFields;
import io.neurocache.edge.http.PeerRequestInfo;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.StructuredDictionary;
import io.neurocache.edge.http.rules.CacheGroups;
import io.neurocache.edge.http.rules.CacheKey;
import io.neurocache.edge.http.rules.Sender;
import io.neurocache.edge.http.rules.Slice;
import io.neurocache.edge.http.rules.StaleIfError;
import io.neurocache.edge.http.rules.StaticFiles;
import io.neurocache.edge.http.rules.StorePolicy;
import io.neurocache.edge.http.rules.VaryKey;
import io.neurocache.edge.model.coherence.Cluster;
import io.neurocache.edge.model.coherence.TagHashes;
import io.neurocache.edge.model.config.OriginGroup;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.config.UrlMap;
import io.neurocache.edge.model.exchange.Purpose;
import io.neurocache.edge.model.exchange.Standing;
import io.neurocache.edge.model.exchange.Visitor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Describes the object that a {@link Fill} fetches and the route settings that apply to the fetch.
 *
 * @param client the client request from which the upstream request is built
 * @param own describes the node's own request, or is null if a visitor's request is sent
 * @param origins the origins that serve the object, or null if it can only come from peers
 * @param routeIdentity the identity of the route, or 0 if there is no route
 * @param firstHop the first hop that the fill may use on its way to the origin
 * @param storePolicy determines which responses may be stored and how long they stay fresh
 * @param staleIfError determines when a stale response may be served in place of an error
 * @param timeout the maximum time to wait for the response headers, across all attempts
 * @param source supplies the response
 * @param unfiltered the visitor's request with the cookies and the parts of the URL that the key
 *     ignores, if it is sent instead of {@code client}
 * @param isFiltered whether {@code client} lacks something that its visitor has sent
 * @param terms the terms that follow from the other components
 */
public record FillRequest(
        ClientRequest client,
        @Nullable OwnRequest own,
        @Nullable OriginGroup origins,
        long routeIdentity,
        Hop firstHop,
        StorePolicy storePolicy,
        StaleIfError staleIfError,
        Duration timeout,
        FillSource source,
        @Nullable ClientRequest unfiltered,
        boolean isFiltered,
        FillTerms terms) {
    /**
     * The member that a node adds to the {@code NeuroCache-Peer} header if it has removed something
     * from its visitor's request. It tells the peer that the origin's answer is not the answer to
     * the request that the visitor has sent.
     */
    private static final String FILTERED = "filtered";

    /** Describes a fetch, and derives its terms. */
    public FillRequest(
            ClientRequest client,
            @Nullable OwnRequest own,
            @Nullable OriginGroup origins,
            long routeIdentity,
            Hop firstHop,
            StorePolicy storePolicy,
            StaleIfError staleIfError,
            Duration timeout,
            FillSource source,
            @Nullable ClientRequest unfiltered,
            boolean isFiltered) {
        this(
                client,
                own,
                origins,
                routeIdentity,
                firstHop,
                storePolicy,
                staleIfError,
                timeout,
                source,
                unfiltered,
                isFiltered,
                FillTerms.of(
                        own,
                        senderOf(client, own, storePolicy, unfiltered),
                        isFiltered,
                        firstHop,
                        source));
    }

    /** Returns whether the peer that sent these headers has filtered its visitor's request. */
    public static boolean isFilteredByPeer(Fields request) {
        return StructuredDictionary.of(request, PeerRequestInfo.NAME).containsKey(FILTERED);
    }

    public String key() {
        return client.key();
    }

    /**
     * Returns a request that checks only the caches of the given nodes and of the key's owners in
     * their zones, and never contacts an origin.
     */
    public FillRequest asCopyFrom(List<Integer> edges) {
        FillSource holders = edges.isEmpty() ? source : new FillSource.Holders(List.copyOf(edges));
        return with(/* origins= */ null, holders, unfiltered, isFiltered);
    }

    /** Returns the same fetch, answered by a response that the origin has already sent. */
    FillRequest answeredBy(RecordedResponse response) {
        return with(origins, new FillSource.Recording(response), unfiltered, isFiltered);
    }

    /** Returns the same fetch, marked as lacking something that the visitor has sent. */
    public FillRequest filtered() {
        return with(origins, source, /* unfiltered= */ null, /* isFiltered= */ true);
    }

    /** Returns a fetch for the same key that sends the visitor's complete request. */
    public FillRequest sending(ClientRequest complete) {
        return with(origins, source, complete, /* isFiltered= */ false);
    }

    private FillRequest with(
            @Nullable OriginGroup origins,
            FillSource source,
            @Nullable ClientRequest unfiltered,
            boolean isFiltered) {
        return new FillRequest(
                client,
                own,
                origins,
                routeIdentity,
                firstHop,
                storePolicy,
                staleIfError,
                timeout,
                source,
                unfiltered,
                isFiltered);
    }

    /** Returns the request headers, excluding any that the route has made part of the cache key. */
    Fields unkeyedFields() {
        return storePolicy.keyFields().removeFrom(head().fields());
    }

    /** Returns why the request is sent. */
    public Purpose purpose() {
        return own == null ? Purpose.VISITOR : own.purpose();
    }

    /** Returns whose request the origin answers. */
    Sender sender() {
        return senderOf(client, own, storePolicy, unfiltered);
    }

    private static Sender senderOf(
            ClientRequest client,
            @Nullable OwnRequest own,
            StorePolicy storePolicy,
            @Nullable ClientRequest unfiltered) {
        Route route = client.route();
        if (Slice.isKey(client.key()) || (own != null && route != null && route.hasFileOrigin())) {
            return Sender.IRRELEVANT;
        }
        if (own != null) {
            return Sender.NODE;
        }
        Sender guest = unfiltered == null ? Sender.ANONYMOUS : Sender.UNFILTERED;
        Fields unkeyed = storePolicy.keyFields().removeFrom(client.head().fields());
        return Credentials.find(unkeyed) == null ? guest : Sender.SIGNED_IN;
    }

    /**
     * Returns whether a response depends on something that was sent although the key ignores it.
     * Even {@code sharing: as-stated} must not store such a response under this key.
     */
    boolean dependsOnUnkeyed(Fields response) {
        return unfiltered != null
                && (!unfiltered.key().equals(key())
                        || VaryKey.nominated(response).contains("cookie"));
    }

    private ClientRequest sent() {
        return unfiltered == null ? client : unfiltered;
    }

    /**
     * Returns whether the node's own request carried a visitor's header on which the response does
     * not vary after all. Storing the response would let that visitor shape it for everyone.
     */
    boolean carriedTooMuch(Fields response) {
        if (own == null) {
            return false;
        }
        Set<String> varied = VaryKey.nominated(response);
        varied.addAll(KeyedFields.names(head().fields()));
        return own.varied().stream()
                .anyMatch(name ->
                        head().fields().contains(name)
                                && !varied.contains(name)
                                && !name.equals("accept-encoding"));
    }

    /**
     * Returns whether this node may still serve cached responses on this route, given that it had
     * applied the log up to {@code seenIndex}.
     */
    boolean mayReuse(Cluster cluster, long seenIndex) {
        Route route = client.route();
        return cluster.mayServe(seenIndex, route == null ? 0 : route.staleWhenPartitionedNanos());
    }

    /** Returns the client that is charged for the fill. */
    Caller caller() {
        UrlMap urls = UrlMap.of(client.route(), key(), hostOf(sent().key()));
        return Caller.of(
                        Budget.clientOf(client.visitor().address()),
                        null,
                        purpose(),
                        urls,
                        client.route())
                .withStanding(standing());
    }

    /**
     * Returns the standing with which the fill waits under {@code max-requests}. A slice continues
     * a response that has been admitted already, so it is never turned away as a stranger's.
     */
    Standing standing() {
        return Slice.isKey(key()) ? Standing.KNOWN : client.visitor().standing();
    }

    /** Returns whether the request is a prefetch generated by this node or a peer. */
    boolean isPrefetch() {
        return purpose().isPrefetch();
    }

    /**
     * Returns whether the origin timeout for an individual client is longer than the timeout for a
     * shared fetch.
     */
    boolean mayWaitLonger() {
        return origins != null
                && origins.rules().headTimeout().compareTo(origins.responseTimeout()) > 0;
    }

    /** Returns the configured cost of fetching from the origins. */
    FetchCost cost() {
        Route route = client.route();
        return route == null ? FetchCost.DEFAULT : route.originGroup().rules().cost();
    }

    /**
     * Returns the request as a GET for the URL in the cache key, or for an empty host if the key
     * has none. The decision to store a response must not rely on the client's Host header, because
     * several hosts can share a key.
     */
    RequestHead headForStoring() {
        return new RequestHead(
                "GET",
                head().scheme(),
                hostOf(key()),
                CacheKey.isPage(key()) ? CacheKey.target(key()) : client.target(),
                head().fields());
    }

    private static String hostOf(String key) {
        return CacheKey.isPage(key) ? CacheKey.authority(key) : "";
    }

    /** Returns the request from which the upstream request is built. */
    public RequestHead head() {
        return client.head();
    }

    /**
     * Returns whether the client wants the body. The fill sends a GET even if the client sent HEAD.
     */
    boolean wantsBody() {
        return !head().method().equals("HEAD");
    }

    /**
     * Builds the unconditional requests to send to the origin and to any peers on the path.
     *
     * @param mayWait whether the fetch may wait for a restarting origin
     */
    FetchRequest toFetch(UpstreamRequestBuilder requests, FetchPath path, boolean mayWait) {
        Caller caller = mayWait ? caller() : caller().withoutWaiting();
        Visitor shown = own == null ? client.visitor() : client.visitor().asStranger();
        ClientRequest sent = sent();
        RequestHead whole =
                requests.shared(
                        new ClientRequest(
                                sent.head(), sent.key(), sent.target(), sent.route(), shown));
        // Peers learn who the visitor is, so that they can charge the fetch to that visitor.
        RequestHead toPeers = path.isDirect() ? null : requests.toPeers(sent, whole);
        if (toPeers != null && (own != null || isFiltered)) {
            toPeers =
                    toPeers.withFields(
                            toPeers.fields().toBuilder()
                                    .add(
                                            PeerRequestInfo.NAME,
                                            own == null ? FILTERED : own.toPeer())
                                    .build());
        }

        return new FetchRequest(
                key(),
                client.route(),
                path,
                toPeers,
                whole,
                origins,
                caller,
                /* isProbe= */ false,
                /* copy= */ null);
    }

    /**
     * Returns the given tag hashes together with the hashes of the implicit tags for the response's
     * cache groups, the application's build and the default site.
     */
    long[] withSiteTags(Fields response, long[] hashes) {
        // A 304 usually has no Content-Type, and must not turn a file into a page.
        boolean isFile =
                response.contains("Content-Type")
                        ? StaticFiles.isStatic(key(), response)
                        : StaticFiles.hasExtension(key());
        boolean isPage = !isFile && !Slice.isKey(key());
        List<String> tags = new ArrayList<>();
        if (CacheKey.isPage(key())) {
            for (String group : CacheGroups.of(response)) {
                tags.add(CacheGroups.tag(CacheKey.authority(key()), group));
            }
            if (isPage) {
                tags.add(CacheGroups.tag(CacheKey.authority(key()), CacheGroups.PAGES));
            }
        }
        Route route = client.route();
        String buildTag = route == null ? null : route.buildTag();
        // Tabs that stay open across a deployment still need the old build's files.
        if (buildTag != null && isPage) {
            tags.add(buildTag);
        }
        if (route != null) {
            tags.addAll(route.wildcardTags());
        }
        return tags.isEmpty() ? hashes : TagHashes.merge(tags, hashes);
    }
}
