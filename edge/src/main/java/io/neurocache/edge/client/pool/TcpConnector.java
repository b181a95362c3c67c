package io.neurocache.edge.client.pool;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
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
import io.neurocache.edge.client.transport.OriginTls;
import io.neurocache.edge.http.address.HostPort;
import io.neurocache.edge.http.address.OriginAddress;
import io.neurocache.edge.http.rules.CacheStatus.Sharing;
import io.neurocache.edge.model.config.TlsSettings;
import io.neurocache.loops.Handlers;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnixDomainSocketAddress;
import java.security.cert.CertificateParsingException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * Connects to an origin over TCP, with or without TLS, or over a Unix socket. The timeout is
 * divided among the IP addresses, so that a broken IPv6 route cannot use up the entire timeout.
 *
 * @param ips the IP addresses of one server, or an empty list to resolve the host name
 * @param http2 whether to offer HTTP/2 through ALPN or, without TLS, to use it with prior knowledge
 * @param isForLargeHeaders whether the connections are set aside for requests with unusually large
 *     headers. This only separates the pools and does not affect how a connection is opened.
 */
record TcpConnector(
        TcpConnector.Resources resources,
        OriginAddress origin,
        List<InetAddress> ips,
        TlsSettings settings,
        boolean http2,
        boolean isForLargeHeaders)
        implements Connector {
    /** The prefix of every failure message that is caused by the TLS handshake. */
    static final String TLS_ERROR = "TLS: ";

    /**
     * The thread-safe resources that all connectors of one {@link OriginPool} share. Instances are
     * compared by identity, so that connectors are cheap to hash.
     */
    static final class Resources {
        private final ChannelFactory<? extends Channel> sockets;
        private final OriginTls tls;
        private final Semaphore readAhead;
        private final Function<OriginAddress, AddressLoad> loads;

        /**
         * Bundles the resources without taking ownership of them.
         *
         * @param readAhead the budget for growing HTTP/2 flow-control windows, with one permit per
         *     byte
         * @param loads looks up the state of an address, including the protocol that was last
         *     negotiated with that address
         */
        Resources(
                ChannelFactory<? extends Channel> sockets,
                OriginTls tls,
                Semaphore readAhead,
                Function<OriginAddress, AddressLoad> loads) {
            this.sockets = sockets;
            this.tls = tls;
            this.readAhead = readAhead;
            this.loads = loads;
        }
    }

    @Override
    public HostPort address() {
        return new HostPort(origin.host(), origin.port());
    }

    @Override
    public Sharing sharing() {
        return http2 && resources.loads.apply(origin).speaksHttp2
                ? Sharing.MULTIPLEXED
                : Sharing.EXCLUSIVE;
    }

    @Override
    public ConnectAttempt attempt(
            ConnectionOwner owner,
            ConnectionContext context,
            @Nullable Transfer transfer,
            long timeoutNanos) {
        return new Attempt(owner, context, Objects.requireNonNull(transfer), timeoutNanos);
    }

    /** Returns a bootstrap with the options that connections to origins and peers share. */
    static Bootstrap bootstrap(ConnectionContext context, long timeoutNanos) {
        return new Bootstrap()
                .group(context.loop())
                .disableResolver()
                // Keep the channel open after a failed write, because the response may already have
                // arrived.
                .option(ChannelOption.AUTO_CLOSE, false)
                .option(
                        ChannelOption.CONNECT_TIMEOUT_MILLIS,
                        (int) Math.min(Integer.MAX_VALUE, timeoutNanos / 1_000_000));
    }

    /**
     * Enables TCP keepalive. With epoll, it detects a lost connection within two minutes and keeps
     * NAT mappings alive.
     */
    static void keepAlive(Channel socket) {
        socket.config().setOption(ChannelOption.SO_KEEPALIVE, true);
        socket.config().setOption(EpollChannelOption.TCP_KEEPIDLE, 30);
        socket.config().setOption(EpollChannelOption.TCP_KEEPINTVL, 10);
    }

    /**
     * A connection attempt that opens the socket and, if the origin uses TLS, performs the
     * handshake and verifies the certificate.
     */
    private final class Attempt extends ConnectAttempt {
        private final Transfer first;

        Attempt(
                ConnectionOwner owner,
                ConnectionContext context,
                Transfer transfer,
                long timeoutNanos) {
            super(owner, context, transfer, timeoutNanos);
            this.first = transfer;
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
                    bootstrap(context, shareNanos).handler(Handlers.onInit(this::setUp));
            if (!origin.isSocket()) {
                return bootstrap
                        .channelFactory(resources.sockets)
                        .option(ChannelOption.TCP_NODELAY, true)
                        .connect(target);
            }
            return context.loop() instanceof IoEventLoop io && io.isCompatible(EpollIoHandle.class)
                    ? bootstrap
                            .channel(EpollDomainSocketChannel.class)
                            .connect(new DomainSocketAddress(origin.socket()))
                    : bootstrap
                            .channel(NioDomainSocketChannel.class)
                            .connect(UnixDomainSocketAddress.of(origin.socket()));
        }

        private void setUp(Channel made) throws SSLException {
            keepAlive(made);
            if (origin.tls()) {
                var server = new HostPort(first.serverName(), origin.port());
                SslHandler tls = resources.tls.handler(made.alloc(), server, settings, http2);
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
                    .addListener(done -> {
                        if (!done.isSuccess()) {
                            // Do not try the host's other IP addresses, because they would present
                            // the same certificate.
                            fail(Kind.UNREACHABLE, TLS_ERROR + reason(done.cause()));
                        }
                    });
        }

        private void succeed(Channel opened, boolean isHttp2) {
            finish();
            if (http2) {
                resources.loads.apply(origin).speaksHttp2 = isHttp2;
            }
            if (isHttp2) {
                owner.opened(
                        transfer,
                        new Http2OriginConnection(
                                owner, context, opened, origin.tls(), resources.readAhead));
            } else {
                owner.opened(first, new OriginConnection(owner, context, opened, origin.tls()));
            }
        }

        /**
         * Verifies the certificate after the handshake, and sets up the protocol that the origin
         * selected through ALPN. The default is HTTP/1.1.
         */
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
                    resources.tls.verify(
                            session, origin, first.destination().site(), first.serverName());
                } catch (SSLException | CertificateParsingException e) {
                    fail(Kind.UNREACHABLE, TLS_ERROR + reason(e));
                    return;
                }
                succeed(ctx.channel(), protocol.equals(ApplicationProtocolNames.HTTP_2));
            }

            /**
             * Does nothing, because the listener on the handshake future already reports the
             * failure.
             */
            @Override
            protected void handshakeFailure(ChannelHandlerContext ctx, Throwable cause) {}

            @Override
            public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
                var _ = ctx.close();
            }
        }
    }
}
