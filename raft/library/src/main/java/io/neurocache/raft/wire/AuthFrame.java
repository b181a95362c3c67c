package io.neurocache.raft.wire;

import io.neurocache.raft.ByteString;

/**
 * A frame of the handshake in which both sides prove that they know the shared secret.
 *
 * <pre>
 *   client  Begin      its nonce
 *   server  Challenge  its nonce, and its proof over both
 *   client  Prove      its proof over both
 *   server  Accepted
 * </pre>
 */
public sealed interface AuthFrame {
    /** The client starts the handshake. */
    record Begin(long id, ByteString nonce) implements AuthFrame {}

    /** The server proves that it knows the secret, and requests the client's proof. */
    record Challenge(long id, ByteString nonce, ByteString proof) implements AuthFrame {}

    /** The client proves that it knows the secret. */
    record Prove(long id, ByteString proof) implements AuthFrame {}

    /** The handshake succeeded; requests may follow. */
    record Accepted(long id) implements AuthFrame {}

    /** The handshake failed and the connection closes. */
    record Refused(ErrorCode code, String message) implements AuthFrame {}
}
