package io.neurocache.raft;

import io.neurocache.base.Check;
import io.neurocache.raft.HardState.Checkpoint;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/**
 * The state that all of a server's roles share: the term and vote, the log, the clock, and the
 * effects produced by the current step.
 */
final class ServerState {
    /**
     * The size of the entry cache that serves slightly lagging followers, as a multiple of {@link
     * RaftConfig#maxAppendBytes}.
     */
    private static final long CACHED_APPENDS = 4;

    /**
     * The maximum number of servers whose data directories are tracked. It exceeds the member limit
     * because non-members may also connect.
     */
    private static final int MAX_DIRECTORIES = 4 * Configuration.MAX_MEMBERS;

    final int id;
    final RaftConfig config;
    final RaftLog log;

    private final RandomGenerator random;

    /** The data directory that each server reported when it last connected. */
    private final Map<Integer, Event.Connected> directories = new HashMap<>();

    private List<Effect> effects = new ArrayList<>();
    private HardState hardState;
    private boolean hardStateChanged;
    private boolean checkpointChanged;
    private long hardStateTicket;
    private long lastTicket;
    private long persistedTicket;
    private Configuration configuration;
    private Quorum quorum;
    private long ticks;
    private long now;

    /**
     * The current election timeout in ticks. It determines how fast {@link #now} advances, with any
     * fractional tick carried over in {@code fraction}.
     */
    private int timeoutTicks;

    private long fraction;
    private long leaderContactAt;

    ServerState(
            int id,
            RaftConfig config,
            HardState hardState,
            StableLog stable,
            Configuration bootstrap,
            RandomGenerator random) {
        Check.argument(id >= 1, "a server id must be at least 1", id);
        this.id = id;
        this.config = config;
        this.hardState = hardState;
        this.random = random;
        long cacheBytes = CACHED_APPENDS * config.maxAppendBytes();
        this.log = new RaftLog(stable, bootstrap, config.maxAppendBytes(), cacheBytes);
        Check.argument(
                log.lastTerm() <= hardState.currentTerm(),
                "the log has a later term than the hard state");
        this.configuration = log.configuration();
        this.quorum = new Quorum(configuration);
        this.timeoutTicks = config.electionTimeoutTicks();
        this.leaderContactAt = -config.electionTimeoutTicks();
    }

    /** Returns the number of ticks since startup. This clock is used to schedule heartbeats. */
    long ticks() {
        return ticks;
    }

    /**
     * Returns the scaled time that is used for all timeouts. This clock advances by {@link
     * RaftConfig#electionTimeoutTicks} during each actual election timeout, so changing the
     * election timeout scales all other timeouts with it.
     */
    long now() {
        return now;
    }

    void tick() {
        ticks++;
        fraction += config.electionTimeoutTicks();
        now += fraction / timeoutTicks;
        fraction %= timeoutTicks;
    }

    void setElectionTimeout(int newTicks) {
        Check.argument(newTicks >= 1, "an election timeout must be at least 1 tick", newTicks);
        fraction = fraction * newTicks / timeoutTicks;
        timeoutTicks = newTicks;
    }

    /** Returns a random election deadline, so that servers rarely campaign at the same time. */
    long drawElectionDeadline() {
        int shortest = config.electionTimeoutTicks();
        return now + random.nextInt(shortest, 2 * shortest + 1);
    }

    void recordLeaderContact() {
        leaderContactAt = now;
    }

    /**
     * Returns whether this server has heard from a leader of any term within the minimum election
     * timeout. If so, it assumes that the cluster still has a leader (Ongaro's dissertation,
     * §4.2.3).
     */
    boolean hasRecentLeaderContact() {
        return now - leaderContactAt < config.electionTimeoutTicks();
    }

    /**
     * Records which data directory a server uses, and returns whether the server previously used a
     * different directory.
     */
    boolean recordDirectory(Event.Connected server) {
        if (directories.size() == MAX_DIRECTORIES && !directories.containsKey(server.server())) {
            return false;
        }
        Event.Connected before = directories.put(server.server(), server);
        return before != null && before.directoryId() != server.directoryId();
    }

    /**
     * Returns whether a server is a voter that has lost its disk. An unexpected directory ID is
     * accepted if the voter has a newer configuration that lists the ID, because such a
     * configuration means the voter was added back and this server missed the change.
     * Configurations are compared by term before index, since a former leader's last configuration
     * may never be committed.
     */
    boolean hasLostDisk(Event.Connected server) {
        long directoryId = server.directoryId();
        long configured = configuration.directoryIds().getOrDefault(server.server(), directoryId);
        boolean isLater =
                server.configurationTerm() == log.configurationTerm()
                        ? server.configurationIndex() > log.configurationIndex()
                        : server.configurationTerm() > log.configurationTerm();
        return configured != directoryId && !isLater;
    }

    /**
     * Returns whether a server is a voter that has lost its disk, judging by its most recent
     * connection. The local server also counts as having lost its disk while it is catching up on a
     * new disk, until it receives the entry that adds it back to the cluster.
     */
    boolean hasLostDisk(int server) {
        Event.Connected last = directories.get(server);
        return last != null && hasLostDisk(last);
    }

