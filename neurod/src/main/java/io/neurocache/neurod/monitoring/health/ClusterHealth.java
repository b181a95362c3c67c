package io.neurocache.neurod.monitoring.health;

import io.neurocache.base.Heartbeat;
import io.neurocache.cluster.protocol.NodeStatus;
import io.neurocache.cluster.server.ClusterServer;
import io.neurocache.edge.client.PeerTransport;
import io.neurocache.edge.model.environment.EdgeClock;
import io.neurocache.neurod.cluster.EdgeMembership;
import io.neurocache.neurod.cluster.Fencing;
import io.neurocache.neurod.cluster.Probe;
import io.neurocache.neurod.cluster.RaftCluster;
import io.neurocache.neurod.monitoring.health.Finding.Kind;
import io.neurocache.neurod.monitoring.health.Problem.Severity;
import io.neurocache.raft.Recovery;
import io.neurocache.raft.server.Lineage;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Checks whether this node and its peers are working members of the cluster. It monitors this
 * node's threads and its lease (its time-limited permission to serve from the cache), as well as
 * the ports and clocks of the other nodes.
 *
 * <p>The checks never wait for a disk or for another thread, so they keep working when either
 * hangs. {@link #check} is called by the watchdog thread, and the other methods are thread-safe.
 */
public final class ClusterHealth {
    /**
     * The maximum time that a starting node waits for its first lease before it reports itself
     * ready. Even without a lease, the node can forward requests to the origins.
     */
    private static final int MAX_STARTING_SECONDS = 30;

    private final ClusterServer raft;
    private final RaftCluster cluster;
    private final EdgeClock clock;
    private final Fencing fencing;
    private final PeerWatch peers;
    private final ClusterCheck members;
    private final long startNanos;
    private volatile boolean hasSlowThreads;
    private final List<Supplier<List<Heartbeat>>> threads = new CopyOnWriteArrayList<>();

    /**
     * The term of the latest cluster recovery. It is updated only once {@link #check} has seen a
     * leader after that recovery.
     */
    private long checkedRecoveryTerm;

    /**
     * Starts monitoring a running Raft server. From now on, the server probes a node before fencing
     * it (declaring it dead).
     *
     * @param expectsPeers whether the configuration lists other members
     * @param transport how this node fetches from its peers
     */
    public ClusterHealth(
            ClusterServer raft,
            RaftCluster cluster,
            EdgeMembership membership,
            Probe.Sender probes,
            EdgeClock clock,
            boolean expectsPeers,
            PeerTransport transport) {
        this.raft = raft;
        this.cluster = cluster;
        this.clock = clock;
        this.startNanos = clock.nanoTime();
        this.fencing = new Fencing(raft, cluster);
        this.peers = new PeerWatch(raft, membership, probes, this::uptimeMillis);
        this.members = new ClusterCheck(cluster, expectsPeers, transport);
        watch(raft.vitals()::heartbeats);
        raft.fences().probeWith(peers::inquire);
    }

    long uptimeMillis() {
        return TimeUnit.NANOSECONDS.toMillis(clock.nanoTime() - startNanos);
    }

    /** Adds threads to monitor. The supplier is called during every check and must not block. */
    public void watch(Supplier<List<Heartbeat>> heartbeats) {
        threads.add(heartbeats);
    }

    private List<Heartbeat> heartbeats() {
        return threads.stream().flatMap(each -> each.get().stream()).toList();
    }

    /**
     * Returns the age of each thread's heartbeat in seconds, keyed by thread name. If several
     * threads share a name, the highest age is reported.
     */
    public Map<String, Integer> heartbeatAges() {
        Map<String, Integer> ages = new TreeMap<>();
        heartbeats().forEach(each -> ages.merge(each.name(), each.ageSeconds(), Math::max));
        return ages;
    }

    /**
     * Adds a finding for each current problem. Call this method once a second, or less often if the
     * node is idle and has no peers.
     *
     * @param ended receives the IDs of the problems that are known to be resolved
     */
    void check(List<Finding> findings, Set<String> ended) {
        NodeStatus status = raft.status();
        checkHeartbeats(findings, "n" + status.node());
        raft.vitals().failStalledWrites();
        List<PeerWatch.View> others = peers.check();
        fencing.followRecovery();
        long recoveryTerm = raft.vitals().recovery().term();
        if (status.hasLeader() && recoveryTerm > checkedRecoveryTerm) {
            // End the no-leader problem immediately, because its hint would prompt the operator to
            // run another recovery.
            ended.add(Finding.id(Kind.NO_LEADER, ""));
            checkedRecoveryTerm = recoveryTerm;
        }
        if (status.role().equals(NodeStatus.LEFT_BEHIND)) {
            findings.add(RecoveryFindings.leftBehind(status.node()));
            return;
        }
        if (cluster.isFenced()) {
            findings.add(
                    Kind.FENCED.about(
                            "n" + status.node(),
                            "n%d is running but has been fenced, so it is not serving anything from its cache."
                                    .formatted(status.node()),
                            "Repair the node's disk or its connection to the leader. The node will"
                                + " then serve from its cache again, unless it has been removed."));
        }
        // Skip the cluster check while Raft is stalled. The stall already explains a missing leader
        // or lease, and the usual hints for those problems would be misleading.
        if (raft.vitals().stall().isEmpty()) {
            members.run(findings, status, others, raft.rejections(), clock.nanoTime());
            checkRemovedNodes(findings, status);
        }
        Map<Integer, Lineage.Outsider> outsiders = raft.outsiders();
        peers.runningLostMembers()
                .forEach((id, answer) -> {
                    if (!outsiders.containsKey(id)) {
                        findings.add(
                                RecoveryFindings.aboutProbed(id, answer, raft.vitals().recovery()));
                    }
                });
        outsiders.forEach((id, kind) -> findings.add(RecoveryFindings.about(id, kind)));
        SortedMap<Integer, Long> clocks =
                new TreeMap<>(Map.of(status.node(), clock.millis() - uptimeMillis()));
        others.forEach(other ->
                other.clockBaseMillis().ifPresent(base -> clocks.put(other.member(), base)));
        ClockCheck.run(findings, status.node(), clocks);
    }

    /** Reports the removed nodes that purges still wait for, if this node is the leader. */
    private void checkRemovedNodes(List<Finding> findings, NodeStatus status) {
        for (int node : raft.fences().leaseHolders()) {
            if (status.leader() == status.node() && !raft.vitals().members().contains(node)) {
                findings.add(
                        Kind.NODE_UNFENCED.about(
                                "n" + node,
                                "n%d was removed but may still be serving old pages, so purges remain pending."
                                        .formatted(node),
                                "Make sure that the node has stopped, and then run neuroctl cluster"
                                        + " fence "
                                        + node
                                        + "."));
            }
        }
    }

    /**
     * Returns whether the last check found a thread that had made no progress since the previous
     * check.
     */
    public boolean hasSlowThreads() {
        return hasSlowThreads;
    }

    private void checkHeartbeats(List<Finding> findings, String node) {
        hasSlowThreads = false;
        for (Heartbeat heartbeat : heartbeats()) {
            heartbeat.check();
            if (heartbeat.ageSeconds() > 0) {
                hasSlowThreads = true;
            }
            if (heartbeat.isStalled()) {
                findings.add(
                        switch (heartbeat.role()) {
                            case DISK ->
                                    Kind.DISK_STALLED.about(
                                            node,
                                            "The disk that holds the data directory of %s is not completing writes. The node is still serving pages but cannot confirm purges."
                                                    .formatted(node),
                                            "Look for disk errors with dmesg and check whether a"
                                                + " backup has frozen the file system. If the disk"
                                                + " does not recover, power off the host.");
                            case LOOP -> stuck(node, heartbeat);
                            case BACKGROUND -> stuck(node, heartbeat).as(Severity.WARNING);
                        });
            }
        }
    }

    private static Finding stuck(String node, Heartbeat heartbeat) {
        return Kind.THREAD_STALLED.about(
                node + "/" + heartbeat.name(),
                "The thread \"%s\" on %s is not making progress.".formatted(heartbeat.name(), node),
                "The likely cause is a hung disk or a blocked pipe. GET /admin/threads on that node"
                        + " shows what the thread is waiting for.");
    }

    /**
     * Responds to another node's probe. If the probe reports that this node has been fenced, the
     * node stops serving from its cache.
     */
    public Probe.Answer answer(Probe probe) {
        NodeStatus status = raft.status();
        boolean isAddressee =
                probe.member() == status.node() && probe.cluster() == status.clusterId();
        if (isAddressee) {
            fencing.obey(probe);
        }
        Recovery own =
                status.role().equals(NodeStatus.LEFT_BEHIND)
                        ? Recovery.NONE
                        : raft.vitals().recovery();
        return new Probe.Answer(
                isAddressee,
                clock.millis(),
                raft.vitals().stall(),
                cluster.isLeased(cluster.appliedIndex()),
                peers.heard(),
                own.term(),
                own.forkTerm());
    }

    /**
     * Returns "ok" if this node holds a lease and can forward writes to a leader, and otherwise
     * "stalled", "no leader" or "no lease".
     */
    public String raftState() {
        if (!raft.vitals().stall().isEmpty()) {
            return "stalled";
        }
        if (!raft.status().hasLeader()) {
            return "no leader";
        }
        return cluster.isLeased(cluster.appliedIndex()) ? "ok" : "no lease";
    }

    /**
     * Returns whether this node has just started and is still waiting for its first lease. A
     * rolling restart must not move on to the next node while this is true.
     */
    public boolean isCatchingUp() {
        return !cluster.hasHadLease()
                && raft.status().hasLeader()
                && raft.vitals().members().size() > 1
                && uptimeMillis() < TimeUnit.SECONDS.toMillis(MAX_STARTING_SECONDS);
    }
}
