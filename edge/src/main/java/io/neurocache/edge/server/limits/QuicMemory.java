package io.neurocache.edge.server.limits;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * Compares the estimates of {@link QuicBuffers} with the memory that native code really holds, and
 * charges the difference to the connections that can have caused it.
 *
 * <p>The QUIC library keeps about 150 bytes for each unread STREAM frame, even one of a single
 * byte; up to 2.5 KB for each ACK frame of its own that is not acknowledged; and all of a stream
 * after the first byte that is not acknowledged. Its statistics do not distinguish these from an
 * upload that waits or a long download. To assume the worst would end honest transfers. So the
 * worst is only assumed as far as the process has grown.
 *
 * <p>Confined to the event loop of QUIC.
 */
public final class QuicMemory {
    /** Growth that needs no explanation: the JVM's compilers take this much for a moment. */
    private static final long SLACK_BYTES = 48L << 20;

    private final Set<QuicBuffers> connections = new LinkedHashSet<>();
    private final LongSupplier unchargedBytes;
    private final long stepBytes;

    /** The most that can have been allocated since the last measurement. */
    private long growthBytes;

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
        this.stepBytes = capacityBytes / 2;
        // The first datagram finds out what the process holds without QUIC.
        this.growthBytes = stepBytes;
    }

    public void add(QuicBuffers connection) {
        connections.add(connection);
    }

    public void remove(QuicBuffers connection) {
        connections.remove(connection);
    }

    /** Counts output, for the next datagram. */
    void written(int bytes) {
        growthBytes += bytes;
    }

    /** Counts a datagram. Measures before traffic since the last time can take half the budget. */
    public void received(int bytes, long nowNanos) {
        growthBytes += (long) QuicBuffers.MAX_AMPLIFICATION * bytes;
        if (growthBytes > stepBytes) {
            growthBytes = 0;
            measure(nowNanos);
        }
    }

    private void measure(long nowNanos) {
        long unexplained = unchargedBytes.getAsLong();
        long possible = 0;
        for (QuicBuffers connection : connections) {
            connection.measure(nowNanos);
            unexplained -= connection.estimatedBytes();
            possible += connection.maxBytes();
        }
        otherBytes = Math.max(otherBytes, unexplained - possible);
        divide(Math.max(0, unexplained - otherBytes - SLACK_BYTES));
    }

    /**
     * Divides an excess by weight. What a connection cannot hold goes to the others, or a small one
     * with much weight would be a decoy. So those that are full soonest come first.
     */
    private void divide(long excess) {
        List<QuicBuffers> ordered = new ArrayList<>(connections);
        if (excess > 0) {
            ordered.sort(Comparator.comparingDouble(c -> (double) c.maxBytes() / c.weight()));
        }
        long weights = ordered.stream().mapToLong(QuicBuffers::weight).sum();
        long rest = excess;
        for (QuicBuffers connection : ordered) {
            long weight = connection.weight();
            long part = Math.min(connection.maxBytes(), (long) ((double) rest * weight / weights));
            connection.surcharge(part);
            rest -= part;
            weights -= weight;
        }
    }
}
