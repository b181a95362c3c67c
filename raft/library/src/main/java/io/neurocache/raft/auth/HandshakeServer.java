package io.neurocache.raft.auth;

import io.neurocache.raft.ByteString;
import io.neurocache.raft.auth.SharedSecret.Side;
import io.neurocache.raft.wire.AuthFrame;
import io.neurocache.raft.wire.AuthFrames;
import io.neurocache.raft.wire.ErrorCode;
import io.neurocache.raft.wire.WireException;
import org.jspecify.annotations.Nullable;

/** The server side of the handshake: expects exactly two frames, in order. One thread. */
public final class HandshakeServer {
    private final SharedSecret secret;
    private final byte[] serverNonce = SharedSecret.nonce();
    private byte @Nullable [] clientNonce;

    public HandshakeServer(SharedSecret secret) {
        this.secret = secret;
    }

    /**
     * Handles a frame and returns the reply; {@link AuthFrame.Accepted} ends the handshake.
     *
     * @throws WireException with code Unauthorized; the connection must be closed then
     */
    public AuthFrame handle(byte[] bytes, int offset, int length) throws WireException {
        AuthFrame frame = AuthFrames.readFromClient(bytes, offset, length);
        byte[] begunNonce = clientNonce;
        return switch (frame) {
            case AuthFrame.Begin(long id, ByteString nonce) when begunNonce == null -> {
                clientNonce = nonce.array();
                byte[] proof = secret.prove(Side.SERVER, nonce.array(), serverNonce);
                yield new AuthFrame.Challenge(
                        id, ByteString.wrap(serverNonce), ByteString.wrap(proof));
            }
            case AuthFrame.Prove(long id, ByteString proof)
                    when begunNonce != null
                            && secret.isProof(
                                    Side.CLIENT, begunNonce, serverNonce, proof.array()) ->
                    new AuthFrame.Accepted(id);
            case AuthFrame.Prove(long id, ByteString _) when begunNonce != null ->
                    throw rejected("wrong secret", id);
            case AuthFrame.Begin(long id, ByteString _) ->
                    throw rejected("the handshake has already started", id);
            case AuthFrame.Prove(long id, ByteString _) -> throw rejected("send a nonce first", id);
            case AuthFrame.Challenge _, AuthFrame.Accepted _, AuthFrame.Refused _ ->
                    throw new IllegalStateException("not a client's frame");
        };
    }

    private static WireException rejected(String message, long id) {
        return WireException.rejected(ErrorCode.UNAUTHORIZED, message, id);
    }
}
