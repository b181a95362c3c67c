package io.neurocache.raft.wire;

import io.neurocache.raft.ByteString;
import java.util.Set;

/** Reads and writes {@link AuthFrame}s. */
public final class AuthFrames {
    /** The maximum size of a handshake frame; the actual frames have a few hundred bytes. */
    public static final int MAX_BYTES = 1024;

    /** The size of a nonce and of a proof, which is an HMAC-SHA-256. */
    private static final int BYTES = 32;

    private static final Set<String> KNOWN = Set.of("id", "op", "ok", "error", "nonce", "proof");
    private static final String NO_PROOF = "the server did not prove that it knows the secret";

    private AuthFrames() {}

    /** Writes a frame as a JSON object, without the length prefix. */
    public static void write(AuthFrame frame, ByteSink sink) {
        switch (frame) {
            case AuthFrame.Begin(long id, ByteString nonce) ->
                    bytes(beginRequest(sink, id), "nonce", nonce);
            case AuthFrame.Prove(long id, ByteString proof) ->
                    bytes(beginRequest(sink, id), "proof", proof);
            case AuthFrame.Challenge(long id, ByteString nonce, ByteString proof) -> {
                bytes(beginReply(sink, id), "nonce", nonce);
                bytes(sink, "proof", proof);
            }
            case AuthFrame.Accepted(long id) -> beginReply(sink, id);
            case AuthFrame.Refused(ErrorCode code, String message) -> {
                new ErrorReply(code, message).write(WireException.NO_ID, sink);
                return;
            }
        }
        sink.write('}');
    }

    private static ByteSink beginRequest(ByteSink sink, long id) {
        return sink.ascii("{\"id\":").number(id).ascii(",\"op\":\"auth\"");
    }

    private static ByteSink beginReply(ByteSink sink, long id) {
        return sink.ascii("{\"id\":").number(id).ascii(",\"ok\":true");
    }

    private static void bytes(ByteSink sink, String name, ByteString value) {
        JsonText.base64(sink.ascii(",\"").ascii(name).ascii("\":"), value);
    }

    /**
     * Reads a frame from a client.
     *
     * @throws WireException with code Unauthorized if it is not an {@code auth} request
     */
    public static AuthFrame readFromClient(byte[] bytes, int offset, int length)
            throws WireException {
        Fields fields = fields(bytes, offset, length);
        long id = fields.id();
        if (id == WireException.NO_ID || !fields.is("op", "auth")) {
            throw fields.invalid("authenticate with the cluster's secret first");
        }
        return fields.has("nonce")
                ? new AuthFrame.Begin(id, bytes(fields, "nonce"))
                : new AuthFrame.Prove(id, bytes(fields, "proof"));
    }

    /**
     * Reads a frame from a server.
     *
     * @throws WireException if it is not a frame of the handshake
     */
    public static AuthFrame readFromServer(byte[] bytes, int offset, int length)
            throws WireException {
        if (PeerReader.isPeer(bytes, offset, length)) {
            return PeerReader.read(bytes, offset, length) instanceof PeerFrame.Refused refused
                    ? new AuthFrame.Refused(refused.code(), refused.message())
                    : new AuthFrame.Refused(ErrorCode.UNAUTHORIZED, NO_PROOF);
        }
        Fields fields = fields(bytes, offset, length);
        long id = fields.id();
        Fields error = fields.error();
        if (error != null) {
            ErrorReply reply = ErrorReply.of(error);
            return new AuthFrame.Refused(reply.code(), reply.message());
        } else if (!fields.is("ok", true)) {
            return new AuthFrame.Refused(ErrorCode.UNAUTHORIZED, NO_PROOF);
        }
        return fields.has("proof")
                ? new AuthFrame.Challenge(id, bytes(fields, "nonce"), bytes(fields, "proof"))
                : new AuthFrame.Accepted(id);
    }

    private static Fields fields(byte[] bytes, int offset, int length) throws WireException {
        return Fields.of(ByteString.wrap(bytes, offset, length), KNOWN, ErrorCode.UNAUTHORIZED);
    }

    /** Reads a nonce or a proof. */
    private static ByteString bytes(Fields fields, String name) throws WireException {
        ByteString decoded = fields.decode(name, "base64");
        if (decoded.length() != BYTES) {
            throw fields.invalid(name, "must be 32 bytes in base64");
        }
        return decoded;
    }
}
