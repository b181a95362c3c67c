package io.neurocache.raft.transport;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelOption;
import io.netty.util.concurrent.Future;
import java.net.InetSocketAddress;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Establishes the connections of a {@link PeerLink}, one at a time: resolves the host name,
 * connects, and tries again with exponential backoff and jitter. The link reports the outcome of
 * each connection.
 */
final class Dialer {
    private static final Logger log = LoggerFactory.getLogger(Dialer.class);
    private static final int CONNECT_MILLIS = 1000;
    private static final long MIN_WAIT_MILLIS = 50;
    private static final long MAX_WAIT_MILLIS = 1000;

    private final PeerLink.Network network;
    private final Bootstrap bootstrap;
    private final int from;
    private final int to;
    private String host = "";
    private int port;
    private @Nullable Channel connecting;
    private @Nullable Future<?> reconnect;
    private long waitMillis = MIN_WAIT_MILLIS;
    private boolean isResolving;
    private boolean isStopped;
    private boolean isFailureLogged;

    /** The ids of this server and the other one are for the log. */
    Dialer(PeerLink.Network network, ChannelHandler handler, int from, int to) {
        this.network = network;
        this.from = from;
        this.to = to;
        this.bootstrap =
                network.bootstrap()
                        .clone(network.loop())
                        .handler(handler)
                        .option(ChannelOption.TCP_NODELAY, true)
                        .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS);
    }

    /**
     * Sets the address for further attempts. The first address starts them.
     *
     * @return whether it replaced another address, whose connection the caller must close
     */
    boolean setAddress(String newHost, int newPort) {
        if (host.equals(newHost) && port == newPort) {
            return false;
        }
        boolean isFirst = host.isEmpty();
        host = newHost;
        port = newPort;
        if (isFirst) {
            resolve();
        }
        return !isFirst;
    }

    private void resolve() {
        reconnect = null;
        if (isStopped) {
            return;
        }
        isResolving = true;
        String name = host;
        int number = port;
        network.resolver()
                .execute(() -> {
                    InetSocketAddress address = new InetSocketAddress(name, number);
                    // The address may change during the lookup.
                    runOnLoop(() -> {
                        if (name.equals(host) && number == port) {
                            resolved(address);
                        } else {
                            resolve();
                        }
                    });
                });
    }

    private void runOnLoop(Runnable task) {
        try {
            network.loop().execute(task);
        } catch (RejectedExecutionException e) {
            log.debug("n{} is shutting down, stopped connecting to n{}", from, to);
        }
    }

    private void resolved(InetSocketAddress address) {
        isResolving = false;
        if (isStopped) {
            return;
        }
        if (address.isUnresolved()) {
            connectFailed("unknown host");
            return;
        }
        ChannelFuture attempt = bootstrap.connect(address);
        connecting = attempt.channel();
        var _ = attempt.addListener(done -> connected(done));
    }

    private void connected(Future<?> attempt) {
        if (!attempt.isSuccess()) {
            connecting = null;
            connectFailed(String.valueOf(attempt.cause().getMessage()));
        }
    }

    private void connectFailed(String reason) {
        if (!isFailureLogged) {
            isFailureLogged = true;
            log.debug("n{} cannot connect to n{} at {}:{}: {}", from, to, host, port, reason);
        }
        scheduleReconnect();
    }

    private void scheduleReconnect() {
        if (isStopped || isResolving || reconnect != null || connecting != null) {
            return;
        }
        long wait = waitMillis / 2 + network.random().nextLong(waitMillis);
        waitMillis = Math.min(2 * waitMillis, MAX_WAIT_MILLIS);
        reconnect = network.loop().schedule(this::resolve, wait, TimeUnit.MILLISECONDS);
    }

    /** Ends the current attempt, whose connection is ready for frames. */
    void opened() {
        connecting = null;
    }

    /** Resets the backoff, because the servers have accepted each other. */
    void resetBackoff() {
        waitMillis = MIN_WAIT_MILLIS;
        isFailureLogged = false;
    }

    /** Connects again after a connection has closed, even one that was never authenticated. */
    void disconnected() {
        connecting = null;
        scheduleReconnect();
    }

    void abortAttempt() {
        if (connecting != null) {
            var _ = connecting.close();
        }
    }

    void stop() {
        isStopped = true;
        if (reconnect != null) {
            reconnect.cancel(false);
        }
    }

    boolean isStopped() {
        return isStopped;
    }

    String host() {
        return host;
    }

    int port() {
        return port;
    }
}
