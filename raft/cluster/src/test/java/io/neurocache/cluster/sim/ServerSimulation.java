package io.neurocache.cluster.sim;

import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.protocol.ReplyFrame;
import io.neurocache.cluster.protocol.Request;
import io.neurocache.cluster.server.SimulatedServer;
import io.neurocache.raft.Configuration;
import io.neurocache.raft.Leader;
import io.neurocache.raft.MemberEndpoints;
import io.neurocache.raft.RaftNode;
import io.neurocache.raft.sim.SimRandom;
import io.neurocache.raft.sim.check.History;
import io.neurocache.raft.sim.check.LinearizabilityChecker;
import io.neurocache.raft.sim.check.Violation;
import io.neurocache.raft.wire.ErrorCode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One simulated run of a cluster of real servers: the production {@link
 * io.neurocache.cluster.server.ClusterServer} with its event loop, connections, log, snapshots and
 * state machine, on one thread and in virtual time. The seed determines the whole run.
 *
 * <p>The run starts with a phase in which anything may fail, followed by the {@link LivenessPhase}.
 * What the clients saw must be linearizable. {@link ServerRules} hold all the time.
 * Single-threaded.
 */
public final class ServerSimulation implements AutoCloseable {

    private static final int CLIENT_STREAM = 2;
    private static final int VISITOR_STREAM = 3;
    private static final int TROUBLE_STREAM = 4;
    private static final int NETWORK_STREAM = 5;
    private static final int MESSAGE_STREAM = 13;

    /**
     * The time allowed for a backup to become outdated, and for the cluster to react once it is
     * restored.
     */
    private static final int RESTORE_SECONDS = 4;

    private static final int LARGE_SECONDS = 3;

    /**
     * The result of a run.
     *
     * @param digest a digest of all events
     * @param isDecided whether the history was small enough to be checked completely
     */
    public record Outcome(
            long events, long digest, int operations, long committed, boolean isDecided) {}

    private final ServerPlan plan;
    private final World world;
    private final Network network;
    private final ServerRules rules;
    private final List<SimHost> hosts = new ArrayList<>();
    private final List<RegisterClient> clients = new ArrayList<>();
    private final History history = new History();
    private final SimRandom random;
    private final int[] lastSeen;
    private final Visitors visitors;
    private final MessageFaults messageFaults;
    private final Edges edges;

    private long configurationIndex;
    private int lastValue;

    /**
     * For each server, the index of the last purge whose reply did not list that server as pending.
     */
    private final Map<Integer, Long> confirmed = new HashMap<>();

    private boolean isConverging;

    ServerSimulation(
            ServerPlan plan,
            Path directory,
            Function<ServerSimulation, Edges> newEdges,
            @Nullable Consumer<String> tracer) {
        this.plan = plan;

        int maxId = maxId();
        world = new World(tracer);
        network = new Network(world, maxId + 1, SimRandom.of(plan.seed(), NETWORK_STREAM));
        network.weather(plan.latencyMicros(), plan.lossPermille());
        rules = new ServerRules(world, maxId, plan);
        random = SimRandom.of(plan.seed(), CLIENT_STREAM);
        lastSeen = new int[plan.keys()];
        messageFaults = new MessageFaults(SimRandom.of(plan.seed(), MESSAGE_STREAM));
        if (plan.messageFaultPermille() > 0 || plan.hasFigureEight() || plan.hidesElections()) {
            network.filter(messageFaults);
        }
        edges = newEdges.apply(this);
        for (int id = 1; id <= maxId; id++) {
            hosts.add(new SimHost(id, this, rules, directory));
        }
        visitors = new Visitors(this, SimRandom.of(plan.seed(), VISITOR_STREAM));
    }

    /** Runs the simulation of a seed; throws if an invariant is violated. */
    public static Outcome live(long seed, @Nullable Consumer<String> tracer) {
        return live(seed, LeaseHolders::new, tracer);
    }

