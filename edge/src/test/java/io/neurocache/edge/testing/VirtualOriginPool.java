package io.neurocache.edge.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.channel.EventLoop;
import io.neurocache.edge.client.OriginOptions;
import io.neurocache.edge.client.pool.OriginPool;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * An origin pool that runs in virtual time, and connects to {@linkplain FakeOrigin#inMemory origins
 * in memory}. Confined to the test's thread.
 */
public final class VirtualOriginPool implements AutoCloseable {
    private final VirtualTime time = new VirtualTime();
    private final OriginPool pool;

    public VirtualOriginPool(OriginOptions options) {
        pool =
                new OriginPool(
                        time.loop(), () -> new MemoryChannel(time), Integer.MAX_VALUE, options);
    }

    public OriginPool pool() {
        return pool;
    }

    public EventLoop loop() {
        return time.loop();
    }

    /** Runs all work that is ready, and advances virtual time. */
    public void passMillis(long millis) {
        time.pass(Duration.ofMillis(millis));
    }

    /** Advances virtual time until a condition holds, and fails if it never does. */
    public void passUntil(BooleanSupplier condition, Supplier<String> state) {
        time.until(condition, state);
    }

    /** Stops the pool. Fails the test if a call is left over. */
    @Override
    public void close() {
        try (pool) {
            time.settle();
            assertEquals(0, pool.counters().holding.sum(), "calls to origins left over");
        } finally {
            time.end();
        }
    }
}
