package io.neurocache.raft.server;

import io.netty.channel.Channel;
import io.neurocache.raft.HardState;
import io.neurocache.raft.transport.FrameConnection;
import io.neurocache.raft.transport.LoopBuffers;
import io.neurocache.raft.wire.ByteSink;
import io.neurocache.raft.wire.ErrorCode;
import io.neurocache.raft.wire.PeerFrame;
import io.neurocache.raft.wire.PeerReader;
import io.neurocache.raft.wire.WireException;
import org.jspecify.annotations.Nullable;

/**
 * An incoming connection on the Raft port. It is treated as a client connection, with its frames
 * passed to a {@link ClientReceiver}, unless the remote end identifies itself as a server with a
 * Hello frame. A client that half-closes the connection still receives the replies to its requests.
 *
 * <p>This class is confined to the event loop.
 */
public final class PortConnection extends FrameConnection {
    private static final String HELLO_FIRST = "expected Hello as the first frame from a peer";

    /** The amount of unsent output above which further messages to a server are dropped. */
    private static final int MAX_PEER_PENDING_BYTES = 16 << 20;

    private final Driver driver;
    private final ClientReceiver client;
    private int peer = HardState.NONE;
    private PeerFrame.@Nullable Hello accepted;
    private boolean isInputClosed;
    private boolean isFlushScheduled;

    PortConnection(Channel channel, LoopBuffers buffers, Driver driver) {
        super(channel, buffers);
        this.driver = driver;
        this.client = driver.listener.connected(this);
    }

    @Override
    protected void opened() {
        driver.connections.opened(this);
        startCharging();
    }

    @Override
    protected void frame(byte[] bytes, int offset, int length) {
        if (driver.isStopped()) {
            return;
        }
        if (isPeer() || (client.isIdle() && PeerReader.isPeer(bytes, offset, length))) {
            peerFrame(bytes, offset, length);
        } else {
            client.request(bytes, offset, length);
        }
    }

    /** Returns the ID of the server at the other end, or {@link HardState#NONE} for a client. */
    public int peer() {
        return peer;
    }

    /** Returns the remote server's data directory ID, or 0 if the remote end is a client. */
    long directoryId() {
        return accepted == null ? 0 : accepted.directoryId();
    }

    public boolean isPeer() {
        return peer != HardState.NONE;
    }

    private void peerFrame(byte[] bytes, int offset, int length) {
        try {
            peerFrame(PeerReader.read(bytes, offset, length));
            // Exempt only members from the memory budget, because a client could send a Hello with
            // an arbitrary ID. Check on every frame, since a server may become a member after it
            // connects.
            if (isPeer() && driver.node().configuration().contains(peer)) {
                memory().exempt();
            }
        } catch (WireException e) {
            rejectPeer(e.code(), e.getMessage());
        }
    }

    private void peerFrame(PeerFrame frame) throws WireException {
        switch (frame) {
            case PeerFrame.Hello hello -> receivedHello(hello);
            case PeerFrame.Refused(var _, String message) -> {
                if (isPeer()) {
                    driver.connections.rejectedBy(peer, message);
                }
                close();
            }
            case PeerFrame _ when !isPeer() -> rejectPeer(ErrorCode.UNAUTHORIZED, HELLO_FIRST);
            case PeerFrame.Rpc(var message) when message.from() != peer ->
                    rejectPeer(ErrorCode.UNAUTHORIZED, "the sender's ID does not match its Hello");
            case PeerFrame other -> {
                if (accepted != null && driver.lineage().accepts(accepted)) {
                    driver.received(peer, other);
                }
            }
        }
    }

    private void receivedHello(PeerFrame.Hello hello) {
        String exclusion = mayBeServer() ? driver.lineage().meet(hello) : "";
        String rejection = rejectionOf(hello);
        if (!exclusion.isEmpty()) {
            // Send our Hello before the rejection, so that the other server can determine whether
            // it was excluded during a cluster recovery.
            write(driver.peers().hello(hello.from()));
            rejectPeer(ErrorCode.UNAUTHORIZED, exclusion);
        } else if (hello.recovery().isProbe()) {
            close();
        } else if (rejection.isEmpty()) {
            peer = hello.from();
            accepted = hello;
            write(driver.peers().hello(hello.from()));
            driver.connections.addServer(this);
            driver.accepted(hello);
        } else {
            rejectPeer(ErrorCode.UNAUTHORIZED, rejection);
        }
    }

    private String rejectionOf(PeerFrame.Hello hello) {
        if (mayBeServer()) {
            return driver.peers().rejectionOfIncoming(hello);
        }
        return isAnonymous()
                ? "a node must use TLS, with a certificate issued by the cluster's authority"
                : "the peer's certificate is for clients only (no serverAuth)";
    }

    private void rejectPeer(ErrorCode code, String message) {
        driver.connections.rejectedPeer(toString(), message);
        write(new PeerFrame.Refused(code, message));
        close();
    }

    /**
     * Queues a frame for the server at the other end, or drops it if too much output is already
     * queued.
     */
    void send(PeerFrame frame) {
        if (!isClosed() && pendingBytes() <= MAX_PEER_PENDING_BYTES) {
            write(frame);
        }
    }

    /** Queues a frame and schedules a flush for the end of the event loop iteration. */
    @Override
    public void write(ByteSink payload) {
        super.write(payload);
        if (!isFlushScheduled && !isClosed()) {
            isFlushScheduled = true;
            driver.connections.flushLater(this);
            driver.scheduleFlush();
        }
    }

    /** Performs the scheduled flush. */
    void flushNow() {
        isFlushScheduled = false;
        if (!isClosed()) {
            flush();
            client.sent();
            closeIfDone();
        }
    }

    /** Returns whether more frames can arrive. */
    public boolean isReadable() {
        return !isClosed() && !isInputClosed;
    }

    @Override
    protected void writable() {
        client.sent();
    }

    @Override
    protected void malformed(WireException malformed) {
        client.malformed(malformed);
    }

    @Override
    protected void inputClosed() {
        isInputClosed = true;
        // Process any requests that were buffered while reading was paused, so that they also
        // receive replies.
        deliverAll();
        closeIfDone();
    }

    private void closeIfDone() {
        if (isInputClosed && client.isIdle() && !isFlushScheduled) {
            close();
        }
    }

    @Override
    protected void internalError(Throwable cause) {
        driver.internalError(cause);
        close();
    }

    @Override
    protected void closed() {
        driver.connections.closed(this);
    }
}
