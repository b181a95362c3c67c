package io.neurocache.neurod.sim;

import io.neurocache.cluster.sim.World;
import io.neurocache.edge.cache.upstream.PeerSet;
import io.neurocache.edge.cache.upstream.PeerSet.Peer;
import io.neurocache.edge.cache.upstream.PeerSet.Place;
import io.neurocache.edge.http.PeerRequestInfo;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.rules.CacheControl;
import io.neurocache.raft.sim.SimRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Assigns zones to hosts, and checks how misses are routed. {@code TowardsTheOrigin} is checked at
 * all times, and {@code OneOriginRequest} and {@code NoDeadlock} after the faults have stopped.
 * Single-threaded.
 */
final class SimZones {
    private static final int STREAM = 1_007;
    private static final int ROUND_SECONDS = 4;
    private static final long HOURS_MILLIS = 7_200_000;

    /**
     * Several attempts are allowed, because a short lease may expire or a peer may back off even
     * without faults.
     */
    private static final int MAX_ATTEMPTS = 10;

    /**
     * {@link Origin} and {@link Key} treat page numbers that differ by this amount in the same way.
     */
    private static final int SAME_KIND = 60;

    private final NodeSimulation simulation;
    private final World world;
    private final SimRandom random;
    private final int count;
    private final @Nullable String shield;

    /** Whether the nodes disagree about the weights and the shield. */
    private boolean isConfused;

    private boolean wasConfused;
    private int lastKey = 100 * SAME_KIND;
    private long skippedMillis;

    /**
     * The key that the current round requests. The following fields record what happens in that
     * round.
     */
    private @Nullable Key watched;

    private final List<Integer> askers = new ArrayList<>();
    private int bodiesFromPeers;
    private int unserved;

    SimZones(NodeSimulation simulation) {
        this.simulation = simulation;
        this.world = simulation.world();
        this.random = SimRandom.of(simulation.plan().seed(), STREAM);
        this.count = simulation.plan().zones();
        this.shield = count > 1 && (simulation.isLarge() || random.chance(800)) ? anyZone() : null;
        this.isConfused = count > 1 && !simulation.isLarge() && random.chance(300);
        this.wasConfused = isConfused;
    }

    private String anyZone() {
        return "zone" + random.nextInt(count);
    }

    /** Returns the number of a host's zone. In a large cluster, all voters are in the same zone. */
    int zoneNumber(int id) {
        return (simulation.isLarge() ? (id - 1) / 3 : id) % count;
    }

    Place place(int id) {
        return new Place("zone" + zoneNumber(id), 1 + id % 4);
    }

    /** Adds this run's shield to every route of a configuration that names an origin. */
    String withShield(String configuration) {
        if (shield == null) {
            return configuration;
        }
        return configuration
                .replaceAll("(?m)^( +)origin:", "$1shield: " + shield + "\n$0")
                .replaceAll("([{,]) origin:", "$1 shield: " + shield + ", origin:");
    }

    /**
     * Returns a node's view of what the cluster has published. While the nodes disagree, each one
     * overestimates the others' weights, and so believes that another node is the owner. It also
     * mistakes a random zone for the shield.
     */
    PeerSet view(PeerSet real) {
        if (!isConfused) {
            return real;
        }
        String believed = anyZone();
        List<Peer> others =
                real.others().stream()
                        .map(peer ->
                                new Peer(
                                        peer.member(),
                                        peer.address(),
                                        new Place(
                                                swapWithShield(peer.place().zone(), believed),
                                                random.between(1, 1_000))))
                        .toList();
        return new PeerSet(
                real.self(),
                others,
                real.keys(),
                real.clusterId(),
                real.drained(),
                real.empty(),
                new Place(swapWithShield(real.place().zone(), believed), real.place().weight()),
                real.canServe());
    }

    private String swapWithShield(String zone, String believed) {
        if (zone.equals(shield)) {
            return believed;
        }
        return shield != null && zone.equals(believed) ? shield : zone;
    }

    /** Returns for how long the hosts seem to have been suspended, so that responses expire. */
    long skippedMillis() {
        return skippedMillis;
    }

    /** Returns whether a request is part of a round, in which no peer times out. */
    boolean isWatched(RequestHead request) {
        return watched != null && request.target().equals(watched.path());
    }

    // ---- Callbacks from the connections.

    void askedPeer(int from, int to, RequestHead request) {
        PeerRequestInfo info = Objects.requireNonNull(PeerRequestInfo.of(request.fields()));
        boolean leavesZone = zoneNumber(from) != zoneNumber(to);
        boolean isToShield = info.isForShield() && (wasConfused || place(to).zone().equals(shield));
        boolean isCopy =
                simulation.hasCopies()
                        && request.fields().contains("Sec-Purpose")
                        && CacheControl.ofRequest(request.fields()).onlyIfCached();
        if (info.isPage() && leavesZone && !isToShield && !isCopy) {
            world.violated(
                    "TowardsTheOrigin",
                    "n%d asks n%d for %s, and the shield is %s"
                            .formatted(from, to, request.target(), shield));
        }
        if (leavesZone && isToShield) {
            simulation.count("to the shield");
        }
    }

