package io.neurocache.neurod.monitoring.health;

import io.neurocache.base.Heartbeat;
import io.neurocache.edge.model.insight.ErrorBarrier;
import io.neurocache.neurod.monitoring.events.Activity;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a node's health checks once a second on a dedicated thread that never performs disk I/O.
 * While the node is {@linkplain Activity idle} and all of its threads are making progress, the
 * checks run less often.
 *
 * <p>Periodic file operations run on a second thread. If the disk hangs, only that thread blocks,
 * and the health checks detect the stall from its heartbeat.
 */
public final class Watchdog implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Watchdog.class);
    private static final int FILES_TIMEOUT_SECONDS = 30;
    private static final int STOP_SECONDS = 5;

    private final Heartbeat filesHeartbeat =
            new Heartbeat("files", Heartbeat.Role.DISK, FILES_TIMEOUT_SECONDS);
    private final ExecutorService checks =
            Executors.newSingleThreadExecutor(
                    Thread.ofPlatform().daemon().name("watchdog").factory());
    private final ExecutorService files =
            Executors.newSingleThreadExecutor(Thread.ofPlatform().daemon().name("files").factory());
    private final ErrorBarrier barrier =
            new ErrorBarrier("running a health check or saving a file", System::nanoTime);

    /** Holds an element if the current wait should end early. */
    private final BlockingQueue<Boolean> wakeup = new ArrayBlockingQueue<>(1);

    /**
     * Starts both threads.
     *
     * @param check runs the health checks, and must not block
     * @param fileWork performs the file operations after each check, unless its previous run is
     *     still in progress
     * @param isIdle returns whether the next check may be postponed. Call {@link #wake} when that
     *     changes.
     */
    public Watchdog(Runnable check, Runnable fileWork, BooleanSupplier isIdle) {
        checks.execute(() -> run(check, fileWork, isIdle));
    }

    private void run(Runnable check, Runnable fileWork, BooleanSupplier isIdle) {
        try {
            while (!checks.isShutdown()) {
                barrier.run(check);
                wakeup.clear();
                boolean mayRest = isIdle.getAsBoolean();
                filesHeartbeat.submit(files, () -> barrier.run(fileWork));
                // Leave at least a second between checks, even after a wakeup or a process pause.
                // Heartbeats age with every check, so rapid checks would make threads look stuck.
                if (!mayRest
                        || wakeup.poll(Activity.IDLE_PERIOD_SECONDS, TimeUnit.SECONDS) != null) {
                    TimeUnit.SECONDS.sleep(1);
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** Resumes checking once a second. This method does not block. */
    public void wake() {
        var _ = wakeup.offer(true);
    }

    /** Returns the heartbeat of the thread that performs file operations. */
    public Heartbeat filesHeartbeat() {
        return filesHeartbeat;
    }

    /** Stops both threads, waiting a few seconds for running tasks to finish. */
    @Override
    public void close() {
        checks.shutdownNow();
        for (ExecutorService thread : List.of(checks, files)) {
            thread.shutdown();
            try {
                if (!thread.awaitTermination(STOP_SECONDS, TimeUnit.SECONDS)) {
                    LOG.warn("stopping before all files were saved");
                }
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
