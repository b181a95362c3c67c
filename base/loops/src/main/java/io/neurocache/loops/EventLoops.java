package io.neurocache.loops;

import io.netty.channel.IoEventLoop;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.util.concurrent.FastThreadLocalThread;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.function.Supplier;

/** Netty's event loops with our workarounds. A shutdown closes all their channels. Thread-safe. */
public final class EventLoops extends MultiThreadIoEventLoopGroup {
    /** Creates the loops. Each starts a thread with the next name when it is first used. */
    public EventLoops(int count, Supplier<String> names, IoHandlerFactory io) {
        ThreadFactory threads = task -> new FastThreadLocalThread(task, names.get());
        super(count, threads, loop -> RegisteredEpoll.wrap(io.newHandler(loop)));
    }

    @Override
    protected IoEventLoop newChild(Executor executor, IoHandlerFactory io, Object... unused) {
        return new SingleThreadIoEventLoop(this, executor, io) {
            @Override
            protected void run() {
                super.run();
                // Netty skips this if the shutdown begins while the loop runs tasks.
                ioHandler().prepareToDestroy();
            }
        };
    }
}
