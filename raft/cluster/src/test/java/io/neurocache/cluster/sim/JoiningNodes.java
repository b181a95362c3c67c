package io.neurocache.cluster.sim;

import io.neurocache.cluster.protocol.JoiningNode;
import io.neurocache.cluster.protocol.MemberRequest;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.protocol.ReplyFrame;
import io.neurocache.cluster.server.SimulatedServer;
import io.neurocache.raft.Configuration;
import io.neurocache.raft.sim.SimRandom;
import io.neurocache.raft.sim.check.Violation;
import io.neurocache.raft.wire.ErrorCode;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The nodes of a cluster without an operator. The first host founds it, and the others join. In
 * addition to the {@link Troubles}, nodes stay offline for long periods, have damaged or lost
 * disks, and leave. Each comes back, if need be as a new node at the same address. Single-threaded.
 */
final class JoiningNodes {
    private static final int STREAM = 16;
    private static final int JOIN_MILLIS = 400;
    private static final int SETTLE_SECONDS = 6;
    private static final int CONVERGED_SECONDS = 60;

    private final ServerSimulation simulation;
    private final World world;
    private final ServerRules rules;
    private final SimRandom random;
    private final int absenceMillis;

    /** The data directory that each member ID was assigned to. */
    private final Map<Integer, Long> directories = new HashMap<>();

    /**
     * The member that has lost its disk or is leaving. Only one departs at a time, so that the
     * majority survives.
     */
    private int departing;

    /** The members that were asked to leave. */
    private final Set<Integer> leavers = new HashSet<>();

    /** The host whose disk was damaged last. Until it is repaired, no member departs. */
    private @Nullable SimHost damaged;

    private boolean isCalm;

    JoiningNodes(ServerSimulation simulation, ServerRules rules) {
        this.simulation = simulation;
        this.world = simulation.world();
        this.rules = rules;
        this.random = SimRandom.of(simulation.plan().seed(), STREAM);
        this.absenceMillis = simulation.plan().absenceMillis();
        simulation.hosts().stream()
                .skip(1)
                .forEach(host -> host.becomeNew(random.nextLong() >>> 1));
        simulation.hosts().forEach(this::keepJoining);
        strikeLater();
    }

    // ---- Node behavior.

    private void keepJoining(SimHost host) {
        SimulatedServer server = host.server();
        boolean wantsToJoin = server == null ? host.member() == 0 : server.node().leader() == 0;
        int contact =
                simulation.leader() != 0 && random.chance(800)
                        ? simulation.leader()
                        : simulation.anyServer();
        if (wantsToJoin && !host.isPaused() && simulation.network().reaches(host.id(), contact)) {
            long clusterId = server == null ? 0 : server.node().configuration().clusterId();
            String address = Network.host(host.id()) + ":" + Network.PORT;
            join(
                    host,
                    contact,
                    new JoiningNode(host.directoryId(), address, "", host.member(), clusterId, 0));
        }
        world.after(random.between(1, 2 * JOIN_MILLIS) * World.MILLI, () -> keepJoining(host));
    }

    private void join(SimHost host, int contact, JoiningNode node) {
        boolean isReplyLost = !isCalm && random.chance(200);
        ClientSocket socket =
                new ClientSocket(
                        simulation.network(),
                        contact,
                        new ClientSocket.Listener() {
                            @Override
                            public void replied(ReplyFrame frame) {
                                check(node, frame.reply());
                                if (!isReplyLost && host.directoryId() == node.directoryId()) {
                                    follow(host, frame.reply());
                                }
                            }

                            @Override
                            public void lost() {
                                world.note(contact);
                            }
                        });
        socket.send(new MemberRequest.Join(1, node));
        world.after(2 * World.SECOND, socket::close);
    }

    private void check(JoiningNode node, Reply reply) {
        if (reply instanceof Reply.Joined joined) {
            long first = directories.computeIfAbsent(joined.member(), _ -> node.directoryId());
            if (first != node.directoryId()) {
                world.violated("OneDirectoryAnId", "two nodes got the id " + joined.member());
            }
        } else if (isRemoval(reply) && !leavers.contains(node.member())) {
            world.violated("DroppedNodesReturn", "n" + node.member() + " is rejected: " + reply);
        }
    }

    private static boolean isRemoval(Reply reply) {
        return reply instanceof Reply.Failed failed && failed.code() == ErrorCode.NOT_FOUND;
    }

    private void follow(SimHost host, Reply reply) {
        if (reply instanceof Reply.Joined joined && host.member() == 0) {
            host.joined(joined.member());
        } else if (isRemoval(reply)) {
            startOver(host);
        }
    }

    private void startOver(SimHost host) {
        host.becomeNew(random.nextLong() >>> 1);
    }

    // ---- Failures.

