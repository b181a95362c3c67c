package io.neurocache.edge.client.pool;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelOption;
import io.netty.handler.ssl.SslHandler;
import io.neurocache.edge.client.PeerAddress;
import io.neurocache.edge.client.transport.PeerTls;
import io.neurocache.loops.Handlers;
import java.net.InetSocketAddress;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Opens HTTP/1.1 connections to a peer over TLS and TCP. */
record TcpPeerConnector(
        ChannelFactory<? extends Channel> sockets,
        PeerTls trust,
        PeerTracker tracker,
        PeerAddress peer,
        PeerLane lane)
        implements PeerConnector {
    @Override
    public Sharing sharing() {
        return Sharing.EXCLUSIVE;
    }

    @Override
    public ConnectAttempt attempt(
            ConnectionOwner owner,
            ConnectionContext context,
            @Nullable Transfer transfer,
            long timeoutNanos) {
        return new Attempt(owner, context, transfer, timeoutNanos);
    }

    /** A connection attempt that opens a TCP socket and performs the TLS handshake. */
    private final class Attempt extends PeerAttempt {
        Attempt(
                ConnectionOwner owner,
                ConnectionContext context,
                @Nullable Transfer transfer,
                long timeoutNanos) {
            super(TcpPeerConnector.this, owner, context, transfer, timeoutNanos);
        }

        @Override
        ChannelFuture open(InetSocketAddress target, long shareNanos) {
            return TcpConnector.bootstrap(context, shareNanos)
                    .channelFactory(sockets)
                    .option(ChannelOption.TCP_NODELAY, true)
                    .handler(Handlers.onInit(TcpConnector::keepAlive))
                    .connect(target);
        }

        @Override
        void handshake(Channel socket) {
            SslHandler tls = trust.beginTcp(socket.alloc(), handshake);
            ChannelHandler failures = Handlers.onError(cause -> broken(socket, cause));
            socket.pipeline().addLast(failures).addFirst(tls);
            tls.handshakeFuture()
                    .addListener(done -> {
                        if (!done.isSuccess()) {
                            broken(socket, done.cause());
                        } else if (isCurrent(socket)) {
                            finish();
                            socket.pipeline().remove(failures);
                            owner.opened(
                                    Objects.requireNonNull(transfer),
                                    new OriginConnection(owner, context, socket, /* tls= */ true));
                        }
                    });
        }

        private void broken(Channel socket, Throwable cause) {
            handshakeFailed(socket, TcpConnector.TLS_ERROR + reason(cause));
        }
    }
}
