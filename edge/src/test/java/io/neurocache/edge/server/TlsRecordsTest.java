package io.neurocache.edge.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.buffer.UnpooledDirectByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests TLS writes with simulated read failures. {@link LostPagesIT} covers pages that are really
 * unreadable.
 */
final class TlsRecordsTest {
    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final List<ByteBuf> written = new ArrayList<>();
    private int resets;

    private static final class LostView extends UnpooledDirectByteBuf {
        LostView() {
            super(UnpooledByteBufAllocator.DEFAULT, ByteBuffer.allocateDirect(9), 9);
        }

        @Override
        public boolean isDirect() {
            return false;
        }

        @Override
        public ByteBuf getBytes(int index, ByteBuf target, int targetIndex, int length) {
            throw new InternalError("as after a SIGBUS");
        }
    }

    @BeforeEach
    void addHandler() {
        channel.pipeline().addLast(new TlsRecords(channel, () -> resets++));
    }

    @AfterEach
    void allIsReleased() {
        channel.finishAndReleaseAll();
        written.forEach(each -> assertEquals(0, each.refCnt()));
    }

    private ChannelFuture write(ByteBuf bytes) {
        written.add(bytes);
        return channel.write(bytes);
    }

    /** Returns the lengths of the buffers that were passed on, and checks their content. */
    private List<Integer> passedOn(byte[] expected) {
        List<Integer> lengths = new ArrayList<>();
        ByteBuf all = Unpooled.buffer();
        for (ByteBuf next = channel.readOutbound(); next != null; next = channel.readOutbound()) {
            assertTrue(next.isDirect(), "Netty would copy it");
            lengths.add(next.readableBytes());
            all.writeBytes(next);
            next.release();
        }
        assertEquals(Unpooled.wrappedBuffer(expected), all);
        all.release();
        return lengths;
    }

    @Test
    void coalescesWritesIntoFullRecords() {
        byte[] bytes = Pattern.of(300_000);
        ChannelFuture head = write(Unpooled.copiedBuffer(bytes, 0, 200));
        ChannelFuture body = write(Unpooled.copiedBuffer(bytes, 200, bytes.length - 200));
        ChannelFuture end = channel.write(Unpooled.EMPTY_BUFFER);
        assertFalse(channel.isWritable(), "queued writes count");

        channel.flush();

        assertEquals(List.of(128 << 10, 128 << 10, 300_000 - (256 << 10)), passedOn(bytes));
        assertTrue(head.isSuccess() && body.isSuccess() && end.isSuccess());
        assertTrue(channel.isWritable());
    }

    @Test
    void aCloseDoesNotOvertakeWrites() {
        ChannelFuture write = write(Unpooled.copiedBuffer(Pattern.of(10)));
        channel.pipeline()
                .addFirst(
                        new ChannelOutboundHandlerAdapter() {
                            @Override
                            public void close(ChannelHandlerContext ctx, ChannelPromise promise) {
                                var _ = ctx.flush().close(promise);
                            }
                        });

        var _ = channel.close();

        assertTrue(write.isSuccess());
        assertEquals(List.of(10), passedOn(Pattern.of(10)));
    }

    @Test
    void aResetFailsTheQueuedWrites() {
        ChannelFuture write = write(Unpooled.copiedBuffer(Pattern.of(10)));

        var _ = channel.pipeline().firstContext().close();
        channel.runPendingTasks();

        assertNotNull(write.cause());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 200_000})
    void sendsNothingAfterAnUnreadablePage(int bytesAfterIt) {
        ChannelFuture lost = write(new LostView());
        ChannelFuture next = write(Unpooled.directBuffer().writeZero(bytesAfterIt));

        channel.flush();

        assertEquals(1, resets);
        assertNull(channel.readOutbound());
        assertNotNull(lost.cause());
        assertNotNull(next.cause());
    }
}
