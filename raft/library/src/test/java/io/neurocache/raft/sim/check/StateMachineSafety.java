package io.neurocache.raft.sim.check;

import io.neurocache.raft.Entry;
import java.util.Arrays;

/**
 * If a server has applied an entry at an index, no other server applies a different one there
 * (§5.4.3). Each server applies every entry once and in order.
 */
public final class StateMachineSafety extends Invariant {
    private final CommittedLog committed;
    private final long[] checkedTo;
    private final long[] applied;

    /** For each index, the digest of the first state that was seen there, or 0. */
    private long[] digests = new long[64];

    /** Creates the invariant for servers up to an id. */
    public StateMachineSafety(CommittedLog committed, int maxId) {
        this.committed = committed;
        checkedTo = new long[maxId + 1];
        applied = new long[maxId + 1];
    }

    @Override
    public void started(Observation node) {
        checkedTo[node.id] = node.log.baseIndex();
        applied[node.id] = node.log.baseIndex();
    }

    /** Records that the state machine was restored from a snapshot. */
    public void restored(Observation node, long lastIncludedIndex, long lastIncludedTerm) {
        if (lastIncludedIndex > committed.lastIndex()
                || committed.entry(lastIncludedIndex).term() != lastIncludedTerm) {
            throw violation(node, "restores what is not committed: " + lastIncludedIndex);
        }
        applied[node.id] = lastIncludedIndex;
    }

    @Override
    public void stepped(Observation node) {
        long from = Math.max(checkedTo[node.id], node.log.baseIndex()) + 1;
        for (long index = from; index <= node.commitIndex; index++) {
            compare(node, node.log.entry(index), "commits");
        }
        checkedTo[node.id] = Math.max(checkedTo[node.id], node.commitIndex);
    }

    @Override
    public void applied(Observation node, Entry entry) {
        if (entry.index() != applied[node.id] + 1) {
            throw violation(node, "applies " + entry.index() + " after entry " + applied[node.id]);
        }
        compare(node, entry, "applies");
        applied[node.id] = entry.index();
    }

    @SuppressWarnings(
            "ReferenceEquality") // usually it is the same object, which saves the comparison
    private void compare(Observation node, Entry entry, String verb) {
        if (entry.index() > committed.lastIndex()) {
            throw violation(node, verb + " " + entry.index() + ", which is not committed");
        }
        Entry agreed = committed.entry(entry.index());
        if (agreed != entry && !agreed.equals(entry)) {
            throw violation(node, verb + " another entry " + entry.index());
        }
    }

    /** Checks that two servers that have applied the same entries have the same state. */
    void compareStates(Observation node, long lastApplied, long digest) {
        int index = (int) lastApplied;
        if (index >= digests.length) {
            digests = Arrays.copyOf(digests, 2 * index);
        }
        if (digests[index] == 0) {
            digests[index] = digest;
        } else if (digests[index] != digest) {
            throw new Violation("StateMachineSafety", node + " has a different state at " + index);
        }
    }
}
