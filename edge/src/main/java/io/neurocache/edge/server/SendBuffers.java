package io.neurocache.edge.server;

import io.netty.channel.Channel;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.handler.ssl.SslHandler;
import java.util.concurrent.TimeUnit;

/**
 * Sizes the send buffers and the TLS records of an HTTP/2 connection for its speed.
 *
 * <p>An urgent response cannot overtake data that Netty or the kernel has already buffered, and a
 * phone can take a second to receive the 200 KB that the normal buffers hold. Nor can a browser
 * read the end of a style sheet before the rest of its TLS record has arrived. A new or slow
 * connection therefore buffers about two frames, and sends small records. A fast one gets the
 * normal sizes, which cost less CPU time.
 *
 * <p>Instances are confined to the connection's event loop.
 */
final class SendBuffers {
    /** The speed at which the normal buffers drain in about 50 ms. */
    static final long FAST_BYTES_PER_SECOND = 4 << 20;

    /** The shortest time over which the speed is measured. */
    static final long PERIOD_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** A connection that sends this much without filling its small buffers is fast enough. */
    static final int UNBLOCKED_BYTES = 256 << 10;

    /** The {@code TCP_NOTSENT_LOWAT} of a slow connection. */
    private static final long SMALL_KERNEL_BYTES = 16 << 10;

    /** The limits with which Netty takes a full frame only after it has written everything else. */
    private static final WriteBufferWaterMark SMALL_WATER_MARK =
            new WriteBufferWaterMark(1, 8 << 10);

    private static final int SMALL_RECORD_BYTES = 4 << 10;
    private static final int MAX_RECORD_BYTES = 16 << 10;

    private final Channel channel;
    private final WriteBufferWaterMark normalWaterMark;
    private boolean areSmall;
    private long periodStartNanos;
    private long periodBytes;
    private long unblockedBytes;

    /** Makes the buffers of a new connection small. */
    SendBuffers(Channel channel, long nowNanos) {
        this.channel = channel;
        this.normalWaterMark = channel.config().getWriteBufferWaterMark();
        this.periodStartNanos = nowNanos;
        setSmall(true);
    }

    /** Records that the kernel has accepted response data. */
    void sent(int bytes) {
        periodBytes += bytes;
        unblockedBytes += bytes;
        if (unblockedBytes >= UNBLOCKED_BYTES) {
            setSmall(false);
        }
    }

    /**
     * Records that a flush has left the channel unwritable. Only then may the buffers shrink,
     * because a writable channel that exceeds its new limit would take no data, and would never
     * report that it has drained.
     */
    void blocked(long nowNanos) {
        unblockedBytes = 0;
        long nanos = nowNanos - periodStartNanos;
        if (nanos >= PERIOD_NANOS) {
            setSmall(periodBytes * 1e9 / nanos < FAST_BYTES_PER_SECOND);
            periodStartNanos = nowNanos;
            periodBytes = 0;
        }
    }

    private void setSmall(boolean small) {
        if (small == areSmall || !channel.isOpen()) {
            return;
        }
        areSmall = small;
        channel.config().setWriteBufferWaterMark(small ? SMALL_WATER_MARK : normalWaterMark);
        // Transports other than epoll ignore this option.
        channel.config()
                .setOption(
                        EpollChannelOption.TCP_NOTSENT_LOWAT,
                        small ? SMALL_KERNEL_BYTES : TcpGuard.UNSENT_BYTES);
        SslHandler tls = channel.pipeline().get(SslHandler.class);
        if (tls != null) {
            tls.setWrapDataSize(small ? SMALL_RECORD_BYTES : MAX_RECORD_BYTES);
        }
    }
}
