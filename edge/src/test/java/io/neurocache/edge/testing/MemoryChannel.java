package io.neurocache.edge.testing;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.AbstractChannel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelMetadata;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelPromise;
import io.netty.channel.DefaultChannelConfig;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketException;
import java.util.function.BooleanSupplier;

/**
 * A connection in memory. The edge has this end, and a client or an origin has the {@link FarEnd}.
 * Like TCP it holds a limited number of bytes in each direction. Confined to the same thread as its
 * {@link VirtualTime}.
 */
final class MemoryChannel extends AbstractChannel {
    private static final int WINDOW_BYTES = 64 << 10;
    private static final ChannelMetadata METADATA = new ChannelMetadata(false);
    private static final InetSocketAddress ADDRESS =
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);

    private final VirtualTime time;
    private final FarEnd farEnd = new FarEnd();
    private final ByteBuf toEdge = Unpooled.wrappedBuffer(new byte[WINDOW_BYTES]).clear();
    private final ByteBuf fromEdge = Unpooled.wrappedBuffer(new byte[WINDOW_BYTES]).clear();
    private final ChannelConfig config =
            new DefaultChannelConfig(this) {
                // Ignores the options of sockets.
                @Override
                public <T> boolean setOption(ChannelOption<T> option, T value) {
                    super.setOption(option, value);
                    return true;
                }
            };
    private boolean isConnected;
    private boolean isClosed;
    private boolean isReadRequested;
    private boolean isWriteBlocked;

    /** Creates a channel that the edge connects to a {@link FakeOrigin#inMemory}. */
    MemoryChannel(VirtualTime time) {
        super(null);
        this.time = time;
        time.add(this);
    }

    /** Lets the edge accept this registered channel, and returns the client's end. */
    FarEnd accepted() {
        isConnected = true;
        pipeline().fireChannelActive();
        return farEnd;
    }

    /** Moves bytes in both directions. Returns whether anything has happened. */
    boolean transfer() {
        if (!isActive()) {
            return false;
        }
        if (isWriteBlocked && (!fromEdge.isReadable() || farEnd.isClosed)) {
            isWriteBlocked = false;
            ((Ends) unsafe()).resumeWriting();
            return true;
        }
        if (!isReadRequested && !config.isAutoRead()) {
            return false;
        }
        if (toEdge.isReadable()) {
            isReadRequested = false;
            ByteBuf bytes = alloc().ioBuffer(toEdge.readableBytes()).writeBytes(toEdge);
            toEdge.clear();
            pipeline().fireChannelRead(bytes).fireChannelReadComplete();
            return true;
        }
        if (farEnd.isClosed) {
            if (farEnd.isReset) {
                pipeline().fireExceptionCaught(new SocketException("Connection reset"));
            }
            unsafe().close(voidPromise());
            return true;
        }
        return false;
    }

    @Override
    protected void doWrite(ChannelOutboundBuffer buffer) throws IOException {
        for (Object next = buffer.current(); next != null; next = buffer.current()) {
            if (farEnd.isClosed) {
                throw new SocketException("Broken pipe");
            }
            ByteBuf data = (ByteBuf) next;
            int bytes = Math.min(data.readableBytes(), fromEdge.writableBytes());
            fromEdge.writeBytes(data, bytes);
            buffer.progress(bytes);
            if (data.isReadable()) {
                isWriteBlocked = true;
                return;
            }
            buffer.remove();
        }
    }

    @Override
    protected AbstractUnsafe newUnsafe() {
        return new Ends();
    }

    private final class Ends extends AbstractUnsafe {
        @Override
        public void connect(SocketAddress remote, SocketAddress local, ChannelPromise promise) {
            // Connect asynchronously, as a real socket does.
            eventLoop()
                    .execute(() -> {
                        int port = ((InetSocketAddress) remote).getPort();
                        if (!isClosed && FakeOrigin.connect(port, farEnd, time)) {
                            isConnected = true;
                            promise.trySuccess();
                            pipeline().fireChannelActive();
                        } else {
                            promise.tryFailure(new ConnectException("connection refused"));
                        }
                    });
        }

        void resumeWriting() {
            flush0();
        }
    }

    /** The other end, as a socket whose calls wait in virtual time. */
    final class FarEnd extends Socket {
        private boolean isClosed;
        private boolean isReset;

        VirtualTime time() {
            return time;
        }

        /** Returns whether the edge has closed the connection. */
        boolean isClosedByEdge() {
            return MemoryChannel.this.isClosed;
        }

        @Override
        public InputStream getInputStream() {
            return new InputStream() {
                @Override
                public int available() {
                    return fromEdge.readableBytes();
                }

                @Override
                public int read() throws IOException {
                    byte[] one = new byte[1];
                    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
                }

                @Override
                public int read(byte[] into, int offset, int length) throws IOException {
                    await(fromEdge::isReadable);
                    int bytes = Math.min(length, fromEdge.readableBytes());
                    fromEdge.readBytes(into, offset, bytes).discardReadBytes();
                    return bytes == 0 && length > 0 ? -1 : bytes;
                }
            };
        }

        @Override
        public OutputStream getOutputStream() {
            return new OutputStream() {
                @Override
                public void write(int one) throws IOException {
                    write(new byte[] {(byte) one}, 0, 1);
                }

                @Override
                public void write(byte[] from, int offset, int length) throws IOException {
                    for (int done = 0; done < length; ) {
                        // Wait until the edge has read the previous write, so that writes are never
                        // merged.
                        await(() -> !toEdge.isReadable());
                        if (isClosedByEdge()) {
                            throw new SocketException("Broken pipe");
                        }
                        int bytes = Math.min(length - done, WINDOW_BYTES);
                        toEdge.writeBytes(from, offset + done, bytes);
                        done += bytes;
                    }
                }
            };
        }

        private void await(BooleanSupplier isReady) throws IOException {
            BooleanSupplier isDecided =
                    () -> isReady.getAsBoolean() || isClosed || isClosedByEdge();
            if (!time.until(isDecided, () -> "the edge is silent") || isClosed) {
                throw new SocketException("Socket closed");
            }
        }

        @Override
        public void setTcpNoDelay(boolean isOn) {}

        @Override
        public void setSoLinger(boolean isOn, int seconds) {
            isReset = isOn && seconds == 0;
        }

        @Override
        public void close() {
            isClosed = true;
        }
    }

    @Override
    protected void doBeginRead() {
        isReadRequested = !config.isAutoRead();
    }

    @Override
    protected void doClose() {
        isClosed = true;
    }

    @Override
    protected void doDisconnect() {
        doClose();
    }

    @Override
    protected void doBind(SocketAddress local) {
        throw new UnsupportedOperationException("a connection in memory has no port");
    }

    @Override
    protected boolean isCompatible(EventLoop loop) {
        return loop.equals(time.loop());
    }

    @Override
    protected SocketAddress localAddress0() {
        return ADDRESS;
    }

    @Override
    protected SocketAddress remoteAddress0() {
        return ADDRESS;
    }

    @Override
    public ChannelConfig config() {
        return config;
    }

    @Override
    public boolean isOpen() {
        return !isClosed;
    }

    @Override
    public boolean isActive() {
        return isConnected && !isClosed;
    }

    @Override
    public ChannelMetadata metadata() {
        return METADATA;
    }
}
