package io.neurocache.raft.transport;

import io.netty.channel.Channel;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.auth.GuestHandler;
import io.neurocache.raft.wire.ByteSink;
import io.neurocache.raft.wire.ErrorCode;
import io.neurocache.raft.wire.ErrorReply;
import io.neurocache.raft.wire.WireException;
import java.util.Arrays;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A connection from a guest (a TLS client without a certificate). This handler passes a single
 * request to the {@link GuestHandler}, sends the reply and then closes.
 */
final class GuestConnection extends FrameConnection {
    private static final Logger log = LoggerFactory.getLogger(GuestConnection.class);

    private final @Nullable GuestHandler handler;
    private final Executor loop;
    private boolean hasRequest;

    /** Creates a guest connection. If {@code handler} is null, the guest's request is rejected. */
    GuestConnection(Channel channel, LoopBuffers buffers, @Nullable GuestHandler handler) {
        super(channel, buffers);
        this.handler = handler;
        this.loop = channel.eventLoop();
    }

    @Override
    protected void opened() {
        limitFrames(GuestHandler.MAX_REQUEST_BYTES);
    }

    @Override
    protected void frame(byte[] bytes, int offset, int length) {
        if (handler == null || hasRequest) {
            reject(TlsGate.CERTIFICATE_REQUIRED);
            return;
        }
        hasRequest = true;
        var _ =
                handler.handle(Arrays.copyOfRange(bytes, offset, offset + length))
                        .thenAcceptAsync(this::reply, loop)
                        .whenCompleteAsync((_, failure) -> ended(failure), loop);
    }

    private void reply(byte[] payload) {
        write(sink().write(ByteString.wrap(payload)));
        close();
    }

    private void ended(@Nullable Throwable failure) {
        if (failure != null) {
            internalError(failure);
            reject(
                    new ErrorReply(
                            ErrorCode.INTERNAL, "internal error; see the node's log for details"));
        }
    }

    private void reject(ErrorReply error) {
        ByteSink sink = sink();
        error.write(WireException.NO_ID, sink);
        write(sink);
        close();
    }

    @Override
    protected void malformed(WireException malformed) {
        reject(TlsGate.CERTIFICATE_REQUIRED);
    }

    @Override
    protected void inputClosed() {
        if (!hasRequest) {
            close();
        }
    }

    @Override
    protected void internalError(Throwable cause) {
        log.error(
                "internal error while handling a request from a client without a certificate",
                cause);
    }
}
