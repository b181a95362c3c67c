package io.neurocache.raft.server;

import io.neurocache.base.InvariantViolation;
import io.neurocache.raft.Effect;
import io.neurocache.raft.Event;
import io.neurocache.raft.RaftNode;
import io.neurocache.raft.SnapshotMeta;
import io.neurocache.raft.store.RaftStorage;
import io.neurocache.raft.store.SnapshotStore;
import io.neurocache.raft.store.SnapshotStore.SnapshotOutput;
import io.neurocache.raft.store.StorageException;
import io.neurocache.raft.wire.ErrorCode;
import io.neurocache.raft.wire.ErrorReply;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes snapshots when the log has grown enough, and reads and writes snapshot chunks on behalf of
 * the Raft core.
 *
 * <p>This class is confined to the event loop, and delegates all file I/O to a worker thread.
 */
public final class Snapshots {
    private static final Logger log = LoggerFactory.getLogger(Snapshots.class);

    private static final ErrorReply CATCHING_UP =
            ErrorReply.overloaded("the state machine is catching up");

    private static final ErrorReply GONE =
            new ErrorReply(ErrorCode.NOT_FOUND, "the snapshot does not exist or was replaced");

    private static final String SUPERSEDED = "a newer snapshot was received";

    /** The minimum interval between snapshot attempts after a failure or while the disk is full. */
    private static final long RETRY_NANOS = 10_000_000_000L;

    private final RaftServerConfig config;
    private final RaftNode node;
    private final StateMachine machine;
    private final RaftStorage storage;
    private final SnapshotStore store;
    private final Executor worker;
    private final Executor loop;
    private final Executor later;
    private final Consumer<Event> finished;
    private final List<Confirmation> waiting = new ArrayList<>();

    /** Tasks that resubmit requests that need a newer snapshot than the one being written. */
    private final List<Runnable> deferred = new ArrayList<>();

    private StateMachine.@Nullable Frozen inFlight;
    private long inFlightIndex;
    private boolean isRestoring;
    private boolean isLogCorrupt;
    private long bytesSince;
    private long entriesSince;
    private long sinceNanos;
    private long notBeforeNanos;
    private volatile String lastFailure = "";

    /**
     * The executors that snapshot work runs on.
     *
     * @param worker performs all file I/O, in submission order
     * @param loop the event loop, which receives the results
     * @param later runs a task on the event loop after a one-second delay
     */
    record Executors(Executor worker, Executor loop, Executor later) {}

    /** Creates an instance that passes events for the core to {@code finished}. */
    Snapshots(
            RaftServerConfig config,
            Driver.Core core,
            Executors executors,
            Consumer<Event> finished,
            long nowNanos) {
        this.config = config;
        this.node = core.node();
        this.machine = core.machine();
        this.storage = core.storage();
        this.store = storage.snapshots();
        this.worker = executors.worker();
        this.loop = executors.loop();
        this.later = executors.later();
        this.finished = finished;
        this.sinceNanos = nowNanos;
        this.notBeforeNanos = nowNanos;
    }

    void applied(int bytes) {
        bytesSince += bytes;
        entriesSince++;
    }

    /**
     * Starts a snapshot if the log has grown enough, the current snapshot is too old, or corrupt
     * data needs to be replaced.
     *
     * @param isDiskFull whether the log has run out of disk space; taking a snapshot can free up
     *     space
     */
    void takeIfDue(long nowNanos, boolean isDiskFull) {
        long ageNanos = nowNanos - sinceNanos;
        boolean isOld =
                ageNanos > config.snapshotAge().toNanos() || (isDiskFull && ageNanos > RETRY_NANOS);
        boolean isWorthIt =
                bytesSince >= config.snapshotBytes()
                        || (entriesSince > 0 && (isOld || isLogCorrupt || storage.isOversized()))
                        || store.corruption() != null;
        if (isWorthIt && nowNanos - notBeforeNanos >= 0 && !isRestoring && isUpToDate()) {
            take(nowNanos);
        }
    }

