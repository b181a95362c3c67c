package io.neurocache.bench;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.net.ProtocolException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A connection that sends requests.
 *
 * <p>A closed loop keeps a fixed number of requests in flight. An open loop sends requests at fixed
 * times and measures latency from the scheduled time, which avoids coordinated omission. Event loop
 * only.
 */
final class Session extends ChannelInboundHandlerAdapter {
    /** Maximum number of requests in flight on a connection; a power of two. */
    static final int MAX_OPEN = 1 << 12;

    private static final int OUT_BYTES = 16 << 10;

    private final KvProtocol kvProtocol;
    private final LoadGenerator loadGenerator;
    private final int maxOpen;

    /** Scheduled time of each request in flight, by slot; 0 if the slot is free. */
    private final long[] due = new long[MAX_OPEN];

    private @Nullable ChannelHandlerContext context;
    private @Nullable ByteBuf partial;
    private @Nullable ByteBuf out;
    private long next;
    private int open;

    /** Scheduled time of the next request in an open loop. */
    private long nextDue;

    private long dueEvery;

    Session(KvProtocol kvProtocol, LoadGenerator loadGenerator, int maxOpen) {
        this.kvProtocol = kvProtocol;
        this.loadGenerator = loadGenerator;
        this.maxOpen = maxOpen;
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        context = ctx;
        kvProtocol.greet(out());
        flush();
    }

    /** Starts sending requests; in a closed loop if {@code everyNanos} is 0. */
    void start(long firstDue, long everyNanos) {
        nextDue = firstDue;
        dueEvery = everyNanos;
        tick();
    }

    /** Sends the requests that are due. */
    void tick() {
        sendDue();
        flush();
    }

    private void sendDue() {
        long now = System.nanoTime();
        while (!loadGenerator.isFinished()
                && open < maxOpen
                && due[slot(next)] == 0
                && kvProtocol.canSend()
                && (dueEvery == 0 || nextDue - now <= 0)) {
            due[slot(next)] = dueEvery == 0 ? now : nextDue;
            nextDue += dueEvery;
            open++;
            if (loadGenerator.plan().op() == Plan.Op.PUT) {
                kvProtocol.put(out(), next, loadGenerator.nextKey(), loadGenerator.value());
            } else {
                kvProtocol.get(out(), next, loadGenerator.nextKey());
            }
            next++;
        }
    }

    private static int slot(long number) {
        return (int) (number & MAX_OPEN - 1);
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) throws ProtocolException {
        ByteBuf in = (ByteBuf) message;
        ByteBuf before = partial;
        if (before != null) {
            before.writeBytes(in);
            in.release();
            in = before;
            partial = null;
        }
        try {
            kvProtocol.read(in, out(), this::completed);
            if (in.isReadable()) {
                partial = ctx.alloc().buffer(2 * in.readableBytes()).writeBytes(in);
            }
        } finally {
            in.release();
        }
    }

    private void completed(long number, boolean isOk) {
        long start = due[slot(number)];
        if (start == 0) {
            throw new IllegalStateException("unexpected response: " + number);
        }
        due[slot(number)] = 0;
        open--;
        loadGenerator.completed(System.nanoTime() - start, isOk);
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        tick();
    }

    private ByteBuf out() {
        ByteBuf buffer = out;
        if (buffer == null) {
            buffer = context().alloc().directBuffer(OUT_BYTES);
            out = buffer;
        }
        return buffer;
    }

    private void flush() {
        ByteBuf buffer = out;
        if (buffer != null && buffer.isReadable()) {
            out = null;
            var _ = context().writeAndFlush(buffer);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        loadGenerator.fail("a connection was closed with " + open + " requests in flight");
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        loadGenerator.fail(cause.toString());
    }

    private ChannelHandlerContext context() {
        return Objects.requireNonNull(context, "not connected yet");
    }
}
