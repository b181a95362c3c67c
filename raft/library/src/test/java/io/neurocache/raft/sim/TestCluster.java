package io.neurocache.raft.sim;

import io.neurocache.base.Check;
import io.neurocache.raft.Configuration;
import io.neurocache.raft.Event;
import io.neurocache.raft.Payload;
import io.neurocache.raft.sim.check.CommittedLog;
import io.neurocache.raft.sim.check.Disk;
import io.neurocache.raft.sim.check.Observation;
import io.neurocache.raft.sim.check.Rules;
import io.neurocache.raft.sim.check.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A complete cluster: servers, their disks and clocks, the network, clients, and the invariants,
 * which are checked after every step of every server. It runs on one thread and without real time,
 * so everything follows from the seed of the plan.
 *
 * <p>A violated invariant throws {@link Violation}. Failed assertions of the core are passed on.
 */
public final class TestCluster {
    private static final int NETWORK_STREAM = 2;
    private static final int CLIENT_STREAM = 3;
    private static final int CLOCK_STREAM = 4;
    private static final int NODE_STREAM = 64;

    final LifePlan plan;
    final SimNetwork network;
    final ChaosNetwork chaos;
    final TimeController time;
    final Rules rules;
    final Workload workload;
    final Application application;

    private final SimNode[] nodes;
    private final EventDispatcher dispatcher;
    private final @Nullable Consumer<String> tracer;

    Runnable operator = () -> {};
    Nemesis nemesis = Nemesis.NONE;

    /** Creates a cluster whose voters have just started. */
    public TestCluster(LifePlan plan) {
        this(plan, null);
    }

    /**
     * Like {@link #TestCluster(LifePlan)}, but traces everything that happens.
     *
     * @param tracer receives a line for each step, or null
     */
    public TestCluster(LifePlan plan, @Nullable Consumer<String> tracer) {
        this(plan, _ -> Application.NONE, tracer);
    }

    /**
     * Like {@link #TestCluster(LifePlan, Consumer)}, with an application that runs above the log.
     *
     * @param application receives this cluster before any server has started
     */
    public TestCluster(
            LifePlan plan,
            Function<TestCluster, Application> application,
            @Nullable Consumer<String> tracer) {
        this.plan = plan;
        this.tracer = tracer;
        int maxId = plan.maxId();
        chaos = new ChaosNetwork(maxId, plan.weather(), SimRandom.of(plan.seed(), NETWORK_STREAM));
        network = new SimNetwork(maxId, chaos);
        time = new TimeController(maxId, SimRandom.of(plan.seed(), CLOCK_STREAM));
        time.skew(plan.skewPermille());
        dispatcher = new EventDispatcher(this, network, time);
        this.application = application.apply(this);
        Configuration voters =
                Configuration.of(IntStream.rangeClosed(1, plan.voters()).boxed().toList());
        nodes = new SimNode[maxId + 1];
        Disk[] disks = new Disk[maxId + 1];
        for (int id = 1; id <= maxId; id++) {
            Configuration bootstrap = id <= plan.voters() ? voters : Configuration.EMPTY;
            SimRandom random = SimRandom.of(plan.seed(), NODE_STREAM + id);
            nodes[id] = new SimNode(id, this, bootstrap, random);
            disks[id] = nodes[id].storage;
        }
        rules = new Rules(disks);
        workload = new Workload(this, chaos, SimRandom.of(plan.seed(), CLIENT_STREAM));
        for (int id = 1; id <= plan.voters(); id++) {
            start(id);
        }
        workload.start();
    }

    /**
     * Returns the number of events so far: messages, ticks, writes, requests, replies and failures.
     */
    public long events() {
        return dispatcher.events();
    }

    /** Returns a digest of everything that has happened so far. */
    public long digest() {
        return network.digest();
    }

    /** Returns the log on which all servers have agreed so far. */
    public CommittedLog committed() {
        return rules.committed();
    }

    /** Returns the observable state of a server. */
    public Observation node(int id) {
        return nodes[id].seen;
    }

    /** Returns the plan of this run. */
    public LifePlan plan() {
        return plan;
    }

    /** Returns the time since the start in microseconds. Servers do not see it. */
    public long nowMicros() {
        return network.nowMicros();
    }

    /** Returns whether the server's process exists, even if it is paused. */
    public boolean isUp(int id) {
        return nodes[id].isUp();
    }

    /** Returns whether the server is paused. */
    public boolean isPaused(int id) {
        return time.isPaused(id, network.nowMicros());
    }

    /** Returns the simulated network conditions. */
    public ChaosNetwork chaos() {
        return chaos;
    }

    /** Adds an observation of an application to the digest. */
    public void note(long seen) {
        network.note(seen);
    }

    /**
     * Schedules an action of the server's process. It is dropped if the process has crashed by
     * then, and delayed while it is paused.
     */
    public void after(int id, long delayMicros, Runnable step) {
        dispatcher.after(id, delayMicros, step);
    }

    /** Schedules an action for the server, whichever process of it is running by then. */
    public void reach(int id, long delayMicros, Runnable arrival) {
        network.plan(nowMicros() + delayMicros, SimNetwork.APPLICATION, id, 0, arrival);
    }

    /** Schedules an action that does not belong to a server. */
    public void outside(long delayMicros, Runnable step) {
        network.plan(nowMicros() + delayMicros, SimNetwork.OUTSIDE, 0, 0, step);
    }

    /**
     * Sends a message of the application through the simulated network: it may be lost, delayed or
     * duplicated.
     *
     * @param from a server, or 0 for a sender outside the cluster
     * @param to a server, whichever process of it is running by then
     * @param arrival the action on arrival
     */
    public void send(int from, int to, Runnable arrival) {
        dispatcher.send(from, to, arrival);
    }

