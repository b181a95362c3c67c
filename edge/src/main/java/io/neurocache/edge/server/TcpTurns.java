package io.neurocache.edge.server;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.util.ReferenceCountUtil;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Makes a TCP connection wait for the {@linkplain Turns turn} of its client's address.
 *
 * <p>Two kinds of events make work for the loop: input, which includes the TLS handshake, and room
 * for more output. This handler comes before TLS, and holds both back while the address has no time
 * left. One read can contain thousands of requests, so the decoders also {@linkplain #mayDecode
 * ask} before each request or frame.
 *
 * <p>Input that is still waiting when the connection closes is dropped. Otherwise a client could
 * skip the queue by closing. Confined to the event loop.
 */
final class TcpTurns extends ChannelDuplexHandler implements Runnable {
    /**
     * The socket is not read while this much input waits. Stopping takes two system calls, which a
     * client that only waits for its response does not need.
     */
    private static final int MAX_WAITING_BYTES = 16 << 10;

    private final Turns turns;
    private final TcpGuard guard;

    /** Buffers, and the events that must not overtake them, such as the end of the input. */
    private final Queue<Object> input = new ArrayDeque<>(0);

    private long inputBytes;
    private @Nullable ChannelHandlerContext context;

    /** Continues a decoder that has stopped within the input that it already has. */
    private @Nullable Runnable stoppedDecoder;

    /** The client in whose queue the connection waits; null if it does not wait. */
    private @Nullable Object queuedAs;

    private boolean hasBecomeWritable;
    private boolean isPaused;

    /** Whether a turn has begun and decoded nothing yet. Each turn must make some progress. */
    private boolean isNewTurn;

    TcpTurns(Turns turns, TcpGuard guard) {
        this.turns = turns;
        this.guard = guard;
    }

    /** Returns whether the client has sent input that still waits for a turn. */
    boolean hasWaitingInput() {
        return !input.isEmpty() || stoppedDecoder != null;
    }

    /** Returns the memory of the input that is waiting. */
    long heldBytes() {
        return inputBytes;
    }

    /**
     * Returns whether a decoder may start on another request or frame now.
     *
     * @param resume if it may not, continues the decoder in the connection's next turn
     */
    boolean mayDecode(Runnable resume) {
        if (isNewTurn || turns.isTurnOf(guard.share.client())) {
            isNewTurn = false;
            return true;
        }
        stoppedDecoder = resume;
        awaitTurn();
        return false;
    }

    /** Does some work at once, and charges the client for the time that it takes. */
    void charge(Runnable work) {
        Turns.Account outer = turns.begin(guard.share.client());
        try {
            work.run();
        } finally {
            turns.end(outer);
        }
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        context = ctx;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object bytes) {
        Object client = guard.share.client();
        if (queuedAs == null && turns.isTurnOf(client)) {
            Turns.Account outer = turns.begin(client);
            try {
                isNewTurn = true;
                ctx.fireChannelRead(bytes);
            } finally {
                isNewTurn = false;
                turns.end(outer);
            }
            return;
        }
        input.add(bytes);
        inputBytes += ((ByteBuf) bytes).capacity();
        if (inputBytes >= MAX_WAITING_BYTES) {
            isPaused = true;
            ctx.channel().config().setAutoRead(false);
        }
        awaitTurn();
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        if (input.isEmpty()) {
            ctx.fireChannelReadComplete();
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (input.isEmpty() || event instanceof ServerContext.Drain) {
            ctx.fireUserEventTriggered(event);
        } else {
            input.add(event);
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        Object client = guard.share.client();
        if (ctx.channel().isWritable() && !turns.isTurnOf(client)) {
            hasBecomeWritable = true;
            awaitTurn();
            return;
        }
        Turns.Account outer = turns.begin(client);
        try {
            ctx.fireChannelWritabilityChanged();
        } finally {
            turns.end(outer);
        }
    }

    /** Keeps later handlers from reading more while too much input is waiting. */
    @Override
    public void read(ChannelHandlerContext ctx) {
        if (isPaused) {
            ctx.channel().config().setAutoRead(false);
        } else {
            ctx.read();
        }
    }

    private void awaitTurn() {
        if (queuedAs == null && Objects.requireNonNull(context).channel().isOpen()) {
            queuedAs = guard.share.client();
            turns.await(queuedAs, this);
        }
    }

    /** Takes a turn: continues the decoder or passes on one read, and then lets output follow. */
    @Override
    public void run() {
        ChannelHandlerContext ctx = Objects.requireNonNull(context);
        queuedAs = null;
        isNewTurn = true;
        Runnable decoder = stoppedDecoder;
        stoppedDecoder = null;
        if (decoder != null) {
            decoder.run();
            ctx.fireChannelReadComplete();
        } else if (!input.isEmpty()) {
            passOn(ctx, input.remove());
        }
        if (hasBecomeWritable) {
            hasBecomeWritable = false;
            ctx.fireChannelWritabilityChanged();
        }
        isNewTurn = false;
        if (!input.isEmpty()) {
            awaitTurn();
        }
        guard.afterInput();
    }

    private void passOn(ChannelHandlerContext ctx, Object next) {
        // Reading resumes first, so that a decoder that wants no more input has the last word.
        if (isPaused && input.isEmpty()) {
            isPaused = false;
            ctx.channel().config().setAutoRead(true);
        }
        if (next instanceof ByteBuf bytes) {
            inputBytes -= bytes.capacity();
            ctx.fireChannelRead(bytes);
            ctx.fireChannelReadComplete();
        } else {
            ctx.fireUserEventTriggered(next);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        dropWaiting();
        ctx.fireChannelInactive();
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        dropWaiting();
    }

    private void dropWaiting() {
        if (queuedAs != null) {
            turns.cancel(queuedAs, this);
            queuedAs = null;
        }
        input.forEach(ReferenceCountUtil::release);
        input.clear();
        inputBytes = 0;
    }
}
