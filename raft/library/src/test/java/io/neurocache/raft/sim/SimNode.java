package io.neurocache.raft.sim;

import io.neurocache.base.Check;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.Configuration;
import io.neurocache.raft.Effect;
import io.neurocache.raft.Effect.Rejection;
import io.neurocache.raft.Entry;
import io.neurocache.raft.Event;
import io.neurocache.raft.HardState;
import io.neurocache.raft.Leader;
import io.neurocache.raft.Message;
import io.neurocache.raft.Payload;
import io.neurocache.raft.RaftNode;
import io.neurocache.raft.SnapshotMeta;
import io.neurocache.raft.sim.check.LogMirror;
import io.neurocache.raft.sim.check.Observation;
import io.neurocache.raft.sim.check.Rules;
import io.neurocache.raft.sim.check.Violation;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One server: a Raft core and its driver, with a simulated disk and network. It performs the core's
 * effects in order and reports them to the invariants. Single-threaded.
 */
final class SimNode {
    final int id;
    final SimStorage storage = new SimStorage();
    final SimStateMachine machine;
    final Observation seen;

    /** The simulation time before which no write can complete. */
    long diskHangsUntilMicros;

    /** The simulation time until which the disk has no space for entries. */
    long diskFullUntilMicros;

    /** The factor by which writes are slower than normal. */
    int diskSlowness = 1;

    private boolean isCorrupt;

    private final TestCluster cluster;
    private final Configuration bootstrap;
    private final SimRandom random;
    private final Consumer<Event> steps = this::step;

    /** For each client, the index and term of the write whose result it awaits from this server. */
    private final long[] awaitedIndex;

    private final long[] awaitedTerm;
    private @Nullable RaftNode core;
    private long lastSnapshotIndex;
    private long readCounter;

    SimNode(int id, TestCluster cluster, Configuration bootstrap, SimRandom random) {
        this.id = id;
        this.cluster = cluster;
        this.bootstrap = bootstrap;
        this.random = random;
        SimulationPlan plan = cluster.plan;
        machine = new SimStateMachine(plan.keys(), plan.clients() + 1);
        seen = new Observation(id, new LogMirror(bootstrap), storage);
        awaitedIndex = new long[plan.clients() + 1];
        awaitedTerm = new long[plan.clients() + 1];
    }

    boolean isUp() {
        return core != null;
    }

    /** Records that the disk has lost synced data. */
    void damaged() {
        isCorrupt = true;
    }

    /** Returns whether the disk has lost synced data that a leader has not replaced yet. */
    boolean isCorrupt() {
        isCorrupt &= storage.isCorrupt();
        return isCorrupt;
    }

    /** Returns whether a leader has yet to replace what the disk has lost. */
    boolean isRepairing() {
        return core != null && core.isRepairing();
    }

    /** Starts the server from its disk. */
    void start() {
        Check.state(core == null, "the server is already running");
        boolean isCorrupt = storage.recover() == SimStorage.Recovery.CORRUPT;
        if (isCorrupt && !isCorrupt) {
            throw new Violation("Recovery", "n" + id + " takes a torn tail for corruption");
        }
        SnapshotMeta snapshot = storage.snapshot();
        seen.log.reset(
                new SnapshotMeta(
                        snapshot.lastIncludedIndex(),
                        snapshot.lastIncludedTerm(),
                        storage.configurationOr(bootstrap)));
        long first = snapshot.lastIncludedIndex() + 1;
        if (first <= storage.lastIndex()) {
            seen.log.append(storage.read(first, storage.lastIndex(), Long.MAX_VALUE));
        }
        machine.clear();
        if (snapshot.lastIncludedIndex() > 0) {
            machine.restore(storage.snapshotBytes());
        }
        lastSnapshotIndex = snapshot.lastIncludedIndex();
        Arrays.fill(awaitedIndex, 0);
        RaftNode node =
                new RaftNode(
                        id, cluster.plan.config(), storage.hardState(), storage, bootstrap, random);
        core = node;
        seen.incarnation++;
        observe(node);
        cluster.rules.started(seen);
    }

    RaftNode running() {
        return Objects.requireNonNull(core, "the server is down");
    }

