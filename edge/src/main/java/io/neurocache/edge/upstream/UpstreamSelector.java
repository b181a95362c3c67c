package io.neurocache.edge.upstream;

import io.netty.channel.EventLoop;
import io.neurocache.edge.client.BufferBudget;
import io.neurocache.edge.client.OriginCall;
import io.neurocache.edge.client.OriginClient;
import io.neurocache.edge.client.OriginListener;
import io.neurocache.edge.client.PeerAddress;
import io.neurocache.edge.client.PeerClient;
import io.neurocache.edge.coherence.ActivePurges.Verdict;
import io.neurocache.edge.coherence.Cluster;
import io.neurocache.edge.coherence.ObjectCatalog;
import io.neurocache.edge.coherence.ObjectCatalog.Known;
import io.neurocache.edge.coherence.TagHashes;
import io.neurocache.edge.config.OriginGroup;
import io.neurocache.edge.environment.EdgeClock;
import io.neurocache.edge.environment.EdgeContext;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.PeerRequestInfo;
import io.neurocache.edge.http.PeerResponseInfo;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.UploadStep;
import io.neurocache.edge.insight.EdgeCounters;
import io.neurocache.edge.rules.CacheKey;
import io.neurocache.edge.tls.PeerKey;
import io.neurocache.edge.upstream.PeerSet.Peer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Selects the upstreams of an object and requests it (docs/internals/decisions/0010). First come
 * the peers that have it, lowest recent latency first, which only respond from their caches. Then
 * comes the peer that fetches it for the whole cluster and stores it. The origin is last. If this
 * edge is the one that should fetch the object, it uses the origin directly. An upload comes only
 * from its holders.
 *
 * <p>Safe from any thread; each call belongs to its event loop.
 */
public final class UpstreamSelector {
    /** More would only delay a miss. */
    private static final int MAX_HOLDERS = 2;

    private static final int MAX_FETCHERS = 2;

    private static final long MAX_HELD_BYTES = 8L << 20;

    final BufferBudget bufferBudget = new BufferBudget(MAX_HELD_BYTES);

    private final UpstreamRequestBuilder requests =
            new UpstreamRequestBuilder(() -> this.pseudonym);

    /** Replaces the ID of the cluster while that is unknown. */
    private final int ownId;

    private final OriginClient origins;
    final PeerClient peers;
    final ObjectCatalog objects;
    private final Cluster cluster;
    final EdgeCounters counters;
    private final EdgeClock clock;
    private volatile PeerSet peerSet = PeerSet.ALONE;

    /** The name of the cluster in CDN-Loop. It is the same on all edges. */
    private volatile String pseudonym;

    private volatile PeerKey ownKey = PeerKey.NONE;

    public UpstreamSelector(EdgeContext context, OriginClient origins, PeerClient peers) {
        this.ownId = context.environment().random().nextInt();
        this.pseudonym = pseudonymOf(PeerSet.ALONE);
        this.origins = origins;
        this.peers = peers;
        this.objects = context.catalog();
        this.cluster = context.cluster();
        this.counters = context.counters();
        this.clock = context.clock();
    }

    /** Replaces the set of peers. Connections to peers that left close by themselves. */
    public void replacePeers(PeerSet next) {
        pseudonym = pseudonymOf(next);
        peerSet = next;
        peers.retain(next.all().stream().map(Peer::address).toList());
    }

    /** Replaces the key that identifies this edge to its peers. */
    public void replaceKey(PeerKey next) {
        ownKey = next;
    }

    /**
     * Returns a request without the field of peers, unless one of them has sent it. A request with
     * an unknown key may come from an edge that has just joined. It only gets what is stored: the
     * origin would take that edge for the visitor.
     */
    public RequestHead received(RequestHead request) {
        if (!request.fields().contains(PeerRequestInfo.NAME)) {
            return request;
        }
        PeerRequestInfo info = PeerRequestInfo.of(request.fields());
        if (info == null || info.key().isEmpty()) {
            return PeerRequestInfo.removeFrom(request);
        }
        if (peerSet.accepts(new PeerKey(info.key()))) {
            return request;
        }
        Fields.Builder fields = request.fields().toBuilder().remove(PeerRequestInfo.NAME);
        return request.withFields(fields.set("Cache-Control", "only-if-cached").build());
    }

    /** Returns what writes the requests that upstreams get. */
    public UpstreamRequestBuilder requests() {
        return requests;
    }

    private String pseudonymOf(PeerSet edges) {
        long id = edges.clusterId();
        return "neurocache-" + HexFormat.of().toHexDigits(id == 0 ? ownId : Long.hashCode(id));
    }

    public int self() {
        return peerSet.self();
    }

    public int peerCount() {
        return peerSet.others().size();
    }

    public List<Integer> peerPorts() {
        return peerSet.all().stream().map(peer -> peer.address().port()).toList();
    }

    public boolean hasPeers() {
        return peerCount() > 0;
    }

