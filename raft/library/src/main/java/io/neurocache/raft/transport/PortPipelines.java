package io.neurocache.raft.transport;

import io.netty.channel.Channel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.AttributeKey;
import io.neurocache.raft.auth.ClusterTls;
import io.neurocache.raft.auth.GuestHandler;
import io.neurocache.raft.auth.PortSecurity;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/**
 * Builds the Netty pipelines for Raft connections. Each pipeline consists of an optional TLS layer
 * followed by a {@link FrameConnection}. A TLS connection counts as a pending handshake until the
 * peer has presented a certificate. Only then is the connection's frame handler opened.
 *
 * <p>The cryptographic work of TLS handshakes runs on a separate thread, so that unauthenticated
 * clients cannot block the event loop.
 */
public final class PortPipelines {
    private static final int KEEP_ALIVE_SECONDS = 15;

    /**
     * The estimated memory used by a TLS connection, including the TLS engine and one incomplete
     * TLS record.
     */
    private static final int TLS_CONNECTION_BYTES = 24 << 10;

    /**
     * The memory charged for an outgoing handshake. There is at most one such handshake per member.
     */
    private static final int HANDSHAKE_BYTES = 6 << 10;

    /**
     * The memory charged for an incoming handshake, during which the JDK also buffers a message of
     * up to 32 KiB.
     */
    private static final int TLS_HANDSHAKE_BYTES = TLS_CONNECTION_BYTES + (32 << 10);

    /**
     * The number of encrypted bytes that a guest (a client without a certificate) may send. It
     * allows for one frame plus the TLS record overhead.
     */
    private static final int GUEST_BYTES = GuestHandler.MAX_REQUEST_BYTES + 256;

    private static final AttributeKey<Boolean> ANONYMOUS =
            AttributeKey.valueOf(PortPipelines.class, "anonymous");

    private final Supplier<PortSecurity> security;
    private final LoopBuffers buffers;
    private final PendingHandshakes incoming;
    private final PendingHandshakes outgoing;
    private final HandshakeTasks tasks;
    private volatile @Nullable GuestHandler guests;

    /**
     * Creates the pipeline factory for an event loop.
     *
     * @param security supplies the current security settings, and is called once for each new
     *     connection
     * @param handshakes runs the cryptographic work of TLS handshakes
     */
    public PortPipelines(
            Supplier<PortSecurity> security, LoopBuffers buffers, Executor handshakes) {
        this.security = security;
        this.buffers = buffers;
        this.incoming = new PendingHandshakes(buffers.handshakeBytes);
        this.outgoing = new PendingHandshakes(buffers.handshakeBytes);
        this.tasks = new HandshakeTasks(handshakes);
    }

    /**
     * Sets the handler for clients without a certificate. The change applies to new connections
     * only. This method is thread-safe.
     */
    public void serveGuests(GuestHandler handler) {
        guests = handler;
    }

    /**
     * Sets up the pipeline for an incoming connection.
     *
     * @param frames creates the frame handler once the client is authenticated or known to be
     *     anonymous
     * @param onTlsFailure receives the reason if either side rejects the other's certificate
     */
    public void initServer(
            Channel channel,
            Function<LoopBuffers, FrameConnection> frames,
            Consumer<String> onTlsFailure) {
        keepAlive(channel.config());
        channel.config().setRecvByteBufAllocator(buffers.reads);
        PortSecurity current = security.get();
        ClusterTls tls = current.tls();
        if (tls == null) {
            channel.pipeline().addLast(frames.apply(buffers));
        } else if (current.admitsAnonymous()) {
            Runnable secure = () -> initTlsServer(channel, tls, frames, onTlsFailure);
            Runnable anonymous =
                    () -> {
                        channel.attr(ANONYMOUS).set(true);
                        channel.pipeline().addLast(frames.apply(buffers));
                    };
            channel.pipeline().addLast(new TlsDetector(buffers, secure, anonymous));
        } else {
            initTlsServer(channel, tls, frames, onTlsFailure);
        }
    }

    private void initTlsServer(
            Channel channel,
            ClusterTls tls,
            Function<LoopBuffers, FrameConnection> frames,
            Consumer<String> onTlsFailure) {
        ChannelPipeline pipeline = channel.pipeline();
        incoming.add(channel, TLS_HANDSHAKE_BYTES);
        SSLEngine engine = tls.serverEngine();
        // Treat every client as a guest until it has presented a certificate.
        var guest = new GuestConnection(channel, buffers, guests);
        HandshakeInput input = new HandshakeInput();
        TlsHandler handler = new TlsHandler(engine, tasks.of(channel));
        Runnable onOpen =
                () -> {
                    if (ClusterTls.isAuthenticated(engine.getSession())) {
                        incoming.completed(channel);
                        pipeline.remove(input).remove(guest).addLast(frames.apply(buffers));
                    } else {
                        handler.limitInput(GUEST_BYTES);
                    }
                };
        pipeline.addLast(input, handler, new TlsGate(onTlsFailure, onOpen), guest);
    }

    /**
     * Sets up the pipeline for an outgoing connection.
     *
     * @param onTlsFailure receives the reason for a TLS failure before the connection is closed
     */
    void initClient(
            Channel channel,
            String host,
            int port,
            Function<LoopBuffers, FrameConnection> frames,
            Consumer<String> onTlsFailure) {
        ClusterTls tls = security.get().tls();
        if (tls != null) {
            outgoing.add(channel, HANDSHAKE_BYTES);
            TlsGate gate = new TlsGate(onTlsFailure, () -> outgoing.completed(channel));
            channel.pipeline()
                    .addLast(new TlsHandler(tls.clientEngine(host, port), tasks.of(channel)), gate);
        }
        channel.pipeline().addLast(frames.apply(buffers));
    }

    /**
     * Enables TCP keepalive so that the kernel detects dead peers. The short probe intervals take
     * effect only on Linux.
     */
    private static void keepAlive(ChannelConfig options) {
        options.setOption(ChannelOption.SO_KEEPALIVE, true);
        options.setOption(EpollChannelOption.TCP_KEEPIDLE, KEEP_ALIVE_SECONDS);
        options.setOption(EpollChannelOption.TCP_KEEPINTVL, KEEP_ALIVE_SECONDS);
    }

    /**
     * Returns the estimated memory that a connection uses for TLS, in bytes. The rest of an idle
     * connection is covered by the limit on their number.
     */
    static int tlsBytesOf(Channel channel) {
        return channel.pipeline().get(SslHandler.class) == null ? 0 : TLS_CONNECTION_BYTES;
    }

    /** Returns whether the client connected in plaintext to a port that is configured for TLS. */
    static boolean isAnonymous(Channel channel) {
        return channel.hasAttr(ANONYMOUS);
    }

    /**
     * Returns whether the peer's certificate allows it to act as a server. If the port is not
     * configured for TLS, any peer may act as a server.
     */
    static boolean mayBeServer(Channel channel) {
        SslHandler tls = channel.pipeline().get(SslHandler.class);
        return tls == null ? !isAnonymous(channel) : ClusterTls.isServer(tls.engine().getSession());
    }
}
