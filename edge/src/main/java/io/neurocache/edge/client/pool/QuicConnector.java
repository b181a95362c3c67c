package io.neurocache.edge.client.pool;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.DatagramChannel;
import io.netty.handler.codec.http3.Http3;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicClientCodecBuilder;
import io.netty.util.concurrent.Future;
import io.neurocache.edge.client.OriginFailure.Kind;
import io.neurocache.edge.client.PeerAddress;
import io.neurocache.edge.client.PeerOptions;
import io.neurocache.edge.client.transport.PeerSocketMonitor;
import io.neurocache.edge.client.transport.PeerTls;
import io.neurocache.edge.http.rules.CacheStatus.Sharing;
import io.neurocache.loops.Handlers;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Connects to a peer over QUIC, using a dedicated UDP socket for each connection. The socket is
 * connected, so that an ICMP "port unreachable" error is detected immediately. The timeout is not
 * divided among the host's IP addresses, so an unresponsive address consumes the entire timeout.
 */
record QuicConnector(QuicConnector.Resources resources, PeerAddress peer, PeerLane lane)
        implements PeerConnector {

    private static final int RECEIVE_BUFFER_BYTES = 1 << 20;
    private static final int MAX_RECEIVED_PACKET_BYTES = 1500;

    /**
     * The connection's flow-control window, which is the largest that the quiche library allows.
     * All calls on the connection stall once unread data from paused calls fills half of this
     * window.
     */
    private static final int CONNECTION_WINDOW_BYTES = 24 << 20;

    private static final int STREAM_WINDOW_BYTES = 256 << 10;
    private static final int CONTROL_STREAM_WINDOW_BYTES = 16 << 10;
    private static final int CONTROL_STREAMS = 8;

    /**
     * The thread-safe resources that all connectors of one {@link PeerPool} share. Instances are
     * compared by identity, so that connectors are cheap to hash.
     */
    static final class Resources {
        private final ChannelFactory<? extends DatagramChannel> sockets;
        private final @Nullable PeerTls trust;
        private final PeerOptions options;
        private final PeerTracker tracker;

        /**
         * Bundles the resources without taking ownership of them.
         *
         * @param trust the TLS context, or null if the native QUIC library is not available
         * @param tracker records each failure to connect
         */
        Resources(
                ChannelFactory<? extends DatagramChannel> sockets,
                @Nullable PeerTls trust,
                PeerOptions options,
                PeerTracker tracker) {
            this.sockets = sockets;
            this.trust = trust;
            this.options = options;
            this.tracker = tracker;
        }
    }

    @Override
    public PeerTracker tracker() {
        return resources.tracker;
    }

    @Override
    public Sharing sharing() {
        return Sharing.SINGLE;
    }

    @Override
    public ConnectAttempt attempt(
            ConnectionOwner owner,
            ConnectionContext context,
            @Nullable Transfer transfer,
            long timeoutNanos) {
        return new Attempt(owner, context, transfer, timeoutNanos);
    }

    private QuicClientCodecBuilder codec(PeerTls trust, PeerTls.Handshake begun) {
        PeerOptions options = resources.options;
        long idleMillis =
                Math.max(options.pooling().idleTimeout().toMillis(), options.stall().toMillis());
        return Http3.newQuicClientCodecBuilder()
                .sslEngineProvider(channel -> trust.beginQuic(channel.alloc(), begun))
                // Make QUIC's idle timeout longer than our own timeouts, which produce more
                // specific errors.
                .maxIdleTimeout(2 * idleMillis, TimeUnit.MILLISECONDS)
                .initialMaxData(CONNECTION_WINDOW_BYTES)
                .initialMaxStreamDataBidirectionalLocal(STREAM_WINDOW_BYTES)
                .initialMaxStreamDataBidirectionalRemote(0)
                .initialMaxStreamDataUnidirectional(CONTROL_STREAM_WINDOW_BYTES)
                .initialMaxStreamsBidirectional(0)
                .initialMaxStreamsUnidirectional(CONTROL_STREAMS)
                .maxRecvUdpPayloadSize(MAX_RECEIVED_PACKET_BYTES)
                .activeMigration(false);
    }

    /** A connection attempt that opens a UDP socket and performs the QUIC handshake. */
    private final class Attempt extends PeerAttempt {

        /** The monitor for the socket to the IP address that is currently being tried. */
        private PeerSocketMonitor monitor = new PeerSocketMonitor();

        Attempt(
                ConnectionOwner owner,
                ConnectionContext context,
                @Nullable Transfer transfer,
                long timeoutNanos) {
            super(QuicConnector.this, owner, context, transfer, timeoutNanos);
        }

        @Override
        void start() {
            if (resources.trust == null) {
                fail(Kind.UNREACHABLE, "cannot load the native QUIC library");
            }
            super.start();
        }

        @Override
        ChannelFuture open(InetSocketAddress target, long shareNanos) {
            monitor = new PeerSocketMonitor();
            QuicClientCodecBuilder quic = codec(Objects.requireNonNull(resources.trust), handshake);
            ChannelHandler failures = Handlers.onError(monitor::failed);
            var setUp =
                    Handlers.onInit(made ->
                            made.pipeline()
                                    .addLast(monitor, new BatchedReads(), quic.build(), failures));
            return new Bootstrap()
                    .group(context.loop())
                    .channelFactory(resources.sockets)
                    .option(ChannelOption.SO_RCVBUF, RECEIVE_BUFFER_BYTES)
                    .handler(setUp)
                    .connect(target);
        }

        @Override
        void handshake(Channel socket) {
            monitor.onRefused(() -> next(socket, "connection refused"));
            if (!isCurrent(socket)) {
                return;
            }
            QuicChannel.newBootstrap(socket)
                    .handler(
                            Handlers.<QuicChannel>onInit(
                                    quic -> new Http3PeerConnection(owner, context, quic)))
                    // Disable Netty's connect timeout, because the attempt enforces its own
                    // deadline.
                    .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, 0)
                    .connect()
                    .addListener((Future<QuicChannel> done) -> handshakeCompleted(socket, done));
        }

        private void handshakeCompleted(Channel socket, Future<QuicChannel> done) {
            if (!isCurrent(socket)) {
                return;
            }
            Http3PeerConnection connection =
                    done.isSuccess()
                            ? done.getNow().pipeline().get(Http3PeerConnection.class)
                            : null;
            if (connection != null && !connection.isDraining()) {
                finish();
                connection.opened(socket, monitor);
                owner.opened(transfer, connection);
            } else {
                handshakeFailed(socket, "the QUIC handshake failed: " + reason(done.cause()));
            }
        }
    }
}
