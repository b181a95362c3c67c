package io.neurocache.edge.client.pool;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.IoEventLoop;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollDomainSocketChannel;
import io.netty.channel.epoll.EpollIoHandle;
import io.netty.channel.socket.nio.NioDomainSocketChannel;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.ApplicationProtocolNegotiationHandler;
import io.netty.handler.ssl.SslHandler;
import io.neurocache.edge.client.OriginFailure.Kind;
import io.neurocache.edge.http.address.HostPort;
import io.neurocache.edge.http.address.OriginAddress;
import io.neurocache.edge.model.config.TlsSettings;
import io.neurocache.loops.Handlers;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnixDomainSocketAddress;
import java.security.cert.CertificateParsingException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * Connects to an origin by TCP, with or without TLS, or by a Unix socket. Each IP address gets its
 * share of the time, so that a broken IPv6 route does not use up all of it.
 *
 * @param ips those of one {@link OriginServer}; empty to resolve the name
 * @param http2 whether to offer HTTP/2 in TLS, or to use it without TLS
 */
record TcpConnector(
        OriginPool pool,
        OriginAddress origin,
        List<InetAddress> ips,
        TlsSettings settings,
        boolean http2)
        implements Connector {
    /** How the reason starts if a handshake fails. */
    static final String TLS_ERROR = "TLS: ";

    @Override
    public HostPort address() {
        return new HostPort(origin.host(), origin.port());
    }

    @Override
    public boolean isMultiplexed() {
        return http2 && pool.load(origin).speaksHttp2;
    }

    @Override
    public ConnectAttempt attempt(
            ConnectionPool owner, @Nullable PooledCall call, long timeoutNanos) {
        return new Attempt(owner, (FailoverCall) Objects.requireNonNull(call), timeoutNanos);
    }

    private final class Attempt extends ConnectAttempt {
        private final FailoverCall first;

        Attempt(ConnectionPool owner, FailoverCall call, long timeoutNanos) {
            super(owner, call, timeoutNanos);
            this.first = call;
        }

        @Override
        void resolve(Consumer<HostResolver.Result> callback) {
            if (origin.isSocket()) {
                callback.accept(new HostResolver.Known(List.of(InetAddress.getLoopbackAddress())));
            } else if (ips.isEmpty()) {
                super.resolve(callback);
            } else {
                callback.accept(new HostResolver.Known(ips));
            }
        }

        @Override
        ChannelFuture open(InetSocketAddress target, long shareNanos) {
            Bootstrap bootstrap =
                    new Bootstrap()
                            .group(owner.loop)
                            .disableResolver()
                            // The response may have arrived although a write failed.
                            .option(ChannelOption.AUTO_CLOSE, false)
                            .option(
                                    ChannelOption.CONNECT_TIMEOUT_MILLIS,
                                    (int) Math.min(Integer.MAX_VALUE, shareNanos / 1_000_000))
                            .handler(Handlers.onInit(this::setUp));
            if (!origin.isSocket()) {
                return bootstrap
                        .channelFactory(pool.sockets)
                        .option(ChannelOption.TCP_NODELAY, true)
                        .connect(target);
            }
            return owner.loop instanceof IoEventLoop io && io.isCompatible(EpollIoHandle.class)
                    ? bootstrap
                            .channel(EpollDomainSocketChannel.class)
                            .connect(new DomainSocketAddress(origin.socket()))
                    : bootstrap
                            .channel(NioDomainSocketChannel.class)
                            .connect(UnixDomainSocketAddress.of(origin.socket()));
        }

        private void setUp(Channel made) throws SSLException {
            // With epoll, this notices a dead origin in two minutes, and keeps NAT entries alive.
            made.config().setOption(ChannelOption.SO_KEEPALIVE, true);
            made.config().setOption(EpollChannelOption.TCP_KEEPIDLE, 30);
            made.config().setOption(EpollChannelOption.TCP_KEEPINTVL, 10);
            if (origin.tls()) {
                var server = new HostPort(first.serverName, origin.port());
                SslHandler tls = pool.tls.handler(made.alloc(), server, settings, http2);
                tls.setHandshakeTimeout(timeoutNanos, TimeUnit.NANOSECONDS);
                made.pipeline().addLast(tls, new Negotiation(tls));
            }
        }

        @Override
        void handshake(Channel opened) {
            SslHandler tls = opened.pipeline().get(SslHandler.class);
            if (!origin.tls()) {
                succeed(opened, http2);
                return;
            }
            tls.handshakeFuture()
                    .addListener(shaken -> {
                        if (!shaken.isSuccess()) {
                            // Final: the other IP addresses of the host have the same certificate.
                            fail(Kind.UNREACHABLE, TLS_ERROR + reason(shaken.cause()));
                        }
                    });
        }

        private void succeed(Channel opened, boolean isHttp2) {
            finish();
            if (http2) {
                pool.load(origin).speaksHttp2 = isHttp2;
            }
            if (isHttp2) {
                owner.opened(
                        call,
                        new Http2OriginConnection(owner, opened, origin.tls(), pool.readAhead));
            } else {
                owner.opened(first, new OriginConnection(owner, opened, origin.tls()));
            }
        }

        /** Continues with the protocol that the origin has selected, by default HTTP/1.1. */
        private final class Negotiation extends ApplicationProtocolNegotiationHandler {
            private final SslHandler tls;

            Negotiation(SslHandler tls) {
                super(ApplicationProtocolNames.HTTP_1_1);
                this.tls = tls;
            }

            @Override
            protected void configurePipeline(ChannelHandlerContext ctx, String protocol) {
                if (!isCurrent(ctx.channel())) {
                    return;
                }
                try {
                    SSLSession session = tls.engine().getSession();
                    pool.tls.verify(session, origin, first.site(), first.serverName);
                } catch (SSLException | CertificateParsingException e) {
                    fail(Kind.UNREACHABLE, TLS_ERROR + reason(e));
                    return;
                }
                succeed(ctx.channel(), protocol.equals(ApplicationProtocolNames.HTTP_2));
            }

            /** Does nothing: the future of the handshake fails, too. */
            @Override
            protected void handshakeFailure(ChannelHandlerContext ctx, Throwable cause) {}

            @Override
            public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
                var _ = ctx.close();
            }
        }
    }
}
