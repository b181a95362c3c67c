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
 * Brings each datagram to the event loop of its connection. Thread-safe.
 *
 * <p>Each loop has a socket on the same port, and the kernel selects one by the sender's address.
 * That is the wrong one after a client has moved (RFC 9000 §9). So our connection IDs start with
 * the tag of their socket. An ID that a client has chosen almost never does, and stays where it
 * arrives.
 *
 * <p>Netty's QuicCodecDispatcher would queue any number of datagrams for a loop, and leaks short
 * ones.
 */
final class QuicSteering {
    /** Further datagrams for a loop are dropped, as by a full socket. */
    static final int MAX_WAITING = 256;

    private static final int LONG_HEADER_ID_OFFSET = 6;

    /** Netty would answer a smaller one with more bytes than it has (RFC 9000 §14.1). */
    private static final int MIN_INITIAL_BYTES = 1_200;

    private final int firstTag = ThreadLocalRandom.current().nextInt();
    final List<Socket> sockets;

    QuicSteering(int count) {
        sockets = IntStream.range(0, count).mapToObj(i -> new Socket(firstTag + i)).toList();
    }

    /** Returns a view of the destination connection ID (RFC 8999 §5); empty if it is truncated. */
    static ByteBuf destinationId(DatagramPacket datagram) {
        ByteBuf packet = datagram.content();
        int start = packet.readerIndex();
        boolean isLong =
                packet.readableBytes() >= LONG_HEADER_ID_OFFSET && packet.getByte(start) < 0;
        int from = start + (isLong ? LONG_HEADER_ID_OFFSET : 1);
        int length = isLong ? packet.getUnsignedByte(from - 1) : Quic.MAX_CONN_ID_LEN;
        return from + length > packet.writerIndex()
                ? Unpooled.EMPTY_BUFFER
                : packet.slice(from, length);
    }

    /** It has a long header and type 0 (RFC 9000 §17.2.2). */
    private static boolean isInitial(ByteBuf packet) {
        return packet.isReadable() && (packet.getByte(packet.readerIndex()) & 0xb0) == 0x80;
    }

    /** The first handler of a socket, and the source of its connection IDs. */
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
