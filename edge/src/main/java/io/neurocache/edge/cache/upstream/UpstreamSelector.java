package io.neurocache.edge.cache.upstream;

import io.netty.channel.EventLoop;
import io.neurocache.edge.cache.upstream.FetchPath.Hop;
import io.neurocache.edge.cache.upstream.FetchPath.Step;
import io.neurocache.edge.cache.upstream.PeerSet.Peer;
import io.neurocache.edge.client.Caller;
import io.neurocache.edge.client.OriginCall;
import io.neurocache.edge.client.OriginClient;
import io.neurocache.edge.client.OriginListener;
import io.neurocache.edge.client.PeerAddress;
import io.neurocache.edge.client.PeerClient;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.PeerRequestInfo;
import io.neurocache.edge.http.PeerResponseInfo;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.UploadStep;
import io.neurocache.edge.http.rules.CacheKey;
import io.neurocache.edge.model.coherence.ActivePurges.Verdict;
import io.neurocache.edge.model.coherence.Cluster;
import io.neurocache.edge.model.coherence.ObjectCatalog;
import io.neurocache.edge.model.coherence.ObjectCatalog.Known;
import io.neurocache.edge.model.coherence.TagHashes;
import io.neurocache.edge.model.config.OriginGroup;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.environment.EdgeContext;
import io.neurocache.edge.model.environment.SteadyClock;
import io.neurocache.edge.model.insight.EdgeCounters;
import io.neurocache.edge.model.tls.PeerKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/**
 * Selects the upstreams of an object and requests it: the peers of its {@link FetchPath}, and then
 * the origin. An upload comes only from its holders.
 *
 * <p>Safe from any thread; each call belongs to its event loop.
 */
public final class UpstreamSelector {
    /** More would only delay a miss. */
    private static final int MAX_PEERS_PER_HOP = 2;

    /** For how long after a change of the zone an owner asks the previous one first. */
    private static final Duration HANDOVER = Duration.ofHours(1);

    private static final int MAX_HELD_BYTES = 8 << 20;

    /** Has a permit for each byte that responses of peers may still buffer. */
    final Semaphore bufferBudget = new Semaphore(MAX_HELD_BYTES);

    private final UpstreamRequestBuilder requests =
            new UpstreamRequestBuilder(() -> this.pseudonym);

    /** Replaces the ID of the cluster while that is unknown. */
    private final int ownId;

    private final OriginClient origins;
    final PeerClient peers;
    final ObjectCatalog objects;
    private final Cluster cluster;
    final EdgeCounters counters;
    final SteadyClock clock;
    private volatile PeerSet peerSet = PeerSet.ALONE;

    /** The name of the cluster in CDN-Loop. It is the same on all edges. */
    private volatile String pseudonym;

    private volatile PeerKey ownKey = PeerKey.NONE;

    /** When the members of this zone or their weights last changed. */
    private volatile long zoneChangedNanos;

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
        if (!next.zoneWeights().equals(peerSet.zoneWeights())) {
            zoneChangedNanos = clock.nanoTime();
        }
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
            return request.without(PeerRequestInfo.NAME);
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

