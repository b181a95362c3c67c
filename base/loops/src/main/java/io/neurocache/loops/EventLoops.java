package io.neurocache.loops;

import io.netty.channel.IoEventLoop;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.util.concurrent.FastThreadLocalThread;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * A Netty event loop group that works around several Netty bugs. Shutting down the group closes
 * every channel that is registered with it. This class is thread-safe.
 */
public final class EventLoops extends MultiThreadIoEventLoopGroup {
    /**
     * Creates a group of {@code count} event loops. Each loop starts its thread on first use and
     * gets the thread's name from {@code names}.
     */
    public EventLoops(int count, Supplier<String> names, IoHandlerFactory io) {
        ThreadFactory threads = task -> new FastThreadLocalThread(task, names.get());
        super(count, threads, loop -> RegisteredEpoll.wrap(io.newHandler(loop)));
    }

    @Override
    protected IoEventLoop newChild(Executor executor, IoHandlerFactory io, Object... unused) {
        return new SingleThreadIoEventLoop(this, executor, io) {
            @Override
            protected void run() {
                // Netty wakes a loop every second unless the loop has a scheduled task to wait for.
                var _ = scheduleWithFixedDelay(() -> {}, 1, 1, TimeUnit.HOURS);
                super.run();
            }
        };
    }
}
