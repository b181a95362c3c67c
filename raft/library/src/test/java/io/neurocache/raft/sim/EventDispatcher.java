package io.neurocache.raft.sim;

import io.neurocache.raft.ByteString;
import io.neurocache.raft.Effect;
import io.neurocache.raft.Event;
import io.neurocache.raft.Message;

/**
 * Delivers the events of a {@link TestCluster} to servers, clients, nemesis and application, and
 * keeps the servers ticking. Events for a paused server wait; those for a crashed process are
 * dropped. Single-threaded.
 */
final class EventDispatcher implements SimNetwork.Receiver {
    /** An application's event carries the sender, and above that the process it is for, or 0. */
    private static final int APPLICATION_FROM_BITS = 8;

    private static final int APPLICATION_FROM = (1 << APPLICATION_FROM_BITS) - 1;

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

    /** Schedules an action for the current process of a server. */
    void after(int id, long delayMicros, Runnable step) {
        long argument = (long) cluster.server(id).seen.incarnation << APPLICATION_FROM_BITS;
        network.plan(network.nowMicros() + delayMicros, SimNetwork.APPLICATION, id, argument, step);
    }

    /** Schedules the arrivals of an application's message: none, one or two. */
    void send(int from, int to, Runnable arrival) {
        long now = network.nowMicros();
        long delay = cluster.chaos.fate(from, to, now);
        if (delay == ChaosNetwork.LOST) {
            return;
        }
        network.plan(now + delay, SimNetwork.APPLICATION, to, from, arrival);
        long echo = cluster.chaos.echo(from, to, now);
        if (echo != ChaosNetwork.LOST) {
            network.plan(now + echo, SimNetwork.APPLICATION, to, from, arrival);
        }
    }

    @Override
    public void deliver(int kind, int target, long argument, Object payload) {
        events++;
        long now = network.nowMicros();
        boolean isForServer =
                kind <= SimNetwork.REQUEST
                        || kind == SimNetwork.SNAPSHOT_READ
                        || kind == SimNetwork.DISK_ROOM
                        || kind == SimNetwork.APPLICATION;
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
            case SimNetwork.APPLICATION -> {
                long incarnation = argument >>> APPLICATION_FROM_BITS;
                if (incarnation == 0 ? cluster.server(target).isUp() : isUp(target, incarnation)) {
                    ((Runnable) payload).run();
                }
            }
            case SimNetwork.OUTSIDE -> ((Runnable) payload).run();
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
        } else if (kind == SimNetwork.APPLICATION) {
            int from = (int) argument & APPLICATION_FROM;
            network.plan(until + turn(until, from), kind, target, argument, payload);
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
        planTick(id, now + time.tickMicros(id));
    }

    private void planTick(int id, long timeMicros) {
        network.plan(timeMicros, SimNetwork.TICK, id, cluster.server(id).seen.incarnation);
    }
}
