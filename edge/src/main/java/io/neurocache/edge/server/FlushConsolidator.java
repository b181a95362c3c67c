package io.neurocache.edge.server;

import io.netty.channel.Channel;
import io.neurocache.edge.server.limits.MemoryBudget.Share;

/**
 * Flushes a channel once per event loop iteration, so that a response's headers, body and end
 * marker are written in a single system call. Flushing encrypts and copies data, so the time that
 * it takes is charged to the client's {@linkplain Turns turn}. {@link TcpTurns} delays the flush
 * while a batch of requests is only partly handled.
 */
final class FlushConsolidator implements Runnable {
    private final Channel channel;
    private final Share share;
    private final TcpTurns turns;
    private final Runnable flush;
    private boolean scheduled;

    FlushConsolidator(Channel channel, Share share) {
        this.channel = channel;
        this.share = share;
        this.turns = TcpGuard.of(channel.pipeline()).turns;
        this.flush = channel::flush;
    }

    void schedule() {
        if (!scheduled) {
            scheduled = true;
            channel.eventLoop().execute(this);
        }
    }

    @Override
    public void run() {
        if (!turns.mayFlush(this)) {
            return;
        }
        scheduled = false;
        // First close any connections that the memory budget has shed, because thousands of
        // flushes may be queued ahead of the task that would otherwise close them.
        share.closeShedShares();
        turns.charge(flush);
    }
}
