package io.neurocache.raft;

import io.neurocache.raft.Effect.StepDownCause;
import io.neurocache.raft.Event.LogReport;
import io.neurocache.raft.HardState.Checkpoint;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Notices that this server runs with an older copy of its data, and makes it a safe member again.
 *
 * <p>Such a server has lost votes and acknowledgements, and cannot detect that by itself. So each
 * server remembers how far the other voters were, and reports it to them before any other message.
 * One that has gone back ignores all messages until enough voters have reported that one of them
 * was in every majority that it was in. Then it takes their highest term and is {@linkplain
 * HardState#isRepairing repaired} as if it had lost the best of their logs. This is the recovery of
 * B. Liskov, J. Cowling, "Viewstamped Replication Revisited", §4.3.
 */
final class RollbackRecovery {
    private final ServerState serverState;
    private final RaftLog log;
    private final SnapshotReceiver receiver;
    private final RoleTransitions roleTransitions;
    private final SortedMap<Integer, Checkpoint.Voter> voters = new TreeMap<>();

    /** The latest report of each voter since the rollback was noticed. */
    private final Map<Integer, LogReport> reports = new HashMap<>();

    RollbackRecovery(
            ServerState serverState, SnapshotReceiver receiver, RoleTransitions roleTransitions) {
        this.serverState = serverState;
        this.log = serverState.log;
        this.receiver = receiver;
        this.roleTransitions = roleTransitions;
        Checkpoint stored = serverState.hardState().checkpoint();
        stored.voters().forEach(voter -> voters.put(voter.id(), voter));
        // From here on, a leader cannot replace these entries.
        log.commitTo(Math.clamp(stored.commitIndex(), log.commitIndex(), log.lastIndex()));
        expect(stored.commitIndex());
    }

    /** Returns what another server has to know. */
    LogReport reportTo(int server) {
        // While a snapshot replaces the log, only the term of the last entry can be read.
        long index = receiver.isRestoring() ? log.lastIndex() : log.persistedIndex();
        long term = log.term(index);
        HardState state = serverState.hardState();
        boolean hadMore = !state.isRolledBack() && !state.isAtMostAsUpToDateAs(index, term);
        Checkpoint.Voter known = voters.getOrDefault(server, new Checkpoint.Voter(server, 0, 0));
        return new LogReport(
                state.currentTerm(),
                hadMore ? state.repairIndex() : index,
                hadMore ? state.repairTerm() : term,
                committedOnDisk(),
                known.directoryId(),
                known.index());
    }

    private long committedOnDisk() {
        return Math.min(log.commitIndex(), log.persistedIndex());
    }

    void reported(int server, LogReport report) {
        if (report.receiverDirectoryId() == serverState.directoryOf(serverState.id)) {
            expect(report.receiverIndex());
        }
        if (!serverState.configuration().isVoter(server) || serverState.hasLostDisk(server)) {
            return;
        }
        // No more than this server has itself, or the voter might wait for missing entries.
        long index = Math.min(report.commitIndex(), committedOnDisk());
        voters.merge(
                server,
                new Checkpoint.Voter(server, serverState.directoryOf(server), index),
                (old, now) ->
                        old.directoryId() == now.directoryId() && old.index() > index ? old : now);
        if (serverState.hardState().isRolledBack()) {
            reports.put(server, report);
        }
    }

    /** Starts a recovery unless the log has come this far, or is known to be damaged. */
    private void expect(long index) {
        HardState state = serverState.hardState();
        if (index > Math.max(log.lastIndex(), state.repairIndex()) && !state.isRolledBack()) {
            serverState.change(state.rolledBack());
            roleTransitions.stepDown(StepDownCause.ROLLED_BACK);
        }
    }

    /** Turns a recovery into a repair once enough voters have reported. */
    void advance() {
        Configuration members = serverState.configuration();
        if (!serverState.hardState().isRolledBack()
                || !hasHeardEnough(members.voters())
                || !hasHeardEnough(members.outgoing())) {
            return;
        }
        if (!reports.isEmpty()) {
            long highest = reports.values().stream().mapToLong(LogReport::term).max().orElseThrow();
            long own = serverState.currentTerm();
            roleTransitions.becomeFollower(
                    Math.clamp(highest, own, own + MessageHandler.MAX_TERM_ADVANCE),
                    HardState.NONE);
            if (serverState.votedFor() == HardState.NONE) {
                // It may have voted in this term.
                serverState.become(serverState.currentTerm(), serverState.id);
            }
        }
        HardState state = serverState.hardState().repaired();
        for (LogReport report : reports.values()) {
            state = state.repairing(report.lastLogIndex(), report.lastLogTerm());
        }
        serverState.change(state.with(current()));
        reports.clear();
    }

    private boolean hasHeardEnough(Set<Integer> ids) {
        long silent =
                ids.stream().filter(id -> id != serverState.id && !reports.containsKey(id)).count();
        long own = ids.contains(serverState.id) ? 1 : 0;
        return silent == 0 || 2 * (silent + own) <= ids.size();
    }

    /** Persists how far this server and the other voters are, if that has changed. */
    void checkpoint() {
        if (!receiver.isRestoring()) {
            serverState.keep(current());
        }
    }

    private Checkpoint current() {
        voters.keySet().removeIf(id -> !serverState.configuration().isVoter(id));
        return new Checkpoint(committedOnDisk(), List.copyOf(voters.values()));
    }
}
