package io.neurocache.raft.transport;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.util.concurrent.Future;
import io.neurocache.base.Budget;
import io.neurocache.base.OpenFiles;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connections that are not authenticated yet. Limits their memory, their number and the duration of
 * handshakes.
 *
 * <p>At the limit, the address with most of them loses its oldest one. A handshake needs only two
 * round trips, so that is the one most likely to be idle on purpose.
 */
public final class PendingHandshakes {
    private static final Logger log = LoggerFactory.getLogger(PendingHandshakes.class);

    /** The limit for connections, however much memory there is. Each is an open file. */
    public static final int MAX_CONNECTIONS = OpenFiles.ofProcess().raftHandshakes();

    public static final long HANDSHAKE_MILLIS = 5_000;

    private final Budget budget;
    private final long minBytes;
    private final Map<Channel, Budget.Account> waiting = new HashMap<>();

    PendingHandshakes(long maxBytes) {
        this.budget = new Budget(maxBytes);
        this.minBytes = maxBytes / MAX_CONNECTIONS;
    }

    /**
     * Adds a connection, which is closed if its handshake takes too long.
     *
     * @param bytes what its handshake may hold
     */
    void add(Channel channel, long bytes) {
        Runnable displace = () -> close(channel, "too many pending handshakes");
        Budget.Account account = budget.open(LoopBuffers.clientOf(channel), displace);
        waiting.put(channel, account);
        if (!account.charge(Math.max(bytes, minBytes))) {
            displace.run();
            return;
        }
        Future<?> timeout =
                channel.eventLoop()
                        .schedule(
                                () -> close(channel, "handshake timed out"),
                                HANDSHAKE_MILLIS,
                                TimeUnit.MILLISECONDS);
        var _ =
                channel.closeFuture()
                        .addListener(_ -> {
                            timeout.cancel(false);
                            completed(channel);
                        });
    }

    private void close(Channel channel, String reason) {
        if (waiting.containsKey(channel)) {
            completed(channel);
            log.debug("{} closed: {}", channel.remoteAddress(), reason);
            // Not through the TLS handler, which would wait for the client to take an alert.
            ChannelHandlerContext first = channel.pipeline().firstContext();
            var _ = first == null ? channel.close() : first.close();
        }
    }

    /** Removes a connection whose handshake has ended. */
    void completed(Channel channel) {
        Budget.Account account = waiting.remove(channel);
        if (account != null) {
            account.close();
        }
    }

    int size() {
        return waiting.size();
    }
}
