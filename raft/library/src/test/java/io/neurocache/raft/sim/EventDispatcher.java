package io.neurocache.raft.sim;

import io.neurocache.raft.ByteString;
import io.neurocache.raft.Effect;
import io.neurocache.raft.Event;
import io.neurocache.raft.Message;

/**
 * Delivers the events of a {@link TestCluster} to servers, clients and nemesis, and keeps the
 * servers ticking. Events for a paused server wait; those for a crashed process are dropped.
 * Single-threaded.
 */
final class EventDispatcher implements SimNetwork.Receiver {

    /** The maximum number of ticks that a server catches up on after a pause. */
    private static final int MAX_TICKS_AT_ONCE = 200;

    private final TestCluster cluster;
    private final SimNetwork network;
    private final TimeController time;
    private final long[] ticksOwedSince;
    private long events;

    EventDispatcher(TestCluster cluster, SimNetwork network, TimeController time) {
        this.cluster = cluster;
        this.network = network;
        this.time = time;
        this.ticksOwedSince = new long[cluster.plan.maxId() + 1];
    }

    /** Returns the number of events so far. */
    long events() {
        return events;
    }

    /** Schedules the first tick of a server that has started. */
    void started(int id) {
        ticksOwedSince[id] = 0;
        planTick(id, network.nowMicros() + time.tickMicros(id));
    }

    /** Records that a server misses its ticks from now on. */
    void paused(int id) {
        ticksOwedSince[id] = network.nowMicros();
    }

    @Override
    public void deliver(int kind, int target, long argument, Object payload) {
        events++;
        long now = network.nowMicros();
        boolean isForServer =
                kind <= SimNetwork.REQUEST
                        || kind == SimNetwork.SNAPSHOT_READ
                        || kind == SimNetwork.DISK_ROOM;
        if (isForServer && time.isPaused(target, now)) {
            putOff(kind, target, argument, payload);
            return;
        }
        switch (kind) {
            case SimNetwork.MESSAGE -> receive(cluster.server(target), (Message) payload);
            case SimNetwork.TICK -> tick(cluster.server(target), (int) argument);
            case SimNetwork.DISK -> {
                if (isUp(target, argument)) {
                    cluster.server(target).diskDone();
                }
            }
            case SimNetwork.DISK_STALLED -> {
                if (isUp(target, argument)) {
                    cluster.server(target).step(new Event.StorageStalled());
                }
            }
            case SimNetwork.DISK_ROOM -> {
                if (cluster.server(target).isUp()) {
                    cluster.server(target).beginWrite();
                }
            }
            case SimNetwork.REQUEST ->
                    request(cluster.server(target), argument, (ByteString) payload);
            case SimNetwork.RESPONSE -> cluster.workload.receive(target, argument);
            case SimNetwork.CLIENT_WAKES -> cluster.workload.wake(target, argument);
            case SimNetwork.NEMESIS -> cluster.nemesis.strike(target);
            case SimNetwork.OPERATOR -> cluster.operator.run();
            case SimNetwork.RESTART -> cluster.restart(target);
            case SimNetwork.SNAPSHOT_READ -> {
                if (isUp(target, argument)) {
                    cluster.server(target).readSnapshot((Effect.ReadSnapshot) payload);
                }
            }
            default -> throw new IllegalStateException("no such event");
        }
    }

    private boolean isUp(int id, long incarnation) {
        return cluster.server(id).isUp() && cluster.server(id).seen.incarnation == incarnation;
    }

    /**
     * After a pause, a server first notices the elapsed time and then reads its connections in
     * random order.
     */
    private void putOff(int kind, int target, long argument, Object payload) {
        long until = time.pausedUntilMicros(target);
        if (kind == SimNetwork.MESSAGE) {
            Message message = (Message) payload;
            network.putOff(until + turn(until, message.from()), message);
        } else if (kind == SimNetwork.TICK) {
            network.plan(until, kind, target, argument);
        } else {
            network.plan(until + turn(until, -kind), kind, target, argument, payload);
        }
    }

    private long turn(long until, int connection) {
        return 1 + (SimRandom.mix(until * 31 + connection) & 1023);
    }

    private void receive(SimNode node, Message message) {
        if (node.isUp()) {
            node.step(new Event.Received(message));
        } else if (node.seen.incarnation == 0) {
            // A spare server is started by its first message.
            cluster.restart(node.id);
        }
    }

    private void request(SimNode node, long name, ByteString command) {
        if (!node.isUp()) {
            return;
        }
        if (command.length() == 0) {
            node.read(name);
        } else {
            node.propose(name, command);
        }
    }

    private void tick(SimNode node, int incarnation) {
        int id = node.id;
        if (!node.isUp() || incarnation != node.seen.incarnation) {
            return;
        }
        long now = network.nowMicros();
        long owedSince = ticksOwedSince[id];
        if (owedSince > 0) {
            ticksOwedSince[id] = 0;
            if (cluster.plan.countsTicksAcrossPauses()) {
                long missed = (now - owedSince) / time.tickMicros(id);
                for (int i = 0; i < Math.min(missed, MAX_TICKS_AT_ONCE); i++) {
                    node.step(new Event.Ticked());
                }
            }
        }
        node.step(new Event.Ticked());
        if (cluster.plan.isShortOfSpace(now)) {
            node.step(new Event.CompactionNeeded(Long.MAX_VALUE));
        }
        planTick(id, now + time.tickMicros(id));
    }

    private void planTick(int id, long timeMicros) {
        network.plan(timeMicros, SimNetwork.TICK, id, cluster.server(id).seen.incarnation);
    }
}
