package io.neurocache.raft.auth;

import io.neurocache.base.Check;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.auth.SharedSecret.Side;
import io.neurocache.raft.wire.AuthFrame;
import io.neurocache.raft.wire.ErrorCode;

/**
 * The client side of the handshake with the shared secret. The server must prove itself first, so
 * an impostor gets no proof that could be used to guess the secret.
 */
public final class HandshakeClient {
    private static final long BEGIN_ID = 1;
    private static final long PROVE_ID = 2;

    private final SharedSecret secret;
    private final byte[] nonce = SharedSecret.nonce();
    private boolean isServerVerified;

    public HandshakeClient(SharedSecret secret) {
        this.secret = secret;
    }

    /** Returns the first frame. */
    public AuthFrame begin() {
        return new AuthFrame.Begin(BEGIN_ID, ByteString.wrap(nonce));
    }

    /** Returns whether the server has proved itself and {@link #finish} comes next. */
    public boolean isServerVerified() {
        return isServerVerified;
    }

    /**
     * Verifies the server's proof and returns the client's proof.
     *
     * @throws AuthException if the proof is missing or wrong
     */
    public AuthFrame prove(AuthFrame reply) throws AuthException {
        Check.state(!isServerVerified, "the server was verified already");
        if (reply instanceof AuthFrame.Challenge(long _, ByteString serverNonce, ByteString proof)
                && secret.isProof(Side.SERVER, nonce, serverNonce.array(), proof.array())) {
            isServerVerified = true;
            byte[] clientProof = secret.prove(Side.CLIENT, nonce, serverNonce.array());
            return new AuthFrame.Prove(PROVE_ID, ByteString.wrap(clientProof));
        }
        if (reply instanceof AuthFrame.Refused(ErrorCode code, String message)
                && code != ErrorCode.INVALID_REQUEST) {
            throw new AuthException(message);
        }
        throw new AuthException("the server did not prove that it knows the secret");
    }

    /**
     * Checks that the server accepted the client's proof.
     *
     * @throws AuthException if it did not
     */
    public void finish(AuthFrame reply) throws AuthException {
        Check.state(isServerVerified, "the server was not verified yet");
        if (reply instanceof AuthFrame.Refused(ErrorCode _, String message)) {
            throw new AuthException(message);
        }
        if (!(reply instanceof AuthFrame.Accepted)) {
            throw new AuthException("unexpected reply during the handshake");
        }
    }
}