    /**
     * Returns the directory ID that a server reported when it last connected, or -1 if it has never
     * connected.
     */
    long directoryOf(int server) {
        Event.Connected last = directories.get(server);
        return last == null ? -1 : last.directoryId();
    }

    /**
     * Returns whether a server has connected with the directory ID that the configuration records
     * for that server.
     */
    boolean isKnownVoter(int server) {
        return configuration.directoryIds().getOrDefault(server, 0L) == directoryOf(server);
    }

    /** Returns the configuration that this server writes as the first entry of a new cluster. */
    Configuration firstConfiguration() {
        Event.Connected self = directories.get(id);
        Configuration first = withIds(configuration);
        return self == null ? first : first.foundedBy(id, self.directoryId());
    }

    /**
     * Returns a copy of {@code next} with the cluster ID and the voters' directory IDs filled in.
     */
    Configuration withIds(Configuration next) {
        Map<Integer, Long> current = new HashMap<>();
        directories.forEach((server, connected) -> current.put(server, connected.directoryId()));
        return next.withIds(configuration, current);
    }

    void add(Effect effect) {
        effects.add(effect);
    }

    void send(Message message) {
        effects.add(new Effect.Send(message));
    }

    /**
     * Reports a message that a correctly working peer could not have sent. The caller must then
     * drop the message.
     */
    void ignore(Message message, String reason) {
        effects.add(new Effect.Ignored(message, reason));
    }

    List<Effect> takeEffects() {
        if (effects.isEmpty()) {
            return List.of();
        }
        List<Effect> taken = Collections.unmodifiableList(effects);
        effects = new ArrayList<>();
        return taken;
    }

    long currentTerm() {
        return hardState.currentTerm();
    }

    int votedFor() {
        return hardState.votedFor();
    }

    /**
     * Sets the term and the vote. The term must not decrease, and a vote must not be changed within
     * a term.
     */
    void become(long term, int vote) {
        Check.invariant(term >= currentTerm(), "the term must not decrease to", term);
        Check.invariant(
                term > currentTerm() || votedFor() == HardState.NONE || votedFor() == vote,
                "cannot vote twice in term",
                term);
        change(hardState.with(term, vote));
    }

    HardState hardState() {
        return hardState;
    }

    /**
     * Sets the checkpoint. Unlike other changes to the hard state, a new checkpoint does not delay
     * messages while it is being persisted.
     */
    void keep(Checkpoint checkpoint) {
        checkpointChanged |= !checkpoint.equals(hardState.checkpoint());
        hardState = hardState.with(checkpoint);
    }

    void change(HardState next) {
        if (!next.equals(hardState)) {
            hardState = next;
            hardStateChanged = true;
        }
    }

    boolean isRepairing() {
        return hardState.isRepairing();
    }

    /**
     * Returns whether a log that ends at the given index and term is at least as up to date as this
     * server's log (Raft paper, §5.4.1). During a repair, the comparison includes the entries that
     * this server has lost.
     */
    boolean isAtMostAsUpToDateAs(long lastLogIndex, long lastLogTerm) {
        return log.isAtMostAsUpToDateAs(lastLogIndex, lastLogTerm)
                && hardState.isAtMostAsUpToDateAs(lastLogIndex, lastLogTerm);
    }

    /** Returns whether the current term and vote are persisted. */
    boolean isHardStatePersisted() {
        return !hardStateChanged && hardStateTicket <= persistedTicket;
    }

    boolean isWriting() {
        return persistedTicket < lastTicket;
    }

    /** Ends the repair once the log on disk is at least as up to date as the log that was lost. */
    void checkRepair() {
        if (isRepairing()
                && hardState.isAtMostAsUpToDateAs(
                        log.persistedIndex(), log.term(log.persistedIndex()))) {
            change(hardState.repaired());
        }
    }

    /** Requests a write of everything that changed in this step. */
    void persist() {
        if (!hardStateChanged && !checkpointChanged && !log.hasUnwritten()) {
            return;
        }
        checkpointChanged = false;
        long ticket = ++lastTicket;
        if (hardStateChanged) {
            hardStateChanged = false;
            hardStateTicket = ticket;
        }
        add(new Effect.Persist(ticket, hardState, log.takeUnwritten(ticket)));
    }

    /** Records that all writes up to and including the given ticket have reached the disk. */
    void persisted(long ticket) {
        Check.invariant(
                ticket <= lastTicket, "storage acknowledged an unknown write ticket", ticket);
        persistedTicket = Math.max(persistedTicket, ticket);
        log.persisted(ticket);
    }

    Quorum quorum() {
        return quorum;
    }

    Configuration configuration() {
        return configuration;
    }

    int[] otherVoters() {
        return configuration.all().stream()
                .filter(member -> member != id && configuration.isVoter(member))
                .mapToInt(Integer::intValue)
                .toArray();
    }

    /** Adopts the latest configuration in the log, and reports it if it has changed. */
    void adoptConfiguration() {
        Configuration latest = log.configuration();
        if (!latest.equals(configuration)) {
            // Forget the directories of removed servers, because they may rejoin with a different
            // disk.
            directories
                    .keySet()
                    .removeIf(each ->
                            each != id && configuration.contains(each) && !latest.contains(each));
            configuration = latest;
            quorum = new Quorum(latest);
            add(new Effect.ConfigurationChanged(log.configurationIndex(), latest));
        }
    }
}
