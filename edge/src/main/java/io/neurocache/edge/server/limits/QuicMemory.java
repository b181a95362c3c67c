package io.neurocache.edge.server.limits;

import io.neurocache.base.Budget;
import io.neurocache.edge.server.limits.MemoryBudget.Share;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * The budget for the native memory of QUIC. Compares the estimates of {@link QuicBuffers} with the
 * memory that native code really holds, and charges the difference to the connections that can have
 * caused it.
 *
 * <p>The QUIC library keeps about 150 bytes for each unread STREAM frame, even one of a single
 * byte; up to 2.5 KB for each ACK frame of its own that is not acknowledged; and all of a stream
 * after the first byte that is not acknowledged. Its statistics do not distinguish these from an
 * upload that waits or a long download. To assume the worst would end honest transfers. So the
 * worst is only assumed as far as the process has grown.
 *
 * <p>All event loops share it: one connection may need more than a loop's part, and the native heap
 * cannot be measured by loop. Its lock is taken for a new connection and when one is measured.
 */
public final class QuicMemory {
    /** Growth that needs no explanation: the JVM's compilers take this much for a moment. */
    private static final long SLACK_BYTES = 48L << 20;

    private final Budget budget;
    private final Set<Charge> charges = new LinkedHashSet<>();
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
     * @param unchargedBytes measures the native memory that is not charged elsewhere
     */
    QuicMemory(long capacityBytes, LongSupplier unchargedBytes) {
        this.budget = new Budget(capacityBytes);
        this.unchargedBytes = unchargedBytes;
        this.stepBytes = capacityBytes / 2;
        // The first datagram finds out what the process holds without QUIC.
        this.growthBytes = stepBytes;
    }

    synchronized long usedBytes() {
        return budget.used();
    }

    synchronized boolean isPlentiful() {
        return budget.available() > budget.used();
    }

    /** Measures before traffic since the last time can take half the budget. */
    private synchronized void grown(long bytes) {
        growthBytes += bytes;
        if (growthBytes <= stepBytes) {
            return;
        }
        growthBytes = 0;
        long unexplained = unchargedBytes.getAsLong();
        long possible = 0;
        for (Charge charge : charges) {
            unexplained -= charge.estimatedBytes;
            possible += charge.maxBytes;
        }
        otherBytes = Math.max(otherBytes, unexplained - possible);
        divide(Math.max(0, unexplained - otherBytes - SLACK_BYTES));
    }

    /**
     * Divides an excess by weight. What a connection cannot hold goes to the others, or a small one
     * with much weight would be a decoy. So those that are full soonest come first.
     */
    private void divide(long excess) {
        List<Charge> ordered = new ArrayList<>(charges);
        if (excess > 0) {
            ordered.sort(Comparator.comparingDouble(c -> (double) c.maxBytes / c.weight));
        }
        long weights = ordered.stream().mapToLong(charge -> charge.weight).sum();
        long rest = excess;
        for (Charge charge : ordered) {
            charge.surchargeBytes =
                    Math.min(charge.maxBytes, (long) ((double) rest * charge.weight / weights));
            charge.apply();
            rest -= charge.surchargeBytes;
            weights -= charge.weight;
        }
    }

    /** The connections of one event loop. Confined to it. */
    public final class Part {
        private final Set<QuicBuffers> connections = new LinkedHashSet<>();
        private final long maxUnreportedBytes;
        private long unreportedBytes;

        Part(int loops) {
            maxUnreportedBytes = stepBytes / loops;
            unreportedBytes = maxUnreportedBytes;
        }

        Charge add(QuicBuffers connection, Share share) {
            connections.add(connection);
            return new Charge(share);
        }

        void remove(QuicBuffers connection) {
            connections.remove(connection);
        }

        /** Counts output, for the next datagram. */
        void written(int bytes) {
            unreportedBytes += bytes;
        }

        /** Counts a datagram. */
        public void received(int bytes, long nowNanos) {
            unreportedBytes += (long) QuicBuffers.MAX_AMPLIFICATION * bytes;
            if (unreportedBytes > maxUnreportedBytes) {
                connections.forEach(connection -> connection.measure(nowNanos));
                grown(unreportedBytes);
                unreportedBytes = 0;
            }
        }
    }

    /** What one connection is charged. The lock guards its fields. */
    final class Charge {
        private final Share share;
        private Object client;
        private Budget.Account account;
        private long estimatedBytes;
        private long maxBytes;
        private long weight = 1;
        private long surchargeBytes;

        private Charge(Share share) {
            this.share = share;
            this.client = share.client();
            synchronized (QuicMemory.this) {
                account = budget.open(client, share::revoke);
                charges.add(this);
            }
        }

        /**
         * Reports a measurement, on the event loop of the connection.
         *
         * @param most what the library can hold, whatever the client has done
         * @param newWeight its positive weight in a surcharge: unread input, and packets that it
         *     was sent without progress
         */
        void update(long estimate, long most, long newWeight) {
            synchronized (QuicMemory.this) {
                if (!client.equals(share.client())) {
                    client = share.client();
                    account.close();
                    account = budget.open(client, share::revoke);
                }
                estimatedBytes = estimate;
                maxBytes = most;
                weight = newWeight;
                apply();
            }
        }

        private void apply() {
            if (!account.resize(estimatedBytes + surchargeBytes)) {
                account.close();
                share.revoke();
            }
        }

        void close() {
            synchronized (QuicMemory.this) {
                charges.remove(this);
                account.close();
            }
        }
    }
}
