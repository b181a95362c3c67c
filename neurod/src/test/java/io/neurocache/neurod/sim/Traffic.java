package io.neurocache.neurod.sim;

import io.neurocache.edge.coherence.Purge;
import io.neurocache.raft.sim.SimRandom;
import io.neurocache.raft.sim.check.History;
import java.util.ArrayList;
import java.util.List;

/**
 * Simulates clients: readers at every edge, publishers that update the origin and purge the old
 * version, and clients that PUT and DELETE objects without an origin. Each acknowledged change is
 * followed by reads at every edge. Confined to one thread.
 */
final class Traffic {
    private static final int TRAFFIC_STREAM = 1_005;
    private static final int PUBLISHERS = 2;
    private static final int WRITERS = 2;
    private static final int MAX_ATTEMPTS = 3;
    private static final int HOT_KEYS = 2;

    private final EdgeCluster edges;
    private final EdgePlan plan;
    private final SimRandom random;
    private boolean isStopped;

    Traffic(EdgeCluster edges) {
        this.edges = edges;
        plan = edges.plan;
        random = SimRandom.of(plan.raft().seed(), TRAFFIC_STREAM);
    }

    void start() {
        nextRead();
        for (int i = 0; i < PUBLISHERS; i++) {
            pause(plan.purgeEveryMicros(), this::publish);
        }
        for (int i = 0; i < WRITERS; i++) {
            pause(plan.putEveryMicros(), this::put);
        }
    }

    /** Starts no further operations. */
    void stop() {
        isStopped = true;
    }

    private void pause(int meanMicros, Runnable then) {
        edges.hosts.outside(
                1 + random.nextInt(2 * meanMicros),
                () -> {
                    if (!isStopped) {
                        then.run();
                    }
                });
    }

    private int anyEdge() {
        return random.between(1, edges.hosts.maxId());
    }

    // Readers.

    private void nextRead() {
        pause(
                plan.readEveryMicros(),
                () -> {
                    read(anyEdge(), anyKey(), 0);
                    nextRead();
                });
    }

    private Key anyKey() {
        if (random.chance(600)) {
            // A few keys are read often; the others stay cached for long.
            return edges.keys.get(random.nextInt(HOT_KEYS));
        }
        int draw = random.nextInt(edges.keys.size() + edges.putKeys.size());
        return draw < edges.keys.size()
                ? edges.keys.get(draw)
                : edges.putKeys.get(draw - edges.keys.size());
    }

    private void read(int edge, Key key, int delayMicros) {
        if (edges.process(edge) != null) {
            edges.read(edge, key, random.chance(300), delayMicros + random.nextInt(100));
        }
    }

    /** Reads a key at every edge, now and soon after. */
    private void probe(Key key) {
        for (int edge = 1; edge <= edges.hosts.maxId(); edge++) {
            int id = edge;
            read(id, key, 0);
            edges.hosts.outside(
                    1 + random.nextInt(plan.leaseMicros() / 100), () -> read(id, key, 0));
            edges.hosts.outside(1 + random.nextInt(plan.leaseMicros()), () -> read(id, key, 0));
        }
    }

    // Publishers.

    private void publish() {
        Key key = edges.keys.get(random.nextInt(edges.keys.size()));
        int before = edges.origin.version(key.number());
        edges.origin.publish(key.number());
        Purge purge = purgeFor(key, before);
        purge(purge, key, () -> pause(plan.purgeEveryMicros(), this::publish));
    }

    private Purge purgeFor(Key key, int version) {
        boolean isSoft = random.chance(250);
        int draw = random.nextInt(100);
        if (draw < 50) {
            return new Purge(Purge.Target.KEYS, List.of(key.name()), isSoft);
        }
        if (draw < 80) {
            String tag = edges.origin.anyTag(key.number(), version, random);
            return new Purge(Purge.Target.TAGS, List.of(tag), isSoft);
        }
        if (draw < 95) {
            return new Purge(Purge.Target.PREFIX, List.of(key.name().substring(0, 3)), isSoft);
        }
        return new Purge(Purge.Target.ALL, List.of(), isSoft);
    }

