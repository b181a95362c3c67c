package io.neurocache.edge.server;

import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.handler.codec.http2.StreamByteDistributor;
import java.util.PriorityQueue;
import java.util.Queue;

/**
 * Chooses the stream that sends the next DATA frame on an HTTP/2 connection, by its {@link
 * StreamPriority}. Only streams that have data and room in their flow-control window are
 * considered. Netty's own schedulers either ignore priorities or follow the dependency tree of RFC
 * 7540, which RFC 9113 §5.3 deprecates.
 *
 * <p>Instances are confined to the connection's event loop.
 */
final class Http2Scheduler implements StreamByteDistributor {
    /** The largest frame that every client accepts, which is also the length of a turn. */
    private static final int FRAME_BYTES = Http2CodecUtil.DEFAULT_MAX_FRAME_SIZE;

    /** The position of the urgency in a rank, above every stream ID and every turn. */
    private static final int URGENCY_SHIFT = 56;

    private final Http2Connection.PropertyKey key;
    private final Queue<Entry> ready = new PriorityQueue<>();

    /** The number of the next turn. It starts above every stream ID. */
    private long nextTurn = 1L << Integer.SIZE;

    Http2Scheduler(Http2Connection connection) {
        key = connection.newKey();
    }

    /** Changes the priority of a stream, which is {@link StreamPriority#NONE} at first. */
    void prioritize(Http2Stream stream, StreamPriority priority) {
        Entry entry = entryOf(stream);
        if (!priority.equals(entry.priority)) {
            entry.priority = priority;
            if (entry.isReady) {
                dequeue(entry);
                enqueue(entry);
            }
        }
    }

    @Override
    public void updateStreamableBytes(StreamState state) {
        Entry entry = entryOf(state.stream());
        int bytes = Http2CodecUtil.streamableBytes(state);
        // Trailers and the empty frame that ends a stream need no room in the window.
        boolean canSend = state.hasFrame() && (bytes > 0 || state.pendingBytes() == 0);
        if (entry.isReady && (!canSend || (bytes == 0) != (entry.bytes == 0))) {
            dequeue(entry);
        }
        entry.bytes = bytes;
        if (canSend && !entry.isReady) {
            enqueue(entry);
        }
    }

    @Override
    public void updateDependencyTree(int child, int parent, short weight, boolean exclusive) {
        // The order does not depend on the tree.
    }

    /**
     * Writes one frame, and returns whether a stream has more to send. Netty calls this method
     * again for as long as the channel is writable and the connection's window has room.
     */
    @Override
    public boolean distribute(int maxBytes, Writer writer) {
        while (!ready.isEmpty() && ready.element().bytes == 0) {
            writeNext(0, writer);
        }
        if (!ready.isEmpty() && maxBytes > 0) {
            writeNext(Math.min(maxBytes, FRAME_BYTES), writer);
        }
        return !ready.isEmpty();
    }

    private void writeNext(int maxBytes, Writer writer) {
        Entry entry = ready.remove();
        entry.isReady = false;
        // Netty reports what is left after the write, which puts the stream back into the queue.
        writer.write(entry.stream, Math.min(entry.bytes, maxBytes));
    }

    private void enqueue(Entry entry) {
        StreamPriority priority = entry.priority;
        long position = priority.isIncremental() ? nextTurn++ : entry.stream.id();
        entry.rank = entry.bytes == 0 ? 0 : (long) priority.urgency() << URGENCY_SHIFT | position;
        entry.isReady = true;
        ready.add(entry);
    }

    private void dequeue(Entry entry) {
        entry.isReady = false;
        ready.remove(entry);
    }

    private Entry entryOf(Http2Stream stream) {
        Entry entry = stream.getProperty(key);
        if (entry == null) {
            entry = new Entry(stream);
            stream.setProperty(key, entry);
        }
        return entry;
    }

    /** The state of one stream. The entry with the lowest rank sends next. */
    private static final class Entry implements Comparable<Entry> {
        final Http2Stream stream;
        StreamPriority priority = StreamPriority.NONE;

        /** The number of bytes that the stream could send now. */
        int bytes;

        long rank;
        boolean isReady;

        Entry(Http2Stream stream) {
            this.stream = stream;
        }

        @Override
        public int compareTo(Entry other) {
            return Long.compare(rank, other.rank);
        }
    }
}