    /** Runs the simulation of a seed with these edges; throws if an invariant is violated. */
    public static Outcome live(
            long seed,
            Function<ServerSimulation, Edges> newEdges,
            @Nullable Consumer<String> tracer) {
        try {
            Path directory = Files.createTempDirectory("servers");
            try (ServerSimulation simulation =
                    new ServerSimulation(ServerPlan.of(seed), directory, newEdges, tracer)) {
                return simulation.live();
            } finally {
                delete(directory);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Runs three voters and many learners, with the production limits. Only the edges add clients
     * and faults. Throws if an invariant is violated.
     */
    public static void liveWithLearners(
            long seed, int learners, Path directory, Function<ServerSimulation, Edges> newEdges) {
        try (ServerSimulation simulation =
                new ServerSimulation(
                        ServerPlan.calm(seed, learners, 5), directory, newEdges, null)) {
            simulation.liveWithLearners();
        }
    }

    /**
     * Starts three voters with the production limits and no faults, and runs until each has a
     * lease. The caller closes the result.
     */
    public static ServerSimulation startCalm(
            long seed, Path directory, Function<ServerSimulation, Edges> newEdges) {
        ServerSimulation simulation =
                new ServerSimulation(ServerPlan.calm(seed), directory, newEdges, null);
        simulation.hosts.forEach(SimHost::start);
        simulation.awaitLeases();
        return simulation;
    }

    /** Starts the voters, adds all other hosts as learners, and waits until each has a lease. */
    MemberOperator startWithLearners() {
        for (int one = 1; one <= maxId(); one++) {
            for (int other = 1; other < one; other++) {
                network.distance(one, other, edges.roundTripMillis(one, other));
            }
        }
        hosts.subList(0, voters()).forEach(SimHost::start);
        MemberOperator operator = new MemberOperator(this, visitors);
        for (int id = voters() + 1; id <= maxId(); id++) {
            operator.addLearner(id);
        }
        hosts.forEach(SimHost::start);
        awaitLeases();
        return operator;
    }

    private void liveWithLearners() {
        startWithLearners();
        edges.startClients();
        runFor(LARGE_SECONDS);
        edges.stopClients();
        network.heal();
        hosts.forEach(SimHost::heal);
        // Wait until all graceful shutdowns have finished and no peer is backing off.
        runFor(LARGE_SECONDS);
        awaitLeases();
        edges.check(members());
    }

    private void awaitLeases() {
        await(
                "some nodes get no lease",
                30,
                () ->
                        hosts.stream()
                                .allMatch(host -> edges.isLeasedBefore(host.id(), Long.MAX_VALUE)));
    }

    /**
     * Returns whether a run has three voters, is cheap, and has few failures of its own. In such
     * runs, the faults that the edges inject have the most effect.
     */
    public static boolean isPlain(long seed) {
        ServerPlan plan = ServerPlan.of(seed);
        return plan.voters() == 3 && plan.isMostlyUp();
    }

    /** Deletes a directory recursively. */
    public static void delete(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    private Outcome live() throws IOException {
        JoiningNodes joining = plan.isJoining() ? new JoiningNodes(this, rules) : null;
        hosts.subList(0, plan.voters()).forEach(SimHost::start);
        MemberOperator operator = new MemberOperator(this, visitors);
        for (int id = plan.founders() + 1; joining == null && id <= plan.voters(); id++) {
            operator.add(id);
        }
        for (int i = 0; i < plan.clients(); i++) {
            clients.add(new RegisterClient(i, this, history, new SimRandom(random.nextLong())));
        }
        SetClient set = new SetClient(this);
        visitors.start(set);
        edges.startClients();
        Troubles troubles = new Troubles(this, SimRandom.of(plan.seed(), TROUBLE_STREAM));
        runFor(plan.troubledSeconds() + (plan.restoresBackup() ? RESTORE_SECONDS : 0));
        visitors.stop();
        edges.stopClients();
        if (joining != null) {
            joining.calm();
        }
        troubles.stop();
        if (plan.cutSeconds() > 0) {
            hosts.forEach(host -> network.isolate(host.id()));
            runFor(plan.cutSeconds());
            network.heal();
        }
        if (joining != null) {
            joining.awaitAll();
            joining.restartOrScale();
        }
        isConverging = true;
        new LivenessPhase(this, clients).run(troubles, operator);
        set.check(Objects.requireNonNull(host(leader()).server()));
        return outcome();
    }

    /** Releases what the servers hold in this process. */
    @Override
    public void close() {
        hosts.forEach(SimHost::kill);
    }

    /** Returns the highest index that any server has seen for a configuration. */
    public long configurationIndex() {
        for (SimHost host : hosts) {
            SimulatedServer server = host.server();
            if (server != null) {
                configurationIndex =
                        Math.max(configurationIndex, server.node().configurationIndex());
            }
        }
        return configurationIndex;
    }

    Configuration configuration() {
        return leader() == 0 ? Configuration.EMPTY : member(leader()).configuration();
    }

    private Outcome outcome() {
        LinearizabilityChecker.Result result =
                new LinearizabilityChecker().check(history, plan.keys());
        if (result == LinearizabilityChecker.Result.NOT_LINEARIZABLE) {
            throw new Violation("Linearizability", "no order explains what the clients saw");
        }
        return new Outcome(
                world.events(),
                world.digest(),
                history.size(),
                rules.lastCommitted(),
                result == LinearizabilityChecker.Result.LINEARIZABLE);
    }

    /** Lets virtual time pass. */
    public void runFor(int seconds) {
        long end = world.nowNanos() + seconds * World.SECOND;
        while (world.nowNanos() < end) {
            world.step();
        }
    }

    /** Runs until a condition holds. Throws with this text if it does not in time. */
    public void await(String otherwise, int seconds, BooleanSupplier condition) {
        long end = world.nowNanos() + seconds * World.SECOND;
        while (!condition.getAsBoolean()) {
            if (world.nowNanos() > end) {
                throw new Violation("Liveness", otherwise + ": " + describe());
            }
            for (int i = 0; i < 16; i++) {
                world.step();
            }
        }
    }

    RaftNode member(int id) {
        SimulatedServer server = host(id).server();
        if (server == null) {
            throw new Violation("Liveness", "n" + id + " is down: " + describe());
        }
        return server.node();
    }

    /**
     * Returns the members that really run at their registered address. A client may also have added
     * members that do not exist.
     */
    List<Integer> members() {
        Configuration members = configuration();
        if (plan.isJoining()) {
            return hosts.stream()
                    .filter(host -> members.contains(host.member()))
                    .map(SimHost::id)
                    .toList();
        }
        return members.all().stream()
                .filter(id -> id <= hosts.size())
                .filter(id -> {
                    MemberEndpoints at = members.addresses().get(id);
                    // A voter has caught up, so the others reach it whatever its address says.
                    return at == null
                            || Network.id(at.raft()) == id
                            || members.voters().contains(id);
                })
                .toList();
    }

    String describe() {
        StringBuilder text = new StringBuilder();
        for (SimHost host : hosts) {
            SimulatedServer server = host.server();
            text.append("\n  n").append(host.id()).append(' ');
            if (server == null) {
                text.append("down");
            } else {
                RaftNode node = server.node();
                text.append("as n")
                        .append(node.id())
                        .append(' ')
                        .append(node.role().getClass().getSimpleName())
                        .append(" t")
                        .append(node.currentTerm())
                        .append(" follows ")
                        .append(node.leader())
                        .append(", applied ")
                        .append(server.appliedIndex())
                        .append(" of ")
                        .append(node.commitIndex())
                        .append('/')
                        .append(node.lastIndex())
                        .append(' ')
                        .append(node.configuration().describe());
            }
        }
        return text.toString();
    }

    // ---- Accessors for the parts of the simulation.

    ServerPlan plan() {
        return plan;
    }

    /** Returns the mean time between two operations of a client. */
    int thinkMillis() {
        return plan.thinkMillis() * edges.tuning().slowdown();
    }

    Visitors visitors() {
        return visitors;
    }

    MessageFaults messageFaults() {
        return messageFaults;
    }

    /** Sends a request to one server as a client, and runs until it has replied. */
    public Reply ask(int server, Request request) {
        List<Reply> replies = new ArrayList<>();
        ClientSocket socket =
                new ClientSocket(
                        network(),
                        server,
                        new ClientSocket.Listener() {
                            @Override
                            public void replied(ReplyFrame frame) {
                                replies.add(frame.reply());
                            }

                            @Override
                            public void lost() {
                                replies.add(
                                        new Reply.Failed(
                                                ErrorCode.TIMEOUT, "the connection was lost"));
                            }
                        });
        socket.send(request);
        await("no reply to " + request, 20, () -> !replies.isEmpty());
        socket.close();
        return replies.getFirst();
    }

    public Edges edges() {
        return edges;
    }

    /** Returns the number of initial voters, whose IDs start at 1. */
    public int voters() {
        return plan.voters();
    }

    /** Returns the number of hosts, whose IDs start at 1. */
    public int maxId() {
        return plan.voters() + plan.spares();
    }

    /** Returns the virtual clock and its event queue. */
    public World world() {
        return world;
    }

    /** Returns the network. */
    public Network network() {
        return network;
    }

    List<SimHost> hosts() {
        return hosts;
    }

    /** Returns a host, from 1 to {@link #maxId}. */
    public SimHost host(int id) {
        return hosts.get(id - 1);
    }

    /**
     * Returns the id of a random server, usually one that was in the cluster from the start. In the
     * final phase, clients know the members.
     */
    int anyServer() {
        List<Integer> members = isConverging ? members() : List.of();
        if (!members.isEmpty()) {
            return members.get(random.nextInt(members.size()));
        }
        return random.between(1, random.chance(800) ? plan.voters() : hosts.size());
    }

    /** Returns the leader with the highest term, or 0. */
    public int leader() {
        int leader = 0;
        long term = 0;
        for (SimHost host : hosts) {
            SimulatedServer server = host.server();
            if (server != null
                    && !server.isStopped()
                    && server.node().role() instanceof Leader
                    && server.node().currentTerm() > term) {
                leader = host.id();
                term = server.node().currentTerm();
            }
        }
        return leader;
    }

    /** Returns a value that was never written before. */
    int nextValue() {
        return ++lastValue;
    }

    int lastSeen(int key) {
        return lastSeen[key];
    }

    void saw(int key, int value) {
        lastSeen[key] = value;
    }

    /**
     * Records the reply to a purge: from now on, only its pending nodes may serve what it covers.
     */
    void purged(Reply.Purged purge) {
        for (SimHost host : hosts) {
            if (purge.pending().stream().noneMatch(each -> each.node() == host.member())) {
                confirmed.merge(host.id(), purge.index(), Math::max);
                checkPurges(host.id());
            }
        }
    }

    /** Checks that a node cannot serve content that has been reported as purged from it. */
    void checkPurges(int id) {
        long index = confirmed.getOrDefault(id, 0L);
        if (edges.mayServeBefore(id, index)) {
            world.violated(
                    "PurgesReachEveryEdge",
                    "the edge of n%d has not applied purge %d".formatted(id, index));
        }
    }
}
