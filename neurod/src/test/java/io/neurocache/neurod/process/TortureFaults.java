package io.neurocache.neurod.process;

import io.neurocache.cluster.client.RaftClient;
import io.neurocache.cluster.client.RaftClientException;
import io.neurocache.cluster.protocol.NodeStatus;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Kills, pauses, disconnects and restarts nodes, one after the other. The seed determines which
 * node, when and for how long. The cluster acknowledges a write between two faults. This class is
 * not thread-safe.
 */
final class TortureFaults {
    private static final int MIN_GAP_MILLIS = 200;
    private static final int MAX_GAP_MILLIS = 2_000;
    private static final int MAX_DOWN_MILLIS = 1_500;
    private static final int MIN_PAUSE_MILLIS = 200;
    private static final int MAX_PAUSE_MILLIS = 3_000;
    private static final int MAX_CUT_MILLIS = 5_000;
    private static final Duration MEMBERSHIP_TIMEOUT = Duration.ofSeconds(60);

    /** More entries than are kept in the log after a snapshot. */
    private static final long LONG_ABSENCE_ENTRIES = 12_000;

    private final NeurodCluster cluster;
    private final @Nullable NetworkNamespaces network;
    private final Recovery recovery;
    private final SplittableRandom random;
    private final long seconds;
    private final long endNanos;
    private final Set<Integer> starting = new LinkedHashSet<>();
    private int kills;
    private int pauses;
    private int cuts;
    private int lostDisks;
    private int restarts;
    private int snapshots;

    /**
     * Prepares the faults.
     *
     * @param network where the nodes run; null if they cannot be disconnected
     */
    TortureFaults(
            NeurodCluster cluster,
            @Nullable NetworkNamespaces network,
            Recovery recovery,
            SplittableRandom random,
            long seconds) {
        this.cluster = cluster;
        this.network = network;
        this.recovery = recovery;
        this.random = random;
        this.seconds = seconds;
        this.endNanos = System.nanoTime() + Duration.ofSeconds(seconds).toNanos();
    }

    /** Injects faults until the time is up, and leaves all nodes running. */
    void run() throws IOException, InterruptedException {
        while (!isOver()) {
            passMillis(MIN_GAP_MILLIS, MAX_GAP_MILLIS);
            if (random.nextInt(3) == 0) {
                snapshot(random.nextInt(cluster.size()));
            }
            Fault fault = Fault.draw(random, seconds);
            happen(fault);
            cluster.await(recovery::isOver, () -> "an acknowledged write after " + fault);
            // Sometimes the next fault occurs while a node is still starting.
            if (starting.size() > 1 || random.nextInt(3) > 0) {
                awaitStarted();
            }
        }
        awaitStarted();
    }

    private boolean isOver() {
        return System.nanoTime() - endNanos >= 0;
    }

    /** Waits a fixed time, which the schedule of faults requires. */
    private void passMillis(int min, int max) {
        long millis = random.nextInt(min, max + 1);
        long end = System.nanoTime() + Duration.ofMillis(millis).toNanos();
        for (long left = end - System.nanoTime(); left > 0; left = end - System.nanoTime()) {
            LockSupport.parkNanos(left);
        }
    }

    private void happen(Fault fault) throws IOException, InterruptedException {
        int leader = cluster.awaitLeader();
        int follower = (leader + 1 + random.nextInt(cluster.size() - 1)) % cluster.size();
        switch (fault) {
            case KILL_LEADER -> killAndRestart(fault, leader);
            case KILL_FOLLOWER -> killAndRestart(fault, follower);
            case KILL_TWO -> killAndRestart(fault, leader, follower);
            case KILL_ALL -> killAndRestart(fault, 0, 1, 2);
            case PAUSE_LEADER -> pause(fault, leader);
            case PAUSE_FOLLOWER -> pause(fault, follower);
            case DISCONNECT -> disconnect(fault, random.nextBoolean() ? leader : follower);
            case LONG_ABSENCE -> stayAway(fault, leader, follower);
            case LOST_DISK -> loseDisk(fault, follower);
        }
    }

    private void killAndRestart(Fault fault, int... victims)
            throws IOException, InterruptedException {
        long began = System.nanoTime();
        for (int victim : victims) {
            kill(victim);
        }
        recovery.begin(kind(fault), began);
        passMillis(0, MAX_DOWN_MILLIS);
        for (int victim : victims) {
            restart(victim);
        }
    }

    /**
     * Returns the kind of fault. Faults that occur while a node is starting are counted separately,
     * because they can cost the cluster its majority.
     */
    private String kind(Fault fault) {
        return starting.isEmpty() ? fault.name() : fault + " during the start of another node";
    }

