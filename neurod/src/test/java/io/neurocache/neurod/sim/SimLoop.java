package io.neurocache.neurod.sim;

import io.netty.channel.AbstractEventLoop;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelPromise;
import io.netty.util.concurrent.DefaultPromise;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.ScheduledFuture;
import io.neurocache.cluster.sim.World;
import io.neurocache.edge.model.environment.Worker;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Delayed;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * An event loop or a background thread of a {@link SimEdge}. Each of its tasks is an event of the
 * simulation. Single-threaded.
 */
final class SimLoop extends AbstractEventLoop {
    private final SimEdge edge;
    private final World world;
    private final LongSupplier nextTurnNanos;
    private final Queue<Task> due = new ArrayDeque<>();
    private boolean isPlanned;
    private boolean isClosed;

    /**
     * A task that is due.
     *
     * @param causeIndex the applied index of the node at the event that led to the task
     */
    private record Task(Runnable action, long causeIndex) {}

    SimLoop(SimEdge edge, World world, LongSupplier nextTurnNanos) {
        this.nextTurnNanos = nextTurnNanos;
        this.edge = edge;
        this.world = world;
    }

    @Override
    public void execute(Runnable action) {
        due.add(new Task(action, edge.causeIndex()));
        plan();
    }

    private void plan() {
        if (!isPlanned && !due.isEmpty()) {
            isPlanned = true;
            world.at(nextTurnNanos.getAsLong(), this::turn);
        }
    }

    /** Runs the tasks that are due. While one of them is stalled, the others wait. */
    private void turn() {
        for (int left = due.size(); left > 0 && edge.isAwake() && !isClosed; left--) {
            Task task = due.remove();
            edge.run(this, task.action(), task.causeIndex());
        }
        if (edge.isAlive() && !isClosed) {
            isPlanned = false;
            plan();
        }
    }

    @Override
    public ScheduledFuture<?> schedule(Runnable action, long delay, TimeUnit unit) {
        Timer timer = new Timer(world.nowNanos() + unit.toNanos(delay));
        world.at(
                timer.dueNanos,
                () -> {
                    if (!timer.isCancelled() && edge.isAlive()) {
                        execute(() -> {
                            if (timer.trySuccess(null)) {
                                action.run();
                            }
                        });
                    }
                });
        return timer;
    }

    private final class Timer extends DefaultPromise<@Nullable Void>
            implements ScheduledFuture<@Nullable Void> {
        private final long dueNanos;

        Timer(long dueNanos) {
            super(SimLoop.this);
            this.dueNanos = dueNanos;
        }

        @Override
        public long getDelay(TimeUnit unit) {
            return unit.convert(dueNanos - world.nowNanos(), TimeUnit.NANOSECONDS);
        }

        @Override
        public int compareTo(Delayed other) {
            return Long.compare(
                    getDelay(TimeUnit.NANOSECONDS), other.getDelay(TimeUnit.NANOSECONDS));
        }
    }

    /** Returns this thread as a background worker. */
    Worker asWorker() {
        return new Worker() {
            @Override
            public Future<?> schedule(Runnable task, long delayNanos) {
                return SimLoop.this.schedule(task, delayNanos, TimeUnit.NANOSECONDS);
            }

            @Override
            public void close() {
                isClosed = true;
            }
        };
    }

    @Override
    public boolean inEventLoop(Thread thread) {
        return edge.isRunning(this);
    }

    @Override
    public boolean isShuttingDown() {
        return !edge.isAlive();
    }

    @Override
    public boolean isShutdown() {
        return isShuttingDown();
    }

    @Override
    public boolean isTerminated() {
        return isShuttingDown();
    }

    // An edge without sockets needs none of these.

    @Override
    public Future<?> shutdownGracefully(long quietPeriod, long timeout, TimeUnit unit) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Future<?> terminationFuture() {
        throw new UnsupportedOperationException();
    }

    @Override
    @Deprecated
    public void shutdown() {
        throw new UnsupportedOperationException();
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) {
        throw new UnsupportedOperationException();
    }

    @Override
    public ChannelFuture register(Channel channel) {
        throw new UnsupportedOperationException();
    }

    @Override
    public ChannelFuture register(ChannelPromise promise) {
        throw new UnsupportedOperationException();
    }

    @Override
    @Deprecated
    public ChannelFuture register(Channel channel, ChannelPromise promise) {
        throw new UnsupportedOperationException();
    }
}
