package io.neurocache.edge.write;

import io.neurocache.base.Check;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;

/**
 * Locks for the writes of each key on this edge. A write with preconditions takes the lock
 * exclusively, because another write could invalidate them before it is done. Other writes share
 * it, up to a limit. Waiting writes are served in order.
 */
final class KeyLocks {
    /** The maximum number of concurrent writes of a key. */
    static final int MAX_SHARED = 8;

    private final Map<String, KeyLock> locks = new ConcurrentHashMap<>();
    private final int maxWaiting;

    /** How a write takes the lock. */
    enum Mode {
        /** Together with others, up to {@value #MAX_SHARED}. */
        SHARED,
        /** Alone. */
        EXCLUSIVE
    }

    private record Waiting(Mode mode, Executor later, Runnable begin) {}

    /** The writes of one key. Changed only within the map's atomic operations. */
    private static final class KeyLock {
        private final Queue<Waiting> waiting = new ArrayDeque<>();
        private int running;
        private boolean exclusive;

        boolean admits(Mode mode) {
            return running == 0 || (mode == Mode.SHARED && !exclusive && running < MAX_SHARED);
        }

        void admit(Mode mode) {
            running++;
            exclusive = mode == Mode.EXCLUSIVE;
        }
    }

    /** Creates locks for which a limited number of writes may wait, per key. */
    KeyLocks(int maxWaiting) {
        this.maxWaiting = maxWaiting;
    }

    /**
     * Runs a write on this thread if the lock is free, or later if it has to wait.
     *
     * @param begin starts the write, which must end with one {@link #unlock}
     * @param later runs waiting writes. It must not run them within the call, because that would
     *     nest one write in the end of another
     * @return false if too many writes are waiting; this one is then not run
     */
    boolean lock(String key, Mode mode, Executor later, Runnable begin) {
        boolean[] now = {false};
        boolean[] full = {false};
        locks.compute(
                key,
                (_, old) -> {
                    KeyLock keyLock = old == null ? new KeyLock() : old;
                    if (keyLock.waiting.isEmpty() && keyLock.admits(mode)) {
                        keyLock.admit(mode);
                        now[0] = true;
                    } else if (keyLock.waiting.size() >= maxWaiting) {
                        full[0] = true;
                    } else {
                        keyLock.waiting.add(new Waiting(mode, later, begin));
                    }
                    return keyLock;
                });
        if (now[0]) {
            begin.run();
        }
        return !full[0];
    }

    /** Ends a write and starts those that can follow it. */
    void unlock(String key) {
        List<Waiting> next = new ArrayList<>();
        locks.computeIfPresent(
                key,
                (_, keyLock) -> {
                    Check.invariant(keyLock.running > 0, "released a lock that is not held");
                    keyLock.running--;
                    while (!keyLock.waiting.isEmpty()
                            && keyLock.admits(keyLock.waiting.element().mode())) {
                        Waiting first = keyLock.waiting.remove();
                        keyLock.admit(first.mode());
                        next.add(first);
                    }
                    return keyLock.running == 0 ? null : keyLock;
                });
        next.forEach(waiting -> waiting.later().execute(waiting.begin()));
    }
}
