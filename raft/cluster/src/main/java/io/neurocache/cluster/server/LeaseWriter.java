package io.neurocache.cluster.server;

import io.neurocache.base.Check;
import java.io.UncheckedIOException;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Saves leases on a worker thread, so that a hanging disk cannot block the Raft event loop.
 *
 * <p>Each lease replaces the previous one, so at most one waits while another is being written. The
 * event loop calls all methods.
 */
final class LeaseWriter {
    private final LeaseStore store;
    private final Executor worker;
    private final Executor loop;

    // Guarded by this.
    private LeaseStore.@Nullable Saved next;
    private @Nullable Runnable continuation;
    private boolean isWriting;

    /**
     * Creates a writer.
     *
     * @param loop runs continuations. If the store fails, it runs a task that throws the failure
     */
    LeaseWriter(LeaseStore store, Executor worker, Executor loop) {
        this.store = store;
        this.worker = worker;
        this.loop = loop;
    }

    /** Reads the lease of the previous process, as {@link LeaseStore#load} does. */
    LeaseStore.@Nullable Saved load() {
        return store.load();
    }

    /** Saves a lease in the background. */
    synchronized void save(LeaseStore.Saved lease) {
        next = lease;
        if (!isWriting) {
            isWriting = true;
            worker.execute(this::write);
        }
    }

    /**
     * Runs a task on the event loop as soon as the latest lease is saved. Only one task may wait at
     * a time.
     */
    void afterSaving(Runnable task) {
        synchronized (this) {
            Check.state(continuation == null, "another task waits for the lease to be saved");
            if (isWriting) {
                continuation = task;
                return;
            }
        }
        task.run();
    }

    private void write() {
        try {
            for (LeaseStore.Saved lease = takeNext(); lease != null; lease = takeNext()) {
                store.save(lease);
            }
        } catch (UncheckedIOException e) {
            loop.execute(() -> {
                throw e;
            });
        }
    }

    /**
     * Returns the lease to write. If there is none, releases the task that waits and returns null.
     */
    private synchronized LeaseStore.@Nullable Saved takeNext() {
        LeaseStore.Saved lease = next;
        next = null;
        isWriting = lease != null;
        if (!isWriting && continuation != null) {
            loop.execute(continuation);
            continuation = null;
        }
        return lease;
    }
}
