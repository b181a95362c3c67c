package io.neurocache.neurod.monitoring.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import org.junit.jupiter.api.Test;

/** Tests the figures that a node reports about its own process. */
class ProcessStatusTest {
    @Test
    void directMemoryIncludesTheNetworkBuffers() {
        ByteBuf buffer = ByteBufAllocator.DEFAULT.directBuffer(32 << 20);
        try {
            assertThat(ProcessStatus.directBytes()).isGreaterThanOrEqualTo(buffer.capacity());
        } finally {
            buffer.release();
        }
    }
}
