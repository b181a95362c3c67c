package io.neurocache.cluster.sim;

import io.neurocache.cluster.protocol.MemberRequest;
import io.neurocache.raft.Message;
import io.neurocache.raft.sim.SimRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Breaks servers, disks and the network at random times until it is stopped. Single-threaded. */
public final class Troubles {
    private static final int MAX_CHANGES = 60;

    private final ServerSimulation simulation;
    private final World world;
    private final SimRandom random;

    /**
     * At most one disk is full at a time, because its blocked writer runs a nested simulation loop.
     */
    private boolean isDiskFull;

    private boolean isOver;

    /** The only server whose disk is damaged, if there is one. */
    private @Nullable SimHost damaged;

    /** The kinds of fault that last for a whole run, if the run's plan includes them. */
    public enum Scenario {
        UNRELIABLE_MESSAGES,
        STEERED_ELECTIONS,
        RANDOM_STRIKES,
        LOST_DISK,
        RESTORED_BACKUP,
        DAMAGED_DISK
    }

    /** The faults that strike at random times, with their probabilities in percent. */
    public enum Strike {
        CRASH(20),
        POWER_FAILURE(10),
        GRACEFUL_RESTART(5),
        CRASH_DURING_A_WRITE(20),
        SHUTDOWN(7),
        LONG_PAUSE(10),
        PARTITION(12),
        ONE_WAY_CUT(8),
        SLOW_DISK(3),
        FULL_DISK(3),
        BLACKOUT(2);

        private final int percent;

        Strike(int percent) {
            this.percent = percent;
        }

        private static Strike draw(SimRandom random) {
            int left = random.nextInt(100);
            for (Strike strike : values()) {
                left -= strike.percent;
                if (left < 0) {
                    return strike;
                }
            }
            throw new AssertionError("the probabilities add up to less than 100");
        }
    }

    Troubles(ServerSimulation simulation, SimRandom random) {
        this.simulation = simulation;
        this.world = simulation.world();
        this.random = random;
        simulation.hosts().forEach(SimHost::harass);
        for (Scenario scenario : Scenario.values()) {
            if (isPlanned(scenario)) {
                begin(scenario);
            }
        }
    }

    private boolean isPlanned(Scenario scenario) {
        return switch (scenario) {
            case UNRELIABLE_MESSAGES, RANDOM_STRIKES -> true;
            case STEERED_ELECTIONS ->
                    simulation.plan().hasFigureEight() || simulation.plan().hidesElections();
            case LOST_DISK -> simulation.plan().losesDisk();
            case RESTORED_BACKUP -> simulation.plan().restoresBackup();
            case DAMAGED_DISK -> simulation.plan().damagesDisk();
        };
    }

    private void begin(Scenario scenario) {
        switch (scenario) {
            case UNRELIABLE_MESSAGES ->
                    simulation.messageFaults().setRate(simulation.plan().messageFaultPermille());
            case STEERED_ELECTIONS -> steerElections();
            case RANDOM_STRIKES -> next();
            case LOST_DISK -> world.after(random.between(0, 2_000) * World.MILLI, this::loseDisk);
            case RESTORED_BACKUP -> later(500, this::backUp);
            case DAMAGED_DISK -> {
                damaged = simulation.host(random.between(1, simulation.plan().voters()));
                world.after(World.SECOND, this::damageOnceFounded);
            }
        }
    }

    private void steerElections() {
        if (simulation.leader() == 0 || !isFounded()) {
            later(200, this::steerElections);
        } else if (simulation.plan().hasFigureEight()) {
            simulation.messageFaults().allowOnly(new FigureEight(simulation.leader(), random));
        } else {
            SimHost unaware = simulation.host(simulation.plan().voters());
            simulation
                    .messageFaults()
                    .allowOnly(message ->
                            !(message instanceof Message.RequestVote
                                    && message.to() == unaware.id()));
            surprise(unaware);
        }
    }

    /**
     * Changes the leader, and crashes a follower while it writes the new term and its first entry.
     */
    private void surprise(SimHost follower) {
        int leader = simulation.leader();
        int next = random.between(1, follower.id() - 1);
        if (leader != 0 && leader != next && follower.isUp()) {
            follower.failAtNextLeader();
            simulation.visitors().visit(leader).send(new MemberRequest.TransferLeader(1, next));
        }
        later(1_500, () -> surprise(follower));
    }

