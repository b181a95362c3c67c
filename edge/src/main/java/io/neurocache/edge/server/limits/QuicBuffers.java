package io.neurocache.edge.server.limits;

import io.netty.channel.Channel;
import io.netty.handler.codec.quic.Quic;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicConnectionPathStats;
import io.netty.handler.codec.quic.QuicConnectionStats;
import io.neurocache.edge.server.limits.MemoryBudget.Share;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Charges the native memory that the QUIC library holds for a connection. The library does not
 * report it, so it is estimated from the statistics of the connection. Confined to the event loop.
 *
 * <ul>
 *   <li>Input: what has arrived and no stream has read, for example because there is a gap before
 *       it. The overhead of packets and acknowledgments is allowed for, but cannot be saved up.
 *   <li>Output: what is not acknowledged, which is at most the congestion window. It counts as
 *       acknowledged if nothing had to be sent again for a while after the last write.
 *   <li>Output that is not sent. The library takes any amount while its window has room that it
 *       cannot use, as for a new address of the client. So the streams are paused here.
 * </ul>
 *
 * <p>A hostile client can make these cost much more. {@link QuicMemory} adds a surcharge for that.
 */
public final class QuicBuffers {
    /** No byte of input takes more memory: a STREAM frame has at least five bytes. */
    static final int MAX_AMPLIFICATION = 48;

    /** The shortest header, with the connection ID, and the authentication tag. */
    private static final int PACKET_OVERHEAD_BYTES = 2 + Quic.MAX_CONN_ID_LEN + 16;

    /** The packets of a small request and of its acknowledgments, without their payload. */
    private static final int OVERHEAD_BYTES_PER_WRITE = 256;

    /** The most that the library keeps about a packet that it has sent, with its ACK ranges. */
    private static final int SENT_PACKET_BYTES = 3 << 10;

    /** Useful traffic needs at most one packet for each write and for this many bytes. */
    private static final int USEFUL_BYTES_PER_PACKET = 512;

    /** A loss counts as this many packets, which useful traffic outweighs up to about 9 % loss. */
    private static final int PACKETS_PER_LOSS = 16;

    /** The state of a connection, with TLS and HTTP/3. */
    private static final int CONNECTION_BYTES = 64 << 10;

    /** Netty keeps a closed stream until it has read its end. */
    private static final int ABANDONED_STREAM_BYTES = 1 << 10;

    /** Output is measured in such steps. One step beyond the congestion window pauses it. */
    private static final int OUTPUT_STEP_BYTES = 256 << 10;

    /** Pauses double up to this. What still waits then may have been canceled by the client. */
    private static final long MAX_PAUSE_MILLIS = 1_024;

    /** Longer than the probe timeout of any usable path (RFC 9002 §6.2). */
    private static final long ACKNOWLEDGED_NANOS = 3_000_000_000L;

    private final QuicChannel channel;
    private final Share share;
    private final QuicMemory.Part memory;
    private final QuicMemory.Charge charge;
    private final Set<Channel> pausedStreams = new LinkedHashSet<>();
    private boolean isPaused;
    private long readBytes;
    private long writes;
    private long writtenBytes;
    private long writtenSeen;
    private long balanceSeen;

    private long sentSeen;
    private long unsentBytes;
    private long canceledBytes;
    private long windowBytes;
    private long wasteSeen;
    private long wastedPackets;

    private long inputBytes;

    private long outputBytes;
    private long lastWriteNanos;
    private long retransmittedAtLastWrite;

    public QuicBuffers(QuicChannel channel, Share share, QuicMemory.Part memory) {
        this.channel = channel;
        this.share = share;
        this.memory = memory;
        this.charge = memory.add(this, share);
        charge.update(CONNECTION_BYTES, 0, 1);
    }

    public void close() {
        memory.remove(this);
        charge.close();
    }

    /** A stream has taken bytes out of the library. */
    public void read(int bytes) {
        readBytes += bytes;
    }

    /** The library has taken bytes from a stream. */
    public void written(int bytes) {
        memory.written(bytes);
        writes++;
        writtenBytes += bytes;
        if (writtenBytes - writtenSeen > OUTPUT_STEP_BYTES) {
            measure(System.nanoTime());
        }
    }

