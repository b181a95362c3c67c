package io.neurocache.neurod.monitoring.health;

import io.neurocache.base.Heartbeat;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Runs the health checks of a node once a second, on a thread that does nothing else and never
 * touches a disk.
 *
 * <p>Periodic work with files runs on a second thread. If the disk hangs, only that thread waits,
 * and its heartbeat says so.
 */
public final class Watchdog implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Watchdog.class);
    private static final int FILES_PATIENCE_SECONDS = 30;
    private static final int STOP_SECONDS = 5;

    private final Heartbeat filesHeartbeat =
            new Heartbeat("files", Heartbeat.Role.DISK, FILES_PATIENCE_SECONDS);
    private final ScheduledExecutorService checks =
            Executors.newSingleThreadScheduledExecutor(
                    Thread.ofPlatform().daemon().name("watchdog").factory());
    private final ExecutorService files =
            Executors.newSingleThreadExecutor(Thread.ofPlatform().daemon().name("files").factory());
    private final AtomicBoolean hasFailed = new AtomicBoolean();
    private final AtomicLong fileRuns = new AtomicLong();

    /**
     * Starts both threads.
     *
     * @param check must not block
     * @param fileWork runs after each check unless its previous run is unfinished, and gets the
     *     number of earlier runs
     */
    public Watchdog(Runnable check, LongConsumer fileWork) {
        Runnable tick =
                () -> {
                    guard(check);
                    filesHeartbeat.submit(
                            files, () -> guard(() -> fileWork.accept(fileRuns.getAndIncrement())));
                };
        // With a fixed rate, the checks missed during a pause of the process would run at once and
        // age every heartbeat.
        var _ = checks.scheduleWithFixedDelay(tick, 0, 1, TimeUnit.SECONDS);
    }

    /** Returns the heartbeat of the thread that works with files. */
    public Heartbeat filesHeartbeat() {
        return filesHeartbeat;
    }

    // An error in one run must not end all later checks.
    @SuppressWarnings("CatchingUnchecked")
    private void guard(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | Error e) {
            LOG.atLevel(hasFailed.getAndSet(true) ? Level.DEBUG : Level.ERROR)
                    .setCause(e)
                    .log("internal error in a health check");
        }
    }

    /** Stops both threads, and waits a few seconds for the work in progress. */
    @Override
    public void close() {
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
