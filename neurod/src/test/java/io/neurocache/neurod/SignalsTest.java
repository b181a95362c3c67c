package io.neurocache.neurod;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.testing.TestTimeouts;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class SignalsTest {

    @Test
    void everySignalRunsTheHandler() throws Exception {
        CountDownLatch runs = new CountDownLatch(2);
        // WINCH is ignored by default, so a signal outside the test does no harm.
        Signals.handle("WINCH", runs::countDown);
        for (int sent = 0; sent < 2; sent++) {
            long before = runs.getCount();
            String pid = Long.toString(ProcessHandle.current().pid());
            new ProcessBuilder("sh", "-c", "kill -WINCH " + pid).start().waitFor();
            awaitBelow(runs, before);
        }

        assertTrue(runs.await(0, TimeUnit.SECONDS));
    }

    /** Waits for delivery, because two pending signals may be merged into one. */
    private static void awaitBelow(CountDownLatch runs, long count) throws InterruptedException {
        long deadline = System.nanoTime() + TestTimeouts.WAIT.toNanos();
        while (runs.getCount() >= count && System.nanoTime() < deadline) {
            if (runs.await(10, TimeUnit.MILLISECONDS)) {
                return;
            }
        }
    }

    @Test
    void rejectsSignalsThatCannotBeHandled() {
        assertThrows(IllegalArgumentException.class, () -> Signals.handle("KILL", () -> {}));
        assertThrows(IllegalArgumentException.class, () -> Signals.handle("NONSENSE", () -> {}));
    }
}