    private boolean isFounded() {
        return simulation.hosts().stream()
                .map(SimHost::server)
                .anyMatch(server -> server != null && server.node().commitIndex() > 0);
    }

    /** Damages the disk once more if its server is a follower. The leader must repair it alone. */
    void damageFollower() {
        if (damaged != null && damaged.id() != simulation.leader()) {
            damaged.damageDisk();
            damaged.start();
        }
    }

    /**
     * Waits until the first entry is committed. A new cluster needs all servers, so it does not
     * start if the first leader's disk is damaged before another one has that entry.
     */
    private void damageOnceFounded() {
        SimHost host = Objects.requireNonNull(damaged);
        if (isFounded()) {
            damageDisk(host);
        } else if (!isOver) {
            world.after(World.SECOND / 4, this::damageOnceFounded);
        }
    }

    /** Repeatedly damages one voter's disk, half of the time at the worst possible moment. */
    private void damageDisk(SimHost host) {
        if (isOver) {
            return;
        }
        List<SimHost> followers = followers();
        if (followers.remove(host) && !followers.isEmpty() && random.nextBoolean()) {
            harmWhileAnotherIsLate(host, followers.getFirst(), host::damageDisk);
        } else if (random.nextBoolean()) {
            host.damageDiskInUse();
        } else {
            host.damageDisk();
            later(1_000, host::start);
        }
        world.after(random.between(1_100, 4_000) * World.MILLI, () -> damageDisk(host));
    }

    private void next() {
        int millis = simulation.plan().troubleMillis();
        world.after(
                (1 + random.nextInt(2 * millis)) * World.MILLI,
                () -> {
                    if (!isOver) {
                        strike(victim());
                        next();
                    }
                });
    }

    /** Returns the leader half of the time, and otherwise a random server. */
    private SimHost victim() {
        int leader = simulation.leader();
        return simulation.host(
                leader != 0 && random.nextBoolean() ? leader : simulation.anyServer());
    }

    private void strike(SimHost host) {
        Strike strike = Strike.draw(random);
        switch (strike == Strike.FULL_DISK && isDiskFull ? Strike.BLACKOUT : strike) {
            case CRASH -> {
                host.kill();
                later(2_000, host::start);
            }
            case POWER_FAILURE -> {
                host.losePower();
                later(4_000, host::start);
            }
            case GRACEFUL_RESTART -> host.restartGracefully();
            case CRASH_DURING_A_WRITE -> {
                // Crash the server during one of its next few writes.
                host.disk().endAfter(1 + random.nextInt(MAX_CHANGES));
            }
            case SHUTDOWN -> {
                host.stop();
                later(1_000, host::start);
            }
            case LONG_PAUSE -> host.pause(random.between(10, 3_000) * World.MILLI);
            case PARTITION -> {
                simulation.network().isolate(host.id());
                later(5_000, () -> simulation.network().heal());
            }
            case ONE_WAY_CUT -> {
                int other = simulation.anyServer();
                simulation.network().cut(host.id(), other, host.id() != other);
                later(5_000, () -> simulation.network().heal());
            }
            case SLOW_DISK -> {
                host.slowDown(random.between(10_000, 2_000_000));
                later(3_000, host::calm);
            }
            case FULL_DISK -> {
                isDiskFull = true;
                host.disk().setFull(true);
                // Always free the space again, even if the faults have stopped, because the log
                // writer blocks until then.
                world.after(
                        random.between(1, 4_000) * World.MILLI,
                        () -> {
                            isDiskFull = false;
                            host.disk().setFull(false);
                        });
            }
            case BLACKOUT -> {
                // All hosts fail at once, as when a rack loses power.
                for (SimHost each : simulation.hosts()) {
                    each.losePower();
                    later(2_000, each::start);
                }
            }
        }
    }

