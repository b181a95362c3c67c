package io.neurocache.cluster.sim;

import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.AbstractChannel;
import io.netty.channel.Channel;
import io.netty.channel.ChannelMetadata;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelPromise;
import io.netty.channel.ConnectTimeoutException;
import io.netty.channel.DefaultChannelConfig;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A connection of a simulated server, as Netty sees it. It behaves like a TCP socket: with a full
 * window it stops writing, and it supports half-closed connections. Single-threaded.
 */
final class SimSocket extends AbstractChannel implements Network.Socket {
    private static final ChannelMetadata METADATA = new ChannelMetadata(false, 16);
    private static final int MAX_READ_BYTES = 64 << 10;

    /**
     * The allocator is unpooled, so that a killed server leaks nothing. Direct buffers and leak
     * detection would dominate the running time, so they are left to the tests with real sockets.
     */
    private static final ByteBufAllocator ALLOCATOR =
            new AbstractByteBufAllocator(false) {
                @Override
                protected ByteBuf newHeapBuffer(int capacity, int maxCapacity) {
                    return Unpooled.buffer(capacity, maxCapacity);
                }

                @Override
                protected ByteBuf newDirectBuffer(int capacity, int maxCapacity) {
                    return newHeapBuffer(capacity, maxCapacity);
                }

                @Override
                public boolean isDirectBufferPooled() {
                    return false;
                }
            };

    private final SimProcess process;
    private final Config config = new Config();
    private final Deque<byte[]> inbound = new ArrayDeque<>();
    private int peer;
    private @Nullable Wire out;
    private @Nullable Wire in;
    private @Nullable ChannelPromise connecting;
    private boolean isReading;
    private boolean isInputFinished;
    private boolean isClosed;

    SimSocket(SimProcess process) {
        this(null, process, 0);
    }

    SimSocket(@Nullable Channel parent, SimProcess process, int peer) {
        super(parent);
        this.process = process;
        this.peer = peer;
        process.opened(this);
    }

    /** Supports the options of a TCP socket. */
    final class Config extends DefaultChannelConfig {
        private boolean allowsHalfClosure;

        Config() {
            super(SimSocket.this);
            setAllocator(ALLOCATOR);
        }

        @Override
        public <T> boolean setOption(ChannelOption<T> option, T value) {
            if (option.equals(ChannelOption.ALLOW_HALF_CLOSURE)) {
                allowsHalfClosure = (Boolean) value;
            }
            super.setOption(option, value);
            return true;
        }

        @Override
        protected void autoReadCleared() {
            isReading = false;
        }
    }

    // ---- The network's side.

    @Override
    public void connected(Wire outgoing, Wire incoming) {
        out = outgoing;
        in = incoming;
        ChannelPromise promise = connecting;
        if (promise != null) {
            connecting = null;
            process.run(() -> {
                promise.trySuccess();
                pipeline().fireChannelActive();
            });
        }
    }

    @Override
    public boolean received(byte[] bytes) {
        if (isClosed) {
            return false;
        }
        inbound.add(bytes);
        process.run(this::readSome);
        return true;
    }

    @Override
    public void finished() {
        isInputFinished = true;
        process.run(this::readSome);
    }

    @Override
    public void reset() {
        if (!isClosed) {
            process.run(() -> {
                // A socket that has been closed in the meantime reads nothing, not even an error.
                if (!isClosed) {
                    pipeline().fireExceptionCaught(new IOException("Connection reset by peer"));
                }
                unsafe().close(unsafe().voidPromise());
            });
        }
    }

    @Override
    public void drained() {
        if (!isClosed) {
            process.run(() -> ((SocketUnsafe) unsafe()).flushAgain());
        }
    }

    /** Ends the connection because the process is gone. */
    void vanish() {
        isClosed = true;
        inbound.clear();
        if (out != null) {
            out.abort();
        }
    }

    // ---- Netty's side.

    private void readSome() {
        if (isClosed || !isReading) {
            return;
        }
        if (!inbound.isEmpty()) {
            isReading = false;
            ByteBuf read = Unpooled.buffer(inbound.getFirst().length);
            while (!inbound.isEmpty()
                    && read.readableBytes() + inbound.getFirst().length <= MAX_READ_BYTES) {
                read.writeBytes(inbound.removeFirst());
            }
            if (!read.isReadable()) {
                read.writeBytes(inbound.removeFirst());
            }
            if (in != null) {
                in.consumed(read.readableBytes());
            }
            pipeline().fireChannelRead(read);
            pipeline().fireChannelReadComplete();
        } else if (isInputFinished) {
            isReading = false;
            if (config.allowsHalfClosure) {
                pipeline().fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
            } else {
                unsafe().close(unsafe().voidPromise());
            }
        }
    }

    @Override
    protected void doBeginRead() {
        isReading = true;
        if (!inbound.isEmpty() || (isInputFinished && !config.allowsHalfClosure)) {
            eventLoop().execute(this::readSome);
        }
    }

    @Override
    protected void doWrite(ChannelOutboundBuffer buffer) {
        Wire wire = out;
        while (wire != null && buffer.current() instanceof ByteBuf bytes) {
            int count = Math.min(wire.room(), bytes.readableBytes());
            if (count > 0) {
                byte[] copy = new byte[count];
                bytes.getBytes(bytes.readerIndex(), copy);
                wire.send(copy);
            } else if (bytes.isReadable()) {
                return;
            }
            buffer.removeBytes(count);
        }
    }

    @Override
    protected void doClose() {
        if (!isClosed) {
            isClosed = true;
            process.closed(this);
            if (out != null) {
                out.finish();
            }
        }
    }

    private final class SocketUnsafe extends AbstractUnsafe {
        @Override
        public void connect(SocketAddress remote, SocketAddress local, ChannelPromise promise) {
            if (!promise.setUncancellable() || !ensureOpen(promise)) {
                return;
            }
            connecting = promise;
            peer = Network.id(((InetSocketAddress) remote).getAddress().getHostAddress());
            process.connect(
                    peer,
                    SimSocket.this,
                    reason -> process.run(() -> fail(promise, new ConnectException(reason))));
            var _ =
                    eventLoop()
                            .schedule(
                                    () -> fail(promise, new ConnectTimeoutException("timed out")),
                                    config().getConnectTimeoutMillis(),
                                    TimeUnit.MILLISECONDS);
        }

        private void fail(ChannelPromise promise, IOException cause) {
            if (out == null && promise.tryFailure(cause)) {
                connecting = null;
                close(voidPromise());
            }
        }

        void flushAgain() {
            flush0();
        }
    }

    @Override
    protected AbstractUnsafe newUnsafe() {
        return new SocketUnsafe();
    }

    @Override
    protected boolean isCompatible(EventLoop loop) {
        return true;
    }

    @Override
    protected SocketAddress localAddress0() {
        return Network.address(process.id());
    }

    @Override
    protected SocketAddress remoteAddress0() {
        return Network.address(peer);
    }

    @Override
    protected void doBind(SocketAddress localAddress) {
        throw new UnsupportedOperationException("not needed");
    }

    @Override
    protected void doDisconnect() {
        doClose();
    }

    @Override
    public Config config() {
        return config;
    }

    @Override
    public boolean isOpen() {
        return !isClosed;
    }

    @Override
    public boolean isActive() {
        return !isClosed && out != null;
    }

    @Override
    public ChannelMetadata metadata() {
        return METADATA;
    }
}
