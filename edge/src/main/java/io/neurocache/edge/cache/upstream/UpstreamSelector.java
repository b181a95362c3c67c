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
import io.neurocache.edge.http.Field;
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
import io.neurocache.edge.model.config.LearnedCookies;
import io.neurocache.edge.model.config.OriginGroup;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.config.Zones;
import io.neurocache.edge.model.environment.EdgeContext;
import io.neurocache.edge.model.environment.SteadyClock;
import io.neurocache.edge.model.insight.EdgeCounters;
import io.neurocache.edge.model.tls.PeerKey;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.function.BiFunction;
import java.util.function.IntConsumer;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the upstreams for an object and fetches it from them. The peers on the object's {@link
 * FetchPath} are tried first, followed by the origin. An uploaded object is fetched only from the
 * nodes that hold it.
 *
 * <p>This class is thread-safe, but each call that it returns is confined to one event loop.
 */
public final class UpstreamSelector {
    /**
     * The maximum number of peers to try at each hop. Trying more would only make misses slower.
     */
    private static final int MAX_PEERS_PER_HOP = 2;

    private static final int MAX_PEERS_PER_COPY = 4;
    private static final int MAX_HELD_BYTES = 8 << 20;

    /** Limits the memory used to buffer peer responses, with one permit per byte. */
    final Semaphore bufferBudget = new Semaphore(MAX_HELD_BYTES);

    private final UpstreamRequestBuilder requests =
            new UpstreamRequestBuilder(() -> this.pseudonym);

    /** A random ID that stands in for the cluster ID until the real one is known. */
    private final int ownId;

    private final OriginClient origins;
    private final LearnedCookies learnedCookies = new LearnedCookies();
    final PeerClient peers;
    final ObjectCatalog objects;
    private final Cluster cluster;
    final EdgeCounters counters;
    final SteadyClock clock;
    final Handover handover = new Handover();
    private volatile PeerSet peerSet = PeerSet.ALONE;

    /**
     * The name that identifies the cluster in the {@code CDN-Loop} header. All nodes use the same
     * name.
     */
    private volatile String pseudonym;

    private volatile PeerKey ownKey = PeerKey.NONE;

    private final List<CallWrapper> wrappers = new CopyOnWriteArrayList<>();

    private volatile ToIntFunction<String> sitePortOf = _ -> 0;
    private volatile IntConsumer onSitePort = _ -> {};

    /**
     * Creates a selector that has no peers until {@link #replacePeers} is called. The caller
     * remains responsible for closing the origin client and the peer client.
     */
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

    /**
     * Lets this node and its peers tell each other the ports on which they serve sites. A node
     * stores a page for a peer under that peer's port, so it needs to know the port to purge the
     * page. Neither function may block.
     *
     * @param portOf returns a cache key's port if sites are served on it, or else 0
     * @param onReported receives a peer's port before that peer's request is handled
     */
    public void exchangeSitePorts(ToIntFunction<String> portOf, IntConsumer onReported) {
        sitePortOf = portOf;
        onSitePort = onReported;
    }

    /** Adds a wrapper, which is closer to the upstream than those that were added before it. */
    public void addWrapper(CallWrapper wrapper) {
        wrappers.add(wrapper);
    }

    /** Starts a call inside all wrappers, as described in {@link CallWrapper#start}. */
    public OriginCall startWrapped(
            CallWrapper.Request request,
            OriginListener listener,
            BiFunction<RequestHead, OriginListener, OriginCall> send) {
        BiFunction<RequestHead, OriginListener, OriginCall> wrapped = send;
        for (CallWrapper wrapper : wrappers.reversed()) {
            BiFunction<RequestHead, OriginListener, OriginCall> inner = wrapped;
            wrapped = (head, next) -> wrapper.start(request.withHead(head), next, inner);
        }
        return wrapped.apply(request.head(), listener);
    }

    /** Replaces the set of peers. Connections to removed peers close automatically. */
    public void replacePeers(PeerSet next) {
        Set<Integer> holders = next.nearHolders();
        // A restarted node replays old announcements until it gets a lease. During that time, it
        // also updates the holders if the zone is unchanged, because a peer that used to be empty
        // may have fetched this node's keys while this node was down.
        if (!next.zoneWeights().equals(peerSet.zoneWeights())
                || (!holders.equals(peerSet.nearHolders())
                        && !cluster.isLeased(cluster.appliedIndex()))) {
            handover.start(clock.nanoTime(), holders);
        }
        pseudonym = pseudonymOf(next);
        peerSet = next;
        peers.retain(next.all().stream().map(Peer::address).toList());
    }

    /** Replaces the key with which this node authenticates to its peers. */
    public void replaceKey(PeerKey next) {
        ownKey = next;
    }