    void peerResponded(RequestHead request, ResponseHead head) {
        bodiesFromPeers += isWatched(request) && head.status() == 200 ? 1 : 0;
    }

    void askedOrigin(int from, RequestHead request) {
        if (isWatched(request)) {
            askers.add(from);
        }
    }

    // ---- After the faults have stopped.

    /** Sets whether the nodes disagree about the weights and the shield. */
    void confuse(boolean confused) {
        isConfused = confused;
        wasConfused |= confused;
        simulation.edges().forEach(SimEdge::republishPeers);
    }

    /** Lets all members request new and expired pages at about the same time. */
    void check(List<Integer> members) {
        String failure = attempt(members);
        for (int i = 1; !failure.isEmpty() && !simulation.isLarge() && i < MAX_ATTEMPTS; i++) {
            simulation.count("repeated rounds");
            await(() -> false, 300 * World.MILLI);
            failure = attempt(members);
        }
        if (!failure.isEmpty()) {
            world.violated("OneOriginRequest", failure);
        }

        confuse(true);
        Key key = newKey(0);
        round(members, key, id -> read(id, key));
        if (unserved > 0) {
            world.violated("NoDeadlock", unserved + " nodes do not serve " + key);
        }
        watched = null;
    }

    /** Returns a description of what went wrong, which is empty on success. */
    private String attempt(List<Integer> members) {
        Key restricted = newKey(7);
        Key refreshed = newKey(2);
        Key prefetched = newKey(0);
        String failure = once("a miss", members, restricted, id -> read(id, restricted));
        failure +=
                once(
                        "a prefetch",
                        members,
                        prefetched,
                        id -> Objects.requireNonNull(simulation.edge(id)).prefetch(prefetched));
        round(members, refreshed, id -> read(id, refreshed));
        // The second request makes every member store its own copy.
        round(members, refreshed, id -> read(id, refreshed));
        round(members, restricted, id -> read(id, restricted));
        skip(10_000);
        failure += once("a refresh", members, refreshed, id -> read(id, refreshed));
        skip(HOURS_MILLIS);
        failure += once("a revalidation", members, restricted, id -> read(id, restricted));
        return bodiesFromPeers == 0 ? failure : failure + "a revalidation transfers bodies";
    }

    /** Ages the cached responses, and waits one second for the nodes to notice. */
    void skip(long millis) {
        skippedMillis += millis;
        await(() -> false, 1_100 * World.MILLI);
    }

    private Key newKey(int kind) {
        lastKey += SAME_KIND;
        return new Key(lastKey + kind, false);
    }

    private void read(int id, Key key) {
        unserved++;
        simulation.traffic().read(id, key, head -> unserved -= head.status() == 200 ? 1 : 0);
    }

    private String once(String what, List<Integer> members, Key key, IntConsumer request) {
        round(members, key, request);
        List<String> asking = askers.stream().map(id -> place(id).zone()).sorted().toList();
        return unserved == 0 && asking.equals(expectedZones(members))
                ? ""
                : "for %s, %s ask the origin, and %d do not serve; "
                        .formatted(what, askers, unserved);
    }

    /**
     * Returns the zone of each request that the origin should get, in alphabetical order.
     *
     * <p>The client that sends random requests sometimes drains a node, and no peer asks a drained
     * node for a page. A zone whose nodes are all drained therefore cannot be the shield, and has
     * no owner that could combine the requests of its nodes.
     */
    private List<String> expectedZones(List<Integer> members) {
        List<String> inService =
                members.stream()
                        .filter(id -> !isDrained(id))
                        .map(id -> place(id).zone())
                        .distinct()
                        .toList();
        if (shield != null && inService.contains(shield)) {
            return List.of(shield);
        }
        Stream<String> withoutOwner =
                members.stream()
                        .map(id -> place(id).zone())
                        .filter(zone -> !inService.contains(zone));
        return Stream.concat(inService.stream(), withoutOwner).sorted().toList();
    }

    private boolean isDrained(int id) {
        SimEdge edge = simulation.edge(id);
        return edge != null && edge.isDrained();
    }

    private void round(List<Integer> members, Key key, IntConsumer request) {
        watched = key;
        askers.clear();
        bodiesFromPeers = 0;
        unserved = 0;
        int micros = 1_000 * simulation.plan().originMillis();
        members.forEach(id ->
                world.after(random.between(1, micros) * World.MICRO, () -> request.accept(id)));
        await(() -> false, micros * World.MICRO + World.MILLI);
        await(
                () -> unserved == 0 && members.stream().allMatch(this::isIdle),
                ROUND_SECONDS * World.SECOND);
    }

    private boolean isIdle(int id) {
        SimEdge edge = simulation.edge(id);
        return edge == null || edge.core().activeFills() == 0;
    }

    private void await(BooleanSupplier isDone, long maxNanos) {
        long end = world.nowNanos() + maxNanos;
        while (world.nowNanos() < end && !isDone.getAsBoolean()) {
            world.step();
        }
    }
}