    /**
     * Schedules a snapshot because a corrupt entry prevents followers from catching up from the
     * log.
     */
    void logCorrupt(long index) {
        log.warn(
                "n{} found that log entry {} is corrupt; followers will be sent a snapshot instead",
                config.id(),
                index);
        isLogCorrupt = true;
    }

    /**
     * Confirms the request once a snapshot includes every entry that has been applied so far. If an
     * older snapshot is still being written, a new one is started afterward. The request fails if
     * the state machine is still catching up or the snapshot cannot be written.
     */
    public void take(long nowNanos, Confirmation request) {
        if (isRestoring || !isUpToDate()) {
            request.failed(CATCHING_UP);
        } else if (inFlight != null && inFlightIndex < node.lastApplied()) {
            deferred.add(() -> take(nowNanos, request));
        } else {
            waiting.add(request);
            take(nowNanos);
        }
    }

    /**
     * Returns whether the state machine and the core agree on the last applied index. They disagree
     * while the state machine's disk is full, and while the log is being replayed after a clean
     * restart.
     */
    private boolean isUpToDate() {
        return machine.appliedIndex() == node.lastApplied();
    }

    /**
     * Returns the state machine's log position if its state can be reused at the next start, or
     * {@link SnapshotMeta#NONE} otherwise.
     */
    SnapshotMeta resumableState() {
        boolean isBusy = isRestoring || inFlight != null;
        return isBusy || !isUpToDate() ? SnapshotMeta.NONE : node.appliedSnapshot();
    }

    /** Returns the path of the snapshot file. This method is thread-safe. */
    public Path path() {
        return store.path();
    }

    /** Returns the last index included in the current snapshot, or 0 if there is no snapshot. */
    public long index() {
        return store.current().lastIncludedIndex();
    }

    /**
     * Returns whether a snapshot from the leader is being loaded. During that time, the core and
     * the state machine are at different indexes.
     */
    boolean isRestoring() {
        return isRestoring;
    }

    private void take(long nowNanos) {
        if (inFlight != null) {
            return;
        }
        SnapshotMeta meta = node.appliedSnapshot();
        boolean wasLogCorrupt = isLogCorrupt;
        isLogCorrupt = false;
        if (store.corruption() == null && meta.lastIncludedIndex() <= index()) {
            confirmWaiting(index());
            return;
        }
        StorageException corruption = store.corruption();
        if (corruption != null) {
            log.warn("n{} {}, taking a new snapshot", config.id(), corruption.getMessage());
        }
        StateMachine.Frozen frozen = machine.freeze();
        inFlight = frozen;
        inFlightIndex = meta.lastIncludedIndex();
        long bytes = bytesSince;
        long entries = entriesSince;
        worker.execute(() -> {
            String failure = write(frozen, meta);
            loop.execute(() -> {
                frozen.close();
                inFlight = null;
                if (failure.isEmpty()) {
                    // Clamp both counters, because a received snapshot may have reset them while
                    // the local snapshot was being written.
                    bytesSince = Math.max(0, bytesSince - bytes);
                    entriesSince = Math.max(0, entriesSince - entries);
                    sinceNanos = nowNanos;
                    taken(meta);
                } else {
                    isLogCorrupt |= wasLogCorrupt;
                    notBeforeNanos = nowNanos + RETRY_NANOS;
                    failed(failure);
                }
                resubmitDeferred();
            });
        });
    }

    // This is the top-level exception handler for a worker task.
    @SuppressWarnings("CatchingUnchecked")
    private String write(StateMachine.Frozen frozen, SnapshotMeta meta) {
        try (SnapshotOutput out = store.create(meta)) {
            frozen.write(meta, out);
            return out.commit() ? "" : SUPERSEDED;
        } catch (IOException e) {
            return String.valueOf(e.getMessage());
        } catch (RuntimeException | InvariantViolation e) {
            // The state machine is inconsistent, so stop the server by rethrowing on the event
            // loop.
            loop.execute(() -> {
                throw e;
            });
            return "the state machine cannot be read";
        }
    }

