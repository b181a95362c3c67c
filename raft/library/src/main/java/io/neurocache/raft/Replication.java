package io.neurocache.raft;

import io.neurocache.raft.Progress.Inflights;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Replicates a leader's log to the other members (§5.3). It tracks what each member has and what to
 * send next.
 *
 * <p>Entries are sent ahead of their acknowledgements, within a window. Every heartbeat round names
 * the entry before the next one to send. A member that has lost entries therefore rejects the
 * heartbeat, while one that is only slow receives nothing twice.
 */
final class Replication {
    /**
     * The maximum number of full messages to one member in one step, so that a lagging member does
     * not make a step long.
     */
    private static final int MAX_APPENDS_PER_STEP = 4;

    /** The size of the window, in full messages. */
    private static final long MAX_INFLIGHT_APPENDS = 8;

    /** How long the log is kept for a silent member, in election timeouts. */
    private static final int MAX_SILENT_TIMEOUTS = 10;

    /**
     * How long the log is kept for a member that stores nothing, such as one with a full disk, in
     * election timeouts. Loading a snapshot must not take longer.
     */
    private static final int MAX_IDLE_TIMEOUTS = 1200;

    private final ServerState serverState;
    private final RaftLog log;
    private final SortedMap<Integer, Progress> byId = new TreeMap<>();
    private Progress[] members = new Progress[0];

    /** The entries last read from the log, for the next member that needs the same ones. */
    private List<Entry> lastRead = List.of();

    /** The log's last index at that time; 0 before the first read, which no leader's log has. */
    private long lastReadAtLastIndex;

    Replication(ServerState serverState) {
        this.serverState = serverState;
        this.log = serverState.log;
        adoptConfiguration(log.lastIndex() + 1);
    }

    /** Adopts the latest configuration. New members are sent the log from {@code nextIndex}. */
    void adoptConfiguration(long nextIndex) {
        byId.keySet().retainAll(serverState.configuration().all());
        long maxBytes = MAX_INFLIGHT_APPENDS * serverState.config.maxAppendBytes();
        for (int id : serverState.configuration().all()) {
            if (id != serverState.id && !byId.containsKey(id)) {
                Inflights inflights =
                        new Inflights(serverState.config.maxInflightMessages(), maxBytes);
                byId.put(id, new Progress(id, nextIndex, serverState.now(), inflights));
            }
        }
        members = byId.values().toArray(Progress[]::new);
    }

    /** Returns a member's progress; null if the member has been removed. */
    @Nullable Progress get(int id) {
        return byId.get(id);
    }

    List<PeerStatus> status() {
        return Arrays.stream(members).map(Progress::status).toList();
    }

    /** Returns whether a member has replied to this leader within an election timeout. */
    boolean isResponsive(Progress member) {
        int grace = isVoter(member) ? 0 : serverState.config.learnerGraceTicks();
        return member.hasReplied()
                && serverState.now() - member.lastReplyAt()
                        <= serverState.config.electionTimeoutTicks() + grace;
    }

    private boolean isVoter(Progress member) {
        return serverState.configuration().isVoter(member.id);
    }

    /** Returns whether this server and the members that reply are a majority of these voters. */
    boolean hasResponsiveMajority(Configuration members) {
        int responsive = 0;
        for (int voter : members.voters()) {
            Progress member = byId.get(voter);
            boolean isUp = voter == serverState.id || (member != null && isResponsive(member));
            responsive += isUp ? 1 : 0;
        }
        return 2 * responsive > members.voters().size();
    }

    /**
     * Returns the most up-to-date voter among those that reply; {@link HardState#NONE} if none
     * does.
     */
    int mostUpToDateVoter() {
        int furthest = HardState.NONE;
        long match = -1;
        for (Progress member : members) {
            boolean isVoter = serverState.configuration().voters().contains(member.id);
            if (isVoter && isResponsive(member) && member.matchIndex() > match) {
                furthest = member.id;
                match = member.matchIndex();
            }
        }
        return furthest;
    }

    /** Records that a member has persisted the entries up to an index. */
    void acknowledged(Progress member, long matchIndex) {
        member.acknowledged(matchIndex, log.unreadableIndex());
    }

    /**
     * Processes a rejection: the member's log differs at {@code prevLogIndex}. Goes back to the
     * last entry that both logs can share, as far as the terms show (end of §5.3).
     */
    void rejected(Progress member, Message.AppendEntriesRejected reply) {
        long prev = reply.prevLogIndex();
        if (member.hasLostEntries(prev, reply.round())) {
            member.resetMatch();
        }
        if (!member.isRejectionCurrent(prev)) {
            return;
        }
        long next = reply.conflictIndex();
        if (reply.conflictTerm() > 0) {
            // Above this entry our terms are higher than all of the member's up to prev.
            long last = log.lastIndexWithTermUpTo(reply.conflictTerm(), prev);
            boolean isSameTerm = log.term(last) == reply.conflictTerm();
            next = isSameTerm ? last + 1 : Math.min(last + 1, next);
        }
        member.probe(Math.clamp(next, member.matchIndex() + 1, prev));
    }