    /**
     * Steps a server's core for the application, which receives the result.
     *
     * @param event a read or a proposal, whose commands must not have the length of the workload's,
     *     with an id that has {@link Application#NAME}
     */
    public void step(int id, Event event) {
        switch (event) {
            case Event.Proposed proposal -> {
                checkName(proposal.proposalId());
                for (Payload.Command command : proposal.commands()) {
                    Check.argument(
                            command.sizeBytes() != Command.LENGTH, "it looks like a client's");
                }
                nodes[id].propose(proposal);
            }
            case Event.ReadRequested(long readId) -> {
                checkName(readId);
                nodes[id].step(event);
            }
            default -> throw new IllegalArgumentException("not for an application: " + event);
        }
    }

    private static void checkName(long name) {
        Check.argument((name & Application.NAME) != 0, "not an id of the application");
    }

    /** Requests these members from a server. The result is ignored. */
    public void changeMembers(int id, Configuration target) {
        nodes[id].step(new Event.MembersRequested(Requests.name(Requests.OPERATOR, 0, 0), target));
    }

    /** Requests a leadership transfer to this server from the leader. */
    public void handOver(int to) {
        int leader = leader();
        if (leader > 0) {
            nodes[leader].step(
                    new Event.TransferRequested(Requests.name(Requests.OPERATOR, 0, 0), to));
        }
    }

    SimNode server(int id) {
        return nodes[id];
    }

    /** Processes the next event; returns false if there is none. */
    public boolean step() {
        return network.step(dispatcher);
    }

    /** Processes a number of events. */
    public void run(long count) {
        long end = events() + count;
        boolean goesOn = true;
        while (goesOn && events() < end) {
            goesOn = step();
        }
    }

    /**
     * Processes events until the condition holds or the time is over.
     *
     * @return whether the condition holds
     */
    public boolean runUntil(BooleanSupplier condition, long patienceMicros) {
        long end = network.nowMicros() + patienceMicros;
        while (!condition.getAsBoolean()) {
            for (int i = 0; i < 16; i++) {
                if (network.nowMicros() > end || !step()) {
                    return false;
                }
            }
        }
        return true;
    }

    /** Crashes the process of a server. */
    public void crash(int id) {
        if (nodes[id].isUp()) {
            nodes[id].crash();
            if (isTraced()) {
                trace("n" + id + " crashes");
            }
        }
    }

    /** Starts a server from its disk. Does nothing if it is running. */
    public void restart(int id) {
        if (!nodes[id].isUp()) {
            start(id);
        }
    }

    private void start(int id) {
        nodes[id].start();
        if (isTraced()) {
            trace("n" + id + " starts" + (nodes[id].isDamaged() ? " with a damaged disk" : ""));
        }
        nodes[id].diskSlowness = 1;
        dispatcher.started(id);
    }

    /** Partitions the servers from the others, in both directions. They still reach each other. */
    public void partition(int... ids) {
        long set = 0;
        for (int id : ids) {
            set |= 1L << id;
        }
        chaos.partition(set);
    }

    /** Ends all partitions and network failures. */
    public void heal() {
        chaos.heal();
        chaos.weather(ChaosNetwork.Weather.FAIR);
        time.heal();
        for (int id = 1; id <= plan.maxId(); id++) {
            nodes[id].diskSlowness = 1;
            nodes[id].diskHangsUntilMicros = 0;
            nodes[id].diskFullUntilMicros = 0;
            if (nodes[id].isUp()) {
                nodes[id].beginWrite();
            }
        }
    }

    /** Pauses a server for a time. It keeps its state. */
    public void pause(int id, long micros) {
        long now = network.nowMicros();
        if (nodes[id].isUp() && !time.isPaused(id, now)) {
            time.pause(id, now + micros);
            dispatcher.paused(id);
            if (isTraced()) {
                trace("n" + id + " stands still for " + micros + " us");
            }
        }
    }

    /**
     * Returns whether a majority of these voters remains without the damaged servers and this one.
     */
    public boolean canLose(Iterable<Integer> voters, int lost) {
        int size = 0;
        int left = 0;
        for (int id : voters) {
            size++;
            if (id != lost && !nodes[id].isDamaged()) {
                left++;
            }
        }
        return size == 0 || 2 * left > size;
    }

    /** Returns the leader with the highest term, or 0. */
    public int leader() {
        int leader = 0;
        long term = 0;
        for (int id = 1; id <= plan.maxId(); id++) {
            Observation node = nodes[id].seen;
            if (nodes[id].isUp() && node.leads && node.term > term) {
                leader = id;
                term = node.term;
            }
        }
        return leader;
    }

    /** Starts a nemesis and an operator in the cluster. */
    public void plague(Nemesis nemesis, Runnable operator) {
        this.nemesis = nemesis;
        this.operator = operator;
    }

    /** Returns whether there is a tracer. */
    public boolean isTraced() {
        return tracer != null;
    }

    /** Passes a line to the tracer. */
    public void trace(String line) {
        if (tracer != null) {
            tracer.accept(network.nowMicros() + " " + line);
        }
    }

    /** Returns the active configurations of the running servers, for messages. */
    public List<String> describe() {
        List<String> lines = new ArrayList<>();
        for (int id = 1; id <= plan.maxId(); id++) {
            Observation seen = nodes[id].seen;
            lines.add(
                    "%s%s commit %d/%d %s"
                            .formatted(
                                    nodes[id].isUp() ? "" : "(down) ",
                                    seen,
                                    seen.commitIndex,
                                    seen.lastIndex,
                                    seen.configuration));
        }
        return lines;
    }
}
