package io.neurocache.neurod.monitoring.health;

import io.neurocache.cluster.server.ClusterServer;
import io.neurocache.cluster.server.Fences;
import io.neurocache.cluster.server.Fences.Liveness;
import io.neurocache.edge.cache.upstream.PeerSet;
import io.neurocache.edge.client.PeerAddress;
import io.neurocache.edge.http.address.HostPort;
import io.neurocache.neurod.cluster.EdgeMembership;
import io.neurocache.neurod.cluster.Probe;
import io.neurocache.neurod.cluster.Probe.Transport;
import io.neurocache.raft.MemberEndpoints;
import io.neurocache.raft.Recovery;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Monitors whether each of the other nodes is reachable on its Raft port and on its edge (HTTP)
 * port. The results are used to report problems, to replace the uploaded objects of a lost node,
 * and to verify that a node is really down before it is fenced (declared dead).
 *
 * <p>A healthy Raft connection is never idle, because nodes poll each other for events twice a
 * second and the watchdog sends keep-alives if the polls stop. A node's Raft port is therefore
 * considered silent if no message has arrived for two checks. Each edge is probed every few seconds
 * on the pooled connections that also fetch objects. If either port fails to respond, the edge is
 * also probed on a new TCP connection to distinguish a dead node from a blocked port.
 *
 * <p>Durations are measured in checks, which run once a second. This class is thread-safe and does
 * not block.
 */
final class PeerWatch {
    private static final Logger LOG = LoggerFactory.getLogger(PeerWatch.class);

    private static final int SILENT_CHECKS = 2;
    private static final int CALM_INTERVAL_CHECKS = 5;
    private static final int TROUBLED_INTERVAL_CHECKS = 2;

    /**
     * The maximum number of peers probed in one check. It bounds the load in a large cluster, where
     * each peer is probed less often as a result.
     */
    private static final int MAX_PEERS_PER_CHECK = 8;

    /**
     * How long this node trusts another node's report that it can reach an otherwise unreachable
     * peer.
     */
    private static final int WITNESS_CHECKS = 4;

    /**
     * How long a fence request waits for the target node to respond. The request waits one check
     * longer if that node has only just fallen silent, and the total must stay below the request
     * timeout.
     */
    private static final int INQUIRY_CHECKS = 3;

    /**
     * The number of messages to disregard before concluding that a node is alive. Even after a node
     * has died, one poll and one reply from it may still be in flight.
     */
    private static final int MESSAGES_IN_FLIGHT = 2;

    /** How long to keep probing a removed node that might still be serving clients (one day). */
    private static final int DEPARTED_CHECKS = 86_400;

    /**
     * The longest round trip that is used to estimate a peer's clock. A slower response leaves too
     * much uncertainty about when the peer read its clock.
     */
    private static final long MAX_CLOCK_ROUND_TRIP_MILLIS = 3_000;

    private final ClusterServer raft;
    private final EdgeMembership membership;
    private final Probe.Sender sender;
    private final LongSupplier monotonicMillis;

    // Guarded by this.
    private final Map<Integer, Peer> peers = new TreeMap<>();
    private final List<Inquiry> inquiries = new ArrayList<>();
    private long checks;

    /** The reachability of another member, as seen from this node. */
    enum State {
        /** The member's Raft port responds, and no problem with its edge is known. */
        WELL,
        /**
         * The member's Raft port has just fallen silent, and the probe of its edge has not finished
         * yet.
         */
        UNKNOWN,
        /** Neither of the member's ports responds, and no other node receives messages from it. */
        DOWN,
        /**
         * Neither of the member's ports responds to this node, but another node still receives
         * messages from it.
         */
        LINK_BROKEN,
        /** The member's edge responds, but its Raft port does not. */
        RAFT_SILENT,
        /**
         * The member's edge responds on a new TCP connection, but not on the pooled connections.
         */
        POOL_SILENT,
        /** The member's Raft port responds, but its edge does not. */
        EDGE_SILENT
    }

    /**
     * The status of another member as of the last check.
     *
     * @param address the host and port of the member's edge, or an empty string if the member has
     *     not announced an address
     * @param stall the reason why the member's Raft server has stalled, or an empty string if it
     *     has not stalled
     * @param clockBaseMillis the member's wall clock minus this node's monotonic clock, if known
     * @param holdsLease whether the member may still serve from its cache, so that purges must wait
     *     for it
     */
    record View(
            int member,
            State state,
            String address,
            String stall,
            OptionalLong clockBaseMillis,
            boolean holdsLease) {
        boolean isRaftSilent() {
            return state != State.WELL && state != State.POOL_SILENT && state != State.EDGE_SILENT;
        }
    }

