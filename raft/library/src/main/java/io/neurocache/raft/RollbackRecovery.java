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
 * Detects that this server's data was rolled back to an older copy, such as a backup, and returns
 * the server to the cluster safely.
 *
 * <p>A rolled-back server has forgotten votes and acknowledgments, but cannot tell this from its
 * own log. Each server therefore remembers the progress of the other voters, and reports each
 * voter's progress back to that voter before sending any other message. A server that turns out to
 * be behind its reported progress ignores all Raft messages and collects reports from the other
 * voters. It waits until it has heard from at least one other voter in every majority that it could
 * have been part of. It then adopts the highest reported term and is {@linkplain
 * HardState#isRepairing repaired} as if it had lost the most up-to-date of the reported logs.
 *
 * <p>This is the recovery protocol from §4.3 of B. Liskov and J. Cowling, "Viewstamped Replication
 * Revisited".
 */
final class RollbackRecovery {
    private final ServerState serverState;
    private final RaftLog log;
    private final SnapshotReceiver receiver;
    private final RoleTransitions roleTransitions;
    private final SortedMap<Integer, Checkpoint.Voter> voters = new TreeMap<>();

    /** The latest report received from each voter since the rollback was detected. */
    private final Map<Integer, LogReport> reports = new HashMap<>();

    private boolean hasRecovered;

    RollbackRecovery(
            ServerState serverState, SnapshotReceiver receiver, RoleTransitions roleTransitions) {
        this.serverState = serverState;
        this.log = serverState.log;
        this.receiver = receiver;
        this.roleTransitions = roleTransitions;
        Checkpoint stored = serverState.hardState().checkpoint();
        stored.voters().forEach(voter -> voters.put(voter.id(), voter));
        // Restore the commit index from the checkpoint, so that no leader can overwrite the
        // committed entries.
        log.commitTo(Math.clamp(stored.commitIndex(), log.commitIndex(), log.lastIndex()));
        expect(stored.commitIndex());
    }

    /**
     * Returns a report that describes this server's log and the progress that it has recorded for
     * the given server.
     */
    LogReport reportTo(int server) {
        // Use the last index during a snapshot restore, because only the last entry's term can be
        // read then.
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
        // Cap the index at the last committed entry on this server's disk. Otherwise, the voter
        // might later wait for entries that are not available.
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

    /**
     * Starts a rollback recovery if the log ends before {@code index}, unless a repair of the
     * missing entries is already in progress.
     */
    private void expect(long index) {
        HardState state = serverState.hardState();
        if (index > Math.max(log.lastIndex(), state.repairIndex()) && !state.isRolledBack()) {
            serverState.change(state.rolledBack());
            roleTransitions.stepDown(StepDownCause.ROLLED_BACK);
        }
    }

    /**
     * Ends the rollback recovery and starts an ordinary log repair once enough voters have
     * reported.
     */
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
                // Use up this term's vote, because the server may already have voted before the
                // rollback.
                serverState.become(serverState.currentTerm(), serverState.id);
            }
        }
        HardState state = serverState.hardState().repaired();
        for (LogReport report : reports.values()) {
            state = state.repairing(report.lastLogIndex(), report.lastLogTerm());
        }
        serverState.change(state.with(current()));
        reports.clear();
        hasRecovered = true;
    }

    /** Returns whether a rollback is known, even if the recovery has ended since the start. */
    boolean wasRolledBack() {
        return hasRecovered || serverState.hardState().isRolledBack();
    }

    private boolean hasHeardEnough(Set<Integer> ids) {
        long silent =
                ids.stream().filter(id -> id != serverState.id && !reports.containsKey(id)).count();
        long own = ids.contains(serverState.id) ? 1 : 0;
        return silent == 0 || 2 * (silent + own) <= ids.size();
    }

    /** Persists the progress of this server and the other voters if it has changed. */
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
