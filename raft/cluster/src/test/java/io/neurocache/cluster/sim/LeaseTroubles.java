package io.neurocache.cluster.sim;

import io.neurocache.cluster.protocol.LeaseRequest;
import io.neurocache.cluster.protocol.MemberRequest;
import io.neurocache.cluster.protocol.ReplyFrame;
import io.neurocache.cluster.protocol.Request;
import io.neurocache.cluster.protocol.ServerRequest;
import io.neurocache.raft.sim.SimRandom;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Injects faults that are aimed at leases: partitions, pauses and crashes of a node for about the
 * length of a lease, mostly together with the leader; changes of members and of clock rates. These
 * come on top of {@link Troubles}. Single-threaded.
 */
public final class LeaseTroubles {
    /** Two clocks may differ by 1 %, as the purge guarantee assumes. */
    private static final int MAX_SKEW_PERMILLE = 5;

    private static final int FENCE_TIMEOUT_MILLIS = 1_000;

    private final ServerSimulation simulation;
    private final World world;
    private final SimRandom random;
    private final List<Fault> faults;
    private final int leaseMillis;
    private @Nullable Fence fence;
    private boolean isOver;
    private long lastId;

    /** A kind of fault. */
    public enum Fault {
        ISOLATE,
        CUT_FROM_LEADER,
        ISOLATE_AND_DISRUPT_LEADER,
        ISOLATE_WITH_LEADER,
        PAUSE,
        PAUSE_AND_DISRUPT_LEADER,
        DISRUPT_LEADER,
        KILL,
        KILL_BRIEFLY,
        KILL_REPEATEDLY,
        LOSE_POWER,
        SNAPSHOT_AND_RESTART,
        MISS_A_SNAPSHOT,
        STOP,
        FENCE,
        DRIFT,
        CLOCKS_APART,
        REMOVE_UNNOTICED,
        CHANGE_AND_DISRUPT_LEADER,
        CHANGE_TWICE
    }

    /**
     * Starts the faults.
     *
     * @param faults the kinds of fault to choose from
     * @param everyMillis the mean time between faults
     */
    public LeaseTroubles(
            ServerSimulation simulation, SimRandom random, List<Fault> faults, int everyMillis) {
        this.simulation = simulation;
        this.world = simulation.world();
        this.random = random;
        this.faults = faults;
        this.leaseMillis = simulation.edges().tuning().leaseMillis() * 3 / 2;
        next(everyMillis);
    }

    /** Injects no further faults. {@link Troubles#stop} ends the present ones. */
    public void stop() {
        isOver = true;
        if (fence != null) {
            fence.lost();
        }
    }

    private void next(int everyMillis) {
        within(
                2 * everyMillis,
                () -> {
                    if (simulation.leader() != 0
                            && simulation.member(simulation.leader()).commitIndex() > 0) {
                        inject(
                                faults.get(random.nextInt(faults.size())),
                                simulation.host(simulation.anyServer()),
                                simulation.host(simulation.leader()));
                    }
                    next(everyMillis);
                });
    }

    private void inject(Fault fault, SimHost node, SimHost leader) {
        world.trace(fault + " n" + node.id() + ", leader n" + leader.id());
        switch (fault) {
            case ISOLATE -> isolate(node);
            case CUT_FROM_LEADER -> {
                connect(node, leader, false);
                within(3 * leaseMillis, simulation.network()::heal);
            }
            case ISOLATE_AND_DISRUPT_LEADER -> {
                isolate(node);
                disrupt(leader);
            }
            case ISOLATE_WITH_LEADER -> {
                simulation.network().isolate(node.id());
                simulation.network().isolate(leader.id());
                connect(node, leader, true);
                within(5 * leaseMillis, simulation.network()::heal);
            }
            case PAUSE -> pause(node);
            case PAUSE_AND_DISRUPT_LEADER -> {
                pause(node);
                disrupt(leader);
            }
            case DISRUPT_LEADER -> disrupt(leader);
            case KILL -> kill(node, 3 * leaseMillis);
            case KILL_BRIEFLY -> kill(node, 20);
            case KILL_REPEATEDLY -> {
                for (int i = 0; i < 3; i++) {
                    within(leaseMillis, () -> kill(node, 20));
                }
            }
            case LOSE_POWER -> {
                node.losePower();
                within(leaseMillis, node::start);
            }
            case SNAPSHOT_AND_RESTART -> {
                simulation.visitors().visit(node.id()).send(new ServerRequest.Snapshot(++lastId));
                after(
                        100,
                        () -> {
                            if (random.nextBoolean()) {
                                node.losePower();
                            } else {
                                node.kill();
                            }
                            within(20, node::start);
                        });
            }
            case MISS_A_SNAPSHOT -> {
                node.kill();
                after(3 * leaseMillis, () -> ask(new ServerRequest.Snapshot(++lastId)));
                after(3 * leaseMillis + 100, node::start);
            }
            case STOP -> node.restartGracefully();
            case FENCE -> fence(node, leader);
            case DRIFT -> node.drift(random.between(-MAX_SKEW_PERMILLE, MAX_SKEW_PERMILLE));
            case CLOCKS_APART -> {
                node.drift(-MAX_SKEW_PERMILLE);
                leader.drift(MAX_SKEW_PERMILLE);
                within(leaseMillis, () -> isolate(node));
            }
            case REMOVE_UNNOTICED -> removeUnnoticed(node, leader);
            case CHANGE_AND_DISRUPT_LEADER -> {
                change(simulation.host(random.between(1, simulation.maxId())));
                within(10, () -> disrupt(leader));
            }
            case CHANGE_TWICE ->
                    changeTwice(simulation.host(random.between(1, simulation.maxId())), node);
        }
    }

