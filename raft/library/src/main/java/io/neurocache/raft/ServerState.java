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
 * The state that a server has in every role: term and vote, log, clock, and the effects of the
 * current step.
 */
final class ServerState {
    /**
     * The size of the entry cache for followers that lag a little, in full AppendEntries messages.
     */
    private static final long CACHED_APPENDS = 4;

    /** Servers that are not members may connect, too. */
    private static final int MAX_DIRECTORIES = 4 * Configuration.MAX_MEMBERS;

    final int id;
    final RaftConfig config;
    final RaftLog log;

    private final RandomGenerator random;

    /** The data directories that the servers had when they connected last. */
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

    /** The actual election timeout, and how much of the next step of {@link #now} has passed. */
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

    /** Returns the number of ticks since the start, which time the heartbeats. */
    long ticks() {
        return ticks;
    }

    /**
     * Returns the time by which all timeouts are measured. It advances by {@link
     * RaftConfig#electionTimeoutTicks} in each actual election timeout.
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
     * Returns whether a leader was in contact so recently that the cluster still has one (§4.2.3 of
     * the dissertation). This holds across terms.
     */
    boolean hasRecentLeaderContact() {
        return now - leaderContactAt < config.electionTimeoutTicks();
    }

    /** Records which data directory a server uses; returns whether it used another one before. */
    boolean recordDirectory(Event.Connected server) {
        if (directories.size() == MAX_DIRECTORIES && !directories.containsKey(server.server())) {
            return false;
        }
        Event.Connected before = directories.put(server.server(), server);
        return before != null && before.directoryId() != server.directoryId();
    }

    /**
     * Returns whether a server is a voter that has lost its disk. If it has a later configuration
     * that names its directory, it was added again, and this server has missed that. The term comes
     * first, because the latest configuration of a former leader may never be committed.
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
     * Returns whether the last connection of a server was one of a voter that has lost its disk.
     * This server itself is one while it receives the log again, up to the entry that adds it.
     */
    boolean hasLostDisk(int server) {
        Event.Connected last = directories.get(server);
        return last != null && hasLostDisk(last);
    }

    /**
     * Returns the ID of the data directory with which a server connected last; -1 if it never has.
     */
    long directoryOf(int server) {
        Event.Connected last = directories.get(server);
        return last == null ? -1 : last.directoryId();
    }

    /** Returns whether a server has connected with the directory that the configuration names. */
    boolean isKnownVoter(int server) {
        return configuration.directoryIds().getOrDefault(server, 0L) == directoryOf(server);
    }

    /** Returns the configuration with which this server founds a cluster. */
    Configuration firstConfiguration() {
        Event.Connected self = directories.get(id);
        Configuration first = withIds(configuration);
        return self == null ? first : first.foundedBy(id, self.directoryId());
    }

    /** Returns a new configuration with the IDs of the cluster and of its voters' directories. */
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

    /** Reports a peer's message that no correct server sends; the caller drops it. */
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
     * Changes term and vote. The term never decreases, and a vote is never changed within its term.
     */
    void become(long term, int vote) {
        Check.invariant(term >= currentTerm(), "the term decreases to", term);
        Check.invariant(
                term > currentTerm() || votedFor() == HardState.NONE || votedFor() == vote,
                "a second vote in term",
                term);
        change(hardState.with(term, vote));
    }

    HardState hardState() {
        return hardState;
    }

    /** Changes the checkpoint. Unlike other changes, this delays no message. */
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
     * Returns whether a log with this last entry is at least as up to date as this server's
     * (§5.4.1). A log that is being repaired counts as it was before the damage.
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

    /** Ends the repair once the log on disk is as up to date as the lost one. */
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

    /** Records that the write with this ticket, and all earlier ones, are on disk. */
    void persisted(long ticket) {
        Check.invariant(ticket <= lastTicket, "an unknown write was persisted, ticket", ticket);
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
            // A removed server may return with another disk.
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
