package io.neurocache.raft.server;

import io.neurocache.raft.HardState;
import io.neurocache.raft.transport.ConnectionMemory;
import io.neurocache.raft.transport.FrameConnection;
import io.neurocache.raft.transport.FrameReceiver;
import io.neurocache.raft.wire.ByteSink;
import io.neurocache.raft.wire.ErrorCode;
import io.neurocache.raft.wire.PeerFrame;
import io.neurocache.raft.wire.PeerReader;
import io.neurocache.raft.wire.PeerWriter;
import io.neurocache.raft.wire.WireException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An incoming connection of the Raft port, from a client or, after its hello, from another server.
 * Frames of clients go to a {@link ClientReceiver}. A client that closes its output still receives
 * the replies to its requests.
 */
public final class PortConnection implements FrameReceiver {
    private static final String HELLO_FIRST = "expected Hello as the first frame from a peer";

    /** Messages to a server are dropped when more bytes are waiting for its socket. */
    private static final int MAX_PEER_PENDING_BYTES = 16 << 20;

    private final Driver driver;
    private final ByteSink sink;
    private final ClientReceiver client;
    private @Nullable FrameConnection connection;
    private int peer = HardState.NONE;
    private long directoryId;
    private boolean isInputClosed;
    private boolean isClosed;
    private boolean isFlushScheduled;

    PortConnection(Driver driver, ByteSink sink) {
        this.driver = driver;
        this.sink = sink;
        this.client = driver.listener().connected(this);
    }

    @Override
    public void opened(FrameConnection opened) {
        connection = opened;
        driver.connections().opened(this);
        opened.startCharging();
    }

    @Override
    public void frame(byte[] bytes, int offset, int length) {
        if (driver.isStopped()) {
            return;
        }
        if (isPeer() || (client.isIdle() && PeerReader.isPeer(bytes, offset, length))) {
            peerFrame(bytes, offset, length);
        } else {
            client.request(bytes, offset, length);
        }
    }

    // ---- Frames of another server.

    /** Returns the id of the server at the other end, or {@link HardState#NONE} for a client. */
    public int peer() {
        return peer;
    }

    /** Returns the ID of the data directory of the server at the other end. */
    long directoryId() {
        return directoryId;
    }

    /** Returns whether the other end is a server. */
    public boolean isPeer() {
        return peer != HardState.NONE;
    }

    private void peerFrame(byte[] bytes, int offset, int length) {
        try {
            peerFrame(PeerReader.read(bytes, offset, length));
            // Any client can say hello with an id of its choice. And a server may become a member
            // later.
            if (isPeer() && driver.node().configuration().contains(peer)) {
                memory().exempt();
            }
        } catch (WireException e) {
            rejectPeer(e.code(), e.getMessage());
        }
    }

    private void peerFrame(PeerFrame frame) throws WireException {
        switch (frame) {
            case PeerFrame.Hello hello -> {
                String rejection =
                        connection().mayBeServer()
                                ? driver.connections().rejectionOf(hello)
                                : "its certificate is for clients only (no serverAuth)";
                if (rejection.isEmpty()) {
                    peer = hello.from();
                    directoryId = hello.directoryId();
                    write(driver.connections().helloFor(hello));
                    driver.connections().addServer(this);
                    driver.connected(hello);
                } else {
                    rejectPeer(ErrorCode.UNAUTHORIZED, rejection);
                }
            }
            case PeerFrame.Refused(var _, String message) -> {
                if (isPeer()) {
                    driver.connections().rejectedBy(peer, message);
                }
                connection().close();
            }
            case PeerFrame _ when !isPeer() -> rejectPeer(ErrorCode.UNAUTHORIZED, HELLO_FIRST);
            case PeerFrame.Rpc(var message) when message.from() != peer ->
                    rejectPeer(ErrorCode.UNAUTHORIZED, "the sender's id does not match its Hello");
            case PeerFrame other -> driver.received(peer, other);
        }
    }

    private void rejectPeer(ErrorCode code, String message) {
        driver.connections().rejectedPeer(connection().toString(), message);
        write(new PeerFrame.Refused(code, message));
        connection().close();
    }

    /** Queues a frame for the server at the other end, or drops it if too much is queued. */
    void send(PeerFrame frame) {
        if (!isClosed && connection().pendingBytes() <= MAX_PEER_PENDING_BYTES) {
            write(frame);
        }
    }

    private void write(PeerFrame frame) {
        sink.reset();
        PeerWriter.write(frame, sink);
        write(sink);
    }

    // ---- Output and flow control.

    /** Queues the sink's content as a frame; does nothing if the connection is closed. */
    public void write(ByteSink payload) {
        if (!isClosed) {
            connection().write(payload);
            if (!isFlushScheduled) {
                isFlushScheduled = true;
                driver.connections().flushLater(this);
                driver.scheduleFlush();
            }
        }
    }

    /** Flushes the queued output. */
    void flush() {
        isFlushScheduled = false;
        if (!isClosed) {
            connection().flush();
            client.sent();
            closeIfDone();
        }
    }

    /** Returns the number of bytes that the socket has not accepted yet. */
    public long pendingBytes() {
        return connection().pendingBytes();
    }

    /** Returns what the connection holds. */
    public ConnectionMemory memory() {
        return connection().memory();
    }

    /** Returns whether the connection is closed, or is closing to free its memory. */
    public boolean isClosed() {
        return isClosed || connection().isClosed();
    }

    /** Returns whether more frames can arrive. */
    public boolean isReadable() {
        return !isClosed && !isInputClosed;
    }

    /** Pauses or resumes reading. */
    public void setReading(boolean reading) {
        connection().setReading(reading);
    }

    @Override
    public void writable() {
        client.sent();
    }

    // ---- Errors and closing.

    @Override
    public void malformed(WireException malformed) {
        client.malformed(malformed);
    }

    @Override
    public void inputClosed() {
        isInputClosed = true;
        // Requests that were received while reading was paused get replies too.
        connection().deliverAll();
        closeIfDone();
    }

    private void closeIfDone() {
        if (isInputClosed && client.isIdle() && !isFlushScheduled) {
            connection().close();
        }
    }

    /** Closes the connection after flushing the queued output. */
    public void close() {
        if (!isClosed && connection != null) {
            connection().close();
        }
    }

    @Override
    public void internalError(Throwable cause) {
        driver.internalError(cause);
        close();
    }

    @Override
    public void closed() {
        isClosed = true;
        driver.connections().closed(this);
    }

    private FrameConnection connection() {
        return Objects.requireNonNull(connection, "the connection is not open yet");
    }
}
