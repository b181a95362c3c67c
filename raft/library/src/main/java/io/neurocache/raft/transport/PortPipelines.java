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
 * Sets up the pipeline of a connection: TLS if it is configured, then frames. Until the other side
 * has presented its certificate, the connection counts as a pending handshake and its {@link
 * FrameConnection} is not opened.
 *
 * <p>The cryptography of TLS handshakes runs on another thread, so that unauthenticated clients do
 * not block the event loop.
 */
public final class PortPipelines {
    private static final int KEEP_ALIVE_SECONDS = 15;

    /** The estimated memory of a connection with its handlers, which is charged to its client. */
    private static final int CONNECTION_BYTES = 2 << 10;

    /** The same with a TLS engine and an incomplete TLS record. */
    private static final int TLS_CONNECTION_BYTES = 24 << 10;

    /** What an outgoing handshake is charged; there is at most one for each member. */
    private static final int HANDSHAKE_BYTES = 6 << 10;

    /** During a TLS handshake, the JDK also buffers a message of up to 32 KiB. */
    private static final int TLS_HANDSHAKE_BYTES = TLS_CONNECTION_BYTES + (32 << 10);

    /** The frame of a guest, and the TLS records around it. */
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
     * Creates pipelines for an event loop.
     *
     * @param security read again for each connection
     * @param handshakes runs the cryptography of TLS handshakes
     */
    public PortPipelines(
            Supplier<PortSecurity> security, LoopBuffers buffers, Executor handshakes) {
        this.security = security;
        this.buffers = buffers;
        this.incoming = new PendingHandshakes(buffers.handshakeBytes);
        this.outgoing = new PendingHandshakes(buffers.handshakeBytes);
        this.tasks = new HandshakeTasks(handshakes);
    }

    /** Sets the handler for the guests of later connections. Safe from any thread. */
    public void serveGuests(GuestHandler handler) {
        guests = handler;
    }

    /**
     * Sets up an incoming connection.
     *
     * @param frames called when the client is authenticated, or known to be anonymous
     * @param onTlsFailure gets the reason if one side rejects the other's certificate
     */
    public void initServer(
            Channel channel,
            Function<LoopBuffers, FrameConnection> frames,
            Consumer<String> onTlsFailure) {
        keepAlive(channel.config());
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
        // Every client is a guest until its certificate is known.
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
     * Sets up an outgoing connection.
     *
     * @param onTlsFailure gets the reason if TLS fails, before the connection closes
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

    /** Lets the kernel detect dead peers; the short intervals are supported only on Linux. */
    private static void keepAlive(ChannelConfig options) {
        options.setOption(ChannelOption.SO_KEEPALIVE, true);
        options.setOption(EpollChannelOption.TCP_KEEPIDLE, KEEP_ALIVE_SECONDS);
        options.setOption(EpollChannelOption.TCP_KEEPINTVL, KEEP_ALIVE_SECONDS);
    }

    /** Returns the memory of an idle connection. */
    static int bytesOf(Channel channel) {
        return channel.pipeline().get(SslHandler.class) == null
                ? CONNECTION_BYTES
                : TLS_CONNECTION_BYTES;
    }

    /** Returns whether a client has connected without TLS to a port that has certificates. */
    static boolean isAnonymous(Channel channel) {
        return channel.hasAttr(ANONYMOUS);
    }

    /**
     * Returns whether the peer's certificate allows it to act as a server. On a port without any
     * certificates, every peer may.
     */
    static boolean mayBeServer(Channel channel) {
        SslHandler tls = channel.pipeline().get(SslHandler.class);
        return tls == null ? !isAnonymous(channel) : ClusterTls.isServer(tls.engine().getSession());
    }
}
