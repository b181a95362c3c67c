package io.neurocache.edge.server;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.neurocache.edge.http.MappedBytes;
import io.neurocache.edge.server.DeadlineSweeper.DeadlineCheck;
import io.neurocache.edge.server.limits.InputMeter;
import io.neurocache.edge.server.limits.MemoryBudget;
import io.neurocache.edge.server.limits.MemoryBudget.Share;
import io.neurocache.edge.server.limits.RejectReason;
import java.net.InetAddress;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * The first handler of every TCP connection. Counts it, charges its buffers to the memory budget
 * after each read and flush, checks the deadlines of its protocol, and closes it when the client
 * stops reading.
 */
final class TcpGuard extends ChannelDuplexHandler {
    /** The kernel takes no more than this of what it cannot send yet. */
    static final long UNSENT_BYTES = 128 << 10;

    /** The objects of a channel and its handlers. */
    private static final int CONNECTION_BYTES = 4 << 10;

    /** A longer queue has small entries, and is charged in full. */
    private static final int MAX_INSPECTED_WRITES = 64;

    final Share share;
    final TcpTurns turns;
    final InputMeter frameInput = new InputMeter();
    private final InputMeter tlsInput = new InputMeter();
    private final ServerContext serverContext;
    private final DeadlineCheck deadlineCheck = DeadlineCheck.of(this::sweep);
    private final Channel channel;
    private LongSupplier protocolBytes = () -> 0;
    private LongConsumer protocolDeadlines = _ -> {};
    private boolean isStalled;
    private boolean hasDrained;
    private long pendingSeen;
    private long progressSeen;
    private long progressNanos = System.nanoTime();

    TcpGuard(ServerContext serverContext, Channel channel, InetAddress address) {
        this.serverContext = serverContext;
        this.channel = channel;
        this.share = serverContext.memory.openTcp(channel.eventLoop(), address, this::reset);
        this.turns = new TcpTurns(serverContext.turns(channel.eventLoop()), this);
        share.charge(CONNECTION_BYTES);
    }

    static TcpGuard of(ChannelPipeline pipeline) {
        return pipeline.get(TcpGuard.class);
    }

    /**
     * Replaces the current protocol.
     *
     * @param bytes returns what it holds for the whole connection
     * @param deadlines gets the time of each sweep
     */
    void enter(LongSupplier bytes, LongConsumer deadlines) {
        protocolBytes = bytes;
        protocolDeadlines = deadlines;
        measure();
    }

    /** Returns a handler for TLS whose input is measured. */
    SslHandler newTls(SslContext context) {
        SslHandler tls = context.newHandler(channel.alloc());
        tls.setHandshakeTimeoutMillis(serverContext.timeouts.header().toMillis());
        tls.setCumulator(tlsInput);
        return tls;
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        serverContext.counters.opened();
        serverContext.sweeper(ctx.channel().eventLoop()).add(deadlineCheck);
        ctx.fireChannelActive();
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        serverContext.counters.connectionsOpen.decrement();
        serverContext.sweeper(ctx.channel().eventLoop()).remove(deadlineCheck);
        ctx.fireChannelInactive();
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        share.close();
        afterRead();
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object bytes) {
        share.touch();
        ctx.fireChannelRead(bytes);
        afterInput();
    }

    /** Charges what the handlers hold after they have worked on input. None may be running. */
    void afterInput() {
        afterRead();
        share.evictLosers();
    }

    @Override
    public void flush(ChannelHandlerContext ctx) {
        share.touch();
        ctx.flush();
        measure();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        hasDrained |= channel.isWritable();
        ctx.fireChannelWritabilityChanged();
    }

    private void afterRead() {
        tlsInput.settle();
        frameInput.settle();
        measure();
    }

    /**
     * Also charges a stalled connection for its full buffer in the kernel. So it loses before an
     * equal one whose client reads.
     */
    private void measure() {
        long input = (long) tlsInput.bytes() + frameInput.bytes() + turns.heldBytes();
        long output = queuedBytes() + (isStalled ? UNSENT_BYTES : 0);
        share.measured(input + output + protocolBytes.getAsLong());
    }

    /** Returns the memory of the outbound buffer, where views of the slab take none. */
    private long queuedBytes() {
        ChannelOutboundBuffer buffer = channel.unsafe().outboundBuffer();
        if (buffer == null || buffer.isEmpty()) {
            return buffer == null ? 0 : buffer.totalPendingWriteBytes();
        }
        var mapped = new MappedBytesCounter();
        forEachQueued(buffer, mapped);
        return buffer.totalPendingWriteBytes() - mapped.bytes;
    }

    private static void forEachQueued(
            ChannelOutboundBuffer buffer, ChannelOutboundBuffer.MessageProcessor processor) {
        try {
            buffer.forEachFlushedMessage(processor);
        } catch (Exception e) {
            throw new IllegalStateException("only the processor can throw, and it does not", e);
        }
    }

    /** A view that waits keeps its object in the slab, also after its exchange has ended. */
    private boolean pin(Object message) {
        MappedBytes view = message instanceof ByteBuf data ? MemoryBudget.viewOf(data) : null;
        if (view != null) {
            view.pin(share.client(), () -> channel.eventLoop().execute(this::reset));
        }
        return true;
    }

    private static final class MappedBytesCounter
            implements ChannelOutboundBuffer.MessageProcessor {
        long bytes;
        private int writes;

        @Override
        public boolean processMessage(Object message) {
            if (message instanceof ByteBuf data && MemoryBudget.viewOf(data) != null) {
                bytes += data.readableBytes();
            }
            return ++writes < MAX_INSPECTED_WRITES;
        }
    }

    private void sweep(long nowNanos) {
        // A client whose input waits for its turn is not late: the server is.
        if (!turns.hasWaitingInput()) {
            protocolDeadlines.accept(nowNanos);
        }
        checkProgress(nowNanos);
        afterRead();
    }

    /** Detects progress in the outbound buffer: it shrinks, or its first entry advances. */
    private void checkProgress(long nowNanos) {
        ChannelOutboundBuffer buffer = channel.unsafe().outboundBuffer();
        if (buffer == null) {
            return;
        }
        long pending = buffer.totalPendingWriteBytes();
        long progress = buffer.currentProgress();
        isStalled =
                pendingSeen > 0
                        && pending >= pendingSeen
                        && progress == progressSeen
                        && !hasDrained;
        if (pendingSeen > 0 && !hasDrained) {
            forEachQueued(buffer, this::pin);
        }
        hasDrained = false;
        if (!isStalled) {
            progressNanos = nowNanos;
        } else if (nowNanos - progressNanos > serverContext.timeouts.stalledWrite().toNanos()) {
            serverContext.counters.rejected.count(RejectReason.TOO_SLOW);
            reset();
        }
        pendingSeen = pending;
        progressSeen = progress;
    }

    /**
     * Closes from this first handler, because close_notify and GOAWAY could not be written. The
     * kernel drops what it has not sent.
     */
    void reset() {
        if (channel.isOpen()) {
            channel.config().setOption(ChannelOption.SO_LINGER, 0);
            var _ = channel.pipeline().context(this).close();
        }
    }
}
