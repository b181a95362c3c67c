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
 * Applies committed entries to the state machine, and keeps retrying if the state machine's disk is
 * full.
 *
 * <p>Entries that could not be applied are read from the log again instead of being buffered. They
 * cannot be compacted before the retry, because no snapshots are taken while the state machine is
 * behind.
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

    /** Creates an applier that passes each entry to {@code listener} after applying it. */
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

    /** Clears the backlog after the state machine has been restored from a snapshot. */
    void restored() {
        committed = machine.appliedIndex();
        isBehind = false;
    }

    /**
     * Returns whether there is a backlog of entries that the Raft core has handed over but the
     * state machine has not yet applied.
     */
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

    /** Tries to apply the next batch from the backlog if the retry interval has elapsed. */
    void retry(long nowNanos) {
        if (isBehind && nowNanos - notBeforeNanos >= 0) {
            List<Entry> next = stored.read(machine.appliedIndex() + 1, committed, maxBatchBytes);
            Check.invariant(
                    !next.isEmpty(),
                    "the log is corrupt; restart the node to repair it. Cannot apply entry",
                    machine.appliedIndex() + 1);
            if (applyEach(next, nowNanos) && machine.appliedIndex() == committed) {
                isBehind = false;
                log.info(
                        "n{} disk space is available again, and all pending entries have been"
                                + " applied",
                        id);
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
                            "n{} cannot apply entries because the disk is full; it will keep"
                                    + " retrying and cannot be the leader until space is freed: {}",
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
        // Skip entries that are already applied. After a clean restart, the core replays the log
        // even though the state machine has kept its state.
        if (entry.index() > machine.appliedIndex()) {
            machine.apply(entry, writes.of(entry.index(), entry.term()));
            writes.applied(entry.index());
        }
    }
}
