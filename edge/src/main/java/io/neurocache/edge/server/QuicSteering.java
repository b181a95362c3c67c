package io.neurocache.edge.server;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.DatagramPacket;
import io.netty.handler.codec.quic.Quic;
import io.netty.handler.codec.quic.QuicConnectionIdGenerator;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Routes each QUIC datagram to the event loop that owns its connection. This class is thread-safe.
 *
 * <p>Every event loop has a socket on the same port, and the kernel selects a socket based on the
 * sender's address. It may select the wrong socket after a NAT changes the client's port (RFC 9000
 * §9). The server's connection IDs therefore start with a tag that identifies the correct socket.
 * An ID chosen by a client almost never starts with a valid tag, so such datagrams are handled by
 * the socket that received them.
 *
 * <p>Netty's {@code QuicCodecDispatcher} is not used because its queues are unbounded.
 */
final class QuicSteering {
    /**
     * The maximum number of forwarded datagrams that may be queued for one event loop. Additional
     * datagrams are dropped, just as if the socket's buffer were full.
     */
    static final int MAX_WAITING = 256;

    private static final int LONG_HEADER_ID_OFFSET = 6;

    /**
     * The minimum size of a datagram that contains an Initial packet (RFC 9000 §14.1). Smaller
     * datagrams are dropped, because Netty's reply could be larger than the datagram and enable
     * amplification attacks.
     */
    static final int MIN_INITIAL_BYTES = 1_200;

    private final int firstTag = ThreadLocalRandom.current().nextInt();
    final List<Socket> sockets;

    QuicSteering(int count) {
        sockets = IntStream.range(0, count).mapToObj(i -> new Socket(firstTag + i)).toList();
    }

    /**
     * Returns a view of the datagram's destination connection ID (RFC 8999 §5), or an empty buffer
     * if the ID is truncated.
     */
    static ByteBuf destinationId(DatagramPacket datagram) {
        ByteBuf packet = datagram.content();
        int start = packet.readerIndex();
        boolean isLong = hasLongHeader(packet);
        int from = start + (isLong ? LONG_HEADER_ID_OFFSET : 1);
        int length = isLong ? packet.getUnsignedByte(from - 1) : Quic.MAX_CONN_ID_LEN;
        return from + length > packet.writerIndex()
                ? Unpooled.EMPTY_BUFFER
                : packet.slice(from, length);
    }

    static boolean hasLongHeader(ByteBuf packet) {
        return packet.readableBytes() >= LONG_HEADER_ID_OFFSET
                && packet.getByte(packet.readerIndex()) < 0;
    }

    /**
     * Returns whether a packet is an Initial packet, which has a long header and type 0 (RFC 9000
     * §17.2.2).
     */
    private static boolean isInitial(ByteBuf packet) {
        return packet.isReadable() && (packet.getByte(packet.readerIndex()) & 0xb0) == 0x80;
    }

    /**
     * The first handler in a UDP socket's pipeline. It forwards datagrams that belong to other
     * sockets, and generates connection IDs with this socket's tag.
     */
    final class Socket extends ChannelInboundHandlerAdapter implements QuicConnectionIdGenerator {
        private final int tag;
        private final AtomicInteger waiting = new AtomicInteger();
        private volatile @Nullable ChannelHandlerContext context;

        private Socket(int tag) {
            this.tag = tag;
        }

        @Override
        public void handlerAdded(ChannelHandlerContext ctx) {
            context = ctx;
        }

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) {
            var datagram = (DatagramPacket) message;
            ByteBuf id = destinationId(datagram);
            int found = id.readableBytes() == Quic.MAX_CONN_ID_LEN ? id.getInt(0) : tag;
            int index = found - firstTag;
            if (isInitial(datagram.content())
                    && datagram.content().readableBytes() < MIN_INITIAL_BYTES) {
                datagram.release();
            } else if (found == tag || index < 0 || index >= sockets.size()) {
                ctx.fireChannelRead(datagram);
            } else {
                sockets.get(index).enqueue(datagram);
            }
        }

        private void enqueue(DatagramPacket datagram) {
            ChannelHandlerContext ctx = context;
            if (ctx == null || waiting.get() >= MAX_WAITING) {
                datagram.release();
                return;
            }
            waiting.incrementAndGet();
            ctx.executor()
                    .execute(() -> {
                        waiting.decrementAndGet();
                        ctx.fireChannelRead(datagram).fireChannelReadComplete();
                    });
        }

        @Override
        public ByteBuffer newId(int length) {
            return QuicConnectionIdGenerator.randomGenerator().newId(length).putInt(0, tag);
        }

        @Override
        public ByteBuffer newId(ByteBuffer input, int length) {
            return newId(length);
        }

        @Override
        public int maxConnectionIdLength() {
            return Quic.MAX_CONN_ID_LEN;
        }

        @Override
        public boolean isIdempotent() {
            return false;
        }
    }
}
