package io.neurocache.edge.testing;

import static org.junit.jupiter.api.Assertions.fail;

import io.neurocache.testing.TestTimeouts;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Waits for a condition with a deadline. */
public final class Await {
    private static final Duration BEFORE_RESPONSE_TIMEOUT = Duration.ofSeconds(20);

    private Await() {}

    /**
     * Waits until the condition holds. On a timeout, fails with a description of the current state.
     */
    public static void until(BooleanSupplier condition, Supplier<String> state) {
        within(TestTimeouts.WAIT, condition, state);
    }

    /**
     * Waits for a condition that the default response timeout would also make true, such as a
     * closed connection to the origin. It fails before that timeout can expire.
     */
    public static void promptly(BooleanSupplier condition, Supplier<String> state) {
        within(BEFORE_RESPONSE_TIMEOUT, condition, state);
    }

    private static void within(Duration limit, BooleanSupplier condition, Supplier<String> state) {
        long end = System.nanoTime() + limit.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - end > 0) {
                fail("not within " + limit + "; " + state.get());
            }
            LockSupport.parkNanos(Duration.ofMillis(5).toNanos());
        }
    }
}
