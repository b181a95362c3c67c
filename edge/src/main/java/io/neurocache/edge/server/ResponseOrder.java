package io.neurocache.edge.server;

import io.neurocache.edge.http.Fields;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Decides the {@link StreamPriority} of each response on one HTTP/2 or HTTP/3 connection. {@link
 * Http2Scheduler} and the QUIC library then send the most urgent data that is ready, so a response
 * that waits for its origin delays no other.
 *
 * <p>A response gets the priority that its client has requested, with three exceptions:
 *
 * <ul>
 *   <li>Responses to peers and trusted proxies take turns, because they belong to different
 *       visitors.
 *   <li>Images of the same urgency are sent one after the other, although browsers mark them as
 *       incremental. Taking turns would complete the first image about as late as the last one, and
 *       most image formats show little until they are complete.
 *   <li>Responses that have sent {@link #LARGE_BYTES} leave half of the connection to the others,
 *       so that a video or a download cannot hold up the next page.
 * </ul>
 *
 * <p>The QUIC library knows only strict priorities. To share the connection, the large responses
 * therefore alternate between their own priority and {@link StreamPriority#LAST}.
 *
 * <p>Instances are confined to the connection's event loop.
 */
final class ResponseOrder {
    /** The number of bytes after which a response counts as large. */
    static final int LARGE_BYTES = 1 << 20;

    /** The number of bytes that the large responses, or the others, may send in one turn. */
    static final int TURN_BYTES = 64 << 10;

    /** The bytes that count as progress, so that a trickle cannot keep stalled streams open. */
    private static final int MIN_PROGRESS_BYTES = 32 << 10;

    /** The large responses. The limit on concurrent streams bounds their number. */
    private final List<Place> large = new ArrayList<>();

    /** How far the large responses are ahead of the others, from 0 to {@link #TURN_BYTES}. */
    private int leadBytes = TURN_BYTES;

    private boolean areLargeLast = true;

    /** When the responses that can make others wait have last made progress. */
    private long progressNanos = System.nanoTime();

    /** The bytes that those responses have sent since then. */
    private int progressBytes;

    /**
     * Returns the place of a new stream, which the caller must close.
     *
     * @param scheduler receives the stream's priority whenever it may have changed
     */
    Place open(Consumer<StreamPriority> scheduler) {
        return new Place(scheduler);
    }

    private void addLead(int bytes) {
        leadBytes = Math.clamp((long) leadBytes + bytes, 0, TURN_BYTES);
        if (leadBytes == (areLargeLast ? 0 : TURN_BYTES)) {
            areLargeLast = !areLargeLast;
            large.forEach(Place::schedule);
        }
    }

    /** The place of one response in the order. */
    final class Place {
        private final Consumer<StreamPriority> scheduler;

        /** The priority that the client has requested, or null if it has not requested any. */
        private @Nullable StreamPriority requested;

        /** Whether the response has started, is not closed, and belongs to the client itself. */
        private boolean isOrdered;

        private boolean isImage;
        private boolean isLarge;
        private long sentBytes;

        private Place(Consumer<StreamPriority> scheduler) {
            this.scheduler = scheduler;
        }

        /**
         * Applies the priority of a request that a client has sent for itself. Without this call,
         * the response takes turns with the others, whatever the client requests later.
         */
        void start(Fields request) {
            // Browsers omit Priority if it would only state the defaults. Other clients, such as
            // those of gRPC, omit it because they expect all responses to make progress.
            String destination = request.first("Sec-Fetch-Dest");
            if (requested == null
                    && (destination != null || request.contains(StreamPriority.HEADER))) {
                requested = StreamPriority.parse(request);
            }
            isImage = "image".equals(destination);
            isOrdered = true;
            schedule();
        }

        /** Replaces the requested priority, even that of headers that have not been read yet. */
        void update(StreamPriority priority) {
            requested = priority;
            schedule();
        }

        /** Changes the urgency to the one that an RFC 7540 weight stands for. */
        void updateWeight(int weight) {
            if (requested != null) {
                update(requested.withWeight(weight));
            }
        }

        /** Records that the transport has accepted a part of the response. */
        void sent(int bytes, long nowNanos) {
            if (!isOrdered) {
                return;
            }
            progressBytes += requested == null ? 0 : bytes;
            if (progressBytes >= MIN_PROGRESS_BYTES) {
                progressBytes = 0;
                progressNanos = nowNanos;
            }
            addLead(isLarge ? bytes : -bytes);
            sentBytes += bytes;
            if (!isLarge && sentBytes >= LARGE_BYTES) {
                isLarge = true;
                large.add(this);
                schedule();
            }
        }

        /**
         * Returns whether the response may be waiting only because it is not its turn, which is so
         * if the client has made progress on prioritized responses since the given time.
         */
        boolean mayBeWaitingForOthers(long sinceNanos) {
            return progressNanos - sinceNanos > 0;
        }

        void close() {
            if (isOrdered && isLarge) {
                large.remove(this);
            }
            isOrdered = false;
        }

        private void schedule() {
            if (!isOrdered) {
                return;
            }
            StreamPriority own = requested == null ? StreamPriority.NONE : requested;
            if (isLarge) {
                scheduler.accept(areLargeLast ? StreamPriority.LAST : own.inOrder());
            } else {
                scheduler.accept(isImage ? own.inOrder() : own);
            }
        }
    }
}
