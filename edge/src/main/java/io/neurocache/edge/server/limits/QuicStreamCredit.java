package io.neurocache.edge.server.limits;

import io.netty.handler.codec.quic.QuicChannel;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Works around a Netty bug by restoring a QUIC client's stream credit after the client cancels a
 * stream. This class is confined to the connection's event loop.
 *
 * <p>After STOP_SENDING, the native quiche library frees a stream only when the stream's capacity
 * is queried. Netty 4.2.22 stops querying once it has written the end of the response, and offers
 * no public method for the query. A client that cancels at that point would permanently lose one of
 * its concurrent streams, and would eventually be unable to send any requests.
 */
public final class QuicStreamCredit {
    /**
     * The error code QUICHE_ERR_INVALID_STREAM_STATE, which a capacity query returns for a stream
     * that has been freed.
     */
    private static final long FREED = -7;

    private static final int CLOSED_PER_CHECK = 32;

    private final Internals internals;
    private final QuicChannel channel;

    /**
     * The IDs of closed streams that quiche may not have freed yet. The list is bounded by the
     * limit on concurrent streams plus the number of streams closed since the last check.
     */
    private final List<Long> closedStreams = new ArrayList<>();

    private long closedCount;

    /**
     * Provides reflective access to the non-public methods of Netty's QUIC channel that the
     * workaround needs. This class is thread-safe.
     */
    public static final class Internals {
        private final Method capacity = find("streamCapacity", long.class);
        private final Method send = find("connectionSendAndFlush");

        /**
         * Looks up the methods. The server does this before it binds the UDP port, so that an
         * incompatible Netty version causes a failure at startup rather than on individual
         * connections.
         *
         * @throws LinkageError if this version of Netty is missing one of the methods
         */
        public Internals() {}

        private static Method find(String name, Class<?>... parameters) {
            try {
                Method method =
                        Class.forName("io.netty.handler.codec.quic.QuicheQuicChannel")
                                .getDeclaredMethod(name, parameters);
                method.setAccessible(true);
                return method;
            } catch (ReflectiveOperationException e) {
                throw new LinkageError(
                        "incompatible Netty version: cannot find the method " + name, e);
            }
        }
    }

    /** Creates a tracker for the streams of one connection. */
    public QuicStreamCredit(Internals internals, QuicChannel channel) {
        this.internals = internals;
        this.channel = channel;
    }

    /** Records that Netty has closed a stream. */
    public void closed(long streamId) {
        closedStreams.add(streamId);
        if (++closedCount % CLOSED_PER_CHECK == 0) {
            channel.eventLoop().execute(this::check);
        }
    }

    /**
     * Frees canceled streams and sends the updated stream limit to the client. This method must be
     * called periodically. As a side effect, it retransmits lost data, which Netty fails to do if
     * its loss timer expires during a send.
     */
    public void check() {
        if (channel.isActive()) {
            closedStreams.removeIf(
                    id -> Long.valueOf(FREED).equals(invoke(internals.capacity, id)));
            invoke(internals.send);
        }
    }

    private @Nullable Object invoke(Method method, Object... arguments) {
        try {
            return method.invoke(channel, arguments);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(method.getName() + " failed", e);
        }
    }
}