    /** Crashes the process. */
    void crash() {
        Check.state(core != null, "the server is down");
        core = null;
        seen.leads = false;
        storage.crash(random);
    }

    /** Steps the core and performs its effects. */
    void step(Event event) {
        RaftNode node = core;
        if (node == null) {
            return;
        }
        if (event instanceof Event.SnapshotRestored(SnapshotMeta snapshot)) {
            seen.log.reset(snapshot);
            cluster.rules.restored(seen, snapshot.lastIncludedIndex(), snapshot.lastIncludedTerm());
        }
        List<Effect> effects = node.step(event);
        observe(node);
        if (cluster.isTraced()) {
            cluster.trace(seen + " " + event + " -> " + effects);
        }
        Rules rules = cluster.rules;
        if (!effects.isEmpty()) {
            for (int i = 0; i < effects.size(); i++) {
                write(effects.get(i));
            }
            rules.advance(seen);
            for (int i = 0; i < effects.size(); i++) {
                perform(effects.get(i));
            }
            beginWrite();
        } else {
            rules.advance(seen);
        }
        rules.stepped(seen);
        cluster.network.note(
                seen.term * 31 + seen.commitIndex * 7 + seen.lastIndex * 3 + effects.size());
    }

    private void observe(RaftNode node) {
        seen.leads = node.role() instanceof Leader;
        seen.term = node.currentTerm();
        seen.votedFor = node.votedFor();
        seen.commitIndex = node.commitIndex();
        seen.lastApplied = node.lastApplied();
        seen.lastIndex = node.lastIndex();
        seen.configuration = node.configuration();
    }

    /** Performs changes of the log first, so that the invariants see a current log. */
    private void write(Effect effect) {
        if (effect instanceof Effect.Persist persist) {
            if (!persist.entries().isEmpty()) {
                seen.log.append(persist.entries());
                cluster.rules.appended(seen, persist.entries());
            }
            storage.persist(persist);
        } else if (effect instanceof Effect.Restore(SnapshotMeta snapshot)) {
            ByteString byteString = storage.restore(snapshot);
            machine.restore(byteString);
            lastSnapshotIndex = snapshot.lastIncludedIndex();
            cluster.rules.reachedState(seen, machine.lastApplied(), machine.digest());
        }
    }

    private void perform(Effect effect) {
        switch (effect) {
            case Effect.Send(Message message) -> send(message);
            case Effect.Persist _, Effect.Restore _ -> {}
            case Effect.Apply(List<Entry> entries) -> apply(entries);
            case Effect.Accepted accepted -> {
                int client = Requests.client(accepted.proposalId());
                if (accepted.count() > 0 && client > 0) {
                    awaitedIndex[client] = accepted.firstIndex();
                    awaitedTerm[client] = accepted.term();
                }
            }
            case Effect.Refused refused -> cluster.workload.refuse(id, refused);
            case Effect.ReadReady ready -> {
                Check.invariant(
                        machine.lastApplied() >= ready.readIndex(), "a read before its time");

                int key = cluster.workload.keyOf(ready.readId());
                cluster.workload.answerRead(id, ready.readId(), machine.value(key));
            }
            case Effect.ReadSnapshot read ->
                    cluster.network.plan(
                            cluster.network.nowMicros() + 100,
                            SimNetwork.SNAPSHOT_READ,
                            id,
                            seen.incarnation,
                            read);
            case Effect.WriteSnapshot piece -> storage.write(piece);
            case Effect.Compact(long upTo) -> storage.compact(upTo);
            case Effect.EntryCorrupt _ -> takeSnapshot();
            case Effect.Diverged diverged -> throw new AssertionError(diverged);
            case Effect.Ignored(Message message, String reason) ->
                    throw new Violation("CorrectMessages", reason + ": " + message);
            case Effect.BecameLeader _ -> {
                cluster.rules.becameLeader(seen);
                cluster.nemesis.elected(id);
            }
            case Effect.SteppedDown _, Effect.LeaderChanged _, Effect.ConfigurationChanged _ -> {}
        }
    }

