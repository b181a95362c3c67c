package io.neurocache.raft.transport;

import io.neurocache.raft.auth.GuestHandler;
import io.neurocache.raft.wire.ByteSink;
import io.neurocache.raft.wire.ErrorCode;
import io.neurocache.raft.wire.ErrorReply;
import io.neurocache.raft.wire.WireException;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Passes the only frame of a guest to a {@link GuestHandler}, sends the reply and closes. */
final class GuestReceiver implements FrameReceiver {
    private static final Logger log = LoggerFactory.getLogger(GuestReceiver.class);

    private final @Nullable GuestHandler handler;
    private final Executor loop;
    private @Nullable FrameConnection connection;
    private boolean hasRequest;

    /** Creates a receiver; without a handler it rejects the request. */
    GuestReceiver(@Nullable GuestHandler handler, Executor loop) {
        this.handler = handler;
        this.loop = loop;
    }

    @Override
    public void opened(FrameConnection opened) {
        connection = opened;
        opened.limitFrames(GuestHandler.MAX_REQUEST_BYTES);
    }

    @Override
    public void frame(byte[] bytes, int offset, int length) {
        if (handler == null || hasRequest) {
            reject(TlsGate.CERTIFICATE_REQUIRED);
            return;
        }
        hasRequest = true;
        var _ =
                handler.handle(Arrays.copyOfRange(bytes, offset, offset + length))
                        .thenAcceptAsync(this::reply, loop)
                        .whenCompleteAsync(
                                (_, failure) -> {
                                    if (failure != null) {
                                        internalError(failure);
                                        reject(new ErrorReply(ErrorCode.INTERNAL, "see the log"));
                                    }
                                },
                                loop);
    }

    private void reply(byte[] payload) {
        ByteSink sink = new ByteSink();
        sink.write(payload, 0, payload.length);
        sendAndClose(sink);
    }

    private void reject(ErrorReply error) {
        ByteSink sink = new ByteSink();
        error.write(WireException.NO_ID, sink);
        sendAndClose(sink);
    }

    private void sendAndClose(ByteSink sink) {
        connection().write(sink);
        connection().close();
    }

    @Override
    public void malformed(WireException malformed) {
        reject(TlsGate.CERTIFICATE_REQUIRED);
    }

    @Override
    public void inputClosed() {
        if (!hasRequest) {
            connection().close();
        }
    }

    @Override
    public void internalError(Throwable cause) {
        log.error("internal error in the request of a client without a certificate", cause);
    }

    @Override
    public void closed() {
        // A late reply is dropped by the connection.
    }

    private FrameConnection connection() {
        return Objects.requireNonNull(connection, "the connection is not open yet");
    }
}