    /** Purges at up to three edges in turn, until one acknowledges it. */
    private void purge(Purge purge, Key key, Runnable then) {
        edges.counts.purgesBegun++;
        int[] versions = edges.origin.versions();
        List<Integer> removals = new ArrayList<>();
        for (Key put : edges.putKeys) {
            // A soft purge still allows stale responses, and these objects have no origin to
            // recover from.
            if (purge.target() == Purge.Target.ALL && !purge.isSoft()) {
                removals.add(edges.puts.put(put, History.ABSENT));
            }
        }
        attempt(
                purge,
                1,
                () -> {
                    edges.counts.purges++;
                    edges.rule.purged(purge, versions, edges.moment());
                    removals.forEach(edges.puts::done);
                    probe(key);
                    if (!removals.isEmpty()) {
                        edges.putKeys.forEach(this::probe);
                    }
                    then.run();
                },
                then);
    }

    private void attempt(Purge purge, int number, Runnable done, Runnable failed) {
        OnceFlag finished = new OnceFlag();
        edges.reach(
                anyEdge(),
                random.nextInt(100),
                process ->
                        process.purge(
                                purge,
                                _ ->
                                        edges.hosts.outside(
                                                random.nextInt(100),
                                                () -> {
                                                    if (finished.set()) {
                                                        done.run();
                                                    }
                                                })));
        edges.hosts.outside(
                3L * plan.leaseMicros(),
                () -> {
                    if (!finished.set()) {
                        return;
                    }
                    if (number == MAX_ATTEMPTS) {
                        failed.run();
                    } else {
                        attempt(purge, number + 1, done, failed);
                    }
                });
    }

    /** Ensures that either the acknowledgement or the timeout is handled, but not both. */
    private static final class OnceFlag {
        private boolean isSet;

        boolean set() {
            boolean isFirst = !isSet;
            isSet = true;
            return isFirst;
        }
    }

    // Writers.

    private void put() {
        Key key = edges.putKeys.get(random.nextInt(edges.putKeys.size()));
        Runnable then = () -> pause(plan.putEveryMicros(), this::put);
        edges.counts.putsBegun++;
        if (random.chance(200)) {
            int operation = edges.puts.put(key, History.ABSENT);
            attempt(Purge.key(key.name()), MAX_ATTEMPTS, () -> put(operation, key, then), then);
        } else {
            put(anyEdge(), key, then, then);
        }
    }

    private void put(int operation, Key key, Runnable then) {
        edges.counts.puts++;
        edges.puts.done(operation);
        probe(key);
        then.run();
    }

    /** Stores new content. Calls exactly one of the two callbacks. */
    private void put(int edge, Key key, Runnable done, Runnable failed) {
        int content = edges.puts.nextContent();
        int operation = edges.puts.put(key, content);
        OnceFlag finished = new OnceFlag();
        edges.reach(
                edge,
                random.nextInt(100),
                process ->
                        process.put(
                                key,
                                content,
                                () ->
                                        edges.hosts.outside(
                                                random.nextInt(100),
                                                () -> {
                                                    if (finished.set()) {
                                                        put(operation, key, done);
                                                    }
                                                })));
        edges.hosts.outside(
                3L * plan.leaseMicros(),
                () -> {
                    if (finished.set()) {
                        failed.run();
                    }
                });
    }

    // The last phase.

    /** Purges a key at this edge. */
    void purgeAt(int edge, Runnable done) {
        Key key = edges.keys.getFirst();
        int[] versions = edges.origin.versions();
        edges.counts.purgesBegun++;
        edges.reach(
                edge,
                1,
                process ->
                        process.purge(
                                Purge.key(key.name()),
                                _ -> {
                                    edges.counts.purges++;
                                    edges.rule.purged(
                                            Purge.key(key.name()), versions, edges.moment());
                                    done.run();
                                }));
    }

    /** Stores an object at this edge. */
    void putAt(int edge, Runnable done) {
        edges.counts.putsBegun++;
        put(edge, edges.putKeys.getFirst(), done, () -> {});
    }
}
