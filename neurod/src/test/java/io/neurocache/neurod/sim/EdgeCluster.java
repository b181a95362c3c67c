package io.neurocache.neurod.sim;

import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.protocol.Request;
import io.neurocache.raft.sim.SimRandom;
import io.neurocache.raft.sim.check.LinearizabilityChecker;
import io.neurocache.raft.sim.check.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * All edges of a cluster and their origin. Checks every response to a reader. Confined to one
 * thread.
 *
 * <p>A response that breaks a rule throws a {@link Violation}.
 */
final class EdgeCluster {
    private static final int EDGE_STREAM = 1_002;
    private static final int POWER_STREAM = 1_004;

    final EdgePlan plan;
    final Hosts hosts;
    final Counts counts = new Counts();
    final PutRule puts = new PutRule();
    final List<Key> keys;
    final List<Key> putKeys;
    final Origin origin;
    final PurgeRule rule;

    private final SimRandom random;
    private final SimRandom power;
    private final Slab[] slabs;
    private final @Nullable EdgeProcess[] processes;
    private long moments;
    private long nextPauseMicros;
    private boolean isCalm;

    EdgeCluster(EdgePlan plan, Hosts hosts) {
        this.plan = plan;
        this.hosts = hosts;
        long seed = plan.raft().seed();
        int maxId = hosts.maxId();
        random = SimRandom.of(seed, EDGE_STREAM);
        power = SimRandom.of(seed, POWER_STREAM);
        keys = new ArrayList<>();
        for (int key = 0; key < plan.keys(); key++) {
            keys.add(new Key(key, (key % 2 == 0 ? "/a/" : "/b/") + key, false));
        }
        putKeys = new ArrayList<>();
        for (int key = 0; key < plan.putKeys(); key++) {
            putKeys.add(new Key(key, "/u/" + key, true));
        }
        origin = new Origin(keys, seed);
        rule = new PurgeRule(origin, plan.keys());
        slabs = new Slab[maxId + 1];
        processes = new EdgeProcess[maxId + 1];
        nextPauseMicros = random.nextInt(2 * plan.pauseEveryMicros());
        for (int id = 1; id <= maxId; id++) {
            slabs[id] = new Slab();
        }
    }

    /** Creates the process of an edge that starts. */
    EdgeProcess newProcess(int id, BiConsumer<LongFunction<Request>, Consumer<Reply>> leader) {
        EdgeProcess process = new EdgeProcess(this, id, leader);
        processes[id] = process;
        return process;
    }

    /** Ends the process of an edge, gracefully or not. */
    void end(int id, boolean isClean) {
        EdgeProcess process = processes[id];
        processes[id] = null;
        if (process != null && isClean) {
            process.stop();
        }
    }

    /** Undoes the latest changes of a slab, in some cases. */
    void losePower(int id) {
        if (plan.losesWrites() && power.nextBoolean()) {
            slabs[id].losePower(power);
        }
    }

    /** Checks the history of PUT and DELETE. Returns whether it was small enough to decide. */
    boolean checkPuts(LinearizabilityChecker checker) {
        LinearizabilityChecker.Result result = puts.check(checker, plan.putKeys());
        if (result == LinearizabilityChecker.Result.NOT_LINEARIZABLE) {
            throw new Violation(
                    "Linearizability", "no order of the operations explains the values read");
        }
        return result == LinearizabilityChecker.Result.LINEARIZABLE;
    }

    // Used by the processes.

    @Nullable EdgeProcess process(int id) {
        return processes[id];
    }

    Slab slab(int id) {
        return slabs[id];
    }

    long leaseNanos() {
        return plan.leaseMicros() * 1000L;
    }

    /** Returns a random timeout for a reply. */
    int retryMicros() {
        return random.between(10_000, plan.leaseMicros());
    }

    /** Returns a random other server, or the same one if it is the only one. */
    int anyPeer(int id) {
        int maxId = hosts.maxId();
        int other = random.between(1, maxId);
        return other == id ? other % maxId + 1 : other;
    }

    /** Sends a message from one edge to another, or to itself. */
    void send(int from, int to, Consumer<EdgeProcess> arrival) {
        if (from == to) {
            reach(to, 2, arrival);
        } else {
            hosts.send(from, to, () -> arrive(to, arrival));
        }
    }

    /** Delivers a request from outside the cluster to an edge. */
    void reach(int to, int delayMicros, Consumer<EdgeProcess> arrival) {
        hosts.reach(to, delayMicros, () -> arrive(to, arrival));
    }

    private void arrive(int to, Consumer<EdgeProcess> arrival) {
        EdgeProcess process = processes[to];
        if (process != null) {
            arrival.accept(process);
        }
    }

    /**
     * Runs the next step of a request immediately, after a short delay, or after a pause of its
     * server.
     */
    void step(int id, Runnable next) {
        if (!isCalm && hosts.nowMicros() >= nextPauseMicros) {
            nextPauseMicros += 1 + random.nextInt(2 * plan.pauseEveryMicros());
            hosts.pause(id, 1 + random.nextInt(2 * plan.leaseMicros()));
        } else if (random.chance(600)) {
            next.run();
            return;
        }
        // One thread may be delayed for long while others keep running.
        boolean isLong = !isCalm && random.chance(100);
        hosts.after(id, 1 + random.nextInt(isLong ? plan.leaseMicros() / 4 : 30), next);
    }

    /** Stops pausing servers in the middle of requests. */
    void calm() {
        isCalm = true;
    }

    /**
     * Sends a request to the origin. It returns the version that is current when the request
     * arrives, some time later.
     */
    void askOrigin(EdgeProcess requester, int id, Pending fill) {
        int key = fill.key.number();
        hosts.outside(
                originDelay(),
                () -> {
                    int version = origin.version(key);
                    long[] tags = origin.tags(key, version);
                    reach(
                            id,
                            originDelay(),
                            process -> {
                                if (process == requester) {
                                    process.filled(fill, version, tags);
                                }
                            });
                });
    }

    private int originDelay() {
        int delay = 1 + random.nextInt(plan.originMicros());
        return !isCalm && random.chance(30) ? delay + random.nextInt(plan.leaseMicros()) : delay;
    }

    // Readers.

    /** Returns the next position in the global order of client events. */
    long moment() {
        return ++moments;
    }

    /** Reads a key at an edge. */
    void read(int edge, Key key, boolean takesStale, int delayMicros) {
        int operation = key.isPut() ? puts.read(key) : -1;
        Read read = new Read(edge, key, moment(), operation, takesStale);
        reach(edge, delayMicros, process -> process.read(read));
    }

    /** Responds from the slab. */
    void hit(Read read, int content) {
        counts.hits++;
        if (read.key().isPut()) {
            counts.putHits++;
        }
        answer(read, content, true);
    }

    /** Responds with a stale object from the slab. */
    void staleHit(Read read, int content) {
        counts.staleHits++;
        answer(read, content, false);
    }

    /** Responds with a fetched object. */
    void fetched(Read read, int content) {
        answer(read, content, true);
    }

    private void answer(Read read, int content, boolean isFresh) {
        if (hosts.isTraced()) {
            hosts.trace(read + " = " + content + (isFresh ? "" : " (stale)"));
        }
        hosts.note(read.invoked() * 31 + content * 2L + (isFresh ? 1 : 0));
        if (read.key().isPut()) {
            puts.served(read.operation(), content);
        } else {
            rule.served(read, content, isFresh);
        }
    }
}
