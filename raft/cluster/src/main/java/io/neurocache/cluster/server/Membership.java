package io.neurocache.cluster.server;

import io.neurocache.cluster.protocol.JoiningNode;
import io.neurocache.cluster.protocol.KnownEdge;
import io.neurocache.cluster.protocol.MemberRequest;
import io.neurocache.raft.Configuration;
import io.neurocache.raft.HardState;
import io.neurocache.raft.Joins;
import io.neurocache.raft.Leader;
import io.neurocache.raft.MemberEndpoints;
import io.neurocache.raft.RaftNode;
import io.neurocache.raft.Recovery;
import io.neurocache.raft.server.Confirmation;
import io.neurocache.raft.server.Driver;
import io.neurocache.raft.server.MemberChanges;
import io.neurocache.raft.wire.ErrorCode;
import io.neurocache.raft.wire.ErrorReply;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages the cluster's membership on the leader. This class handles membership requests, monitors
 * the members, and carries out the decisions of the {@link Autopilot}.
 *
 * <p>A joining node is identified by the ID of its data directory. The Raft configuration records
 * this directory ID together with the member ID, so any later leader gives the same reply to a
 * retried request. A node with a new directory always receives a new member ID, and never inherits
 * another node's votes, lease or pending purges.
 */
final class Membership {
    private static final Logger log = LoggerFactory.getLogger(Membership.class);

    private static final long OBSERVE_NANOS = 250_000_000;
    private static final long CHANGE_TIMEOUT_NANOS = 10_000_000_000L;

    private final Driver driver;
    private final RaftNode node;
    private final ReplicatedState state;
    private final ClusterListener listener;
    private final Duration maxAbsence;
    private Map<Integer, Observation> observations = Map.of();
    private long observedNanos;

    /** The state of a member and when the leader first observed that state. */
    private record Observation(Autopilot.State state, long sinceNanos) {}

    Membership(
            Driver driver, ReplicatedState state, ClusterListener listener, Duration maxAbsence) {
        this.driver = driver;
        this.node = driver.node();
        this.state = state;
        this.listener = listener;
        this.maxAbsence = maxAbsence;
    }

    /** Handles a membership request, or redirects it if this server is not the leader. */
    void serve(MemberRequest request, PendingRequest pending) {
        MemberChanges changes = driver.changes(pending);
        if (changes == null) {
            return;
        }
        switch (request) {
            case MemberRequest.Join(long _, JoiningNode joining) -> join(changes, joining, pending);
            case MemberRequest.AddMember add ->
                    changes.add(
                            add.member(),
                            new MemberEndpoints(add.raft(), add.edge()),
                            add.learner(),
                            pending);
            case MemberRequest.PromoteMember promote -> changes.promote(promote.member(), pending);
            case MemberRequest.RemoveMember(long _, int member) ->
                    observe(pending.receivedNanos)
                            .without(member)
                            .ifPresentOrElse(
                                    target -> changes.change(target, pending),
                                    () -> changes.remove(member, pending));
            case MemberRequest.TransferLeader transfer ->
                    changes.transferLeadership(transfer.member(), pending);
        }
    }

    private void join(MemberChanges changes, JoiningNode joining, PendingRequest pending) {
        Configuration members = node.configuration();
        int id = idOf(joining);
        var endpoints = new MemberEndpoints(joining.raft(), joining.edge());
        if (!isSettled()) {
            pending.failed(MemberChanges.BUSY);
        } else if (joining.clusterId() != 0 && joining.clusterId() != members.clusterId()) {
            pending.reject(
                    ErrorCode.INVALID_REQUEST, "this node's data belongs to another cluster");
        } else if (wasExcludedByRecovery(id, joining)) {
            // The reply must not be NOT_FOUND, which tells a node to delete its data. This node may
            // hold the only copy of writes that the recovery lost.
            pending.reject(ErrorCode.INVALID_REQUEST, "the cluster was recovered without n" + id);
        } else if (!members.contains(id) && !members.joins().contains(id)) {
            admit(changes, joining, pending);
        } else if (!members.contains(id) || !isSameNode(id, joining)) {
            pending.reject(
                    ErrorCode.NOT_FOUND,
                    "n" + id + " was removed; it can join again with an empty data directory");
        } else if (endpoints.equals(driver.peers().addresses().get(id))) {
            pending.confirmed(0);
        } else if (changes.change(withAddress(members, id, endpoints), pending)) {
            log.info("n{} moved to {}", id, joining.raft());
        }
    }

