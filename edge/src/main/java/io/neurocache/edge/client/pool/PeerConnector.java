package io.neurocache.edge.client.pool;

import io.netty.channel.Channel;
import io.neurocache.edge.client.OriginFailure.Kind;
import io.neurocache.edge.client.PeerAddress;
import io.neurocache.edge.client.transport.PeerTls;
import io.neurocache.edge.http.address.HostPort;
import org.jspecify.annotations.Nullable;

/** Opens connections to a peer, which must prove that it holds one of its accepted keys. */
interface PeerConnector extends Connector {
    PeerAddress peer();

    /** Returns the tracker that records each failure to connect. */
    PeerTracker tracker();

    @Override
    default HostPort address() {
        return new HostPort(peer().host(), peer().port());
    }

    /** A connection attempt that checks the peer's key, and starts a backoff if it fails. */
    abstract class PeerAttempt extends ConnectAttempt {
        final PeerTls.Handshake handshake;
        private final PeerConnector connector;

        PeerAttempt(
                PeerConnector connector,
                ConnectionOwner owner,
                ConnectionContext context,
                @Nullable Transfer transfer,
                long timeoutNanos) {
            super(owner, context, transfer, timeoutNanos);
            this.connector = connector;
            this.handshake = new PeerTls.Handshake(connector.peer().accepted());
        }

        void handshakeFailed(Channel socket, String reason) {
            if (handshake.refusal() == null) {
                next(socket, reason);
            } else {
                // Do not try the host's other IP addresses, because they belong to the same peer.
                fail(Kind.UNTRUSTED, TcpConnector.TLS_ERROR + handshake.refusal());
            }
        }

        @Override
        void failed(FailedAttempt failure) {
            // A lack of sockets on this node says nothing about the peer.
            if (failure.blamesAddress()) {
                connector.tracker().report(connector.peer(), failure);
            }
            super.failed(failure);
        }
    }
}
