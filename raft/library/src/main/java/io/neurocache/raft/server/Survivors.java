package io.neurocache.raft.server;

import io.neurocache.base.Check;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.Configuration;
import io.neurocache.raft.Event;
import io.neurocache.raft.HardState;
import io.neurocache.raft.MemberEndpoints;
import io.neurocache.raft.Message;
import io.neurocache.raft.Payload;
import io.neurocache.raft.RaftNode;
import io.neurocache.raft.Recovery;
import io.neurocache.raft.wire.ErrorCode;
import io.neurocache.raft.wire.ErrorReply;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Recovers a cluster that has lost its majority by reducing the membership to the survivors, which
 * are this server and the members that it can reach. This class also records when each voter
 * stopped, so that a recovery can determine whether the lost voters could have committed entries
 * that no survivor has.
 *
 * <p>This class is confined to the event loop.
 */
public final class Survivors {
    private static final Logger log = LoggerFactory.getLogger(Survivors.class);

    /**
     * The minimum time between losing the leader and starting a recovery. It gives every peer
     * connection time to either fail or report where the peer's log ends.
     */
    private static final long SETTLE_NANOS = 5_000_000_000L;

    private final RaftNode node;
    private final Peers peers;
    private final Lineage lineage;
    private final Snapshots snapshots;
    private final Consumer<Event> core;

    /** When each stopped voter began to refuse connections. */
    private final Map<Integer, Long> stoppedNanos = new HashMap<>();

    private long tickNanos;
    private long leaderSeenNanos;

    /**
     * The last time this server was known to have all committed entries, or empty if that has never
     * been the case.
     */
    private OptionalLong upToDateNanos = OptionalLong.empty();

    Survivors(
            RaftNode node,
            Peers peers,
            Lineage lineage,
            Snapshots snapshots,
            Consumer<Event> core,
            long nowNanos) {
        this.node = node;
        this.peers = peers;
        this.lineage = lineage;
        this.snapshots = snapshots;
        this.core = core;
        this.tickNanos = nowNanos;
        this.leaderSeenNanos = nowNanos;
    }

    void tick(long nowNanos, long electionTimeoutNanos) {
        tickNanos = nowNanos;
        if (node.leader() != HardState.NONE) {
            leaderSeenNanos = nowNanos;
        }
        if (node.leader() == node.id()) {
            upToDateNanos = OptionalLong.of(nowNanos - electionTimeoutNanos);
        }
        stoppedNanos.keySet().removeIf(id -> !peers.isPortClosed(id));
        for (int id : node.configuration().voters()) {
            if (peers.isPortClosed(id)) {
                stoppedNanos.putIfAbsent(id, nowNanos);
            }
        }
    }

    /** Records the time if a message from the leader shows that this server is up to date. */
    void received(Message message) {
        if (message instanceof Message.AppendEntries append
                && append.from() == node.leader()
                && append.leaderCommit() <= node.commitIndex()) {
            upToDateNanos = OptionalLong.of(tickNanos);
        }
    }

    /** Returns the IDs of this server and of all connected members, in ascending order. */
    public List<Integer> reachable() {
        return node.configuration().all().stream().filter(this::isReachable).toList();
    }

    /** Returns the IDs of the members that this server is not connected to, in ascending order. */
    public List<Integer> missing() {
        return node.configuration().all().stream().filter(id -> !isReachable(id)).toList();
    }

    private boolean isReachable(int id) {
        return id == node.id() || peers.isConnected(id);
    }

    /**
     * Returns why this server must not {@linkplain #recover recover} the cluster now, or null if it
     * may. If another survivor has a more up-to-date log, the result is a redirect to that
     * survivor.
     */
    public @Nullable ErrorReply obstacle() {
        Configuration members = node.configuration();
        if (lineage.isLeftBehind()) {
            return refusal("the cluster has already been recovered without n" + node.id());
        }
        if (node.leader() != HardState.NONE) {
            return refusal(
                    "the cluster does not need to be recovered: n"
                            + node.leader()
                            + " is its leader");
        }
        if (node.isRepairing() || members.clusterId() == 0 || !members.contains(node.id())) {
            return refusal(
                    "n"
                            + node.id()
                            + " does not have the cluster's data; stop that node and use another"
                            + " survivor");
        }
        if (tickNanos - leaderSeenNanos < SETTLE_NANOS || snapshots.isRestoring()) {
            return ErrorReply.overloaded("n" + node.id() + " is still looking for the other nodes");
        }
        if (isMajority(members.voters(), this::isReachable)
                && (!members.isJoint() || isMajority(members.outgoing(), this::isReachable))) {
            return refusal(
                    "a majority of the voters is reachable; if they do not elect a leader, stop the"
                        + " nodes whose disks are corrupt, full or unresponsive, and try again");
        }
        // All survivors make the same choice, so concurrent requests end up at one server.
        int best =
                Collections.max(
                        reachable(),
                        Comparator.<Integer>comparingLong(id -> reportOf(id).lastLogTerm())
                                .thenComparingLong(id -> reportOf(id).lastLogIndex())
                                .thenComparing(members::isVoter)
                                .thenComparingInt(id -> -id));
        return best == node.id()
                ? null
                : new ErrorReply(
                        ErrorCode.NOT_LEADER,
                        "n" + best + " must perform the recovery",
                        peers.raftAddress(best));
    }

