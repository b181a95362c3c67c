package io.neurocache.raft;

import io.neurocache.raft.Progress.Inflights;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Replicates a leader's log to the other members (Raft paper, §5.3) by tracking each member's
 * progress and deciding what to send next.
 *
 * <p>Entries are pipelined within a flow control window. Every heartbeat refers to the last entry
 * that was sent, so a member that missed some entries rejects the heartbeat and triggers a
 * retransmission. A member that is merely slow accepts the heartbeat and receives no duplicates.
 */
final class Replication {
    /**
     * The maximum number of entry-carrying messages to send to one member in a single step. The
     * limit keeps steps short when a member is far behind.
     */
    private static final int MAX_APPENDS_PER_STEP = 4;

    /** The size of the flow control window, as a multiple of {@link RaftConfig#maxAppendBytes}. */
    private static final long MAX_INFLIGHT_APPENDS = 8;

    /**
     * How long the leader retains entries for a member that has stopped replying, in election
     * timeouts.
     */
    private static final int MAX_SILENT_TIMEOUTS = 10;

    /**
     * How long the leader retains entries for a stuck member, in election timeouts. A member is
     * stuck if it replies but makes no progress, for example because its disk is full. The limit
     * must be long enough for a member to load a snapshot.
     */
    private static final int MAX_IDLE_TIMEOUTS = 1200;

    private final ServerState serverState;
    private final RaftLog log;
    private final SortedMap<Integer, Progress> byId = new TreeMap<>();
    private Progress[] members = new Progress[0];

    /**
     * The entries most recently read from the log, cached in case the next member needs the same
     * entries.
     */
    private List<Entry> lastRead = List.of();

    /**
     * The log's last index when {@code lastRead} was read. The initial value of 0 never equals the
     * current last index, because a leader's log is never empty.
     */
    private long lastReadAtLastIndex;

    Replication(ServerState serverState) {
        this.serverState = serverState;
        this.log = serverState.log;
        adoptConfiguration(log.lastIndex() + 1);
    }

    /**
     * Updates the tracked members to match the latest configuration. Replication to new members
     * starts at {@code nextIndex}.
     */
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

    /** Returns a member's progress, or null if the member has been removed. */
    @Nullable Progress get(int id) {
        return byId.get(id);
    }

    List<PeerStatus> status() {
        return Arrays.stream(members).map(Progress::status).toList();
    }

    /**
     * Returns whether a member has replied to this leader within the last election timeout.
     * Learners are given an additional grace period.
     */
    boolean isResponsive(Progress member) {
        int grace = isVoter(member) ? 0 : serverState.config.learnerGraceTicks();
        return member.hasReplied()
                && serverState.now() - member.lastReplyAt()
                        <= serverState.config.electionTimeoutTicks() + grace;
    }

    private boolean isVoter(Progress member) {
        return serverState.configuration().isVoter(member.id);
    }

    /**
     * Returns whether this server and the responsive members form a majority of the given
     * configuration's voters.
     */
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
     * Returns the responsive voter with the most up-to-date log, or {@link HardState#NONE} if no
     * other voter is responsive.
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
     * Handles a member's report that its log differs at {@code prevLogIndex}. The leader uses the
     * reported conflict to skip back to the last entry that the two logs could have in common (see
     * the end of §5.3).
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
            // The logs cannot match after this index, because the leader's later entries have
            // higher terms than any of the member's entries up to prev.
            long last = log.lastIndexWithTermUpTo(reply.conflictTerm(), prev);
            boolean isSameTerm = log.term(last) == reply.conflictTerm();
            next = isSameTerm ? last + 1 : Math.min(last + 1, next);
        }
        member.probe(Math.clamp(next, member.matchIndex() + 1, prev));
    }

    /** Sends each member as many of its missing entries as its window allows. */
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

    /**
     * Returns whether to send the member a heartbeat for this round. Voters take part in every
     * round. Learners receive heartbeats less often, because there may be many of them and no round
     * depends on their replies.
     */
    private boolean isHeartbeatDue(Progress member, long round) {
        return member.sentRound() < round
                && (isVoter(member) || serverState.ticks() >= member.nextHeartbeatAt);
    }

    /**
     * Returns whether the log still contains the entries that the member needs. If it does not, and
     * a snapshot that includes those entries is available, this method starts a snapshot transfer.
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
            serverState.add(new Effect.EntryCorrupt(member.nextIndex()));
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
     * Sends an AppendEntries message with no entries, which announces the round and the commit
     * index and checks that the logs match. If the member needs a snapshot, the message refers to
     * index 0, where all logs match.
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
        // Use the short interval while probing, so that a newly added learner does not have to wait
        // long for the next probe.
        boolean isProbed = member.state() == PeerStatus.State.PROBE;
        member.nextHeartbeatAt =
                serverState.ticks()
                        + (isProbed
                                ? serverState.config.heartbeatTicks()
                                : serverState.config.learnerHeartbeatTicks());
    }

    /** Retries any snapshot transfers that have timed out. */
    void retrySnapshots() {
        for (Progress member : members) {
            SnapshotSender snapshot = member.snapshot();
            if (snapshot != null && !snapshot.isInTransit(member.answeredRound())) {
                snapshot.retry(member.lastReplyAt());
            }
        }
    }

    /**
     * Returns the index above which entries must be retained for members that are receiving a
     * snapshot or have just installed one. Members that have been silent or have made no progress
     * for too long are ignored.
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
