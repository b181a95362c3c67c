package io.neurocache.cluster.sim;

import io.neurocache.raft.sim.SimRandom;
import java.net.InetSocketAddress;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The connections between hosts. All clients run on host 0, and the servers on the other hosts.
 * Single-threaded.
 */
public final class Network {
    static final int PORT = 7000;
    static final int CLIENTS = 0;

    private static final String PREFIX = "10.0.0.";
    private static final long RETRY_CONNECT_NANOS = World.SECOND;

    private final World world;
    private final SimRandom random;
    private final int hosts;
    private final boolean[][] cut;
    private final boolean[] off;
    private final Set<Integer> blockedPorts = new HashSet<>();

    /** For each host, a function that accepts a connection and returns that host's end of it. */
    private final Map<Integer, Function<Integer, @Nullable Socket>> ports = new HashMap<>();

    private final int[][] roundTripMillis;
    private int latencyMicros;
    private int lossPermille;
    private @Nullable MessageFaults messageFaults;

    /** An end that is created before the connection exists. */
    interface Socket extends Wire.End {
        /** Called when the connection exists. */
        void connected(Wire out, Wire in);

        /** Returns whether the end still wants the connection. */
        boolean isOpen();
    }

    Network(World world, int hosts, SimRandom random) {
        this.world = world;
        this.random = random;
        this.hosts = hosts;
        cut = new boolean[hosts][hosts];
        off = new boolean[hosts];
        roundTripMillis = new int[hosts][hosts];
    }

    World world() {
        return world;
    }

    static String host(int id) {
        return PREFIX + id;
    }

    /** Returns the host of an address; 0 if it is not one of the simulation's. */
    static int id(String address) {
        int colon = address.lastIndexOf(':');
        String host = colon < 0 ? address : address.substring(0, colon);
        return host.startsWith(PREFIX) ? Integer.parseInt(host.substring(PREFIX.length())) : 0;
    }

    static InetSocketAddress address(int id) {
        return new InetSocketAddress(host(id), PORT);
    }

    /**
     * Sets the conditions.
     *
     * @param latency the median delay in microseconds
     * @param loss how many packets are lost, per thousand; each is sent again after 0.2 s
     */
    void weather(int latency, int loss) {
        latencyMicros = latency;
        lossPermille = loss;
    }

    /**
     * Sets an additional round-trip time between two hosts. A lost packet costs one more round
     * trip.
     */
    void distance(int one, int other, int millis) {
        roundTripMillis[one][other] = millis;
        roundTripMillis[other][one] = millis;
    }

    long delayNanos(int from, int to) {
        if (from == to) {
            return 10 * World.MICRO;
        }
        long delay = (latencyMicros / 2 + random.nextInt(latencyMicros + 1)) * World.MICRO;
        long roundTrip = roundTripMillis[from][to] * World.MILLI;
        delay += roundTrip / 2;
        return random.chance(lossPermille) ? delay + roundTrip + 200 * World.MILLI : delay;
    }

    /**
     * Passes the connections between servers through these faults. Call it before the first one.
     */
    void filter(MessageFaults faults) {
        messageFaults = faults;
    }

    /** Returns the filter that transforms the bytes sent on a new connection. */
    UnaryOperator<byte[]> newFilter(int from, int to) {
        return messageFaults == null || from == CLIENTS || to == CLIENTS
                ? UnaryOperator.identity()
                : messageFaults.newFilter();
    }

    /** Sends a datagram, which is lost if the network is cut. */
    public void send(int from, int to, Runnable arrival) {
        if (hasRoute(from, to)) {
            world.after(delayNanos(from, to), arrival);
        }
    }

    boolean reaches(int from, int to) {
        return hasRoute(from, to) && !blockedPorts.contains(from) && !blockedPorts.contains(to);
    }

    /** Drops the Raft traffic of a host, as a firewall would, but not that of its edge. */
    public void blockRaftPort(int host) {
        blockedPorts.add(host);
    }

    private boolean hasRoute(int from, int to) {
        return !cut[from][to] && !off[from] && !off[to];
    }

    /** Cuts or repairs one direction of a link. */
    public void cut(int from, int to, boolean isCut) {
        cut[from][to] = isCut;
    }

    /** Cuts a host off from all others, in both directions. */
    public void isolate(int host) {
        for (int other = 0; other < hosts; other++) {
            cut[host][other] |= other != host;
            cut[other][host] |= other != host;
        }
    }

    /** Switches a host on or off. */
    void power(int host, boolean isOn) {
        off[host] = !isOn;
    }

    /** Restores all links. */
    public void heal() {
        blockedPorts.clear();
        for (boolean[] row : cut) {
            Arrays.fill(row, false);
        }
    }

    void listen(int host, Function<Integer, @Nullable Socket> port) {
        ports.put(host, port);
    }

    void close(int host) {
        ports.remove(host);
    }

    /**
     * Opens a connection.
     *
     * @param failed called if the other host refuses it. If it does not respond, the caller has to
     *     time out by itself
     */
    void connect(int from, int to, Socket caller, Consumer<String> failed) {
        if (to <= 0 || to >= hosts) {
            world.after(World.MILLI, () -> failed.accept("No route to host"));
            return;
        }
        world.after(
                delayNanos(from, to),
                () -> {
                    if (!caller.isOpen()) {
                        return;
                    }
                    if (!reaches(from, to)) {
                        world.after(RETRY_CONNECT_NANOS, () -> connect(from, to, caller, failed));
                        return;
                    }
                    world.after(delayNanos(to, from), () -> establish(from, to, caller, failed));
                });
    }

    private void establish(int from, int to, Socket caller, Consumer<String> failed) {
        if (!caller.isOpen() || !reaches(to, from)) {
            return;
        }
        Function<Integer, @Nullable Socket> port = ports.get(to);
        Socket accepted = port == null ? null : port.apply(from);
        if (accepted == null) {
            failed.accept("Connection refused");
            return;
        }
        Wire out = new Wire(this, from, to, caller, accepted);
        Wire back = new Wire(this, to, from, accepted, caller);
        accepted.connected(back, out);
        caller.connected(out, back);
    }
}
