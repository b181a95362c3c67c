package io.neurocache.neuroctl.status;

import io.neurocache.cluster.client.ClientConfig;
import io.neurocache.cluster.client.Endpoint;
import io.neurocache.cluster.client.RaftClient;
import io.neurocache.cluster.client.RaftClientException;
import io.neurocache.cluster.protocol.NodeStatus;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.neuroctl.command.Io;
import io.neurocache.neuroctl.command.Output;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A snapshot of the cluster's health, assembled by querying each member. The {@code status} and
 * {@code doctor} commands base their reports on it.
 *
 * @param behind the names of the members that respond but lag behind the leader
 * @param members the cluster's members, or an empty list if they are unknown
 */
record Health(List<Node> nodes, List<String> behind, List<Reply.Member> members) {
    /**
     * How long a member has to catch up with the leader's initially observed commit index before it
     * is reported as lagging.
     */
    private static final long CATCH_UP_NANOS = 1_000_000_000L;

    private static final long POLL_MILLIS = 100;

    /**
     * The result of querying one node. It holds the status, or an error message if the node was
     * unreachable.
     *
     * @param votes whether the node counts toward a quorum
     */
    record Node(
            String name,
            String address,
            boolean votes,
            Optional<NodeStatus> status,
            EdgeMetrics edge,
            String error) {
        private static Node down(String name, String address, boolean votes, String error) {
            return new Node(name, address, votes, Optional.empty(), EdgeMetrics.NONE, error);
        }

        private Node unlessReplaced(List<Node> members) {
            String found = reportedName();
            Stream<Node> here = members.stream().filter(other -> other.address.equals(address));
            return !found.equals(name) && here.map(Node::name).anyMatch(found::equals)
                    ? down(name, address, votes, found + " now uses this address")
                    : this;
        }

        List<String> row(long commit, EdgeMetrics earlier) {
            if (status.isEmpty()) {
                return List.of(name, address, "unreachable: " + error);
            }
            NodeStatus s = status.get();
            return List.of(
                    reportedName(),
                    address,
                    s.role(),
                    String.valueOf(Math.max(0, commit - s.applied())),
                    Output.number("%.1f%%", 100 * edge.hitRatio()),
                    Output.number("%.1f", edge.requestsSince(earlier)),
                    Output.number("%.1f%%", 100 * edge.usedRatio()),
                    Output.duration(s.uptimeSeconds() * 1000),
                    s.version()
                            + (s.maxClusterVersion() > s.clusterVersion()
                                    ? " (formats %d of %d)"
                                            .formatted(s.clusterVersion(), s.maxClusterVersion())
                                    : ""));
        }

        /**
         * Returns whether the member has no leader or has not yet applied all of the leader's
         * committed entries.
         */
        boolean isBehind(NodeStatus leader) {
            return status.isPresent()
                    && (!status.get().hasLeader() || status.get().applied() < leader.commit());
        }

        /**
         * Returns the ID of the cluster that this node's data belongs to, or 0 if it is unknown.
         */
        long clusterId() {
            return status.map(NodeStatus::clusterId).orElse(0L);
        }

        boolean hasRole(String role) {
            return status.isPresent() && status.get().role().equals(role);
        }

        /** Returns whether the member is running but has lost some or all of its Raft data. */
        boolean lacksData() {
            return hasRole(NodeStatus.LOST_DISK) || hasRole(NodeStatus.REPAIRING);
        }

        /** Returns the name that the node reported, or the expected name if it did not respond. */
        private String reportedName() {
            return status.map(reported -> "n" + reported.node()).orElse(name);
        }

        Map<String, ?> json(EdgeMetrics earlier) {
            Map<String, Object> json = new LinkedHashMap<>();
            json.put("addr", address);
            json.put("node", reportedName());
            if (status.isEmpty()) {
                json.put("error", error);
                return json;
            }
            NodeStatus s = status.get();
            json.put("role", s.role());
            json.put("term", s.term());
            json.put("leader", s.leader());
            json.put("commit", s.commit());
            json.put("applied", s.applied());
            json.put("last", s.last());
            json.put("snapshot", s.snapshot());
            json.put("keys", s.keys());
            json.put("sessions", s.sessions());
            json.put("uptime_s", s.uptimeSeconds());
            json.put("version", s.version());
            json.put("cluster_version", s.clusterVersion());
            json.put("max_cluster_version", s.maxClusterVersion());
            json.put("hit_ratio", edge.hitRatio());
            json.put("requests_per_s", edge.requestsSince(earlier));
            json.put("slab_used", edge.usedRatio());
            return json;
        }
    }