    /** The result of a probe, together with the number of the check that sent the probe. */
    private record Probed(Probe.Result result, long sentCheck) {}

    /** The message count and latest probe results for one peer. */
    private static final class Peer {
        final int member;
        final Map<Transport, Probed> results = new EnumMap<>(Transport.class);
        final Set<Transport> inFlight = EnumSet.noneOf(Transport.class);
        Probe.@Nullable Destination address;
        boolean isInService;
        long messages;
        long heardCheck;
        long listedCheck = -1;
        long probedCheck;
        OptionalLong clockBaseMillis = OptionalLong.empty();

        Peer(int member, long check) {
            this.member = member;
            heardCheck = check;
            probedCheck = check;
        }

        Stream<Probe.Result> resultsSince(long check) {
            return results.values().stream()
                    .filter(each -> each.sentCheck() >= check)
                    .map(Probed::result);
        }

        Stream<Probe.Answer> answersSince(long check) {
            return resultsSince(check)
                    .filter(Probe.Answer.class::isInstance)
                    .map(Probe.Answer.class::cast)
                    .filter(Probe.Answer::addressee);
        }

        /**
         * Returns whether the latest probe on the connections that fetch objects found no edge or
         * no lease.
         */
        boolean isUnableToServe() {
            Probed last = results.get(Transport.POOLED);
            return last != null
                    && (!isSignOfLife(last.result())
                            || (last.result() instanceof Probe.Answer answer && !answer.leased()));
        }

        boolean hasFailedSince(Transport transport, long check) {
            Probed last = results.get(transport);
            return last != null && last.sentCheck() >= check && !isSignOfLife(last.result());
        }
    }

    /** A pending fence request that is waiting to learn whether the node still responds. */
    private record Inquiry(Peer peer, long startCheck, long messages, Consumer<Liveness> result) {}

    PeerWatch(
            ClusterServer raft,
            EdgeMembership membership,
            Probe.Sender sender,
            LongSupplier monotonicMillis) {
        this.raft = raft;
        this.membership = membership;
        this.sender = sender;
        this.monotonicMillis = monotonicMillis;
    }

    /**
     * Sends the probes that are due and returns the status of all other members. Call this method
     * once a second.
     */
    synchronized List<View> check() {
        checks++;
        raft.keepAlive();
        followMembers();
        for (Peer peer : peers.values()) {
            long messages = raft.vitals().messagesFrom(peer.member);
            // Do not consider peers silent while our own Raft event loop is stalled, because it
            // cannot receive their messages.
            if (messages != peer.messages || raft.vitals().isLoopStalled()) {
                peer.messages = messages;
                peer.heardCheck = checks;
            }
        }
        sendDueProbes();
        List.copyOf(inquiries).forEach(this::settleIfDue);
        membership.setUnableToServe(
                members()
                        .filter(Peer::isUnableToServe)
                        .map(peer -> peer.member)
                        .collect(Collectors.toSet()));
        return members().map(this::view).toList();
    }

    /**
     * Completes an inquiry once the other members have had time to report whether they still
     * receive messages from the node to be fenced.
     */
    private void settleIfDue(Inquiry inquiry) {
        Peer peer = inquiry.peer();
        long end = inquiry.startCheck() + INQUIRY_CHECKS;
        long witnessCheck = Math.clamp(firstWitnessCheck(peer), inquiry.startCheck() + 1, end);
        if (checks >= end && checks > witnessCheck) {
            settle(
                    inquiry,
                    peer.messages - inquiry.messages() > MESSAGES_IN_FLIGHT
                            || isWitnessed(peer, witnessCheck));
        }
    }

    private Stream<Peer> members() {
        return peers.values().stream().filter(peer -> peer.listedCheck == checks);
    }