    private void fence(SimHost node, SimHost leader) {
        if (fence == null && node != leader) {
            fence = new Fence(node, leader);
            after(FENCE_TIMEOUT_MILLIS, fence::lost);
        }
    }

    /**
     * Fences a dead node. No guarantee holds if the request takes effect after the node is back. So
     * the node stays down until there is a reply, or the process that got the request is gone.
     */
    private final class Fence implements ClientSocket.Listener {
        private final SimHost node;
        private final SimHost leader;
        private final ClientSocket socket;

        Fence(SimHost node, SimHost leader) {
            this.node = node;
            this.leader = leader;
            if (random.nextBoolean()) {
                node.losePower();
            }
            node.keepDown();
            socket = new ClientSocket(simulation.network(), leader.id(), this);
            socket.send(new LeaseRequest.Fence(++lastId, node.id()));
        }

        @Override
        public void replied(ReplyFrame frame) {
            world.trace("the fence of n" + node.id() + " gets " + frame.reply());
            end();
        }

        @Override
        public void lost() {
            if (fence == this) {
                end();
                kill(leader, leaseMillis);
            }
        }

        private void end() {
            fence = null;
            socket.close();
            node.release();
            within(3 * leaseMillis, node::start);
        }
    }

    /** Removes a node that holds a lease and does not learn of it, then changes the leader. */
    private void removeUnnoticed(SimHost node, SimHost leader) {
        SimHost next = simulation.host(simulation.anyServer());
        change(node);
        within(20, () -> isolate(node));
        if (random.nextBoolean()) {
            within(40, () -> kill(next, 1));
        }
        within(leaseMillis / 2, random.chance(300) ? () -> disrupt(leader) : () -> handOver(next));
    }

    /**
     * Adds and removes a member, or the reverse, while another server is isolated. That server
     * becomes the leader soon afterwards, and may learn of the changes from a snapshot.
     */
    private void changeTwice(SimHost member, SimHost absent) {
        int step = leaseMillis / 8;
        simulation.network().isolate(absent.id());
        change(member);
        after(2 * step, () -> change(member));
        after(2 * step + 20, () -> simulation.network().isolate(member.id()));
        if (random.nextBoolean()) {
            after(2 * step + 20, () -> ask(new ServerRequest.Snapshot(++lastId)));
        }
        after(
                3 * step,
                () -> {
                    simulation.network().heal();
                    isolate(member);
                });
        after(5 * step, () -> handOver(absent));
    }

    /** Removes a member or adds a learner, in runs with an operator. */
    private void change(SimHost node) {
        if (simulation.plan().operatorMillis() == 0) {
            return;
        }
        if (simulation.configuration().contains(node.id())) {
            ask(new MemberRequest.RemoveMember(++lastId, node.id()));
        } else {
            node.start();
            ask(
                    new MemberRequest.AddMember(
                            ++lastId,
                            node.id(),
                            Network.host(node.id()) + ":" + Network.PORT,
                            "",
                            true));
        }
    }

    private void handOver(SimHost next) {
        ask(new MemberRequest.TransferLeader(++lastId, next.id()));
    }

    private void ask(Request request) {
        if (simulation.leader() != 0) {
            simulation.visitors().visit(simulation.leader()).send(request);
        }
    }

    private void connect(SimHost one, SimHost other, boolean isConnected) {
        boolean isCut = !isConnected && one != other;
        simulation.network().cut(one.id(), other.id(), isCut);
        simulation.network().cut(other.id(), one.id(), isCut);
    }

    private void disrupt(SimHost leader) {
        switch (random.nextInt(3)) {
            case 0 -> kill(leader, 2 * leaseMillis);
            case 1 -> pause(leader);
            default -> isolate(leader);
        }
    }

    private void isolate(SimHost node) {
        simulation.network().isolate(node.id());
        within(4 * leaseMillis, simulation.network()::heal);
    }

    private void pause(SimHost node) {
        node.pause(random.between(1, 2 * leaseMillis) * World.MILLI);
    }

    private void kill(SimHost node, int maxMillis) {
        if (node.isUp()) {
            node.kill();
            within(maxMillis, node::start);
        }
    }

    private void within(int maxMillis, Runnable action) {
        after(random.between(1, maxMillis), action);
    }

    private void after(int millis, Runnable action) {
        world.after(
                millis * World.MILLI,
                () -> {
                    if (!isOver) {
                        action.run();
                    }
                });
    }
}
