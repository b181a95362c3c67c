package io.neurocache.edge.client.pool;

import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.epoll.EpollChannelOption;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Receives the packets of an HTTP/3 connection in batches. This handler precedes the QUIC codec on
 * a UDP socket, and is confined to the socket's event loop.
 *
 * <p>Where the kernel supports generic receive offload (GRO), one system call returns up to 64 KiB
 * of packets. Netty would still read a stream after every packet, so that a body would travel
 * through the cache in pieces of about a kilobyte. Streams therefore {@linkplain #read postpone}
 * their next read until the whole batch has been decrypted.
 *
 * <p>The codec releases each receive buffer before the next one is allocated, so a connection holds
 * no buffer between reads. Flow control limits the data that waits for a postponed read.
 */
final class BatchedReads extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(BatchedReads.class);

    /** The maximum size of one GRO read. A smaller buffer would lose the remaining packets. */
    private static final int BUFFER_BYTES = 64 << 10;

    /** The number of packets after which a batch ends, so that other sockets are served. */
    private static final int PACKETS_PER_BATCH = 128;

    private final SequencedSet<ChannelHandlerContext> postponed = new LinkedHashSet<>();
    private boolean isInBatch;

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        ChannelConfig config = ctx.channel().config();
        config.setRecvByteBufAllocator(
                new FixedRecvByteBufAllocator(BUFFER_BYTES).maxMessagesPerRead(PACKETS_PER_BATCH));
        try {
            // Transports other than epoll ignore the option, and kernels without GRO reject it.
            config.setOption(EpollChannelOption.UDP_GRO, true);
        } catch (ChannelException e) {
            LOG.debug("UDP GRO is not available, so packets are received one at a time", e);
        }
    }

    /** Continues to read a stream, either now or at the end of the current batch. */
    void read(ChannelHandlerContext stream) {
        if (isInBatch) {
            postponed.add(stream);
        } else {
            stream.read();
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object datagram) {
        isInBatch = true;
        ctx.fireChannelRead(datagram);
    }

    /**
     * Reads the streams first, so that the codec sends their new credit with its acknowledgment.
     */
    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        isInBatch = false;
        while (!postponed.isEmpty()) {
            postponed.removeFirst().read();
        }
        ctx.fireChannelReadComplete();
    }
}