    /**
     * Removes the internal peer header from an incoming request unless the sender is an
     * authenticated peer. A request with an unknown authentication key may come from a node that
     * has just joined the cluster. Such a request is served only from the cache, because the origin
     * would mistake the new node for the client. A peer's header is parsed here, and the returned
     * request carries the result.
     */
    public RequestHead received(RequestHead request) {
        String text = request.fields().combined(PeerRequestInfo.NAME);
        if (text == null) {
            return request;
        }
        RequestHead plain = request.without(PeerRequestInfo.NAME);
        Fields parsed =
                plain.fields().toBuilder().add(Field.parsed(PeerRequestInfo.NAME, text)).build();
        PeerRequestInfo info = PeerRequestInfo.of(parsed);
        if (info == null || info.key().isEmpty()) {
            return plain;
        }
        if (peerSet.accepts(new PeerKey(info.key()))) {
            if (info.sitePort() != 0) {
                onSitePort.accept(info.sitePort());
            }
            return request.withFields(parsed);
        }
        return plain.with("Cache-Control", "only-if-cached");
    }

    /** Returns the builder for upstream requests. */
    public UpstreamRequestBuilder requests() {
        return requests;
    }

    private String pseudonymOf(PeerSet edges) {
        long id = edges.clusterId();
        return "neurocache-" + HexFormat.of().toHexDigits(id == 0 ? ownId : Long.hashCode(id));
    }

    /** Returns this node's current view of the nodes in the cluster. */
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

    /** Returns whether another node in this zone owns the key. */
    public boolean isOwnedByPeer(String key) {
        return hasPeers() && !peerSet.ahead(key, _ -> true).isEmpty();
    }

    /**
     * Selects the peers to try for an object. Only peers in this zone and in the shield zone (which
     * contacts the origin for all zones) are used, so a request never travels away from the origin.
     * A directory has no peers, because each node reads its own disk.
     *
     * @param first the first hop that the fetch may use
     * @param stored the response that this node is validating, or null if there is none
     */
    public FetchPath path(ClientRequest client, Hop first, @Nullable ResponseHead stored) {
        PeerSet edges = peerSet;
        Route route = client.route();
        List<Step> steps = new ArrayList<>();
        if (first == Hop.ORIGIN || route == null || !mayComeFromPeer(client, route, edges)) {
            return new FetchPath(steps);
        }
        String key = client.key();
        List<Peer> ahead = edges.ahead(key, this::isUsable);
        if (first == Hop.OWNER) {
            add(steps, ahead, Hop.OWNER);
        }
        Set<Integer> previous =
                steps.isEmpty() && stored == null
                        ? handover.candidates(clock.nanoTime())
                        : Set.of();
        if (!previous.isEmpty()) {
            // The next nodes in the ranking probably owned the key before this node joined or its
            // weight increased.
            add(
                    steps,
                    edges.ranked(
                            key,
                            peer ->
                                    previous.contains(peer.member())
                                            && isUsable(peer)
                                            && !ahead.contains(peer)),
                    Hop.PREVIOUS_OWNER);
        }
        String shield = route.get(RouteKey.SHIELD);
        if (first != Hop.PREVIOUS_OWNER
                && Zones.isName(shield)
                && !shield.equals(edges.place().zone())) {
            add(
                    steps,
                    edges.ranked(key, peer -> peer.place().zone().equals(shield) && isUsable(peer)),
                    Hop.SHIELD);
        }
        return new FetchPath(steps);
    }

    private static boolean mayComeFromPeer(ClientRequest client, Route route, PeerSet edges) {
        return !route.isDirectory()
                && !client.head().authority().isEmpty()
                && !edges.others().isEmpty();
    }

    /**
     * Selects the peers whose caches are checked for a copy of an object. The key's owner in each
     * holder's zone is included, because it has that zone's newest response.
     */
    public FetchPath pathTo(String key, List<Integer> holders) {
        List<Peer> ranked = peerSet.ranked(key, this::isUsable);
        Set<String> zones =
                ranked.stream()
                        .filter(peer -> holders.contains(peer.member()))
                        .map(peer -> peer.place().zone())
                        .collect(Collectors.toCollection(HashSet::new));
        List<Step> steps = new ArrayList<>();
        for (Peer peer : ranked) {
            boolean isOwner = zones.remove(peer.place().zone());
            if ((isOwner || holders.contains(peer.member())) && steps.size() < MAX_PEERS_PER_COPY) {
                steps.add(new Step(peer, Hop.PREVIOUS_OWNER));
            }
        }
        return new FetchPath(steps);
    }

    private static void add(List<Step> steps, List<Peer> ranked, Hop hop) {
        for (int i = 0; i < Math.min(ranked.size(), MAX_PEERS_PER_HOP); i++) {
            steps.add(new Step(ranked.get(i), hop));
        }
    }