    /** Returns the edges of the cluster, as this one knows them now. */
    public PeerSet peerSet() {
        return peerSet;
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

    /** Returns whether another edge of this zone is the owner of a key. */
    public boolean isOwnedByPeer(String key) {
        return hasPeers() && !peerSet.ahead(key, _ -> true).isEmpty();
    }

    /**
     * Selects the peers to ask for an object. They are in this zone or in the shield zone, so a
     * request never moves away from the origin.
     *
     * @param first the earliest hop that the fetch may make
     * @param stored the response that this edge validates, or null
     */
    public FetchPath path(ClientRequest client, Hop first, @Nullable ResponseHead stored) {
        PeerSet edges = peerSet;
        Route route = client.route();
        List<Step> steps = new ArrayList<>();
        if (first == Hop.ORIGIN
                || route == null
                || client.head().authority().isEmpty()
                || edges.others().isEmpty()) {
            return new FetchPath(steps);
        }
        String key = client.key();
        List<Peer> ahead = edges.ahead(key, this::isUsable);
        if (first == Hop.OWNER) {
            add(steps, ahead, Hop.OWNER);
        }
        if (steps.isEmpty()
                && stored == null
                && clock.nanoTime() - zoneChangedNanos < HANDOVER.toNanos()) {
            // Without this edge, or with less of its weight, the next in rank would be the owner.
            add(
                    steps,
                    edges.ranked(
                            key,
                            peer -> edges.isNear(peer) && isUsable(peer) && !ahead.contains(peer)),
                    Hop.PREVIOUS_OWNER);
        }
        String shield = edges.shields().zoneOf(route);
        if (first != Hop.PREVIOUS_OWNER && shield != null && !shield.equals(edges.place().zone())) {
            add(
                    steps,
                    edges.ranked(key, peer -> peer.place().zone().equals(shield) && isUsable(peer)),
                    Hop.SHIELD);
        }
        return new FetchPath(steps);
    }

    private static void add(List<Step> steps, List<Peer> ranked, Hop hop) {
        ranked.stream().limit(MAX_PEERS_PER_HOP).forEach(peer -> steps.add(new Step(peer, hop)));
    }

    /**
     * Requests an object. Must be called on {@code loop}, where the listener is called later, but
     * never before this method has returned.
     */
    public UpstreamCall fetch(EventLoop loop, FetchRequest fetchRequest, OriginListener listener) {
        UpstreamCall call = new UpstreamCall(this, loop, fetchRequest, listener);
        if (CacheKey.isPage(fetchRequest.key())) {
            loop.execute(() -> call.start(sources(call)));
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
        return peers.fetch(
                loop, peer.address(), request(key, step), Caller.EDGE.client(), listener);
    }

    private RequestHead request(String key, UploadStep step) {
        PeerRequestInfo info =
                new PeerRequestInfo(
                        self(), cluster.lastPurgeIndex(), 0, false, false, ownKey.text());
        Fields fields =
                Fields.of(PeerRequestInfo.NAME, info.fieldValue() + ", " + step.fieldValue());
        return new RequestHead("GET", "https", "", "/cache/" + key, fields);
    }

    /** Returns the peers that hold an upload, lowest recent latency first. */
    List<Upstream> holdersOf(UpstreamCall call, Known upload) {
        RequestHead request = request(upload.key(), new UploadStep(UploadStep.Kind.READ, 0, 0));
        Map<PeerAddress, Peer> holders = new LinkedHashMap<>();
        for (Peer peer : peerSet.all()) {
            if (upload.holders().contains(peer.member()) && isUsable(peer)) {
                holders.put(peer.address(), peer);
            }
        }
        return peers.order(holders.keySet()).stream()
                .map(holders::get)
                .<Upstream>map(peer ->
                        new PeerUpstream(call, new Step(peer, Hop.PREVIOUS_OWNER), request, false))
                .toList();
    }

    /** Returns the upstreams in the order to try them. Without an origin, no peer fetches. */
    List<Upstream> sources(UpstreamCall call) {
        FetchRequest fetch = call.request;
        List<Upstream> sources = new ArrayList<>();
        RequestHead toPeers = fetch.toPeers();
        OriginGroup group = fetch.origins();
        if (toPeers != null) {
            for (Step step : fetch.path().steps()) {
                PeerRequestInfo info =
                        new PeerRequestInfo(
                                self(),
                                cluster.lastPurgeIndex(),
                                fetch.routeIdentity(),
                                CacheKey.isPage(fetch.key()),
                                step.hop() == Hop.SHIELD,
                                ownKey.text());
                boolean mayFetch = group != null && step.hop() != Hop.PREVIOUS_OWNER;
                RequestHead request = UpstreamRequestBuilder.toPeer(toPeers, info, mayFetch);
                sources.add(new PeerUpstream(call, step, request, mayFetch));
            }
        }
        if (group != null) {
            sources.add(new OriginUpstream(call, group));
        }
        return sources;
    }

    private boolean isUsable(Peer peer) {
        return !peers.isBackingOff(peer.address());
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