    /**
     * Requests an object. Must be called on {@code loop}, where the listener is called later, but
     * never before this method has returned.
     */
    public UpstreamCall fetch(EventLoop loop, FetchRequest fetchRequest, OriginListener listener) {
        UpstreamCall call = new UpstreamCall(this, loop, fetchRequest, listener);
        if (CacheKey.isPage(fetchRequest.key())
                && (fetchRequest.toPeers() == null || peerSet.others().isEmpty())) {
            loop.execute(() -> call.start(sources(call, null)));
        } else {
            call.locate();
        }
        return call;
    }

    /**
     * Returns the edges in service, in the order in which they should get the copy of an upload.
     */
    public List<Peer> rankedPeers(String key) {
        return peerSet.ranked(key, _ -> true);
    }

    /** Returns the edge of a member, drained or not; null if it is this one or unknown. */
    public @Nullable Peer peer(int member) {
        return peerSet.all().stream()
                .filter(each -> each.member() == member)
                .findAny()
                .orElse(null);
    }

    /** Sends a step of an upload to a peer. Calls back like {@link #fetch}. */
    public OriginCall ask(
            EventLoop loop, Peer peer, String key, UploadStep step, OriginListener listener) {
        return peers.fetch(loop, peer.address(), request(key, step), listener);
    }

    private RequestHead request(String key, UploadStep step) {
        PeerRequestInfo info =
                new PeerRequestInfo(self(), cluster.lastPurgeIndex(), 0, false, ownKey.text());
        Fields fields =
                Fields.of(PeerRequestInfo.NAME, info.fieldValue() + ", " + step.fieldValue());
        return new RequestHead("GET", "https", "", "/cache/" + key, fields);
    }

    /** Returns whether the catalog lists an upload, which only {@link #holdersOf} it can serve. */
    boolean isUpload(Known known) {
        return known.isUpload(clock.millis());
    }

    /** Returns the peers that hold an upload, lowest recent latency first. */
    List<Upstream> holdersOf(UpstreamCall call, Known upload) {
        RequestHead request = request(upload.key(), new UploadStep(UploadStep.Kind.READ, 0, 0));
        return holders(peerSet.all(), upload)
                .<Upstream>map(peer -> new PeerUpstream(call, peer, request, false))
                .toList();
    }

    /**
     * Returns the upstreams in the order to try them.
     *
     * @param known which peers have the object; null if unknown
     */
    List<Upstream> sources(UpstreamCall call, @Nullable Known known) {
        FetchRequest fetchRequest = call.request;
        List<Upstream> sources = new ArrayList<>(4);
        RequestHead toPeers = fetchRequest.toPeers();
        OriginGroup group = fetchRequest.origins();
        if (toPeers != null) {
            PeerSet edges = peerSet;
            List<Peer> fetchers =
                    group == null ? List.of() : edges.ahead(fetchRequest.key(), this::isUsable);
            Map<Peer, Boolean> candidates = new LinkedHashMap<>();
            for (Peer holder :
                    known == null
                            ? List.<Peer>of()
                            : holders(edges.others(), known).limit(MAX_HOLDERS).toList()) {
                candidates.put(holder, !fetchers.isEmpty() && fetchers.getFirst().equals(holder));
            }
            fetchers.stream()
                    .limit(MAX_FETCHERS)
                    .forEach(peer -> candidates.putIfAbsent(peer, true));
            PeerRequestInfo info =
                    new PeerRequestInfo(
                            edges.self(),
                            cluster.lastPurgeIndex(),
                            fetchRequest.routeIdentity(),
                            CacheKey.isPage(fetchRequest.key()),
                            ownKey.text());
            candidates.forEach((peer, mayFetch) ->
                    sources.add(
                            new PeerUpstream(
                                    call,
                                    peer,
                                    UpstreamRequestBuilder.toPeer(toPeers, info, mayFetch),
                                    mayFetch)));
        }
        if (group != null) {
            sources.add(new OriginUpstream(call, group));
        }
        return sources;
    }

    private boolean isUsable(Peer peer) {
        return !peers.isBackingOff(peer.address());
    }

    private Stream<Peer> holders(List<Peer> edges, Known known) {
        Map<PeerAddress, Peer> byAddress = new LinkedHashMap<>();
        for (Peer peer : edges) {
            if (known.holders().contains(peer.member()) && isUsable(peer)) {
                byAddress.put(peer.address(), peer);
            }
        }
        return peers.order(byAddress.keySet()).stream().map(byAddress::get);
    }

    public OriginClient origins() {
        return origins;
    }

    /**
     * Returns whether a peer's response is still valid here: no purge that this edge knows of
     * covers it. If the peer has applied the same purges this is always true. An upload has no
     * other source, so its holder decides.
     */
    boolean isCurrent(String key, PeerResponseInfo info, Fields fields) {
        return info.asOfIndex() == PeerResponseInfo.NOW
                || info.isUpload()
                || cluster.activePurges().verdict(info.asOfIndex(), key, TagHashes.ofPeer(fields))
                        == Verdict.CURRENT;
    }
}
