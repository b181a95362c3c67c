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
 * The base class for connections on the Raft port. It splits the input into length-prefixed frames
 * for a subclass to handle, and buffers the output until {@link #flush} is called.
 *
 * <p>Input is decoded in a buffer that all connections on the event loop share, so an idle
 * connection needs no buffer. A connection retains only the input that it could not deliver yet.
 * That memory grows with the number of bytes actually received, not with the frame's declared
 * length.
 *
 * <p>A client's buffers are charged to its {@link ConnectionMemory} before they are allocated. This
 * class is confined to the event loop.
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

    /** The number of bytes at the start of {@link #partial} that have already been delivered. */
    private int deliveredBytes;

    private int maxFrameBytes = Frames.MAX_BYTES;
    private boolean isPaused;
    private boolean isInputClosed;
    private boolean isClosed;

    /**
     * Creates the handler for a channel.
     *
     * @param buffers the shared buffers of the channel's event loop
     */
    protected FrameConnection(Channel channel, LoopBuffers buffers) {
        this.channel = channel;
        this.buffers = buffers;
        this.memory = new ConnectionMemory(buffers);
    }

    /** Called when the connection is open and its TLS handshake, if any, has succeeded. */
    protected abstract void opened();

    /** Handles the payload of a frame. The bytes are valid only during the call. */
    protected abstract void frame(byte[] bytes, int offset, int length);

    /**
     * Handles invalid input. No further frames can be read if {@link WireException#isFramingLost}
     * returns true.
     */
    protected abstract void malformed(WireException malformed);

    /** Handles an unexpected exception that was not caused by the network. */
    protected abstract void internalError(Throwable cause);

    /** Called when the socket becomes writable again. */
    protected void writable() {}

    /**
     * Called when the peer half-closes the connection. The peer may still be waiting for replies.
     */
    protected void inputClosed() {}

    /** Called when the connection is closed, even if {@link #opened} was never called. */
    protected void closed() {}

    /**
     * Sets the maximum frame size, so that an unauthenticated peer can be restricted to small
     * frames.
     */
    void limitFrames(int bytes) {
        maxFrameBytes = bytes;
    }

    /** Returns whether the peer connected in plaintext to a port that is configured for TLS. */
    public boolean isAnonymous() {
        return PortPipelines.isAnonymous(channel);
    }

    /** Returns whether the peer's certificate allows it to act as a server. */
    protected boolean mayBeServer() {
        return PortPipelines.mayBeServer(channel);
    }

    /** Starts charging the connection's memory to the client's address. */
    protected void startCharging() {
        memory.open(channel, this::revoke);
    }

    public ConnectionMemory memory() {
        return memory;
    }

    /** Closes the connection and frees its memory immediately, without a graceful TLS shutdown. */
    private void revoke() {
        log.debug(
                "{} closed: the memory or connection limit for clients has been reached, and this"
                        + " address has the largest share",
                this);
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
            if (deliveredBytes > 0) {
                keepPartial(partial, deliveredBytes, partialLength);
            }
            if (isInputClosed) {
                return;
            }
            int length = in.readableBytes();
            if (partialLength <= length) {
                // Use the shared buffer only if the leftover input is no larger than the new input,
                // which keeps the cost of copying linear.
                int all = partialLength + length;
                byte[] bytes = buffers.ofLength(all);
                System.arraycopy(partial, 0, bytes, 0, partialLength);
                in.readBytes(bytes, partialLength, length);
                int end = deliver(bytes, 0, all);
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
        int end = deliver(partial, deliveredBytes, partialLength);
        // Unless memory is low, do not compact the input of a paused connection. It may deliver
        // only a few frames at a time, and the remaining frames would be copied again and again.
        boolean keepsArray = end == 0 || (isPaused && end < partialLength && !memory.isShort());
        if (!keepsArray || isInputClosed) {
            keepPartial(partial, end, partialLength);
        } else if (memory.setPartial(partial.length)) {
            deliveredBytes = end;
        } else {
            rejectPartial();
        }
    }

    /**
     * Delivers the complete frames in the array, and returns the offset of the first byte that was
     * not consumed.
     */
    private int deliver(byte[] bytes, int start, int end) {
        // Release the charge for buffered input, because each request is charged separately.
        // Keeping both charges would count a large frame twice.
        memory.setPartial(0);
        int at = start;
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

    /** Copies the undelivered bytes into an array of exactly the required size. */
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
        // Double the array, but do not grow it much beyond the end of the frame that is being
        // received.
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
        deliveredBytes = 0;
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
     * Pauses or resumes reading. While reading is paused, buffered frames are not delivered and TCP
     * applies backpressure to the sender.
     *
     * <p>A resumed connection delivers all of its buffered frames before it reads from the socket
     * again. An overloaded server accepts only a few frames between pauses, so reading any earlier
     * would move the sender's entire backlog into the heap.
     */
    public void setReading(boolean reading) {
        isPaused = !reading;
        if (reading && partialLength > 0) {
            // Deliver the buffered frames in a separate task, because the caller may be in the
            // middle of handling a frame.
            channel.eventLoop().execute(this::resume);
        } else {
            channel.config().setAutoRead(reading);
        }
    }

    private void resume() {
        try {
            deliverPartial();
            channel.config().setAutoRead(!isPaused);
        } catch (RuntimeException | Error e) {
            internalError(e);
        }
    }

    /**
     * Delivers all complete frames that were buffered while reading was paused. This method must
     * not be called from within {@link #frame}.
     */
    protected void deliverAll() {
        isPaused = false;
        deliverPartial();
    }

    /**
     * Returns an empty sink in which to encode the payload for the next {@link #write}. The sink is
     * shared by all connections on the event loop, so the caller must not retain the sink.
     */
    public ByteSink sink() {
        buffers.sink.reset();
        return buffers.sink;
    }

    /** Encodes a server-to-server frame and queues it until the next {@link #flush}. */
    protected void write(PeerFrame frame) {
        ByteSink sink = sink();
        PeerWriter.write(frame, sink);
        write(sink);
    }

    /**
     * Queues a copy of the sink's content as a frame, or does nothing if the connection is closed.
     * If the memory budget cannot accommodate the frame, this method closes the connection.
     */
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

    /**
     * Returns the output buffer after making room for {@code bytes} more bytes, or null if the
     * memory budget does not allow it.
     */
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

    /** Returns whether the connection is closed, in which case further output is discarded. */
    public boolean isClosed() {
        return isClosed;
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        if (ctx.channel().isWritable()) {
            writable();
        }
    }

    /**
     * Closes the connection once its pending output has been sent, or after {@value #CLOSE_SECONDS}
     * seconds at the latest.
     */
    public void close() {
        isInputClosed = true;
        flush();
        var _ =
                channel.writeAndFlush(Unpooled.EMPTY_BUFFER)
                        .addListener(ChannelFutureListener.CLOSE);
        if (channel.isOpen()) {
            // Set a timeout, because a peer that stops reading could otherwise keep the connection
            // open forever.
            Future<?> timeout = channel.eventLoop().schedule(this::abort, CLOSE_SECONDS, SECONDS);
            var _ = channel.closeFuture().addListener(_ -> timeout.cancel(false));
        }
    }

    /**
     * Closes the connection immediately and discards any queued frames. Used when the peer is
     * unresponsive.
     */
    void abort() {
        isInputClosed = true;
        var _ = channel.close();
    }

    @Override
    public String toString() {
        return String.valueOf(channel.remoteAddress());
    }
}