    Health {
        nodes = List.copyOf(nodes);
        behind = List.copyOf(behind);
    }

    Health(List<Node> nodes) {
        this(nodes, List.of(), List.of());
    }

    /**
     * Queries all members concurrently, falling back to the configured endpoints if the member list
     * is unavailable. An endpoint that is not a member is also included if it holds another
     * cluster's data.
     */
    static Health query(Io io) throws IOException {
        List<Reply.Member> members = members(io);
        Set<String> addresses =
                members.stream().map(Reply.Member::raft).collect(Collectors.toSet());
        List<Future<Node>> ofMembers = new ArrayList<>();
        List<Future<Node>> ofOthers = new ArrayList<>();
        // Virtual threads would leave their pollers in native code, for which the JVM waits 300 ms
        // when it exits. There is at most one thread for each member and each endpoint.
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            for (Reply.Member member : members) {
                ofMembers.add(threads.submit(() -> query(member, io)));
            }
            for (Endpoint endpoint : io.config().endpoints()) {
                if (!addresses.contains(endpoint.toString())) {
                    ofOthers.add(threads.submit(() -> query(endpoint, io)));
                }
            }
        }
        List<Node> nodes = new ArrayList<>(markReplaced(results(ofMembers)));
        Set<Long> clusters = nodes.stream().map(Node::clusterId).collect(Collectors.toSet());
        for (Node other : results(ofOthers)) {
            boolean isForeign = other.clusterId() != 0 && !clusters.contains(other.clusterId());
            if (members.isEmpty() || isForeign) {
                nodes.add(other);
            }
        }
        Optional<NodeStatus> leader = new Health(nodes).leader();
        return new Health(
                nodes, leader.isEmpty() ? List.of() : behind(nodes, leader.get(), io), members);
    }

    /** Returns each member's zone, keyed by member name. Members without a zone are omitted. */
    Map<String, String> zones() {
        Map<String, String> zones = new LinkedHashMap<>();
        members.stream()
                .filter(member -> !member.zone().isEmpty())
                .forEach(member -> zones.put("n" + member.id(), member.zone()));
        return zones;
    }

    /** Marks a member as unreachable if a different member now responds at its address. */
    static List<Node> markReplaced(List<Node> members) {
        return members.stream().map(node -> node.unlessReplaced(members)).toList();
    }

    /**
     * Returns the members, or an empty list if no endpoint responds or some member addresses are
     * unknown.
     */
    private static List<Reply.Member> members(Io io) throws IOException {
        try {
            List<Reply.Member> members = io.client().members();
            return members.stream().anyMatch(each -> each.raft().isEmpty()) ? List.of() : members;
        } catch (RaftClientException e) {
            if (e.reason() != RaftClientException.Reason.UNREACHABLE) {
                throw e;
            }
            return List.of();
        }
    }

    static <T> List<T> results(List<Future<T>> queries) throws IOException {
        List<T> nodes = new ArrayList<>();
        for (Future<T> one : queries) {
            if (one.state() != Future.State.SUCCESS) {
                throw new IOException("cannot query the nodes", one.exceptionNow());
            }
            nodes.add(one.resultNow());
        }
        return nodes;
    }

    /**
     * Polls the lagging members until they catch up or the deadline passes, and returns the names
     * of the members that are still behind.
     */
    private static List<String> behind(List<Node> nodes, NodeStatus leader, Io io)
            throws IOException {
        long end = System.nanoTime() + CATCH_UP_NANOS;
        List<Node> behind = nodes.stream().filter(node -> node.isBehind(leader)).toList();
        while (!behind.isEmpty() && System.nanoTime() - end < 0) {
            Io.sleep(POLL_MILLIS);
            List<Node> still = new ArrayList<>();
            for (Node node : behind) {
                Node current = query(node.name(), node.address(), node.votes(), "", io);
                if (current.isBehind(leader)) {
                    still.add(current);
                }
            }
            behind = still;
        }
        return behind.stream().map(Node::name).toList();
    }

    /**
     * Queries the status of a single Raft endpoint. No credential is required if the node listens
     * only on loopback.
     */
    static Node query(Endpoint endpoint, Io io) throws IOException {
        Node node = query("-", endpoint.toString(), true, "", io);
        String name = node.reportedName();
        return new Node(name, node.address(), true, node.status(), node.edge(), node.error());
    }

    static Node query(Reply.Member member, Io io) throws IOException {
        boolean votes = member.kind() == Reply.MemberKind.VOTER;
        return query("n" + member.id(), member.raft(), votes, member.edge(), io);
    }

    private static Node query(String name, String address, boolean votes, String edge, Io io)
            throws IOException {
        ClientConfig config = io.config().withEndpoints(List.of(Endpoint.parse(address)));
        try (RaftClient client = new RaftClient(config)) {
            NodeStatus status = client.status();
            EdgeMetrics metrics = EdgeMetrics.fetch(edge, io);
            return new Node(name, address, votes, Optional.of(status), metrics, "");
        } catch (RaftClientException e) {
            return Node.down(name, address, votes, e.getMessage());
        }
    }

    EdgeMetrics edgeOf(String address) {
        return nodes.stream()
                .filter(node -> node.address().equals(address))
                .map(Node::edge)
                .findFirst()
                .orElse(EdgeMetrics.NONE);
    }

    private Stream<NodeStatus> statuses() {
        return nodes.stream().flatMap(node -> node.status().stream());
    }

    long reachable() {
        return statuses().count();
    }

    /** Returns the highest version number that any node reports, or 1 if no node responds. */
    int highest(ToIntFunction<NodeStatus> version) {
        return statuses().mapToInt(version).max().orElse(1);
    }

    long commit() {
        return statuses().mapToLong(NodeStatus::commit).max().orElse(0);
    }

    Optional<NodeStatus> leader() {
        // Choose the leader with the highest term, because a deposed leader may not know yet that
        // it has been replaced.
        return statuses()
                .filter(status -> status.role().equals("leader"))
                .max(Comparator.comparingLong(NodeStatus::term));
    }

    /**
     * Returns whether a majority of the voters respond, not counting voters that were rejected
     * after losing their data.
     */
    private boolean hasQuorum() {
        List<Node> voters =
                nodes.stream().filter(node -> node.votes() && !isOutside(node)).toList();
        long reachable =
                voters.stream()
                        .filter(node -> node.status().isPresent())
                        .filter(node -> !node.hasRole(NodeStatus.LOST_DISK))
                        .count();
        return reachable > voters.size() / 2;
    }

    /** Returns whether every node could be checked and nothing is wrong. */
    boolean isHealthy() {
        return appearsHealthy() && nodes.stream().noneMatch(node -> node.edge().isUnchecked());
    }

    /**
     * Returns whether nothing is known to be wrong, but some node's problems could not be read.
     * Such a cluster is not called unhealthy, because the node's HTTP port may be closed only to
     * this client.
     */
    boolean isUnknown() {
        return appearsHealthy() && !isHealthy();
    }

    /**
     * Returns whether all members are healthy, at least one is in service, and no reported problem
     * affects visitors.
     */
    private boolean appearsHealthy() {
        return areMembersHealthy()
                && !areAllDrained()
                && problems().stream().noneMatch(EdgeMetrics.Problem::isError);
    }

    private boolean areAllDrained() {
        return !members.isEmpty() && members.stream().allMatch(Reply.Member::isDrained);
    }

    boolean areMembersHealthy() {
        return reachable() == nodes.size()
                && leader().isPresent()
                && behind.isEmpty()
                && !isSplit()
                && nodes.stream().noneMatch(this::isOutside);
    }

    /**
     * Returns the problems that the nodes report, except those contradicted by the nodes' current
     * status.
     */
    List<EdgeMetrics.Problem> problems() {
        return new CurrentProblems(this).all();
    }

    /** Describes the cluster's health, taking into account the problems that the nodes report. */
    String summary() {
        if (areMembersHealthy() && areAllDrained()) {
            return withDrainedMembers("Unhealthy: no node is in service");
        }
        if (isUnknown()) {
            String unchecked = names(node -> node.edge().isUnchecked());
            return withDrainedMembers("Unknown: cannot check " + unchecked + " for problems");
        }
        return withDrainedMembers(state(isHealthy()));
    }

    /** Describes the health of the members alone, ignoring problems such as a failing origin. */
    String membersSummary() {
        return withDrainedMembers(state(areMembersHealthy()));
    }

    private String withDrainedMembers(String state) {
        String drained =
                members.stream()
                        .filter(Reply.Member::isDrained)
                        .map(member -> "n" + member.id())
                        .collect(Collectors.joining(", "));
        return drained.isEmpty() ? state : state + "; " + drained + " drained";
    }

    private String state(boolean isHealthy) {
        Optional<NodeStatus> current = leader();
        if (reachable() == 0) {
            return stateWithoutResponses();
        }
        if (isSplit()) {
            return "Split: different clusters on "
                    + String.join(" and ", clusters())
                    + "; stop the old cluster (after a restore, it is the one with the lower Raft"
                    + " term)";
        }
        if (current.isEmpty()) {
            return stateWithoutLeader();
        }
        if (nodes.size() == 1) {
            return isHealthy ? "Single node" : "Unhealthy: the node reports a problem";
        }
        NodeStatus leader = current.get();
        if (areMembersHealthy()) {
            return (isHealthy ? "Healthy" : "Unhealthy")
                    + ": %d of %<d nodes, leader n%d (term %d)"
                            .formatted(nodes.size(), leader.node(), leader.term());
        }
        return "Degraded: "
                + describe(node -> node.status().isEmpty(), "unreachable")
                + describe(node -> node.hasRole(NodeStatus.LOST_DISK), "rejected after losing data")
                + describe(node -> node.hasRole(NodeStatus.REPAIRING), "repairing")
                + describe(this::isOutside, "not in the cluster of n" + leader.node())
                + describe(this::isLagging, "lagging behind the leader")
                + (hasQuorum() ? "quorum intact" : "no quorum reachable from here");
    }

    private String stateWithoutResponses() {
        if (!members.isEmpty()) {
            return "No nodes are reachable from here";
        }
        // Without the member list, only the configured endpoints were queried.
        return "No response from "
                + nodes.stream().map(Node::address).collect(Collectors.joining(", "))
                + "; if the cluster has other nodes, run this command on one of them";
    }

    private String stateWithoutLeader() {
        boolean haveAllResponded = !members.isEmpty() && reachable() == nodes.size();
        return haveAllResponded
                ? "No leader: writes are rejected, and cached pages are served only while"
                        + " stale-when-partitioned allows it"
                : "No leader among the nodes that responded";
    }

    /** Returns whether a member responded and has applied all of the leader's committed entries. */
    boolean isUpToDate(String name) {
        return leader().isPresent()
                && !behind.contains(name)
                && nodes.stream()
                        .anyMatch(node -> node.name().equals(name) && node.status().isPresent());
    }

    boolean isSplit() {
        return clusters().size() > 1;
    }

    /** Returns a description of each distinct cluster, listing its nodes and its Raft term. */
    private List<String> clusters() {
        Map<Long, Long> terms = new LinkedHashMap<>();
        statuses()
                .filter(status -> status.clusterId() != 0)
                .forEach(status -> terms.merge(status.clusterId(), status.term(), Math::max));
        List<String> clusters = new ArrayList<>();
        terms.forEach((id, term) ->
                clusters.add(names(node -> node.clusterId() == id) + " (term " + term + ")"));
        return clusters;
    }

    /** Returns whether a member lags behind the leader even though its data is intact. */
    boolean isLagging(Node node) {
        return behind.contains(node.name()) && !node.lacksData() && !isOutside(node);
    }

    /**
     * Returns whether a node responds but is not a member of the leader's cluster, because it has
     * been removed or has not been added yet.
     */
    boolean isOutside(Node node) {
        if (node.status().isEmpty() || node.lacksData() || leader().isEmpty()) {
            return false;
        }
        NodeStatus status = node.status().get();
        NodeStatus leader = leader().get();
        return status.node() != leader.node()
                && status.leader() != leader.node()
                && leader.peers().stream().noneMatch(peer -> peer.id() == status.node());
    }

    private String describe(Predicate<Node> filter, String state) {
        String names = names(filter);
        return names.isEmpty() ? "" : names + " " + state + ", ";
    }

    String names(Predicate<Node> filter) {
        return nodes.stream().filter(filter).map(Node::name).collect(Collectors.joining(", "));
    }
}