    private static ErrorReply refusal(String message) {
        return new ErrorReply(ErrorCode.INVALID_REQUEST, message);
    }

    private Event.LogReport reportOf(int survivor) {
        return survivor == node.id()
                ? node.reportTo(survivor)
                : Objects.requireNonNull(peers.accepted(survivor)).report();
    }

    /**
     * Returns the last time this server was known to have all committed entries, in nanoseconds on
     * the server's clock. The result is empty if the server has not been up to date since it
     * started.
     */
    public OptionalLong upToDateNanos() {
        return upToDateNanos;
    }

    /**
     * Returns whether the unreachable voters form a majority, in which case they could have
     * committed entries that no survivor has.
     */
    public boolean isMajorityMissing() {
        return isAnyMajority(id -> !isReachable(id));
    }

    /**
     * Returns whether the missing voters could still have formed a majority after the given time on
     * this server's clock. A voter is assumed to have been running unless it has refused all
     * connections since that time.
     */
    public boolean mayMajorityHaveRunAfter(long nanos) {
        return isAnyMajority(id -> {
            Long stopped = stoppedNanos.get(id);
            return !isReachable(id) && (stopped == null || stopped - nanos > 0);
        });
    }

    private boolean isAnyMajority(IntPredicate test) {
        return isMajority(node.configuration().voters(), test)
                || isMajority(node.configuration().outgoing(), test);
    }

    private static boolean isMajority(Set<Integer> voters, IntPredicate test) {
        return 2 * voters.stream().filter(test::test).count() > voters.size();
    }

    /**
     * Makes the {@linkplain #reachable reachable} servers the only members. Each of them keeps its
     * role, except that this server always becomes a voter. The change is complete once the
     * remaining members have elected a leader.
     *
     * @param commands JSON commands for the state machine, which are committed together with the
     *     change
     * @throws IllegalStateException if {@link #obstacle} reports a reason not to recover
     */
    public void recover(List<ByteString> commands) {
        Check.state(obstacle() == null, "this node cannot start a cluster recovery now");
        Configuration old = node.configuration();
        List<Integer> survivors = reachable();
        List<Integer> voters =
                survivors.stream()
                        .filter(id -> id == node.id() || old.voters().contains(id))
                        .toList();
        long highestTerm =
                survivors.stream().mapToLong(id -> reportOf(id).term()).max().orElseThrow();
        Recovery recovery =
                new Recovery(
                        Recovery.termAfter(highestTerm, node.id()),
                        node.lastIndex(),
                        node.term(node.lastIndex()),
                        new TreeSet<>(survivors),
                        lostAddresses());
        log.warn(
                "n{} is recovering the cluster without {}, using its log up to index {}",
                node.id(),
                Configuration.names(missing()),
                node.lastIndex());
        core.accept(
                new Event.RecoveryRequested(
                        old.withRoles(voters, survivors).withRecovery(recovery),
                        commands.stream().map(Payload.Command::new).toList()));
        peers.repeatHellos();
    }

    /**
     * Returns the addresses of the unreachable members and of the members lost in earlier
     * recoveries, limited to {@link Configuration#MAX_MEMBERS} entries.
     */
    private SortedMap<Integer, MemberEndpoints> lostAddresses() {
        SortedMap<Integer, MemberEndpoints> lost = new TreeMap<>(peers.addresses());
        lost.keySet().removeIf(this::isReachable);
        node.configuration()
                .recovery()
                .lost()
                .forEach((id, address) -> {
                    if (lost.size() < Configuration.MAX_MEMBERS) {
                        lost.putIfAbsent(id, address);
                    }
                });
        return lost;
    }
}
