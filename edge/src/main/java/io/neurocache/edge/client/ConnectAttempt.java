package io.neurocache.edge.client;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.ApplicationProtocolNegotiationHandler;
import io.netty.handler.ssl.SslHandler;
import io.neurocache.edge.config.OriginAddress;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * An attempt to open a connection: DNS, TCP and TLS within one deadline. Confined to the event
 * loop.
 *
 * <p>The IP addresses of a host are tried one after the other, each with its share of the remaining
 * time. {@code localhost} often has two addresses of which only one listens, and a host with a
 * broken IPv6 route must not use up the whole deadline.
 */
final class ConnectAttempt {
    private static final long MIN_SHARE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final LoopPool pool;
    private final ConnectionPool owner;
    private final OriginAddress address;
    private final FailoverCall failoverCall;
    private final long deadlineNanos;

    private List<InetAddress> candidates = List.of();
    private int tried;
    private boolean over;
    private @Nullable Future<?> timer;
    private @Nullable Channel channel;

    ConnectAttempt(LoopPool pool, ConnectionPool owner, FailoverCall failoverCall) {
        this.pool = pool;
        this.owner = owner;
        this.address = owner.address();
        this.failoverCall = failoverCall;
        this.deadlineNanos = pool.nanoTime() + failoverCall.connectNanos();
    }

    void start() {
        timer = pool.loop().schedule(this::late, failoverCall.connectNanos(), TimeUnit.NANOSECONDS);
        pool.shared().names().resolve(address.host(), pool.loop(), this::resolved);
    }

    /** Cancels the attempt without notifying the call. */
    void cancel() {
        finish();
        if (channel != null) {
            var _ = channel.close();
        }
    }

    private void late() {
        fail("no connection within " + failoverCall.connectNanos() / 1_000_000 + " ms");
    }

    private void resolved(HostResolver.Result result) {
        if (over) {
            return;
        }
        switch (result) {
            case HostResolver.Unknown(String reason) -> fail(reason);
            case HostResolver.Known(List<InetAddress> found) -> {
                candidates = found;
                connect();
            }
        }
    }

    private void connect() {
        InetAddress target = candidates.get(tried);
        long leftNanos = Math.max(0, deadlineNanos - pool.nanoTime());
        long shareNanos = Math.max(MIN_SHARE_NANOS, leftNanos / (candidates.size() - tried));
        tried++;
        Connector connector = new Connector();
        io.netty.channel.ChannelFuture connecting =
                new Bootstrap()
                        .group(pool.loop())
                        .channelFactory(pool.shared().sockets())
                        .disableResolver()
                        .option(ChannelOption.TCP_NODELAY, true)
                        // The response may have arrived although a write failed.
                        .option(ChannelOption.AUTO_CLOSE, false)
                        .option(
                                ChannelOption.CONNECT_TIMEOUT_MILLIS,
                                (int) Math.min(Integer.MAX_VALUE, shareNanos / 1_000_000))
                        .handler(connector)
                        .connect(new InetSocketAddress(target, address.port()));
        channel = connecting.channel();
        connecting.addListener(done -> connected(connector, done));
    }

    private void connected(
            Connector connector, io.netty.util.concurrent.Future<? super Void> done) {
        if (over) {
            return;
        }
        if (!done.isSuccess()) {
            next(reason(done.cause()));
            return;
        }
        pool.shared().names().prefer(address.host(), candidates.get(tried - 1));
        if (connector.tls == null) {
            succeed(connector);
        } else {
            connector.tls.handshakeFuture().addListener(this::secured);
        }
    }

    /**
     * A failed handshake ends the attempt: the other IP addresses of the host have the same
     * certificate.
     */
    private void secured(io.netty.util.concurrent.Future<? super Channel> shaken) {
        if (!shaken.isSuccess()) {
            fail("TLS: " + reason(shaken.cause()));
        }
    }

    private void next(String reason) {
        if (tried < candidates.size()) {
            connect();
        } else {
            fail(reason);
        }
    }

    private void succeed(Connector connector) {
        finish();
        if (connector.http2Connection != null) {
            owner.opened(failoverCall, connector.http2Connection);
        } else if (connector.originConnection != null) {
            owner.opened(failoverCall, connector.originConnection);
        }
    }

    private void fail(String reason) {
        if (!over) {
            cancel();
            owner.openFailed(failoverCall, reason);
        }
    }

    private void finish() {
        over = true;
        if (timer != null) {
            timer.cancel(false);
        }
    }

    private static String reason(@Nullable Throwable thrown) {
        return thrown == null ? "cannot connect" : OriginFailure.reason(thrown);
    }

    /** Sets up the pipeline of a channel, as its first handler. */
    private final class Connector extends ChannelInitializer<Channel> {
        private @Nullable OriginConnection originConnection;
        private @Nullable Http2OriginConnection http2Connection;
        private @Nullable SslHandler tls;

        @Override
        protected void initChannel(Channel made) {
            if (address.tls()) {
                tls = pool.shared().tls().handler(made.alloc(), address, owner.http2());
                tls.setHandshakeTimeout(failoverCall.connectNanos(), TimeUnit.NANOSECONDS);
                made.pipeline().addLast(tls, new Negotiation(this));
            } else {
                addTo(made, owner.http2());
            }
        }

        void addTo(Channel connected, boolean http2) {
            if (http2) {
                http2Connection = Http2OriginConnection.addTo(connected, owner);
            } else {
                originConnection = new OriginConnection(owner, connected);
                connected.pipeline().addLast(originConnection.decoder(), originConnection);
            }
        }
    }

    /** Continues with the protocol that the origin has selected, by default HTTP/1.1. */
    private final class Negotiation extends ApplicationProtocolNegotiationHandler {
        private final Connector connector;

        Negotiation(Connector connector) {
            super(ApplicationProtocolNames.HTTP_1_1);
            this.connector = connector;
        }

        @Override
        protected void configurePipeline(ChannelHandlerContext ctx, String protocol) {
            if (!over) {
                connector.addTo(ctx.channel(), protocol.equals(ApplicationProtocolNames.HTTP_2));
                succeed(connector);
            }
        }

        /** Does nothing: {@link #secured} is called, too. */
        @Override
        protected void handshakeFailure(ChannelHandlerContext ctx, Throwable cause) {}

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            var _ = ctx.close();
        }
    }
}
