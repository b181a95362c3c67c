package io.neurocache.raft.transport;

import io.neurocache.raft.wire.AuthFrame;
import io.neurocache.raft.wire.AuthFrames;
import io.neurocache.raft.wire.ByteSink;
import io.neurocache.raft.wire.Frames;
import io.neurocache.raft.wire.WireException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Blocks a connection until the handshake succeeds. Until then the receiver gets no events of the
 * open connection, and frames are limited to the size of a handshake frame.
 */
abstract class HandshakeGate implements FrameReceiver {
    private final FrameReceiver receiver;
    private final Runnable onOpen;
    private @Nullable FrameConnection connection;
    private boolean isOpen;

    /**
     * Creates a closed gate.
     *
     * @param receiver receives all events once the gate is open
     * @param onOpen runs when the gate opens
     */
    HandshakeGate(FrameReceiver receiver, Runnable onOpen) {
        this.receiver = receiver;
        this.onOpen = onOpen;
    }

    /** Starts the handshake. */
    abstract void begin();

    /** Handles a frame while the gate is closed. */
    abstract void handshake(byte[] bytes, int offset, int length) throws WireException;

    /** Reports a failed handshake, before the connection closes. */
    abstract void failed(WireException reason);

    @Override
    public void opened(FrameConnection opened) {
        connection = opened;
        opened.limitFrames(AuthFrames.MAX_BYTES);
        begin();
    }

    final void open() {
        isOpen = true;
        connection().limitFrames(Frames.MAX_BYTES);
        onOpen.run();
        receiver.opened(connection());
    }

    final void send(AuthFrame frame) {
        ByteSink sink = new ByteSink();
        AuthFrames.write(frame, sink);
        send(sink);
    }

    final void send(ByteSink sink) {
        connection().write(sink);
        connection().flush();
    }

    final FrameConnection connection() {
        return Objects.requireNonNull(connection, "the connection is not open yet");
    }

    final FrameReceiver receiver() {
        return receiver;
    }

    @Override
    public void frame(byte[] bytes, int offset, int length) {
        if (isOpen) {
            receiver.frame(bytes, offset, length);
            return;
        }
        try {
            handshake(bytes, offset, length);
        } catch (WireException e) {
            failed(e);
            connection().close();
        }
    }

    @Override
    public void malformed(WireException malformed) {
        if (isOpen) {
            receiver.malformed(malformed);
        } else {
            failed(malformed);
            connection().close();
        }
    }

    @Override
    public void writable() {
        if (isOpen) {
            receiver.writable();
        }
    }

    @Override
    public void inputClosed() {
        if (isOpen) {
            receiver.inputClosed();
        } else {
            connection().close();
        }
    }

    @Override
    public void internalError(Throwable cause) {
        receiver.internalError(cause);
    }

    /** Always forwarded: the receiver of an outgoing connection must reconnect even then. */
    @Override
    public void closed() {
        receiver.closed();
    }
}
