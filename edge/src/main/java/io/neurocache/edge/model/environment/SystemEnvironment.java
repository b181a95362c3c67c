package io.neurocache.edge.model.environment;

import static java.lang.foreign.ValueLayout.JAVA_INT;

import io.neurocache.base.CFunction;
import io.neurocache.base.Check;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The production environment, which uses the operating system's clocks and threads. */
enum SystemEnvironment implements EdgeEnvironment, EdgeClock {
    INSTANCE;

    private static final Logger LOG = LoggerFactory.getLogger(SystemEnvironment.class);

    private static final int PRIO_PROCESS = 0;
    private static final int CURRENT_THREAD = 0;
    private static final int NICE = 10;
    private static final Path UPTIME_FILE = Path.of("/proc/uptime");
    private static final long BOOT_ID = readBootId();
    private static final Uptime UPTIME =
            new Uptime(
                    SystemEnvironment::awakeMillis,
                    System::currentTimeMillis,
                    SystemEnvironment::readUptimeMillis);

    private static long readBootId() {
        try {
            String text = Files.readString(Path.of("/proc/sys/kernel/random/boot_id"));
            return UUID.fromString(text.strip()).getLeastSignificantBits();
        } catch (IOException | IllegalArgumentException e) {
            LOG.debug("this host has no boot ID: {}", e.toString());
            return 0;
        }
    }

    @Override
    public EdgeClock clock() {
        return this;
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public long threadCpuNanos() {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        return threads.isCurrentThreadCpuTimeSupported()
                ? threads.getCurrentThreadCpuTime()
                : nanoTime();
    }

    @Override
    public long millis() {
        return System.currentTimeMillis();
    }

    @Override
    public long bootId() {
        return BOOT_ID;
    }

    @Override
    public long uptimeMillis() {
        return BOOT_ID == 0 ? millis() : UPTIME.millis();
    }

    private static long awakeMillis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    private static long readUptimeMillis() {
        // On Linux, nanoTime also counts from boot, but it stops while the host is suspended.
        long awakeMillis = awakeMillis();
        try {
            double seconds = Double.parseDouble(Files.readString(UPTIME_FILE).split(" ", 2)[0]);
            // Use the larger value, because some containers report their own, shorter uptime in
            // /proc/uptime.
            return Math.max(awakeMillis, (long) (seconds * 1000));
        } catch (IOException | NumberFormatException e) {
            LOG.debug("cannot read the uptime: {}", e.toString());
            return awakeMillis;
        }
    }

    @Override
    public RandomGenerator random() {
        return ThreadLocalRandom.current();
    }

    @Override
    public Worker worker(String name) {
        return new ThreadWorker(name, () -> {});
    }

    @Override
    public Worker lowPriorityWorker(String name) {
        return new ThreadWorker(name, SystemEnvironment::lowerPriority);
    }

    @Override
    public Executor blockingPool(String name, int maxThreads) {
        var pool =
                new ThreadPoolExecutor(
                        maxThreads,
                        maxThreads,
                        ThreadWorker.IDLE_SECONDS,
                        TimeUnit.SECONDS,
                        new LinkedBlockingQueue<>(),
                        Thread.ofPlatform().name(name).daemon().factory());
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    /**
     * Lowers the current thread's scheduling weight to about a tenth of normal. This uses {@code
     * setpriority} because Java's thread priorities have no effect on Linux. It does nothing on
     * other systems, where that call would affect the whole process.
     */
    private static void lowerPriority() {
        if (System.getProperty("os.name").equals("Linux")) {
            new CFunction("setpriority", JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT)
                    .call(PRIO_PROCESS, CURRENT_THREAD, NICE);
        }
    }

    /**
     * A worker that starts its thread on demand and stops the thread after a period of inactivity.
     */
    private static final class ThreadWorker implements Worker {
        /**
         * How long an idle thread is kept alive. This is longer than the interval between disk
         * checks, so that they can reuse a thread.
         */
        private static final long IDLE_SECONDS = 30;

        private static final long CLOSE_SECONDS = 30;

        private final String name;
        private final ScheduledThreadPoolExecutor thread;

        ThreadWorker(String name, Runnable prepareThread) {
            this.name = name;
            ThreadFactory named = Thread.ofPlatform().name(name).daemon().factory();
            ThreadFactory prepared =
                    work ->
                            named.newThread(() -> {
                                prepareThread.run();
                                work.run();
                            });
            thread =
                    new ScheduledThreadPoolExecutor(
                            1, prepared, new ThreadPoolExecutor.DiscardPolicy());
            thread.setKeepAliveTime(IDLE_SECONDS, TimeUnit.SECONDS);
            thread.allowCoreThreadTimeOut(true);
            thread.setRemoveOnCancelPolicy(true);
            thread.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        }

        @Override
        public Future<?> schedule(Runnable task, long delayNanos) {
            return thread.schedule(() -> run(task), delayNanos, TimeUnit.NANOSECONDS);
        }

        private void run(Runnable task) {
            try {
                if (!thread.isShutdown()) {
                    task.run();
                }
            } catch (Throwable failure) {
                LOG.error("a background task failed on thread {}", name, failure);
            }
        }

        @Override
        public void close() {
            thread.shutdown();
            try {
                // Wait for the running task, because it may be using the memory-mapped cache, which
                // is closed next.
                boolean hasEnded = thread.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS);
                Check.state(hasEnded, "timed out waiting for a background task to finish");
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
