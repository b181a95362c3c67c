package io.neurocache.edge.server;

import io.netty.channel.Channel;
import io.neurocache.edge.server.limits.MemoryBudget.Share;

/**
 * Flushes a channel once per event loop iteration, so that head, body and end of a response take
 * one system call.
 */
final class FlushConsolidator implements Runnable {
    private final Channel channel;
    private final Share share;
    private boolean scheduled;

    FlushConsolidator(Channel channel, Share share) {
        this.channel = channel;
        this.share = share;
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
        channel.flush();
    }
}
