package io.neurocache.edge.environment;

import static java.lang.foreign.ValueLayout.JAVA_INT;

import io.neurocache.base.CFunction;
import io.neurocache.base.Check;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The clocks and threads of the operating system. */
enum SystemEnvironment implements EdgeEnvironment, EdgeClock {
    INSTANCE;

    private static final Logger LOG = LoggerFactory.getLogger(SystemEnvironment.class);

    private static final int PRIO_PROCESS = 0;
    private static final int CURRENT_THREAD = 0;
    private static final int NICE = 10;

    @Override
    public EdgeClock clock() {
        return this;
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public long millis() {
        return System.currentTimeMillis();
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

    /**
     * Gives the current thread about a tenth of the weight of others. Java's own priorities have no
     * effect on Linux, and elsewhere this call is for the whole process.
     */
    private static void lowerPriority() {
        if (System.getProperty("os.name").equals("Linux")) {
            new CFunction("setpriority", JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT)
                    .call(PRIO_PROCESS, CURRENT_THREAD, NICE);
        }
    }

    /** A worker whose thread exists only while there are tasks. */
    private static final class ThreadWorker implements Worker {
        private static final long IDLE_SECONDS = 10;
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
                LOG.error("a task of {} failed", name, failure);
            }
        }

        @Override
        public void close() {
            thread.shutdown();
            try {
                // The task may use the slab, which is closed next.
                boolean hasEnded = thread.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS);
                Check.state(hasEnded, "a background task does not end");
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