    /**
     * Starts fetching an object. This method must be called on {@code loop}. The listener is called
     * on the same loop, but never before this method returns.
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
     * Works like {@link #fetch}, but delivers a response that the origin has already sent instead
     * of sending a request.
     */
    public UpstreamCall replay(
            EventLoop loop,
            FetchRequest fetchRequest,
            RecordedResponse response,
            OriginListener listener) {
        UpstreamCall call = new UpstreamCall(this, loop, fetchRequest, listener);
        call.replay(
                new RecordedUpstream(
                        call, Objects.requireNonNull(fetchRequest.origins()), response));
        return call;
    }

    /**
     * Returns the in-service peers, in order of preference for storing a replica of an uploaded
     * object.
     */
    public List<Peer> rankedPeers(String key) {
        return peerSet.ranked(key, _ -> true);
    }

    /** Returns whether the cluster has any other node, even one that is out of service. */
    public boolean isInCluster() {
        return !peerSet.all().isEmpty();
    }

    /**
     * Returns the peer with the given member ID, even if it is drained. Returns null if the ID is
     * unknown or belongs to this node.
     */
    public @Nullable Peer peer(int member) {
        return peerSet.all().stream()
                .filter(each -> each.member() == member)
                .findAny()
                .orElse(null);
    }

    /**
     * Asks a peer to perform one step in replicating an uploaded object. The listener is called as
     * described for {@link #fetch}.
     */
    public OriginCall ask(
            EventLoop loop, Peer peer, String key, UploadStep step, OriginListener listener) {
        return peers.fetch(loop, peer.address(), request(key, step), Caller.EDGE, listener);
    }

    private RequestHead request(String key, UploadStep step) {
        PeerRequestInfo info =
                new PeerRequestInfo(
                        self(), cluster.lastPurgeIndex(), 0, false, false, 0, ownKey.text());
        Fields fields =
                Fields.of(PeerRequestInfo.NAME, info.fieldValue() + ", " + step.fieldValue());
        return new RequestHead("GET", "https", "", "/cache/" + key, fields);
    }

    /** Returns the peers that hold an uploaded object, in ascending order of recent latency. */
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

    /**
     * Returns the upstreams in the order in which to try them. If the request has no origin, peers
     * are asked only to check their caches.
     */
    List<Upstream> sources(UpstreamCall call) {
        FetchRequest fetch = call.request;
        List<Upstream> sources = new ArrayList<>();
        RequestHead toPeers = fetch.toPeers();
        OriginGroup group = fetch.origins();
        Route route = fetch.route();
        if (toPeers != null && (route == null || !route.isDirectory())) {
            for (Step step : fetch.path().steps()) {
                PeerRequestInfo info =
                        new PeerRequestInfo(
                                self(),
                                cluster.lastPurgeIndex(),
                                fetch.routeHash(),
                                CacheKey.isPage(fetch.key()),
                                step.hop() == Hop.SHIELD,
                                sitePortOf.applyAsInt(fetch.key()),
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

    /**
     * Sends a request like {@link OriginClient#send}. It also finds the files of a static site, and
     * follows any redirects that the caller's route allows.
     */
    public OriginCall askOrigin(
            EventLoop loop,
            OriginGroup group,
            RequestHead head,
            long bodyLength,
            Caller caller,
            OriginListener listener) {
        boolean isStatic =
                group.rules().staticSite().isOn()
                        && head.isRead()
                        && bodyLength == 0
                        && !head.fields().contains("Upgrade");
        if (isStatic || group.rules().s3() != null || group.directory() != null) {
            return new StaticSiteCall(this, loop, group, head, caller, listener).start();
        }
        return send(loop, group, head, bodyLength, caller, listener);
    }

    /** Works like {@link #askOrigin}, but requests exactly the given target. */
    OriginCall send(
            EventLoop loop,
            OriginGroup group,
            RequestHead head,
            long bodyLength,
            Caller caller,
            OriginListener listener) {
        boolean mayFollow =
                !caller.redirectHosts().isEmpty()
                        && head.isRead()
                        && bodyLength == 0
                        && !head.fields().contains("Upgrade");
        var learning =
                new CookieListener(
                        learnedCookies, group.site().name(), clock.wallMillis(), listener);
        return mayFollow
                ? new RedirectingCall(origins, loop, group, head, caller, learning).start()
                : origins.send(loop, group, head, bodyLength, caller, learning);
    }

    public LearnedCookies learnedCookies() {
        return learnedCookies;
    }

    public OriginClient origins() {
        return origins;
    }

    /**
     * Returns whether a peer's response is unaffected by the purges that this node knows about.
     * This is always the case if the peer has applied the same purges. Uploaded objects are always
     * accepted, because they have no other source.
     */
    boolean isCurrent(String key, PeerResponseInfo info, Fields fields) {
        return info.asOfIndex() == PeerResponseInfo.NOW
                || info.isUpload()
                || cluster.activePurges().verdict(info.asOfIndex(), key, TagHashes.ofPeer(fields))
                        == Verdict.CURRENT;
    }
}