    /**
     * Returns whether the latest configuration is final and has been applied. If so, all lease
     * holders that registered before that configuration are known.
     */
    private boolean isSettled() {
        return !node.configuration().isJoint()
                && state.kv().appliedIndex() >= node.configurationIndex();
    }

    /**
     * Returns the member ID that a node has been assigned, or {@link HardState#NONE} if the node is
     * new.
     */
    int idOf(JoiningNode joining) {
        Configuration members = node.configuration();
        return joining.member() != HardState.NONE
                ? joining.member()
                : Stream.of(members.joins().directories(), members.directoryIds())
                        .flatMap(directories -> directories.entrySet().stream())
                        .filter(each -> each.getValue() == joining.directoryId())
                        .map(Map.Entry::getKey)
                        .findFirst()
                        .orElse(HardState.NONE);
    }

    /**
     * Returns whether the cluster was recovered without a node that still has its old data. The
     * list of lost members is not enough to decide this, because an entry is dropped when its
     * address is reused or an operator removes it.
     */
    private boolean wasExcludedByRecovery(int id, JoiningNode joining) {
        Configuration members = node.configuration();
        if (joining.clusterId() == 0 || (members.contains(id) && isSameNode(id, joining))) {
            return false;
        }
        Recovery recovery = members.recovery();
        return recovery.lost().containsKey(id)
                || (joining.term() < recovery.term() && !recovery.survivors().contains(id));
    }

    private boolean isSameNode(int id, JoiningNode joining) {
        Configuration members = node.configuration();
        Long directoryId =
                members.joins().directories().getOrDefault(id, members.directoryIds().get(id));
        // Fall back to comparing addresses, because no directory ID is recorded for a learner that
        // an operator added.
        return directoryId == null ? hasAddress(id, joining) : directoryId == joining.directoryId();
    }

    private boolean hasAddress(int member, JoiningNode joining) {
        MemberEndpoints known = driver.peers().addresses().get(member);
        return known != null && known.raft().equals(joining.raft());
    }

    /** Adds a new or previously dropped node to the cluster as a learner. */
    private void admit(MemberChanges changes, JoiningNode joining, PendingRequest pending) {
        Configuration members = node.configuration();
        for (int other : members.all().stream().filter(id -> hasAddress(id, joining)).toList()) {
            if (other == node.id() || !members.joins().contains(other)) {
                pending.reject(
                        ErrorCode.INVALID_REQUEST, "n" + other + " already uses this address");
                return;
            } else if (node.isResponsive(other)) {
                // Return a retryable error, because the node that has the same address may have
                // stopped only a moment ago.
                pending.reject(
                        ErrorCode.OVERLOADED, "n" + other + " is still running at this address");
                return;
            }
        }
        if (members.all().size() >= Configuration.MAX_MEMBERS) {
            pending.failed(MemberChanges.FULL);
            return;
        }
        boolean isNew = joining.member() == HardState.NONE;
        int id = isNew ? nextId(members) : joining.member();
        Joins listed = joinsWithRoom(members).with(id, joining.directoryId());
        Configuration target =
                withAddress(
                        members.withLearner(id),
                        id,
                        new MemberEndpoints(joining.raft(), joining.edge()));
        if (changes.change(
                target.withJoins(isNew ? new Joins(id, listed.directories()) : listed), pending)) {
            log.info("n{} at {} is joining as a learner", id, joining.raft());
        }
    }

    /**
     * Returns the next free member ID, wrapping around after the maximum. The search skips the IDs
     * of current members, removed nodes and nodes that purges may still wait for. There are at most
     * a few hundred such IDs, so the search always ends.
     */
    private int nextId(Configuration members) {
        int id = members.joins().lastId() == 0 ? members.all().last() : members.joins().lastId();
        do {
            id = id % JoiningNode.MAX_ID + 1;
        } while (members.contains(id)
                || members.joins().contains(id)
                || state.kv().edges().holder(id) != null);
        return id;
    }

