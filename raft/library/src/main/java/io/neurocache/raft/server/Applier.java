package io.neurocache.raft.server;

import io.neurocache.base.Check;
import io.neurocache.raft.Entry;
import io.neurocache.raft.StableLog;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies committed entries to the state machine, and retries while its disk is full.
 *
 * <p>Entries that could not be applied are not buffered. They are read from the log again, which is
 * not compacted in the meantime because no snapshot is taken.
 */
final class Applier {
    private static final Logger log = LoggerFactory.getLogger(Applier.class);

    private static final long RETRY_NANOS = 500_000_000L;

    private final int id;
    private final StableLog stored;
    private final long maxBatchBytes;
    private final StateMachine machine;
    private final PendingWrites writes;
    private final Consumer<Entry> listener;
    private long committed;
    private boolean isBehind;
    private long notBeforeNanos;

    /** The listener gets each entry after it has been applied. */
    Applier(
            RaftServerConfig config,
            Driver.Core core,
            PendingWrites writes,
            Consumer<Entry> listener) {
        this.id = config.id();
        this.stored = core.storage().log();
        this.maxBatchBytes = config.raft().maxAppendBytes();
        this.machine = core.machine();
        this.writes = writes;
        this.listener = listener;
        this.committed = machine.appliedIndex();
    }

    /** Continues after the content of the state machine was replaced by all that is committed. */
    void restored() {
        committed = machine.appliedIndex();
        isBehind = false;
    }

    /** Returns whether entries that the core counts as applied still have to be applied. */
    boolean isBehind() {
        return isBehind;
    }

    /** Applies committed entries. If the disk is full, {@link #retry} applies them later. */
    void apply(List<Entry> entries, long nowNanos) {
        committed = entries.getLast().index();
        if (!isBehind) {
            isBehind = !applyEach(entries, nowNanos);
        }
    }

    /** Continues with the backlog if the retry interval has passed. */
    void retry(long nowNanos) {
        if (isBehind && nowNanos - notBeforeNanos >= 0) {
            List<Entry> next = stored.read(machine.appliedIndex() + 1, committed, maxBatchBytes);
            Check.invariant(
                    !next.isEmpty(),
                    "the disk has damaged an entry before it was applied; restart the server to"
                            + " repair it. Entry",
                    machine.appliedIndex() + 1);
            if (applyEach(next, nowNanos) && machine.appliedIndex() == committed) {
                isBehind = false;
                log.info("n{} disk space is available again, all entries are applied", id);
            }
        }
    }

    private boolean applyEach(List<Entry> entries, long nowNanos) {
        for (Entry entry : entries) {
            try {
                apply(entry);
            } catch (UncheckedIOException e) {
                if (!isBehind) {
                    log.warn(
                            "n{} the disk of the state machine is full, giving up leadership and"
                                    + " retrying: {}",
                            id,
                            e.getMessage());
                }
                notBeforeNanos = nowNanos + RETRY_NANOS;
                return false;
            }
            listener.accept(entry);
        }
        return true;
    }

    private void apply(Entry entry) {
        // After a clean restart, the core replays entries that the state machine has kept.
        if (entry.index() > machine.appliedIndex()) {
            machine.apply(entry, writes.of(entry.index(), entry.term()));
            writes.applied(entry.index());
        }
    }
}
