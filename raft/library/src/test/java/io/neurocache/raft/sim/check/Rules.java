package io.neurocache.raft.sim.check;

import io.neurocache.raft.Entry;
import java.util.List;

/** All invariants of a cluster, and its committed log. Single-threaded. */
public final class Rules {
    private final CommittedLog committed = new CommittedLog();
    private final StateMachineSafety stateMachineSafety;
    private final Invariant[] invariants;

    /**
     * Creates the invariants for a cluster.
     *
     * @param disks the disks by server id; the first cell is not used
     */
    public Rules(Disk[] disks) {
        int maxId = disks.length - 1;
        stateMachineSafety = new StateMachineSafety(committed, maxId);
        invariants =
                new Invariant[] {
                    new ElectionSafety(),
                    new OneVoteATerm(maxId),
                    new MonotonicTerm(maxId),
                    new MonotonicCommit(maxId),
                    new LogMatching(),
                    new LeaderCompleteness(committed),
                    stateMachineSafety,
                    new NothingAcknowledgedIsLost(committed, disks),
                    new ConfigurationFollowsLog(maxId)
                };
    }

    /** Returns the committed log so far. */
    public CommittedLog committed() {
        return committed;
    }

    /** Reports that the server has started. */
    public void started(Observation node) {
        for (Invariant invariant : invariants) {
            invariant.started(node);
        }
    }

    /** Reports that the server requested a write of entries. */
    public void appended(Observation node, List<Entry> entries) {
        for (Invariant invariant : invariants) {
            invariant.appended(node, entries);
        }
    }

    /** Appends the entries that this server is the first to commit. */
    public void advance(Observation node) {
        long first = committed.lastIndex() + 1;
        if (node.commitIndex < first) {
            return;
        }
        if (first <= node.log.baseIndex() || node.commitIndex > node.log.lastIndex()) {
            throw new Violation(
                    "StateMachineSafety", node + " commits entries that it does not have");
        }
        for (long index = first; index <= node.commitIndex; index++) {
            committed.add(node.log.entry(index), node.term);
        }
        for (Invariant invariant : invariants) {
            invariant.committed(node, first, node.commitIndex);
        }
    }

    /** Reports that the server has completed a step. */
    public void stepped(Observation node) {
        for (Invariant invariant : invariants) {
            invariant.stepped(node);
        }
    }

    /** Reports that the server's state machine applies an entry. */
    public void applied(Observation node, Entry entry) {
        stateMachineSafety.applied(node, entry);
    }

    /** Reports that the server's state machine was restored from a snapshot. */
    public void restored(Observation node, long lastIncludedIndex, long lastIncludedTerm) {
        stateMachineSafety.restored(node, lastIncludedIndex, lastIncludedTerm);
    }

    /** Reports the digest of the server's state after it has applied this index. */
    public void reachedState(Observation node, long lastApplied, long digest) {
        stateMachineSafety.compareStates(node, lastApplied, digest);
    }

    /** Reports that the server has won an election. */
    public void becameLeader(Observation node) {
        for (Invariant invariant : invariants) {
            invariant.becameLeader(node);
        }
    }

    /** Reports that the server has sent a vote. */
    public void voted(Observation node, long term, int candidate) {
        for (Invariant invariant : invariants) {
            invariant.voted(node, term, candidate);
        }
    }

    /** Reports that the server has acknowledged entries to a leader. */
    public void promised(Observation node, long term, long matchIndex) {
        for (Invariant invariant : invariants) {
            invariant.promised(node, term, matchIndex);
        }
    }

    /** Reports that a client received the result of a write. */
    public void acknowledged(Observation node, Entry entry) {
        for (Invariant invariant : invariants) {
            invariant.acknowledged(node, entry);
        }
    }
}
