package io.neurocache.edge.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.api.Test;

/** Tests when the buffers of an HTTP/2 connection are small. */
final class SendBuffersTest {
    private static final int FAST_BYTES = (int) (SendBuffers.FAST_BYTES_PER_SECOND / 8);

    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final int normalBytes = limitBytes();
    private final SendBuffers buffers = new SendBuffers(channel, 0);
    private long nowNanos;

    @Test
    void aSlowConnectionKeepsItsSmallBuffers() {
        for (int period = 0; period < 100; period++) {
            sendForAPeriod(20_000);
            assertThat(limitBytes()).isLessThan(normalBytes);
        }
    }

    @Test
    void aConnectionThatNeverBlocksGetsNormalBuffers() {
        buffers.sent(SendBuffers.UNBLOCKED_BYTES);

        assertThat(limitBytes()).isEqualTo(normalBytes);
    }

    @Test
    void theBuffersFollowTheSpeed() {
        sendForAPeriod(FAST_BYTES);
        assertThat(limitBytes()).isEqualTo(normalBytes);

        sendForAPeriod(20_000);
        assertThat(limitBytes()).isLessThan(normalBytes);
    }

    private void sendForAPeriod(int bytes) {
        for (int step = 0; step < 10; step++) {
            buffers.sent(bytes / 10);
            nowNanos += SendBuffers.PERIOD_NANOS / 10;
            buffers.blocked(nowNanos);
        }
    }

    private int limitBytes() {
        return channel.config().getWriteBufferHighWaterMark();
    }
}