    /** Sends each member the entries that it lacks, as far as its window allows. */
    void flush(long round) {
        for (Progress member : members) {
            flush(member, round);
        }
    }

    private void flush(Progress member, long round) {
        int budget = MAX_APPENDS_PER_STEP;
        while (budget > 0
                && member.isReadyForEntries()
                && member.nextIndex() <= log.lastIndex()
                && isInLog(member)) {
            sendEntries(member, round);
            budget--;
        }
        if (isHeartbeatDue(member, round) || member.lacksCommit(log.commitIndex())) {
            sendHeartbeat(member, round);
        }
    }

    /** Voters take part in every round. No round waits for a learner, and there may be many. */
    private boolean isHeartbeatDue(Progress member, long round) {
        return member.sentRound() < round
                && (isVoter(member) || serverState.ticks() >= member.nextHeartbeatAt);
    }

    /**
     * Returns whether the log still has the entries that the member needs. If not, starts to send a
     * snapshot that includes them, as soon as there is one.
     */
    private boolean isInLog(Progress member) {
        if (member.nextIndex() > log.unreadableIndex()) {
            return true;
        }
        if (log.snapshot().lastIncludedIndex() >= log.unreadableIndex()) {
            member.needsSnapshot(new SnapshotSender(serverState, member.id));
        }
        return false;
    }

    private void sendEntries(Progress member, long round) {
        long prev = member.nextIndex() - 1;
        List<Entry> entries = entriesFrom(member.nextIndex());
        if (entries.isEmpty()) {
            serverState.add(new Effect.EntryDamaged(member.nextIndex()));
            return;
        }
        send(member, prev, entries, round);
        member.sentEntries(prev + entries.size(), Entry.sizeBytes(entries));
    }

    private List<Entry> entriesFrom(long index) {
        boolean isSame = lastReadAtLastIndex == log.lastIndex();
        if (!isSame || lastRead.isEmpty() || lastRead.getFirst().index() != index) {
            lastRead = log.read(index, log.lastIndex(), serverState.config.maxAppendBytes());
            lastReadAtLastIndex = log.lastIndex();
        }
        return lastRead;
    }

    /**
     * Sends a message without entries. It carries the round and the commit index and checks whether
     * the logs match; at index 0 all logs do.
     */
    private void sendHeartbeat(Progress member, long round) {
        boolean hasLog = member.state() != PeerStatus.State.SNAPSHOT && isInLog(member);
        send(member, hasLog ? member.nextIndex() - 1 : 0, List.of(), round);
    }

    private void send(Progress member, long prev, List<Entry> entries, long round) {
        serverState.send(
                new Message.AppendEntries(
                        serverState.id,
                        member.id,
                        serverState.currentTerm(),
                        prev,
                        prev == 0 ? 0 : log.term(prev),
                        entries,
                        log.commitIndex(),
                        round));
        member.sentHeartbeat(round, log.commitIndex(), prev + entries.size());
        // Until its log is known to match, as after it was added, it must not wait long for a
        // probe.
        boolean isProbed = member.state() == PeerStatus.State.PROBE;
        member.nextHeartbeatAt =
                serverState.ticks()
                        + (isProbed
                                ? serverState.config.heartbeatTicks()
                                : serverState.config.learnerHeartbeatTicks());
    }

    /** Retries snapshot transfers without a reply. */
    void retrySnapshots() {
        for (Progress member : members) {
            SnapshotSender snapshot = member.snapshot();
            if (snapshot != null) {
                snapshot.retry(member.lastReplyAt());
            }
        }
    }

    /**
     * Returns the index above which entries must be kept, for members that receive a snapshot or
     * have just installed one. Members that have been silent or stored nothing for too long do not
     * count.
     */
    long retainedAbove() {
        long timeoutTicks = serverState.config.electionTimeoutTicks();
        long heardAfter = serverState.now() - MAX_SILENT_TIMEOUTS * timeoutTicks;
        long storedAfter = serverState.now() - MAX_IDLE_TIMEOUTS * timeoutTicks;
        long retained = Long.MAX_VALUE;
        for (Progress member : members) {
            if (member.lastReplyAt() > heardAfter && member.lastStoredAt() > storedAfter) {
                retained = Math.min(retained, member.retainedAbove(log.snapshot()));
            }
        }
        return retained;
    }
}
