package io.neurocache.edge.client.pool;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelOption;
import io.netty.handler.codec.http3.Http3;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicClientCodecBuilder;
import io.netty.util.concurrent.Future;
import io.neurocache.edge.client.OriginFailure.Kind;
import io.neurocache.edge.client.PeerAddress;
import io.neurocache.edge.client.PeerOptions;
import io.neurocache.edge.client.transport.PeerSocketMonitor;
import io.neurocache.edge.client.transport.PeerTls;
import io.neurocache.edge.http.address.HostPort;
import io.neurocache.loops.Handlers;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Connects to a peer by QUIC, on a UDP socket of its own. The socket is connected, so that an ICMP
 * "port unreachable" is noticed at once. An IP address that does not respond uses up the time.
 */
record QuicConnector(PeerPool pool, PeerAddress peer) implements Connector {
    private static final int RECEIVE_BUFFER_BYTES = 1 << 20;
    private static final int MAX_RECEIVED_PACKET_BYTES = 1500;

    /** The most that quiche allows. All calls stall once paused ones leave half of it unread. */
    private static final int CONNECTION_WINDOW_BYTES = 24 << 20;

    private static final int STREAM_WINDOW_BYTES = 256 << 10;
    private static final int CONTROL_STREAM_WINDOW_BYTES = 16 << 10;
    private static final int CONTROL_STREAMS = 8;

    @Override
    public HostPort address() {
        return new HostPort(peer.host(), peer.port());
    }

    @Override
    public boolean isMultiplexed() {
        return true;
    }

    @Override
    public boolean hasOneConnection() {
        return true;
    }

    @Override
    public ConnectAttempt attempt(
            ConnectionPool owner, @Nullable PooledCall call, long timeoutNanos) {
        return new Attempt(owner, call, timeoutNanos);
    }

    private QuicClientCodecBuilder codec(PeerTls trust, PeerTls.Handshake begun) {
        PeerOptions options = pool.options;
        long idleMillis =
                Math.max(options.pooling().idleTimeout().toMillis(), options.stall().toMillis());
        return Http3.newQuicClientCodecBuilder()
                .sslEngineProvider(channel -> trust.begin(channel.alloc(), begun))
                // Longer than our own timeouts, whose errors are more specific.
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

    private final class Attempt extends ConnectAttempt {
        private final PeerTls.Handshake handshake = new PeerTls.Handshake(peer.accepted());

        /** That of the current IP address. */
        private PeerSocketMonitor monitor = new PeerSocketMonitor();

        Attempt(ConnectionPool owner, @Nullable PooledCall call, long timeoutNanos) {
            super(owner, call, timeoutNanos);
        }

        @Override
        void start() {
            if (pool.trust == null) {
                fail(Kind.UNREACHABLE, "cannot load the native QUIC library");
            }
            super.start();
        }

        @Override
        ChannelFuture open(InetSocketAddress target, long shareNanos) {
            monitor = new PeerSocketMonitor();
            QuicClientCodecBuilder quic = codec(Objects.requireNonNull(pool.trust), handshake);
            ChannelHandler failures = Handlers.onError(monitor::failed);
            var setUp =
                    Handlers.onInit(
                            made -> made.pipeline().addLast(monitor, quic.build(), failures));
            return new Bootstrap()
                    .group(owner.loop)
                    .channelFactory(pool.sockets)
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
                                    quic -> new Http3PeerConnection(owner, quic)))
                    // The attempt has its own timeout.
                    .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, 0)
                    .connect()
                    .addListener((Future<QuicChannel> done) -> shaken(socket, done));
        }

        private void shaken(Channel socket, Future<QuicChannel> done) {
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
                owner.opened(call, connection);
            } else if (handshake.refusal() != null) {
                // Final: the other IP addresses of the host belong to the same peer.
                fail(Kind.UNTRUSTED, "TLS: " + handshake.refusal());
            } else {
                next(socket, "the QUIC handshake failed: " + reason(done.cause()));
            }
        }

        @Override
        void failed(FailedAttempt failure) {
            pool.connectFailed(peer, failure);
            super.failed(failure);
        }
    }
}