    private void kill(int victim) throws InterruptedException {
        cluster.node(victim).kill();
        starting.remove(victim);
        kills++;
    }

    private void restart(int victim) throws IOException {
        cluster.restart(victim);
        starting.add(victim);
        restarts++;
    }

    private void pause(Fault fault, int victim) throws IOException, InterruptedException {
        long began = System.nanoTime();
        cluster.node(victim).signal("STOP");
        recovery.begin(kind(fault), began);
        passMillis(MIN_PAUSE_MILLIS, MAX_PAUSE_MILLIS);
        cluster.node(victim).signal("CONT");
        pauses++;
    }

    private void disconnect(Fault fault, int victim) throws IOException {
        if (network == null) {
            return;
        }
        Cut cut = Cut.draw(random, victim, cluster.size());
        long began = System.nanoTime();
        cut.apply(network);
        recovery.begin(kind(fault), began);
        passMillis(MIN_PAUSE_MILLIS, MAX_CUT_MILLIS);
        cut.heal(network);
        cuts++;
    }

    private void loseDisk(Fault fault, int follower) throws IOException, InterruptedException {
        awaitStarted();
        long began = System.nanoTime();
        kill(follower);
        cluster.wipe(follower);
        recovery.begin(kind(fault), began);
        restart(follower);
        int id = follower + 1;
        try (RaftClient client = cluster.client(MEMBERSHIP_TIMEOUT)) {
            String address = cluster.endpoints().get(follower).toString();
            cluster.await(() -> isRemoved(client, id), () -> "n" + id + " is removed");
            cluster.await(() -> isAdded(client, id, address), () -> "n" + id + " is added");
            awaitStarted();
            cluster.await(() -> isPromoted(client, id), () -> "n" + id + " votes again");
        }
        lostDisks++;
    }

    /** Retries after a timeout, as an operator would, because the outcome is unknown. */
    private static boolean isRemoved(RaftClient client, int id) {
        try {
            client.removeMember(id);
            return true;
        } catch (RaftClientException e) {
            return e.reason() == RaftClientException.Reason.NOT_FOUND;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean isAdded(RaftClient client, int id, String address) {
        try {
            client.addLearner(id, address, "");
            return true;
        } catch (RaftClientException e) {
            return String.valueOf(e.getMessage()).contains("is already a member");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean isPromoted(RaftClient client, int id) {
        try {
            client.promoteMember(id);
            return true;
        } catch (RaftClientException stillCatchingUp) {
            return false;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void stayAway(Fault fault, int leader, int follower)
            throws IOException, InterruptedException {
        awaitStarted();
        long began = System.nanoTime();
        kill(follower);
        recovery.begin(kind(fault), began);
        NodeStatus before = cluster.status(leader);
        long wanted = before.last() + LONG_ABSENCE_ENTRIES;
        cluster.await(() -> isOver() || lastIndex() >= wanted, () -> "the log has grown");
        for (int other = 0; other < cluster.size(); other++) {
            if (other != follower) {
                snapshot(other);
            }
        }
        restart(follower);
    }

    private long lastIndex() {
        int leader = cluster.leader();
        try {
            return leader == NeurodCluster.NO_LEADER ? 0 : cluster.status(leader).last();
        } catch (RaftClientException e) {
            return 0;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Requests a snapshot. Ignores a node that is unavailable or busy. */
    private void snapshot(int index) throws IOException {
        try (RaftClient client = cluster.clientOf(index, Duration.ofSeconds(2))) {
            client.snapshot();
            snapshots++;
        } catch (RaftClientException e) {
            // The node is starting, paused or slow. The next snapshot will follow.
            return;
        }
    }

    private void awaitStarted() {
        for (int index : starting) {
            cluster.node(index).awaitReady();
        }
        starting.clear();
    }

    /** Returns a summary. */
    String report() {
        StringBuilder report = new StringBuilder();
        report.append(kills).append(" kills, ");
        report.append(pauses).append(" pauses, ");
        report.append(cuts).append(" disconnections, ");
        report.append(lostDisks).append(" lost disks, ");
        report.append(restarts).append(" restarts, ");
        report.append(snapshots).append(" snapshots on request");
        report.append("; time until a write after a fault was acknowledged:");
        report.append(recovery.outages());
        List<Long> elections =
                cluster.allEver().stream().flatMap(node -> node.electionNanos().stream()).toList();
        report.append('\n').append(elections.size()).append(" elections; time without a leader:");
        report.append(recovery.timesWithoutLeader(elections));
        return report.toString();
    }
}