    /**
     * Returns why the last snapshot failed, or an empty string if it succeeded. This method is
     * thread-safe.
     */
    public String lastFailure() {
        return lastFailure;
    }

    private void taken(SnapshotMeta meta) {
        lastFailure = "";
        log.info(
                "n{} took a snapshot at index {}, {} bytes",
                config.id(),
                meta.lastIncludedIndex(),
                store.sizeBytes());
        finished.accept(new Event.SnapshotTaken(meta));
        confirmWaiting(meta.lastIncludedIndex());
    }

    private void failed(String failure) {
        lastFailure = failure.equals(SUPERSEDED) ? "" : failure;
        log.warn("n{} snapshot failed: {}", config.id(), failure);
        ErrorReply reason = new ErrorReply(ErrorCode.INTERNAL, "snapshot failed: " + failure);
        waiting.forEach(request -> request.failed(reason));
        waiting.clear();
    }

    /**
     * Resubmits the deferred requests after a delay, so that clients have time to start downloading
     * the snapshot that was just completed. A download can continue after its snapshot has been
     * replaced, but it cannot start then.
     */
    private void resubmitDeferred() {
        if (!deferred.isEmpty()) {
            List<Runnable> tasks = List.copyOf(deferred);
            deferred.clear();
            later.execute(() -> tasks.forEach(Runnable::run));
        }
    }

    private void confirmWaiting(long index) {
        waiting.forEach(request -> request.confirmed(index));
        waiting.clear();
    }

    void restoring() {
        isRestoring = true;
    }

    /** Resets the counters after the state machine was replaced. */
    void restored(long nowNanos) {
        lastFailure = "";
        isRestoring = false;
        bytesSince = 0;
        entriesSince = 0;
        sinceNanos = nowNanos;
    }

    /**
     * Reads a chunk of the snapshot file asynchronously, and calls either {@code onRead} or {@code
     * onFailure} on the event loop.
     *
     * @param index the last included index, which identifies the snapshot
     * @param offset the chunk's position in the file, in bytes
     */
    public void read(
            long index,
            long offset,
            int maxBytes,
            Consumer<Event.SnapshotRead> onRead,
            Consumer<ErrorReply> onFailure) {
        var wanted = new Effect.ReadSnapshot(config.id(), index, offset, maxBytes);
        worker.execute(() -> {
            try {
                if (store.read(wanted) instanceof Event.SnapshotRead read) {
                    loop.execute(() -> onRead.accept(read));
                } else {
                    loop.execute(() -> onFailure.accept(GONE));
                }
            } catch (IOException e) {
                String message = "cannot read the snapshot: " + e.getMessage();
                loop.execute(() -> onFailure.accept(new ErrorReply(ErrorCode.INTERNAL, message)));
            }
        });
    }

    /** Reads a chunk for a follower. */
    void read(Effect.ReadSnapshot request) {
        worker.execute(() -> {
            Event read;
            try {
                read = store.read(request);
            } catch (IOException e) {
                log.warn("n{} cannot read its snapshot: {}", config.id(), e.getMessage());
                read = new Event.SnapshotUnreadable(request.to(), request.lastIncludedIndex());
            }
            post(read);
        });
    }

    /**
     * Stores a chunk of the leader's snapshot. If the write fails, for example because the disk is
     * full, this server waits one second and asks the leader to start over. The transfer then skips
     * any data that is already stored.
     */
    void write(Effect.WriteSnapshot chunk) {
        worker.execute(() -> {
            try {
                post(store.write(chunk));
            } catch (IOException e) {
                log.warn("n{} cannot store the leader's snapshot: {}", config.id(), e.getMessage());
                Event retry = new Event.SnapshotWritten(chunk.snapshot().lastIncludedIndex(), 0);
                later.execute(() -> finished.accept(retry));
            }
        });
    }

    private void post(Event event) {
        loop.execute(() -> finished.accept(event));
    }
}