    private void followMembers() {
        int self = raft.status().node();
        for (int member : raft.vitals().members()) {
            if (member != self) {
                peers.computeIfAbsent(member, id -> new Peer(id, checks)).listedCheck = checks;
            }
        }
        PeerSet edges = membership.peers();
        for (PeerSet.Peer edge : edges.all()) {
            Peer peer = peers.get(edge.member());
            if (peer != null) {
                PeerAddress announced = edge.address();
                peer.address =
                        new Probe.Destination(
                                new HostPort(announced.host(), announced.port()),
                                announced.accepted());
                peer.isInService = edge.place().weight() > 0;
            }
        }
        raft.vitals().recovery().lost().forEach(this::followLostMember);
        peers.values()
                .removeIf(peer ->
                        !isLost(peer)
                                && checks - peer.listedCheck
                                        > (raft.fences().mayBeServing(peer.member)
                                                ? DEPARTED_CHECKS
                                                : 0));
    }

    /**
     * Keeps probing a member that was left out of a cluster recovery, in case it returns with its
     * Raft port blocked. After this node restarts, the recovery record is the only source for the
     * member's address.
     */
    private void followLostMember(int member, MemberEndpoints endpoints) {
        Peer peer = peers.computeIfAbsent(member, id -> new Peer(id, checks));
        if (peer.address == null && !endpoints.service().isEmpty()) {
            try {
                peer.address = new Probe.Destination(HostPort.parse(endpoints.service()), Set.of());
            } catch (IllegalArgumentException e) {
                LOG.debug("cannot probe n{} because its address is not valid", member, e);
            }
        }
    }

    private boolean isLost(Peer peer) {
        return raft.vitals().recovery().lost().containsKey(peer.member);
    }

    /**
     * Returns the members that were left out of a cluster recovery but whose HTTP ports still
     * respond, each with a recent answer.
     */
    synchronized Map<Integer, Probe.Answer> runningLostMembers() {
        Map<Integer, Probe.Answer> running = new TreeMap<>();
        for (Peer peer : peers.values()) {
            if (isLost(peer)) {
                peer.answersSince(checks - 2 * CALM_INTERVAL_CHECKS)
                        .findFirst()
                        .ifPresent(answer -> running.put(peer.member, answer));
            }
        }
        return running;
    }

    private boolean isSilent(Peer peer) {
        return checks - peer.heardCheck >= SILENT_CHECKS;
    }

    private boolean isFenced(Peer peer) {
        return raft.fences().indexOf(peer.member) > 0;
    }

    private void sendDueProbes() {
        // While any node is silent, probe more often to find out whether the other nodes can still
        // reach it.
        boolean hasFallenSilent =
                members()
                        .anyMatch(peer ->
                                isSilent(peer) && checks - peer.heardCheck <= SILENT_CHECKS + 1);
        int interval =
                hasFallenSilent
                        ? 0
                        : members().anyMatch(this::isSilent)
                                ? TROUBLED_INTERVAL_CHECKS
                                : CALM_INTERVAL_CHECKS;
        List<Peer> due =
                peers.values().stream()
                        .filter(peer ->
                                isFenced(peer)
                                        || ((peer.listedCheck == checks || isLost(peer))
                                                && checks - peer.probedCheck >= interval))
                        .sorted(Comparator.comparingLong(peer -> peer.probedCheck))
                        .limit(MAX_PEERS_PER_CHECK)
                        .toList();
        for (Peer peer : due) {
            peer.probedCheck = checks;
            if (peer.listedCheck == checks) {
                probeUnlessBusy(peer, Transport.POOLED);
            }
            if (isSilent(peer) || peer.hasFailedSince(Transport.POOLED, 0)) {
                probeUnlessBusy(peer, Transport.TCP);
            }
        }
    }

    private void probeUnlessBusy(Peer peer, Transport transport) {
        if (peer.inFlight.add(transport)) {
            long sentCheck = checks;
            long sentMillis = monotonicMillis.getAsLong();
            send(
                    peer,
                    transport,
                    result -> probed(peer, transport, new Probed(result, sentCheck), sentMillis));
        }
    }

    private void send(Peer peer, Transport transport, Consumer<Probe.Result> callback) {
        if (peer.address == null
                || (transport == Transport.POOLED && peer.address.keys().isEmpty())) {
            callback.accept(new Probe.Silence("the node's address is not known"));
        } else {
            Recovery recovery = raft.vitals().recovery();
            sender.send(
                    transport,
                    peer.address,
                    new Probe(
                            raft.status().clusterId(),
                            recovery.term(),
                            recovery.forkTerm(),
                            peer.member,
                            recovery.lost().containsKey(peer.member)
                                    ? Probe.LEFT_BEHIND
                                    : raft.fences().indexOf(peer.member),
                            raft.fences().indexWithoutLease(peer.member)),
                    callback);
        }
    }

