package io.neurocache.edge.testing;

import java.nio.ByteBuffer;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import tech.kwik.core.log.NullLogger;

/**
 * Keeps a kwik client from processing the server's first datagram until it is ready for it.
 *
 * <p>kwik's TLS library, agent15 3.1, sends the ClientHello first and only then starts to expect a
 * ServerHello (see {@code TlsClientEngineImpl.startHandshake}). If the connecting thread loses the
 * CPU in between, the receiving thread ignores the ServerHello but acknowledges its packet. The
 * server therefore never repeats it, and the handshake times out.
 *
 * <p>This class is a logger because Flupke offers no other hook into those two threads. An instance
 * guards only the first connection of its client.
 */
final class KwikHandshakeGate extends NullLogger {
    private final Duration timeout;
    private volatile @Nullable Thread connectingThread;
    private volatile boolean isOpen;

    KwikHandshakeGate(Duration timeout) {
        this.timeout = timeout;
    }

    /** The first call comes from the connecting thread, when it has queued the ClientHello. */
    @Override
    public void sentPacketInfo(String info) {
        if (connectingThread == null) {
            connectingThread = Thread.currentThread();
        }
    }

    /** The receiving thread calls this before it parses a datagram. */
    @Override
    public void raw(String message, ByteBuffer data, int offset, int length) {
        if (isOpen) {
            return;
        }
        long start = System.nanoTime();
        while (!isAwaitingHandshake()) {
            if (System.nanoTime() - start > timeout.toNanos()) {
                throw new IllegalStateException("kwik never started to wait for its handshake");
            }
            Thread.onSpinWait();
        }
        isOpen = true;
    }

    /** kwik makes no callback once it is ready, but its next timed wait is for the handshake. */
    private boolean isAwaitingHandshake() {
        Thread thread = connectingThread;
        return thread != null && thread.getState() == Thread.State.TIMED_WAITING;
    }
}
