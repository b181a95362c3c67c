package io.neurocache.edge.server;

import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * Compares the estimates of {@link QuicBuffers} with the memory that native code really holds, and
 * charges the difference to the connections that can have caused it.
 *
 * <p>The QUIC library keeps about 150 bytes for each unread STREAM frame, even one of a single
 * byte, and its statistics do not tell such input from an upload that waits. To assume the worst
 * would end honest uploads. So the worst is only assumed as far as the process has grown.
 *
 * <p>Confined to the event loop of QUIC.
 */
final class QuicMemory {
    /** Growth that needs no explanation: the JVM's compilers take this much for a moment. */
    private static final long SLACK_BYTES = 48L << 20;

    private final Set<QuicBuffers> connections = new LinkedHashSet<>();
    private final LongSupplier unchargedBytes;
    private final long stepBytes;
    private long receivedBytes;

    /** The most native memory that QUIC's connections could not account for. */
    private long otherBytes;

    /**
     * Starts without connections.
     *
     * @param capacityBytes the budget of QUIC
     * @param unchargedBytes measures the native memory that is not charged to TCP connections
     */
    QuicMemory(long capacityBytes, LongSupplier unchargedBytes) {
        this.unchargedBytes = unchargedBytes;
        this.stepBytes = capacityBytes / 2 / QuicBuffers.MAX_AMPLIFICATION;
        // The first datagram finds out what the process holds without QUIC.
        this.receivedBytes = stepBytes;
    }

    void add(QuicBuffers connection) {
        connections.add(connection);
    }

    void remove(QuicBuffers connection) {
        connections.remove(connection);
    }

    /**
     * Counts a datagram. Measures before the input since the last time can take half the budget.
     */
    void received(int bytes, long nowNanos) {
        receivedBytes += bytes;
        if (receivedBytes > stepBytes) {
            receivedBytes = 0;
            measure(nowNanos);
        }
    }

    private void measure(long nowNanos) {
        long unexplained = unchargedBytes.getAsLong();
        long possible = 0;
        long weights = 1;
        for (QuicBuffers connection : connections) {
            connection.measure(nowNanos);
            unexplained -= connection.estimatedBytes();
            possible += connection.maxInputBytes();
            weights += connection.weight();
        }
        otherBytes = Math.max(otherBytes, unexplained - possible);
        double excess = Math.max(0, unexplained - otherBytes - SLACK_BYTES);
        for (QuicBuffers connection : connections) {
            connection.surcharge((long) (excess * connection.weight() / weights));
        }
    }
}