    /**
     * The client has canceled a stream, so the library has dropped up to this many unsent bytes.
     */
    public void canceled(long streamBytes) {
        measure(System.nanoTime());
        unsentBytes = Math.max(0, unsentBytes - streamBytes);
        measure(System.nanoTime());
    }

    /**
     * Returns whether a stream may write. If not, it gets an event when its writability changes.
     */
    public boolean mayWrite(Channel stream) {
        if (isPaused) {
            pausedStreams.add(stream);
        }
        return !isPaused && share.isOpen();
    }

    private boolean isBacklogged() {
        return unsentBytes - canceledBytes > windowBytes + OUTPUT_STEP_BYTES;
    }

    private void pause(long millis) {
        isPaused = true;
        var _ =
                channel.eventLoop()
                        .schedule(() -> checkPause(millis), millis, TimeUnit.MILLISECONDS);
    }

    private void checkPause(long pausedMillis) {
        measure(System.nanoTime());
        if (isBacklogged()) {
            if (pausedMillis < MAX_PAUSE_MILLIS) {
                pause(2 * pausedMillis);
                return;
            }
            canceledBytes = unsentBytes;
        }
        isPaused = false;
        List<Channel> streams = List.copyOf(pausedStreams);
        pausedStreams.clear();
        streams.forEach(stream -> stream.pipeline().fireChannelWritabilityChanged());
    }

    /** A stream was closed before the client had ended it. */
    public void streamAbandoned() {
        share.charge(ABANDONED_STREAM_BYTES);
    }

    /** Brings the charge up to date. On the event loop, statistics are available at once. */
    public void measure(long nowNanos) {
        QuicConnectionStats stats = channel.isOpen() ? channel.collectStats().getNow() : null;
        if (stats == null) {
            return;
        }
        long overhead = readBytes / 8 + stats.sentBytes() / 16 + OVERHEAD_BYTES_PER_WRITE * writes;
        long balance = stats.recvBytes() - readBytes - overhead;
        inputBytes = Math.max(0, inputBytes + balance - balanceSeen);
        balanceSeen = balance;
        long unreadBytes =
                Math.max(0, stats.recvBytes() - PACKET_OVERHEAD_BYTES * stats.recv() - readBytes);
        long moreUnsent = writtenBytes - writtenSeen - (stats.sentBytes() - sentSeen);
        unsentBytes = Math.max(0, unsentBytes + moreUnsent);
        canceledBytes = Math.min(canceledBytes, unsentBytes);
        sentSeen = stats.sentBytes();
        long useful = writes + (writtenBytes + stats.recvBytes()) / USEFUL_BYTES_PER_PACKET;
        // What was in flight to an earlier address may never be acknowledged, nor counted as lost.
        boolean hasMoved = stats.pathsCount() > 1;
        long waste = stats.sent() + PACKETS_PER_LOSS * stats.lost() - (hasMoved ? 0 : useful);
        wastedPackets = Math.max(0, wastedPackets + waste - wasteSeen);
        wasteSeen = waste;
        long maxBytes =
                MAX_AMPLIFICATION * unreadBytes + SENT_PACKET_BYTES * stats.sent() + writtenBytes;
        if (writtenBytes > writtenSeen) {
            QuicConnectionPathStats path = channel.collectPathStats(0).getNow();
            windowBytes = path == null ? Integer.MAX_VALUE : path.cwnd();
            outputBytes = Math.min(outputBytes + writtenBytes - writtenSeen, windowBytes);
            if (!isPaused && isBacklogged()) {
                pause(1);
            }
            writtenSeen = writtenBytes;
            lastWriteNanos = nowNanos;
            retransmittedAtLastWrite = stats.streamRetransBytes();
        } else if (nowNanos - lastWriteNanos > ACKNOWLEDGED_NANOS
                && stats.streamRetransBytes() == retransmittedAtLastWrite) {
            outputBytes = 0;
        }
        // Input that passes for acknowledgments weighs little, or long downloads would suffer from
        // an attack.
        long weight =
                1
                        + inputBytes
                        + unreadBytes / MAX_AMPLIFICATION
                        + SENT_PACKET_BYTES * wastedPackets;
        charge.update(
                CONNECTION_BYTES + inputBytes + Math.max(outputBytes, unsentBytes),
                maxBytes,
                weight);
    }
}
