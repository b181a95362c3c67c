package io.neurocache.raft.transport;

import io.neurocache.raft.auth.HandshakeServer;
import io.neurocache.raft.auth.SharedSecret;
import io.neurocache.raft.wire.AuthFrame;
import io.neurocache.raft.wire.ByteSink;
import io.neurocache.raft.wire.ErrorCode;
import io.neurocache.raft.wire.ErrorReply;
import io.neurocache.raft.wire.PeerFrame;
import io.neurocache.raft.wire.PeerReader;
import io.neurocache.raft.wire.PeerWriter;
import io.neurocache.raft.wire.WireException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The gate of an incoming connection. */
final class ServerHandshakeGate extends HandshakeGate {
    private static final Logger log = LoggerFactory.getLogger(ServerHandshakeGate.class);

    private static final String PROOF_REQUIRED = "authenticate with the cluster's secret first";

    private final HandshakeServer handshake;
    private boolean isPeer;

    ServerHandshakeGate(SharedSecret secret, FrameReceiver receiver, Runnable onOpen) {
        super(receiver, onOpen);
        this.handshake = new HandshakeServer(secret);
    }

    @Override
    void begin() {
        // The client starts the handshake.
    }

    @Override
    void handshake(byte[] bytes, int offset, int length) throws WireException {
        isPeer = PeerReader.isPeer(bytes, offset, length);
        AuthFrame reply = handshake.handle(bytes, offset, length);
        send(reply);
        if (reply instanceof AuthFrame.Accepted) {
            open();
        }
    }

    @Override
    void failed(WireException reason) {
        // At debug level, because rejected clients may retry as often as they like.
        log.debug("{} rejected: {}", connection(), reason.getMessage());
        // Frames that are invalid or too large get the same reply as a missing proof.
        String message =
                reason.code() == ErrorCode.UNAUTHORIZED ? reason.getMessage() : PROOF_REQUIRED;
        ByteSink sink = new ByteSink();
        if (isPeer) {
            PeerWriter.write(new PeerFrame.Refused(ErrorCode.UNAUTHORIZED, message), sink);
        } else {
            new ErrorReply(ErrorCode.UNAUTHORIZED, message).write(reason.id(), sink);
        }
        send(sink);
    }
}