    private synchronized void probed(
            Peer peer, Transport transport, Probed probed, long sentMillis) {
        peer.inFlight.remove(transport);
        if (probed.result() instanceof Probe.Silence(String reason)) {
            LOG.debug("n{} did not respond to a probe: {}", peer.member, reason);
        }
        if (!(probed.result() instanceof Probe.NotSent)) {
            peer.results.put(transport, probed);
        }
        long roundTripMillis = monotonicMillis.getAsLong() - sentMillis;
        if (probed.result() instanceof Probe.Answer answer
                && answer.addressee()
                && roundTripMillis <= MAX_CLOCK_ROUND_TRIP_MILLIS) {
            peer.clockBaseMillis =
                    OptionalLong.of(answer.clockMillis() - sentMillis - roundTripMillis / 2);
        } else if (transport == Transport.TCP) {
            peer.clockBaseMillis = OptionalLong.empty();
        }
    }

    private static boolean isSignOfLife(Probe.Result result) {
        return result instanceof Probe.Unrecognized
                || (result instanceof Probe.Answer answer && answer.addressee());
    }

    private View view(Peer peer) {
        String stall =
                peer.answersSince(peer.probedCheck - CALM_INTERVAL_CHECKS)
                        .map(Probe.Answer::stall)
                        .max(Comparator.naturalOrder())
                        .orElse("");
        return new View(
                peer.member,
                isSilent(peer) ? stateWithoutRaft(peer) : stateOfEdge(peer),
                Objects.toString(peer.address, ""),
                stall,
                peer.clockBaseMillis,
                raft.fences().holdsLease(peer.member));
    }

    private static State stateOfEdge(Peer peer) {
        if (!peer.isInService || !peer.hasFailedSince(Transport.POOLED, 0)) {
            return State.WELL;
        }
        return peer.hasFailedSince(Transport.TCP, 0) ? State.EDGE_SILENT : State.POOL_SILENT;
    }

    private State stateWithoutRaft(Peer peer) {
        long silentSince = peer.heardCheck + SILENT_CHECKS;
        if (peer.resultsSince(silentSince).anyMatch(PeerWatch::isSignOfLife)) {
            return State.RAFT_SILENT;
        }
        if (!peer.hasFailedSince(Transport.TCP, silentSince)) {
            return State.UNKNOWN;
        }
        long since = Math.max(checks - WITNESS_CHECKS, firstWitnessCheck(peer));
        return isWitnessed(peer, since) ? State.LINK_BROKEN : State.DOWN;
    }

    /**
     * Returns the number of the first check by which the other nodes would also have noticed a dead
     * peer's silence. They may notice one check later than this node does.
     */
    private static long firstWitnessCheck(Peer peer) {
        return peer.heardCheck + SILENT_CHECKS + 1;
    }

    /**
     * Returns whether any node that was probed at or after the given check reported receiving
     * messages from the peer.
     */
    private boolean isWitnessed(Peer peer, long since) {
        return members()
                .flatMap(other -> other.answersSince(since))
                .anyMatch(answer -> answer.hears().contains(peer.member));
    }

    /**
     * Returns the members from which this node received Raft messages between the last two checks.
     */
    synchronized List<Integer> heard() {
        return raft.vitals().isLoopStalled()
                ? List.of()
                : members()
                        .filter(peer -> peer.heardCheck == checks && peer.messages > 0)
                        .map(peer -> peer.member)
                        .toList();
    }

    /**
     * Asynchronously determines whether a node currently responds on any port, as specified by
     * {@link Fences.Prober}.
     */
    synchronized void inquire(int member, Consumer<Liveness> callback) {
        followMembers();
        Peer peer = peers.get(member);
        if (peer == null) {
            callback.accept(member == raft.status().node() ? Liveness.RESPONDS : Liveness.UNKNOWN);
            return;
        }
        Inquiry inquiry = new Inquiry(peer, checks, raft.vitals().messagesFrom(member), callback);
        inquiries.add(inquiry);
        for (Transport transport : Transport.values()) {
            send(
                    peer,
                    transport,
                    result -> {
                        if (isSignOfLife(result)) {
                            settle(inquiry, true);
                        }
                    });
        }
    }

    private synchronized void settle(Inquiry inquiry, boolean responds) {
        if (inquiries.remove(inquiry)) {
            inquiry.result().accept(responds ? Liveness.RESPONDS : Liveness.SILENT);
        }
    }
}
