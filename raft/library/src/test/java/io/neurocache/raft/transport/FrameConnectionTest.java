package io.neurocache.raft.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.neurocache.raft.wire.Frames;
import io.neurocache.raft.wire.WireException;
import java.nio.ByteBuffer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FrameConnectionTest {
    private static final int FRAMES = 1000;
    private static final int FRAME_BYTES = Frames.LENGTH_BYTES + Integer.BYTES;

    @ParameterizedTest
    @ValueSource(ints = {3, FRAME_BYTES, 10 * FRAME_BYTES, 10 * FRAME_BYTES + 5})
    void aSlowReceiverLeavesTheBacklogInTheSocket(int readBytes) {
        ByteBuf socket = Unpooled.buffer();
        for (int i = 0; i < FRAMES; i++) {
            socket.writeInt(Integer.BYTES).writeInt(i);
        }
        var channel = new EmbeddedChannel();
        var receiver = new SlowReceiver(channel);
        channel.pipeline().addLast(receiver);

        for (int i = 0; i < FRAMES; i++) {
            receiver.setReading(true);
            // An event loop may poll its sockets before it runs the tasks in its queue.
            poll(channel, socket, readBytes);
            channel.runPendingTasks();
            poll(channel, socket, readBytes);
            int bufferedBytes = socket.readerIndex() - receiver.received * FRAME_BYTES;
            assertThat(bufferedBytes).isLessThan(readBytes + FRAME_BYTES);
        }

        assertThat(receiver.received).isEqualTo(FRAMES);
        channel.finishAndReleaseAll();
        socket.release();
    }

    /** Passes input to the channel until it stops reading. */
    private static void poll(EmbeddedChannel channel, ByteBuf socket, int readBytes) {
        while (channel.config().isAutoRead() && socket.isReadable()) {
            int length = Math.min(readBytes, socket.readableBytes());
            channel.writeInbound(socket.readRetainedSlice(length));
        }
    }

    /** Expects consecutively numbered frames, and pauses after each of them. */
    private static final class SlowReceiver extends FrameConnection {
        int received;

        SlowReceiver(EmbeddedChannel channel) {
            super(channel, new LoopBuffers(1 << 20, 1000));
        }

        @Override
        protected void opened() {}

        @Override
        protected void frame(byte[] bytes, int offset, int length) {
            assertThat(ByteBuffer.wrap(bytes, offset, length).getInt()).isEqualTo(received);
            received++;
            setReading(false);
        }

        @Override
        protected void malformed(WireException malformed) {
            throw new AssertionError(malformed);
        }

        @Override
        protected void internalError(Throwable cause) {
            throw new AssertionError(cause);
        }
    }
}