    private void strikeLater() {
        world.after(
                random.between(500, 2 * absenceMillis) * World.MILLI,
                () -> {
                    if (!isCalm) {
                        strike(
                                simulation.host(
                                        simulation.leader() != 0 && random.chance(300)
                                                ? simulation.leader()
                                                : simulation.anyServer()));
                        strikeLater();
                    }
                });
    }

    private void strike(SimHost host) {
        Configuration members = rules.committedMembers();
        int member = host.member();
        boolean mayDepart =
                members.contains(member)
                        && members.all().size() > 1
                        && !members.contains(departing)
                        && isRepaired();
        long nanos = random.between(absenceMillis, 3 * absenceMillis) * World.MILLI;
        switch (random.nextInt(5)) {
            case 0 -> {
                host.kill();
                host.stayDown();
                world.after(nanos, () -> bringBack(host));
            }
            case 1 -> partition(host, world.nowNanos() + nanos);
            case 2 -> {
                if (mayDepart && (members.voters().size() > 1 || !members.isVoter(member))) {
                    departing = member;
                    startOver(host);
                }
            }
            case 3 -> {
                // A node whose intact entries make it the only voter refuses to start.
                if (mayDepart && members.voters().size() > 1 && member != 1 && leavers.isEmpty()) {
                    damaged = host;
                    host.damageDisk();
                    host.start();
                }
            }
            default -> {
                if (mayDepart) {
                    departing = member;
                    leavers.add(member);
                    leave(host, member);
                }
            }
        }
    }

    private boolean isRepaired() {
        SimulatedServer server = damaged == null ? null : damaged.server();
        return damaged == null || (server != null && !server.node().isRepairing());
    }

    private void bringBack(SimHost host) {
        if (!isCalm) {
            host.release();
            host.start();
        }
    }

    /** Keeps a host partitioned even if another fault ends and heals the network. */
    private void partition(SimHost host, long endNanos) {
        if (isCalm) {
            return;
        }
        if (world.nowNanos() < endNanos) {
            simulation.network().isolate(host.id());
            world.after(20 * World.MILLI, () -> partition(host, endNanos));
        } else {
            simulation.network().heal();
        }
    }

    /** Repeatedly asks a node to leave until it has left. */
    private void leave(SimHost host, int member) {
        SimulatedServer server = host.server();
        if (host.member() != member || isCalm) {
            return;
        }
        if (server != null) {
            host.run(() -> server.leave(reply -> world.note(reply instanceof Reply.Done ? 1 : 0)));
        }
        world.after(2 * World.SECOND, () -> leave(host, member));
    }

    /** Ends the failures. */
    void calm() {
        isCalm = true;
        simulation.hosts().forEach(SimHost::release);
    }

    // ---- After the faults have stopped.

    /** Waits until every host is a member and the number of voters is correct. */
    void awaitAll() {
        // A request to leave may still be on its way, or a restart may be planned.
        simulation.runFor(SETTLE_SECONDS);
        awaitMembers(simulation.hosts());
    }

    private void awaitMembers(List<SimHost> hosts) {
        int voters = hosts.size() >= 5 ? 5 : hosts.size() >= 3 ? 3 : 1;
        simulation.await(
                "the members do not converge",
                CONVERGED_SECONDS,
                () -> {
                    Configuration members = rules.committedMembers();
                    Set<Integer> ids =
                            hosts.stream().map(SimHost::member).collect(Collectors.toSet());
                    return members.all().equals(ids)
                            && members.voters().size() == voters
                            && members.equals(simulation.configuration())
                            && hosts.stream().allMatch(this::hasMembers);
                });
    }

    private boolean hasMembers(SimHost host) {
        SimulatedServer server = host.server();
        return server != null
                && server.node().leader() != 0
                && server.node().configuration().equals(rules.committedMembers());
    }

    /** Restarts all nodes one by one, or stops some for a long time and starts them again. */
    void restartOrScale() {
        List<SimHost> hosts = simulation.hosts();
        if (hosts.size() < 4 || random.nextBoolean()) {
            restartAll();
            return;
        }
        int remaining = Math.max(3, hosts.size() - 2);
        Set<Integer> before = rules.committedMembers().all();
        hosts.subList(remaining, hosts.size()).forEach(SimHost::stop);
        awaitMembers(hosts.subList(0, remaining));
        hosts.forEach(SimHost::start);
        awaitMembers(hosts);
        if (!rules.committedMembers().all().equals(before)) {
            throw new Violation(
                    "DroppedNodesReturn", "the ids have changed: " + simulation.describe());
        }
    }

    private void restartAll() {
        long before = rules.changes();
        for (SimHost host : simulation.hosts()) {
            host.stop();
            simulation.runFor(1);
            host.start();
            simulation.await("a node does not follow", CONVERGED_SECONDS, () -> hasMembers(host));
        }
        if (rules.changes() != before) {
            throw new Violation("RestartsChangeNothing", simulation.describe());
        }
    }
}
