package io.neurocache.cluster.sim;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.UnaryOperator;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * One direction of a TCP connection. Bytes arrive once and in order. While the network is cut, they
 * wait in the sender's kernel, which retransmits after 0.2 s and then at twice the interval each
 * time, so they can arrive long after the network has healed. Single-threaded.
 */
final class Wire {
    /** The number of bytes that the receiver may leave unread before the sender has to wait. */
    static final int WINDOW_BYTES = 1 << 20;

    private static final long FIRST_TIMEOUT_NANOS = 200 * World.MILLI;
    private static final long MAX_TIMEOUT_NANOS = 120 * World.SECOND;

    /** An end of a connection. */
    interface End {
        /** Receives bytes; returns false if this end is closed. */
        boolean received(byte[] bytes);

        /** Called when the other end has finished sending. */
        void finished();

        /** Called when the other end resets the connection. */
        void reset();

        /** Called when a full window has space again. */
        void drained();
    }

    /** Bytes on their way; null for the end of the stream. */
    // Segments are never compared, so the array component is harmless.
    @SuppressWarnings("ArrayRecordComponent")
    private record Segment(long atNanos, byte @Nullable [] bytes) {}

    private final Network network;
    private final int from;
    private final int to;
    private final End sender;
    private final End receiver;
    private final Deque<Segment> segments = new ArrayDeque<>();
    private final World.Alarm arrival;
    private final UnaryOperator<byte[]> filter;
    private long timeoutNanos;
    private long lastNanos;
    private int unread;

    Wire(Network network, int from, int to, End sender, End receiver) {
        this.network = network;
        this.from = from;
        this.to = to;
        this.sender = sender;
        this.receiver = receiver;
        this.filter = network.newFilter(from, to);
        this.arrival = network.world().new Alarm(this::arrive);
    }

    int room() {
        return WINDOW_BYTES - unread;
    }

    void send(byte[] bytes) {
        byte[] passed = filter.apply(bytes);
        if (passed.length > 0) {
            unread += passed.length;
            add(passed);
        }
    }

    /** Ends the stream after all bytes. */
    void finish() {
        add(null);
    }

    /** Ends the stream because the sender's process is gone. */
    void abort() {
        segments.clear();
        network.world()
                .after(
                        network.delayNanos(from, to),
                        () -> {
                            if (network.reaches(from, to)) {
                                receiver.reset();
                            }
                        });
    }

    /** Records that the receiver has read bytes. */
    void consumed(int count) {
        boolean wasFull = room() <= 0;
        unread -= count;
        if (wasFull) {
            sender.drained();
        }
    }

    private void add(byte @Nullable [] bytes) {
        World world = network.world();
        lastNanos = Math.max(lastNanos, world.nowNanos() + network.delayNanos(from, to));
        segments.add(new Segment(lastNanos, bytes));
        if (timeoutNanos == 0) {
            arrival.ring(lastNanos);
        }
    }

    private void arrive() {
        World world = network.world();
        if (!network.reaches(from, to)) {
            timeoutNanos = Math.clamp(2 * timeoutNanos, FIRST_TIMEOUT_NANOS, MAX_TIMEOUT_NANOS);
            arrival.ring(world.nowNanos() + timeoutNanos);
            return;
        }
        timeoutNanos = 0;
        while (!segments.isEmpty() && segments.getFirst().atNanos() <= world.nowNanos()) {
            byte[] bytes = segments.removeFirst().bytes();
            if (bytes == null) {
                receiver.finished();
            } else if (receiver.received(bytes)) {
                CRC32C crc = new CRC32C();
                crc.update(bytes);
                world.note(crc.getValue() << 16 | (long) from << 8 | to);
            } else {
                segments.clear();
                world.after(network.delayNanos(to, from), this::refuse);
            }
        }
        if (!segments.isEmpty()) {
            arrival.ring(segments.getFirst().atNanos());
        }
    }

    private void refuse() {
        if (network.reaches(to, from)) {
            sender.reset();
        }
    }
}
