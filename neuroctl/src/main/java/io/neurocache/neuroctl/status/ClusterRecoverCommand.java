package io.neurocache.neuroctl.status;

import io.neurocache.cluster.client.ClientConfig;
import io.neurocache.cluster.client.RaftClient;
import io.neurocache.cluster.client.RaftClientException;
import io.neurocache.cluster.protocol.NodeStatus;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.neuroctl.command.Action;
import io.neurocache.neuroctl.command.CommandException;
import io.neurocache.neuroctl.command.EdgeProbe;
import io.neurocache.neuroctl.command.Io;
import io.neurocache.raft.Configuration;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * The {@code cluster recover} command, which makes the surviving nodes the only members after a
 * majority has been lost. Because recovery can lose writes, the command checks the members both
 * before and after the operator confirms.
 */
@Command(
        name = "cluster recover",
        header = "Recover from a loss of quorum by making the reachable nodes the only members.",
        description =
                "Run this command once, on any surviving node. It shows its plan and asks for"
                    + " confirmation.\n"
                    + "The missing nodes must be stopped and can only rejoin as new nodes.\n"
                    + "Use --keep-caches only if nothing was purged or uploaded since the failure"
                    + " began.\n",
        footer = {"neuroctl cluster recover", "neuroctl cluster recover --keep-caches --yes"})
public final class ClusterRecoverCommand implements Action {
    /**
     * The minimum request timeout. It gives the node time to probe the other members for several
     * seconds and then hold an election.
     */
    private static final Duration MIN_TIMEOUT = Duration.ofSeconds(30);

    private static final int MAX_CONFIRMATIONS = 3;

    @Option(
            names = "--keep-caches",
            description =
                    "Keep cached pages and uploaded objects even if the nodes may have missed"
                            + " purges.")
    boolean keepsCaches;

    @Option(names = "--force", description = "Continue even if a missing node is still responding.")
    boolean isForced;

    /** The recovery plan that the operator is asked to confirm. */
    private record Plan(
            List<Integer> members, List<Integer> stopped, List<Integer> running, boolean emptied) {
        List<Integer> missing() {
            return Stream.concat(stopped.stream(), running.stream()).sorted().toList();
        }
    }

    /**
     * The result of probing a member from this host, which may reach members that the survivors
     * cannot.
     */
    private record Probe(int id, Optional<NodeStatus> status, boolean responds) {}

    @Override
    public void run(Io io) throws IOException {
        ClientConfig given = io.config();
        Duration timeout = Collections.max(List.of(given.timeout(), MIN_TIMEOUT));
        try (RaftClient client =
                new RaftClient(
                        new ClientConfig(
                                given.endpoints(),
                                timeout,
                                given.security(),
                                given.relay(),
                                given.fallback()))) {
            Plan plan = confirmedPlan(client, io);
            recover(client, plan);
            io.result(
                    plan,
                    "recovered the cluster with %s; %s"
                            .formatted(
                                    Configuration.names(plan.members),
                                    plan.emptied
                                            ? "the caches were emptied because the remaining nodes"
                                                    + " may have missed recent purges"
                                            : "the caches were kept"));
            io.info(
                    "do not start "
                            + Configuration.names(plan.missing())
                            + " with the old data; add new nodes instead. The recovery may have"
                            + " undone recent token revocations, so run neuroctl token list and"
                            + " revoke any token that should no longer be valid");
        }
    }

    /**
     * Returns a plan that the operator has confirmed and that is still current. A plan can change
     * even if no member does, because the caches can only be kept until the node's lease and its
     * grace period have expired.
     */
    private Plan confirmedPlan(RaftClient client, Io io) throws IOException {
        Plan plan = plan(client, io);
        for (int i = 0; i < MAX_CONFIRMATIONS; i++) {
            io.confirm((i == 0 ? "" : "The plan has changed. ") + describe(plan));
            Plan current = plan(client, io);
            if (current.equals(plan)) {
                return plan;
            }
            plan = current;
        }
        throw CommandException.tryLater(
                "the cluster's state keeps changing",
                "no changes were made; run the command again");
    }

    private static void recover(RaftClient client, Plan plan) throws IOException {
        try {
            client.recover(plan.stopped, plan.running, !plan.emptied);
        } catch (RaftClientException e) {
            if (e.reason() == RaftClientException.Reason.REJECTED
                    || e.reason() == RaftClientException.Reason.UNAUTHORIZED) {
                throw e;
            }
            throw CommandException.tryLater(
                    "the recovery has not finished, but it may still take effect: "
                            + e.getMessage(),
                    "keep the missing nodes stopped, stop any survivor that neuroctl status shows"
                            + " as stalled, and run the command again");
        }
    }

    private Plan plan(RaftClient client, Io io) throws IOException {
        Reply.RecoveryPlan found = client.planRecovery();
        for (Probe survivor : probe(found.survivors(), io)) {
            if (survivor.status.isPresent()) {
                requireUsable(survivor.status.get());
            }
        }
        // Do not probe a missing member whose address has been taken over by a survivor.
        List<String> taken = found.survivors().stream().map(Reply.Member::raft).toList();
        List<Reply.Member> elsewhere =
                found.missing().stream().filter(each -> !taken.contains(each.raft())).toList();
        List<Integer> running =
                probe(elsewhere, io).stream().filter(Probe::responds).map(Probe::id).toList();
        if (!running.isEmpty() && !isForced) {
            throw CommandException.failed(
                    "these nodes are cut off from the survivors but are still running: "
                            + Configuration.names(running),
                    "repair the network or stop those nodes; if you use --force instead, they may"
                            + " serve purged content");
        }
        return new Plan(
                found.survivors().stream().map(Reply.Member::id).toList(),
                found.missing().stream()
                        .map(Reply.Member::id)
                        .filter(id -> !running.contains(id))
                        .toList(),
                running,
                !keepsCaches && (found.mayLackPurges() || !running.isEmpty()));
    }

    private static void requireUsable(NodeStatus survivor) throws CommandException {
        if (survivor.hasLeader()) {
            throw CommandException.failed(
                    "the cluster does not need to be recovered: n%d is following leader n%d"
                            .formatted(survivor.node(), survivor.leader()),
                    "run neuroctl status to see which nodes cannot reach the leader");
        }
        if (survivor.role().equals(NodeStatus.REPAIRING)) {
            throw CommandException.failed(
                    "the data on n" + survivor.node() + " is corrupt or was restored from a copy",
                    "stop that node and run the command again");
        }
    }

    private static List<Probe> probe(List<Reply.Member> members, Io io) throws IOException {
        List<Future<Probe>> probes = new ArrayList<>();
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            for (Reply.Member member : members) {
                probes.add(threads.submit(() -> probe(member, io)));
            }
        }
        return Health.results(probes);
    }

    private static Probe probe(Reply.Member member, Io io) throws IOException {
        Optional<NodeStatus> status =
                member.raft().isEmpty() ? Optional.empty() : Health.query(member, io).status();
        return new Probe(
                member.id(), status, status.isPresent() || EdgeProbe.isRunning(member.edge(), io));
    }

    private static String describe(Plan plan) {
        String caches =
                plan.emptied
                        ? "The remaining nodes may have missed recent purges, so all cached pages"
                                + " and uploads would be deleted (see --keep-caches)"
                        : "The caches would be kept";
        return "The cluster would continue with %s and lose any writes that only the missing nodes have. %s. Make sure these nodes are stopped: %s"
                .formatted(
                        Configuration.names(plan.members),
                        caches,
                        Configuration.names(plan.missing()));
    }
}