    private void send(Message message) {
        if (message instanceof Message.RequestVoteReply reply && reply.voteGranted()) {
            cluster.rules.voted(seen, reply.term(), reply.to());
        } else if (message instanceof Message.AppendEntriesReply reply) {
            cluster.rules.promised(seen, reply.term(), reply.matchIndex());
        }
        cluster.network.send(message);
    }

    private void apply(List<Entry> entries) {
        for (int i = 0; i < entries.size(); i++) {
            Entry entry = entries.get(i);
            cluster.rules.applied(seen, entry);
            long answer = machine.apply(entry);
            cluster.rules.reachedState(seen, machine.lastApplied(), machine.digest());

            if (entry.payload() instanceof Payload.Command(ByteString command)) {
                answer(entry, Command.client(command), Command.seq(command), answer);
            }
        }
        if (machine.lastApplied() - lastSnapshotIndex >= cluster.plan.snapshotEvery()) {
            takeSnapshot();
        }
    }

    private void takeSnapshot() {
        long applied = machine.lastApplied();
        lastSnapshotIndex = applied;
        SnapshotMeta meta =
                new SnapshotMeta(
                        applied, seen.log.term(applied), seen.log.configurationAt(applied));
        storage.save(meta, machine.snapshot());
    }

    private void answer(Entry entry, int client, int seq, long answer) {
        if (awaitedIndex[client] != entry.index()) {
            return;
        }
        awaitedIndex[client] = 0;
        if (awaitedTerm[client] == entry.term() && answer != SimStateMachine.STALE) {
            cluster.rules.acknowledged(seen, entry);
            cluster.workload.answerWrite(id, client, seq, answer);
        }
    }

    /** Starts to write what is queued, as far as there is space. */
    void beginWrite() {
        long now = cluster.network.nowMicros();
        if (!storage.begin(now < diskFullUntilMicros)) {
            return;
        }
        long took = 50 + (long) random.nextInt(2 * cluster.plan.syncMicros()) * diskSlowness;
        long end = Math.max(now + took, diskHangsUntilMicros);
        cluster.network.plan(end, SimNetwork.DISK, id, seen.incarnation);
        long patience =
                (long) cluster.plan.config().electionTimeoutTicks() * TimeController.TICK_MICROS;
        if (end - now > patience) {
            cluster.network.plan(now + patience, SimNetwork.DISK_STALLED, id, seen.incarnation);
        }
    }

    /** Completes the current write. */
    void diskDone() {
        storage.finish(steps);
        if (core != null) {
            beginWrite();
        }
    }

    /** Proposes a client's write. */
    void propose(long proposalId, ByteString command) {
        Event.Proposed proposal =
                new Event.Proposed(proposalId, List.of(new Payload.Command(command)));
        if (cluster.network.nowMicros() < diskFullUntilMicros) {
            cluster.workload.refuse(
                    id,
                    new Effect.Refused(
                            proposal.proposalId(), Rejection.OVERLOADED, HardState.NONE));
            return;
        }
        step(proposal);
    }

    /** Requests a client's read. Its id gets an increasing number. */
    void read(long request) {
        long readId = Requests.numbered(request, ++readCounter);
        step(
                readCounter % 4 == 0
                        ? new Event.LazyReadRequested(readId)
                        : new Event.ReadRequested(readId));
    }

    /** Reads the chunk of the snapshot that the core requested. */
    void readSnapshot(Effect.ReadSnapshot wish) {
        SnapshotMeta snapshot = storage.snapshot();
        if (storage.isSnapshotCorrupt()) {
            takeSnapshot();
            beginWrite();
            step(new Event.SnapshotUnreadable(wish.to(), wish.lastIncludedIndex()));
            return;
        }
        byte[] bytes = storage.snapshotBytes().array();
        if (snapshot.lastIncludedIndex() != wish.lastIncludedIndex()
                || wish.offset() > bytes.length) {
            step(new Event.SnapshotUnreadable(wish.to(), wish.lastIncludedIndex()));
            return;
        }
        int from = (int) wish.offset();
        int to = Math.min(bytes.length, from + wish.maxBytes());
        step(
                new Event.SnapshotRead(
                        wish.to(),
                        wish.lastIncludedIndex(),
                        from,
                        ByteString.wrap(Arrays.copyOfRange(bytes, from, to)),
                        to == bytes.length));
    }
}
