package io.neurocache.raft.transport;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.ssl.SslHandler;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The TLS handler before a {@link TlsGate}. Event loop only. */
final class TlsHandler extends SslHandler {
    private static final Logger log = LoggerFactory.getLogger(TlsHandler.class);

    /** The tasks that wait or run. One that runs holds the lock of the engine. */
    private final AtomicInteger openTasks;

    private long bytesLeft = Long.MAX_VALUE;

    TlsHandler(SSLEngine engine, Executor tasks) {
        var openTasks = new AtomicInteger();
        super(
                engine,
                task -> {
                    openTasks.incrementAndGet();
                    tasks.execute(() -> {
                        try {
                            task.run();
                        } finally {
                            openTasks.decrementAndGet();
                        }
                    });
                });
        this.openTasks = openTasks;
        setHandshakeTimeoutMillis(PendingHandshakes.HANDSHAKE_MILLIS);
    }

    /**
     * Closes the connection if more encrypted bytes follow. A limit for frames would not see key
     * updates, each of which has five bytes and makes the event loop derive keys.
     */
    void limitInput(int bytes) {
        bytesLeft = bytes;
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out)
            throws SSLException {
        int available = in.readableBytes();
        if (available > bytesLeft) {
            in.skipBytes(available);
            var _ = ctx.close();
        } else {
            super.decode(ctx, in, out);
        }
        bytesLeft -= available - in.readableBytes();
    }

    /**
     * Sends no alert beside a task: the event loop would wait for it, as long as a client likes.
     */
    @Override
    public void close(ChannelHandlerContext ctx, ChannelPromise promise) throws Exception {
        if (isEngineBusy()) {
            var _ = ctx.close(promise);
        } else {
            super.close(ctx, promise);
        }
    }

    /** Leaves the engine alone beside a task, like {@link #close}. */
    @Override
    public void channelInactive(ChannelHandlerContext ctx) throws Exception {
        if (isEngineBusy()) {
            ctx.fireChannelInactive();
        } else {
            super.channelInactive(ctx);
        }
    }

    private boolean isEngineBusy() {
        return openTasks.get() > 0 && !handshakeFuture().isSuccess();
    }

    /** A task may fail after the connection has closed, when no gate follows any more. */
    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) throws Exception {
        if (ctx.isRemoved()) {
            log.debug("TLS error of a closed connection: {}", cause.getMessage());
        } else {
            super.exceptionCaught(ctx, cause);
        }
    }
}
