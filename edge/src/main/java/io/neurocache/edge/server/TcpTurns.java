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
 * Delays the work of a TCP connection until it is the client's {@linkplain Turns turn} to use the
 * event loop. This class is confined to that event loop.
 *
 * <p>Two kinds of events create work: incoming data, which includes the TLS handshake, and the
 * channel becoming writable. This handler precedes TLS in the pipeline, and holds back both kinds
 * of events while the client has no time left. Because a single read can contain thousands of
 * requests, the decoders also call {@link #mayDecode} before each request or frame.
 *
 * <p>The requests of one read form a <i>batch</i>, whose responses are flushed together even if the
 * batch takes several turns. Flushing after each turn would make the client send its next requests
 * in smaller and smaller groups, each of which costs a packet and system calls. An interrupted
 * batch continues before the client's other connections are served, so that unsent responses do not
 * pile up on all of them.
 *
 * <p>Input that is still queued when the connection closes is discarded. Processing that input
 * would let a client avoid waiting for its turn simply by closing the connection.
 */
final class TcpTurns extends ChannelDuplexHandler implements Runnable {
    /**
     * The amount of queued input at which reading from the socket is paused. Pausing and resuming
     * cost two system calls. The threshold avoids that cost for a client that is simply waiting for
     * its response.
     */
    private static final int MAX_WAITING_BYTES = 16 << 10;

    private final Turns turns;
    private final TcpGuard guard;

    /**
     * The queued input buffers, along with events that must stay in order with them, such as the
     * end of the input.
     */
    private final Queue<Object> input = new ArrayDeque<>(0);

    private long inputBytes;
    private @Nullable ChannelHandlerContext context;

    /**
     * The callback for resuming a decoder that stopped partway through its buffered input, or null
     * if no decoder is stopped.
     */
    private @Nullable Runnable stoppedDecoder;

    /**
     * The key of the client whose queue this connection is waiting in, or null if it is not
     * waiting.
     */
    private @Nullable Object queuedAs;

    /** Whether the connection's last turn ended in the middle of a batch. */
    private boolean isBatchInterrupted;

    /** The flush that is waiting for the end of the interrupted batch, or null if there is none. */
    private @Nullable Runnable delayedFlush;

    private boolean hasBecomeWritable;
    private boolean isPaused;

    /**
     * Whether nothing has been decoded yet in the current turn. The first request or frame is
     * always allowed, so that every turn makes progress.
     */
    private boolean isNewTurn;

    TcpTurns(Turns turns, TcpGuard guard) {
        this.turns = turns;
        this.guard = guard;
    }

    /** Returns whether any input is still waiting for the client's turn. */
    boolean hasWaitingInput() {
        return !input.isEmpty() || stoppedDecoder != null;
    }

    /** Returns the memory used by the queued input. */
    long heldBytes() {
        return inputBytes;
    }

    /**
     * Returns whether a decoder may start on another request or frame now.
     *
     * @param resume the callback that resumes the decoder in the connection's next turn if this
     *     method returns false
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

    /**
     * Returns whether the responses that have been written so far may be flushed now.
     *
     * @param retry the callback to run at the end of the batch if this method returns false
     */
    boolean mayFlush(Runnable retry) {
        delayedFlush = isBatchInterrupted ? retry : null;
        return !isBatchInterrupted;
    }

    /** Runs a task immediately and charges the elapsed time to the client. */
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
                finishTurn();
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
        if (input.isEmpty()
                || event instanceof ServerContext.Drain
                || event instanceof Inspection) {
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

    /** Suppresses read requests from later handlers while too much input is queued. */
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

    /**
     * Runs the connection's turn. It resumes a stopped decoder or delivers queued reads while there
     * is time left, and then delivers any delayed writability event.
     */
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
            do {
                passOn(ctx, input.remove());
                guard.afterInput();
            } while (!input.isEmpty()
                    && ctx.channel().isOpen()
                    && turns.isTurnOf(guard.share.client()));
        }
        if (hasBecomeWritable) {
            hasBecomeWritable = false;
            ctx.fireChannelWritabilityChanged();
        }
        finishTurn();
        if (!input.isEmpty()) {
            awaitTurn();
        }
        guard.afterInput();
    }

    private void finishTurn() {
        isNewTurn = false;
        isBatchInterrupted = stoppedDecoder != null;
        if (isBatchInterrupted && queuedAs != null) {
            turns.awaitFirst(queuedAs, this);
        } else if (delayedFlush != null) {
            // Flush right away, because the next batch could be interrupted before a task runs.
            delayedFlush.run();
        }
    }

    private void passOn(ChannelHandlerContext ctx, Object next) {
        // Resume reading before delivering the input, so that the decoder can pause reading again
        // if necessary.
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
