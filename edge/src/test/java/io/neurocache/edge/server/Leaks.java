package io.neurocache.edge.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.PooledByteBufAllocator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Fails a test class if a buffer was garbage-collected without having been released. It needs
 * Netty's leak detection at the level "paranoid", which integration tests have.
 *
 * <p>The check runs once for each class, because its garbage collection pauses all tests in the
 * JVM. A leak may come from a class that ran at the same time; the message shows where the buffer
 * was allocated.
 */
public final class Leaks implements AfterAllCallback {
    private static final Queue<String> FOUND = new ConcurrentLinkedQueue<>();

    static {
        ByteBufUtil.setLeakListener((type, records) -> FOUND.add(type + records));
    }

    @Override
    public void afterAll(ExtensionContext context) {
        System.gc();
        // A leak is reported when the next buffer of its kind is allocated.
        for (int i = 0; i < 100; i++) {
            PooledByteBufAllocator.DEFAULT.directBuffer(16).release();
            io.netty.buffer.ByteBufAllocator.DEFAULT.directBuffer(16).release();
        }
        List<String> leaks = List.copyOf(FOUND);
        FOUND.removeAll(leaks);
        assertThat(leaks).as("leaked buffers").isEmpty();
    }
}
