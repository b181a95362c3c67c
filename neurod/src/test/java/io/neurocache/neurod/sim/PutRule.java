package io.neurocache.neurod.sim;

import io.neurocache.raft.sim.check.History;
import io.neurocache.raft.sim.check.LinearizabilityChecker;
import io.neurocache.raft.sim.check.LinearizabilityChecker.Result;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/**
 * Checks that each key stored by PUT is a linearizable register across the cluster. A DELETE stores
 * the absent value. Reads that get 404 are checked by {@link UploadsStay}, because a cache may lose
 * an upload for reasons that a register does not know.
 *
 * <p>Every PUT has different content. A value that was read must therefore have been written before
 * that read returned. A write that was neither read nor acknowledged need not have happened. This
 * leaves no operation open, which keeps the search short. Confined to one thread.
 */
final class PutRule {
    private final History history = new History();

    /** Maps each body to the operation that stored it. */
    private final List<Integer> puts = new ArrayList<>(List.of(-1));

    private final BitSet open = new BitSet();

    /** Returns content that was never stored before. */
    int nextContent() {
        puts.add(-1);
        return puts.size() - 1;
    }

    /** Records the start of a PUT or DELETE and returns the operation's id. */
    int put(Key key, int content) {
        int operation = history.call(History.PUT, key.number(), content, 0);
        open.set(operation);
        if (content != History.ABSENT) {
            puts.set(content, operation);
        }
        return operation;
    }

    /** Records the acknowledgement of a PUT or DELETE. */
    void done(int operation) {
        if (open.get(operation)) {
            open.clear(operation);
            history.done(operation, History.ABSENT);
        }
    }

    /** Records the start of a read and returns the operation's id. */
    int read(Key key) {
        return history.call(History.GET, key.number(), 0, 0);
    }

    /** Records the response to a read. */
    void served(int read, int content) {
        done(puts.get(content));
        history.done(read, content);
    }

    /** Checks the complete history at the end of a run. */
    Result check(LinearizabilityChecker checker, int keys) {
        open.stream().forEach(history::never);
        open.clear();
        return checker.check(history, keys);
    }
}
