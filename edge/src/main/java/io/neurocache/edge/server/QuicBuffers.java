package io.neurocache.edge.server;

import io.netty.handler.codec.quic.Quic;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicConnectionPathStats;
import io.netty.handler.codec.quic.QuicConnectionStats;
import io.neurocache.edge.server.MemoryBudget.Share;

/**
 * Charges the native memory that the QUIC library holds for a connection. The library does not
 * report it, so it is estimated from the statistics of the connection. Confined to the event loop.
 *
 * <ul>
 *   <li>Input: what has arrived and no stream has read, for example because there is a gap before
 *       it. The overhead of packets and acknowledgments is allowed for, but cannot be saved up.
 *   <li>Output: what is not acknowledged, which is at most the congestion window. It counts as
 *       acknowledged if nothing had to be sent again for a while after the last write.
 * </ul>
 *
 * <p>A hostile client can make input cost much more. {@link QuicMemory} adds a surcharge for that.
 */
final class QuicBuffers {
    /** No byte of input takes more memory: a STREAM frame has at least five bytes. */
    static final int MAX_AMPLIFICATION = 48;

    /** The shortest header, with the connection ID, and the authentication tag. */
    private static final int PACKET_OVERHEAD_BYTES = 2 + Quic.MAX_CONN_ID_LEN + 16;

    /** The state of a connection, with TLS and HTTP/3. */
    private static final int CONNECTION_BYTES = 64 << 10;

    /** Netty keeps a closed stream until it has read its end. */
    private static final int ABANDONED_STREAM_BYTES = 1 << 10;

    /** Longer than the probe timeout of any usable path (RFC 9002 §6.2). */
    private static final long ACKNOWLEDGED_NANOS = 3_000_000_000L;

    private final QuicChannel channel;
    private final Share share;
    private long readBytes;
    private long writtenBytes;
    private long balanceSeen;
    private long unreadBytes;
    private long inputBytes;
    private long surchargeBytes;
    private long outputBytes;
    private long lastWriteNanos;
    private long retransmittedAtLastWrite;

    QuicBuffers(QuicChannel channel, Share share) {
        this.channel = channel;
        this.share = share;
        share.charge(CONNECTION_BYTES);
    }

    /** A stream has taken bytes out of the library. */
    void read(int bytes) {
        readBytes += bytes;
    }

    /** A stream has passed bytes to the library. */
    void written(int bytes) {
        writtenBytes += bytes;
    }

    /** A stream was closed before the client had ended it. */
    void streamAbandoned() {
        share.charge(ABANDONED_STREAM_BYTES);
    }

    /** Brings the charge up to date. On the event loop, statistics are available at once. */
    void measure(long nowNanos) {
        QuicConnectionStats stats = channel.isOpen() ? channel.collectStats().getNow() : null;
        if (stats == null) {
            return;
        }
        long balance = stats.recvBytes() - readBytes - readBytes / 8 - stats.sentBytes() / 16;
        inputBytes = Math.max(0, inputBytes + balance - balanceSeen);
        balanceSeen = balance;
        unreadBytes =
                Math.max(0, stats.recvBytes() - PACKET_OVERHEAD_BYTES * stats.recv() - readBytes);
        if (writtenBytes > 0) {
            QuicConnectionPathStats path = channel.collectPathStats(0).getNow();
            outputBytes =
                    Math.min(
                            outputBytes + writtenBytes,
                            path == null ? Long.MAX_VALUE : path.cwnd());
            writtenBytes = 0;
            lastWriteNanos = nowNanos;
            retransmittedAtLastWrite = stats.streamRetransBytes();
        } else if (nowNanos - lastWriteNanos > ACKNOWLEDGED_NANOS
                && stats.streamRetransBytes() == retransmittedAtLastWrite) {
            outputBytes = 0;
        }
        surcharge(surchargeBytes);
    }

    /** Returns the charge without the surcharge, as of the last measurement. */
    long estimatedBytes() {
        return CONNECTION_BYTES + inputBytes + outputBytes;
    }

    /** Returns the most that the library can hold for input, whatever the client has sent. */
    long maxInputBytes() {
        return MAX_AMPLIFICATION * unreadBytes;
    }

    /**
     * Returns the connection's weight in a surcharge. Input that passes for acknowledgments counts
     * too, but little, or long downloads would pay for an attack.
     */
    long weight() {
        return inputBytes + unreadBytes / MAX_AMPLIFICATION;
    }

    /** Replaces the surcharge. */
    void surcharge(long bytes) {
        surchargeBytes = Math.min(bytes, maxInputBytes());
        share.measured(inputBytes + outputBytes + surchargeBytes);
    }
}
