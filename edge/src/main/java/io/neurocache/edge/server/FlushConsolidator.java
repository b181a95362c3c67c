package io.neurocache.edge.server;

import io.netty.channel.Channel;
import io.neurocache.edge.server.limits.MemoryBudget.Share;

/**
 * Flushes a channel once per event loop iteration, so that head, body and end of a response take
 * one system call. A flush encrypts and copies, so its time counts for the client's turn.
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
        scheduled = false;
        // Thousands of flushes may be queued before the task that closes the losers.
        share.evictLosers();
        turns.charge(flush);
    }
}
