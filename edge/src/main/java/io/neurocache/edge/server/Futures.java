package io.neurocache.edge.server;

import io.netty.util.concurrent.Future;

/** Helpers for futures of writes and closes. */
final class Futures {
    private Futures() {}

    /**
     * Ignores a result. A failed write closes its channel, and the close is reported by {@code
     * channelInactive}.
     */
    static void ignored(Future<?> future) {
        // Nothing to do: the call only marks the result as ignored.
    }
}
