package io.neurocache.edge.testing;

import io.netty.channel.EventLoop;
import io.neurocache.edge.model.environment.EdgeClock;
import io.neurocache.edge.model.environment.EdgeEnvironment;
import io.neurocache.edge.model.environment.Worker;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * An environment in which the time is that of an event loop, and all background work runs on that
 * loop. With an {@code EmbeddedChannel}, the test decides when time passes.
 */
public final class LoopEnvironment implements EdgeEnvironment, EdgeClock {
    private final EventLoop loop;
    private final List<Runnable> held = new ArrayList<>();
    private @Nullable String heldPrefix;
    private final RandomGenerator random;
    private long startMillis;
    private final long startNanos;
    private @Nullable Throwable failure;

    /** Creates an environment whose wall clock now shows {@code start}. */
    public LoopEnvironment(EventLoop loop, Instant start, RandomGenerator random) {
        this.loop = loop;
        this.random = random;
        this.startMillis = start.toEpochMilli();
        this.startNanos = loop.ticker().nanoTime();
    }

    @Override
    public EdgeClock clock() {
        return this;
    }

    @Override
    public long nanoTime() {
        return loop.ticker().nanoTime();
    }

    @Override
    public long millis() {
        return startMillis + (nanoTime() - startNanos) / 1_000_000;
    }

    @Override
    public long uptimeMillis() {
        return nanoTime() / 1_000_000;
    }

    void stepWallClock(Duration step) {
        startMillis += step.toMillis();
    }

    @Override
    public RandomGenerator random() {
        return random;
    }

    /** Pauses the workers whose names start with the given prefix. */
    void hold(String prefix) {
        heldPrefix = prefix;
    }

    /** Runs the tasks that were held. */
    void release() {
        heldPrefix = null;
        held.forEach(loop::execute);
        held.clear();
    }

    @Override
    public Worker worker(String name) {
        return new Worker() {
            private boolean isClosed;

            @Override
            public Future<?> schedule(Runnable task, long delayNanos) {
                return loop.schedule(() -> run(task), delayNanos, TimeUnit.NANOSECONDS);
            }

            private void run(Runnable task) {
                if (heldPrefix != null && name.startsWith(heldPrefix)) {
                    held.add(() -> run(task));
                    return;
                }
                try {
                    if (!isClosed) {
                        task.run();
                    }
                } catch (RuntimeException | Error e) {
                    failure = failure == null ? e : failure;
                }
            }

            @Override
            public void close() {
                isClosed = true;
                if (failure != null) {
                    throw new AssertionError("a background task failed", failure);
                }
            }
        };
    }
}
