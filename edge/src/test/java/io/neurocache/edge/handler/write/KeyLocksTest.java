package io.neurocache.edge.handler.write;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.edge.handler.write.KeyLocks.Mode;
import io.neurocache.testing.TestTimeouts;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class KeyLocksTest {
    private final KeyLocks keyLocks = new KeyLocks(2);
    private final List<String> started = new ArrayList<>();

    private boolean lock(Mode mode, String name) {
        return keyLocks.lock("k", mode, Runnable::run, () -> started.add(name));
    }

    @Test
    void sharedWritesRunTogether() {
        lock(Mode.SHARED, "a");
        lock(Mode.SHARED, "b");

        assertEquals(List.of("a", "b"), started);
    }

    @Test
    void sharedWritesAreLimited() {
        for (int i = 0; i < KeyLocks.MAX_SHARED + 2; i++) {
            lock(Mode.SHARED, "w" + i);
        }
        assertEquals(KeyLocks.MAX_SHARED, started.size());
        keyLocks.unlock("k");
        assertEquals(KeyLocks.MAX_SHARED + 1, started.size());
    }

    @Test
    void anExclusiveWriteRunsAlone() {
        lock(Mode.SHARED, "a");
        lock(Mode.SHARED, "b");
        lock(Mode.EXCLUSIVE, "c");
        assertEquals(List.of("a", "b"), started);

        keyLocks.unlock("k");
        assertEquals(List.of("a", "b"), started);
        keyLocks.unlock("k");
        assertEquals(List.of("a", "b", "c"), started);

        lock(Mode.SHARED, "d");
        assertEquals(List.of("a", "b", "c"), started);
        keyLocks.unlock("k");
        assertEquals(List.of("a", "b", "c", "d"), started);
    }

    @Test
    void waitingWritesRunInOrder() {
        lock(Mode.SHARED, "a");
        lock(Mode.EXCLUSIVE, "b");
        lock(Mode.SHARED, "c");
        assertEquals(List.of("a"), started);

        keyLocks.unlock("k");
        assertEquals(List.of("a", "b"), started);
        keyLocks.unlock("k");
        assertEquals(List.of("a", "b", "c"), started);
    }

    @Test
    void keysAreIndependent() {
        lock(Mode.EXCLUSIVE, "a");
        assertTrue(keyLocks.lock("l", Mode.EXCLUSIVE, Runnable::run, () -> started.add("b")));

        assertEquals(List.of("a", "b"), started);
    }

    @Test
    void tooManyWaitingWritesAreRejected() {
        lock(Mode.EXCLUSIVE, "a");
        assertTrue(lock(Mode.EXCLUSIVE, "b"));
        assertTrue(lock(Mode.SHARED, "c"));
        assertFalse(lock(Mode.SHARED, "d"));

        keyLocks.unlock("k");
        keyLocks.unlock("k");
        keyLocks.unlock("k");
        assertEquals(List.of("a", "b", "c"), started);
        assertTrue(lock(Mode.EXCLUSIVE, "e"), "nothing is left of those before");
        assertEquals(List.of("a", "b", "c", "e"), started);
    }

    @Test
    void unlockingAFreeKeyHasNoEffect() {
        keyLocks.unlock("k");
        lock(Mode.EXCLUSIVE, "a");

        assertEquals(List.of("a"), started);
    }

    @Test
    void waitingWritesRunOnTheirExecutor() {
        List<Runnable> turns = new ArrayList<>();
        lock(Mode.EXCLUSIVE, "a");
        keyLocks.lock("k", Mode.SHARED, turns::add, () -> started.add("b"));

        keyLocks.unlock("k");
        assertEquals(List.of("a"), started);
        turns.getFirst().run();
        assertEquals(List.of("a", "b"), started);
    }

    /**
     * Runs both kinds of write on real threads, and checks that an exclusive write never overlaps
     * another write.
     */
    @Test
    void exclusiveWritesRunAloneOnRealThreads() throws InterruptedException {
        KeyLocks many = new KeyLocks(10_000);
        AtomicInteger inside = new AtomicInteger();
        AtomicInteger wrong = new AtomicInteger();
        int each = 2_000;
        CountDownLatch done = new CountDownLatch(4 * each);
        try (ExecutorService loops = Executors.newFixedThreadPool(4)) {
            for (int i = 0; i < 4 * each; i++) {
                Mode mode = i % 3 == 0 ? Mode.EXCLUSIVE : Mode.SHARED;
                Runnable write =
                        () -> {
                            int now = inside.incrementAndGet();
                            if (mode == Mode.EXCLUSIVE && now != 1) {
                                wrong.incrementAndGet();
                            }
                            inside.decrementAndGet();
                            many.unlock("k");
                            done.countDown();
                        };
                loops.execute(() -> many.lock("k", mode, loops, write));
            }
            assertTrue(
                    done.await(TestTimeouts.SECONDS, TimeUnit.SECONDS),
                    () -> "left: " + done.getCount());
        }
        assertEquals(0, wrong.get());
    }
}