    /** Replaces a follower's disk as soon as there is a second follower. */
    private void loseDisk() {
        List<SimHost> followers = followers();
        if (isOver) {
            return;
        }
        boolean isFirst = simulation.plan().isGrown();
        if (followers.size() < 2 || (isFirst && followers.getFirst().id() != 1)) {
            world.after(10 * World.MILLI, this::loseDisk);
            return;
        }
        SimHost lost = isFirst ? followers.getFirst() : followers.getLast();
        SimHost late = isFirst ? followers.getLast() : followers.getFirst();
        harmWhileAnotherIsLate(lost, late, lost::loseDisk);
    }

    /** Copies the disk of a follower, which is restored later. */
    private void backUp() {
        List<SimHost> followers = followers();
        if (followers.isEmpty() || !isFounded()) {
            later(200, this::backUp);
            return;
        }
        SimHost host = followers.getLast();
        Map<String, SimFile> backup = host.disk().backUp();
        long lastIndex = simulation.member(host.id()).lastIndex();
        boolean isImage = random.nextBoolean();
        // The server reports its progress to the others once a second.
        world.after(1_200 * World.MILLI, () -> restore(host, backup, isImage ? lastIndex : -1));
    }

    /**
     * Restores a backup at the worst possible moment. A restored disk image can be detected only if
     * the other servers know that the log was once longer, so an image is restored only when that
     * knowledge has survived a restart.
     *
     * @param imageIndex the last entry in an image; -1 if the files are copied
     */
    private void restore(SimHost host, Map<String, SimFile> backup, long imageIndex) {
        if (isOver) {
            return;
        }
        List<SimHost> followers = followers();
        boolean isHidden = imageIndex >= 0 && !isRemembered(host, imageIndex);
        if (isHidden || !followers.remove(host) || followers.isEmpty()) {
            if (simulation.leader() == host.id() && host.stop()) {
                later(1_500, host::start);
            }
            later(700, () -> restore(host, backup, imageIndex));
            return;
        }
        harmWhileAnotherIsLate(
                host,
                followers.getFirst(),
                () -> {
                    host.restoreDisk(backup);
                    if (imageIndex < 0) {
                        host.disk().renumber();
                    }
                });
    }

    /**
     * Returns whether all other voters knew at startup that the host had passed the given index.
     * Restarts those that did not.
     */
    private boolean isRemembered(SimHost host, long index) {
        List<SimHost> unaware =
                new ArrayList<>(simulation.hosts().subList(0, simulation.plan().voters()));
        unaware.removeIf(other -> other.id() == host.id() || other.rememberedOf(host.id()) > index);
        for (SimHost other : unaware) {
            if (other.stop()) {
                other.start();
            }
        }
        return unaware.isEmpty();
    }

    /** Returns the voters that are up and not the leader; none if there is no leader. */
    private List<SimHost> followers() {
        List<SimHost> followers =
                new ArrayList<>(simulation.hosts().subList(0, simulation.plan().voters()));
        int leader = simulation.leader();
        followers.removeIf(host -> leader == 0 || host.id() == leader || !host.isUp());
        return followers;
    }

    /**
     * Damages a disk at the worst possible moment: another follower has missed writes, and then the
     * leader fails too. If the damaged server voted as if it had never stored those writes, the
     * follower that missed them could be elected.
     */
    private void harmWhileAnotherIsLate(SimHost harmed, SimHost late, Runnable harm) {
        int leader = simulation.leader();
        late.kill();
        world.after(
                World.SECOND,
                () -> {
                    if (isOver) {
                        return;
                    }
                    harm.run();
                    simulation.host(leader).kill();
                    harmed.start();
                    late.start();
                    later(4_000, simulation.host(leader)::start);
                });
    }

    private void later(int maxMillis, Runnable end) {
        world.after(
                random.between(1, maxMillis) * World.MILLI,
                () -> {
                    if (!isOver) {
                        end.run();
                    }
                });
    }

    /** Ends all faults and starts the servers that are down. */
    void stop() {
        isOver = true;
        simulation.network().heal();
        simulation.network().weather(200, 0);
        simulation.messageFaults().setRate(0);
        simulation.messageFaults().allowOnly(_ -> true);
        simulation.hosts().forEach(SimHost::heal);
    }
}