    /**
     * Returns the list of joined nodes, with former members dropped as needed to make room for a
     * new node. If this server is the only member, this server is added to the list as well.
     */
    private Joins joinsWithRoom(Configuration members) {
        Joins joins = members.joins();
        for (int id : members.joins().directories().keySet()) {
            if (joins.directories().size() > Joins.MAX_DIRECTORIES - 2 && !members.contains(id)) {
                joins = joins.without(id);
            }
        }
        return members.all().size() == 1 ? joins.with(node.id(), driver.directoryId()) : joins;
    }

    /**
     * Returns a configuration with the given member's address set. The addresses of all other
     * members are included too, because a newly joined node does not know them.
     */
    private Configuration withAddress(Configuration members, int id, MemberEndpoints endpoints) {
        return members.withAddresses(driver.peers().addresses())
                .withAddresses(Map.of(id, endpoints));
    }

    /**
     * Discards all observations, because this server did not monitor the members while it was not
     * the leader.
     */
    void becameLeader(long nowNanos) {
        observations = Map.of();
        observedNanos = nowNanos;
    }

    /** Observes the members, and starts a membership change if the autopilot calls for one. */
    void tick(long nowNanos) {
        if (!(node.role() instanceof Leader)
                || node.configuration().joins().directories().isEmpty()
                || nowNanos - observedNanos < OBSERVE_NANOS) {
            return;
        }
        Autopilot autopilot = observe(nowNanos);
        if (isSettled()) {
            autopilot.decide().ifPresent(decision -> carryOut(decision, nowNanos));
        }
    }

    private Autopilot observe(long nowNanos) {
        Configuration members = node.configuration().withoutOutgoing();
        Map<Integer, Observation> latest = new HashMap<>();
        Map<Integer, Autopilot.Peer> peers = new HashMap<>();
        for (int id : members.all().stream().filter(each -> each != node.id()).toList()) {
            Autopilot.State now = stateOf(id);
            Observation before = observations.get(id);
            long since = before != null && before.state() == now ? before.sinceNanos() : nowNanos;
            Duration duration = Duration.ofNanos(nowNanos - since);
            latest.put(id, new Observation(now, since));
            peers.put(id, new Autopilot.Peer(now, duration, driver.peers().roundTripNanos(id)));
        }
        observations = latest;
        observedNanos = nowNanos;
        Map<Integer, String> zones = new HashMap<>();
        for (KnownEdge edge : state.kv().edges().known()) {
            zones.put(edge.member(), edge.identity().zone());
        }
        return new Autopilot(members, node.id(), peers, zones, maxAbsence);
    }

    private Autopilot.State stateOf(int member) {
        if (!node.isResponsive(member)) {
            return Autopilot.State.AWAY;
        }
        return node.isCaughtUp(member) ? Autopilot.State.CAUGHT_UP : Autopilot.State.BEHIND;
    }

    private void carryOut(Autopilot.Decision decision, long nowNanos) {
        OwnChange change = new OwnChange(nowNanos + CHANGE_TIMEOUT_NANOS);
        MemberChanges changes = driver.changes(change);
        if (changes != null && changes.change(decision.target(), change)) {
            String text = "autopilot: " + decision.text();
            log.info("{}", text);
            if (node.configuration().isJoint()) {
                listener.votersChosen(text);
            }
            // Forget dropped members now, because they may rejoin before the next observation.
            observations.keySet().retainAll(decision.target().all());
        }
    }

    /**
     * A membership change that the autopilot initiated. A failure is only logged, because the
     * autopilot will reevaluate the membership anyway.
     */
    private record OwnChange(long deadlineNanos) implements Confirmation {
        @Override
        public void confirmed(long index) {
            log.debug("autopilot: the change is committed");
        }

        @Override
        public void failed(ErrorReply reason) {
            log.debug("autopilot: the change failed: {}", reason.message());
        }
    }
}
