package io.neurocache.raft.transport;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.util.concurrent.Future;
import io.neurocache.base.Check;
import io.neurocache.raft.wire.ByteSink;
import io.neurocache.raft.wire.ErrorCode;
import io.neurocache.raft.wire.Frames;
import io.neurocache.raft.wire.PeerFrame;
import io.neurocache.raft.wire.PeerWriter;
import io.neurocache.raft.wire.WireException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A connection that splits its input into frames, and buffers its output until {@link #flush}.
 *
 * <p>Input is split in a buffer that all connections of the event loop share, so an idle connection
 * needs no buffer. Only incomplete frames are kept. Their memory grows with the bytes that arrive,
 * not with the length that the frame claims.
 *
 * <p>The {@link ConnectionMemory} of a client is charged before it is allocated.
 *
 * <p>A subclass handles the frames and the other events. Event loop only.
 */
public abstract class FrameConnection extends ChannelInboundHandlerAdapter {
    private static final Logger log = LoggerFactory.getLogger(FrameConnection.class);
    private static final byte[] EMPTY = {};
    private static final int INITIAL_OUT_BYTES = 1024;
    private static final int MAX_OUT_GROWTH_BYTES = 1 << 20;
    private static final int CLOSE_SECONDS = 5;

    private final Channel channel;
    private final LoopBuffers buffers;
    private final ConnectionMemory memory;
    private @Nullable ByteBuf out;
    private byte[] partial = EMPTY;
    private int partialLength;
    private int maxFrameBytes = Frames.MAX_BYTES;
    private boolean isPaused;
    private boolean isInputClosed;
    private boolean isClosed;

    protected FrameConnection(Channel channel, LoopBuffers buffers) {
        this.channel = channel;
        this.buffers = buffers;
        this.memory = new ConnectionMemory(buffers);
    }

    /** The connection is open, and its TLS handshake has succeeded. */
    protected abstract void opened();

    /** Handles the payload of a frame. The bytes are valid only during the call. */
    protected abstract void frame(byte[] bytes, int offset, int length);

    /** Invalid input; {@link WireException#isFramingLost} says whether more frames can follow. */
    protected abstract void malformed(WireException malformed);

    /** An internal error occurred that is not caused by the network. */
    protected abstract void internalError(Throwable cause);

    /** The socket accepts output again. */
    protected void writable() {}

    /** The peer has closed its output but may still wait for replies. */
    protected void inputClosed() {}

    /** The connection is closed, perhaps without having been open. */
    protected void closed() {}

    /** Sets the maximum frame size, which is small until the peer is authenticated. */
    void limitFrames(int bytes) {
        maxFrameBytes = bytes;
    }

    /** Returns whether the peer has connected without TLS to a port that has certificates. */
    public boolean isAnonymous() {
        return PortPipelines.isAnonymous(channel);
    }

    /** Returns whether the peer may be a server by its certificate. */
    protected boolean mayBeServer() {
        return PortPipelines.mayBeServer(channel);
    }

    /** Starts to charge the connection to the address of its client. */
    protected void startCharging() {
        memory.open(channel, this::revoke);
    }

    public ConnectionMemory memory() {
        return memory;
    }

    /** Frees the memory at once, without waiting for the end of TLS. */
    private void revoke() {
        log.debug("{} closed: its address holds most of the memory for clients", this);
        isInputClosed = true;
        isClosed = true;
        setPartial(EMPTY, 0);
        dropOutput();
        if (channel.isOpen()) {
            var _ = channel.pipeline().firstContext().close();
        }
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        opened();
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ByteBuf in = (ByteBuf) message;
        try {
            if (isInputClosed) {
                return;
            }
            int length = in.readableBytes();
            if (partialLength <= length) {
                // Never copies more than the bytes that have just arrived.
                int all = partialLength + length;
                byte[] bytes = buffers.ofLength(all);
                System.arraycopy(partial, 0, bytes, 0, partialLength);
                in.readBytes(bytes, partialLength, length);
                int end = deliver(bytes, all);
                keepPartial(bytes, end, all);
            } else if (growPartial(partialLength + length)) {
                in.readBytes(partial, partialLength, length);
                partialLength += length;
                deliverPartial();
            }
        } finally {
            in.release();
        }
    }

    private void deliverPartial() {
        int end = deliver(partial, partialLength);
        if (end > 0 || isInputClosed) {
            keepPartial(partial, end, partialLength);
        } else if (!memory.setPartial(partial.length)) {
            rejectPartial();
        }
    }

    /** Delivers all complete frames; returns the position after the last one delivered. */
    private int deliver(byte[] bytes, int end) {
        // The requests are charged instead. Otherwise the largest frame would need twice its size.
        memory.setPartial(0);
        int at = 0;
        while (!isInputClosed && !isPaused) {
            int length;
            try {
                length = Frames.payloadLength(bytes, at, end - at, maxFrameBytes);
            } catch (WireException e) {
                at += Frames.LENGTH_BYTES;
                isInputClosed = e.isFramingLost();
                malformed(e);
                continue;
            }
            if (length == Frames.INCOMPLETE || end - at - Frames.LENGTH_BYTES < length) {
                return at;
            }
            if (log.isTraceEnabled()) {
                log.trace("{} received {} bytes", this, length);
            }
            at += Frames.LENGTH_BYTES + length;
            frame(bytes, at - length, length);
        }
        return isInputClosed ? end : at;
    }

    /** Keeps the bytes that were not delivered, in an array of the exact size. */
    private void keepPartial(byte[] bytes, int from, int to) {
        int length = isClosed ? 0 : to - from;
        if (!memory.setPartial(length) && !isClosed) {
            rejectPartial();
            return;
        }
        setPartial(length == 0 ? EMPTY : Arrays.copyOfRange(bytes, from, to), length);
    }

    private boolean growPartial(int length) {
        if (partial.length >= length) {
            return true;
        }
        // Not much beyond the end of the first frame, which the array is for.
        long claimed = partialLength < Frames.LENGTH_BYTES ? 0 : ByteBuffer.wrap(partial).getInt();
        int grown = Math.clamp(claimed + LoopBuffers.READ_BYTES, length, 2 * length);
        if (!memory.setPartial(grown)) {
            rejectPartial();
            return false;
        }
        setPartial(Arrays.copyOf(partial, grown), partialLength);
        return true;
    }

    private void rejectPartial() {
        isInputClosed = true;
        setPartial(EMPTY, 0);
        memory.setPartial(0);
        malformed(
                WireException.framingLost(
                        ErrorCode.OVERLOADED, "too many incomplete frames are buffered"));
    }

    private void setPartial(byte[] array, int length) {
        partial = array;
        partialLength = length;
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof ChannelInputShutdownEvent) {
            inputClosed();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        isInputClosed = true;
        isClosed = true;
        setPartial(EMPTY, 0);
        dropOutput();
        memory.close();
        closed();
    }

    private void dropOutput() {
        ByteBuf gathered = out;
        if (gathered != null) {
            out = null;
            memory.release(gathered.capacity());
            gathered.release();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (cause instanceof IOException) {
            log.debug("{} connection failed: {}", this, cause.getMessage());
        } else {
            internalError(cause);
        }
        var _ = ctx.close();
    }

    /**
     * Pauses or resumes reading. While it is paused, TCP slows down the sender, and frames that
     * were received are not delivered.
     */
    public void setReading(boolean reading) {
        isPaused = !reading;
        channel.config().setAutoRead(reading);
        if (reading && partialLength > 0) {
            // Not now, as the caller may be handling a frame.
            channel.eventLoop().execute(this::resume);
        }
    }

    private void resume() {
        try {
            deliverPartial();
        } catch (RuntimeException | Error e) {
            internalError(e);
        }
    }

    /** Delivers all complete frames that a pause held back. Must not be called from a frame. */
    protected void deliverAll() {
        isPaused = false;
        deliverPartial();
    }

    /** Returns an empty sink for the next {@link #write}. All connections of the loop share it. */
    public ByteSink sink() {
        buffers.sink.reset();
        return buffers.sink;
    }

    protected void write(PeerFrame frame) {
        ByteSink sink = sink();
        PeerWriter.write(frame, sink);
        write(sink);
    }

    /** Queues the sink's content as a frame; does nothing if the connection is closed. */
    public void write(ByteSink payload) {
        int length = payload.length();
        Check.invariant(length > 0 && length <= Frames.MAX_BYTES, "invalid frame size", length);
        if (isClosed) {
            return;
        }
        ByteBuf buffer = outputFor(Frames.LENGTH_BYTES + length);
        if (buffer == null) {
            revoke();
        } else {
            buffer.writeInt(length).writeBytes(payload.array(), 0, length);
        }
    }

    /** Returns the output buffer with room for more bytes; null if they cannot be charged. */
    private @Nullable ByteBuf outputFor(int bytes) {
        ByteBuf buffer = out;
        if (buffer != null && buffer.writableBytes() >= bytes) {
            return buffer;
        }
        int before = buffer == null ? 0 : buffer.capacity();
        int needed = (buffer == null ? 0 : buffer.writerIndex()) + bytes;
        int growth = Math.clamp(before, INITIAL_OUT_BYTES, MAX_OUT_GROWTH_BYTES);
        int capacity = Math.max(needed, before + growth);
        if (!memory.hold(capacity - before)) {
            return null;
        }
        out = buffer == null ? channel.alloc().directBuffer(capacity) : buffer.capacity(capacity);
        return out;
    }

    public void flush() {
        ByteBuf buffer = out;
        if (buffer != null) {
            out = null;
            int bytes = buffer.capacity();
            var _ = channel.writeAndFlush(buffer).addListener(_ -> memory.release(bytes));
        }
    }

    /** Returns the number of bytes, queued or flushed, that the socket has not accepted yet. */
    public long pendingBytes() {
        var pending = channel.unsafe().outboundBuffer();
        long flushed = pending == null ? 0 : pending.totalPendingWriteBytes();
        return flushed + (out == null ? 0 : out.readableBytes());
    }

    /** Returns whether output is dropped. */
    public boolean isClosed() {
        return isClosed;
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        if (ctx.channel().isWritable()) {
            writable();
        }
    }

    /** Flushes and closes; after {@value #CLOSE_SECONDS} s in any case. */
    public void close() {
        isInputClosed = true;
        flush();
        var _ =
                channel.writeAndFlush(Unpooled.EMPTY_BUFFER)
                        .addListener(ChannelFutureListener.CLOSE);
        if (channel.isOpen()) {
            // A peer that does not read would keep the connection open forever.
            Future<?> timeout = channel.eventLoop().schedule(this::abort, CLOSE_SECONDS, SECONDS);
            var _ = channel.closeFuture().addListener(_ -> timeout.cancel(false));
        }
    }

    /** Closes at once and drops the queued frames, for a peer that does not respond. */
    void abort() {
        isInputClosed = true;
        var _ = channel.close();
    }

    @Override
    public String toString() {
        return String.valueOf(channel.remoteAddress());
    }
}
