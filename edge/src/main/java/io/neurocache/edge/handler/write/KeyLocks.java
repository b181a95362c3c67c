package io.neurocache.edge.handler.write;

import io.neurocache.base.Check;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Executor;

/**
 * Locks for the writes of each key on this edge. A write with preconditions takes the lock
 * exclusively, because another write could invalidate them before it is done. Other writes share
 * it, up to a limit. Waiting writes are served in order.
 */
final class KeyLocks {
    /** The maximum number of concurrent writes of a key. */
    static final int MAX_SHARED = 8;

    private final Map<String, KeyLock> locks = new HashMap<>();
    private final int maxWaiting;

    enum Mode {
        SHARED,
        EXCLUSIVE
    }

    private record Waiting(Mode mode, Executor later, Runnable begin) {}

    /** The writes of one key. Guarded by the map. */
    private static final class KeyLock {
        private final Queue<Waiting> waiting = new ArrayDeque<>();
        private int running;
        private boolean exclusive;

        boolean tryAdmit(Mode mode) {
            if (running > 0 && (mode == Mode.EXCLUSIVE || exclusive || running == MAX_SHARED)) {
                return false;
            }
            running++;
            exclusive = mode == Mode.EXCLUSIVE;
            return true;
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
        synchronized (locks) {
            KeyLock lock = locks.computeIfAbsent(key, _ -> new KeyLock());
            if (!lock.waiting.isEmpty() || !lock.tryAdmit(mode)) {
                return lock.waiting.size() < maxWaiting
                        && lock.waiting.add(new Waiting(mode, later, begin));
            }
        }
        begin.run();
        return true;
    }

    /** Ends a write and starts those that can follow it. */
    void unlock(String key) {
        List<Waiting> next = new ArrayList<>();
        synchronized (locks) {
            KeyLock lock = locks.get(key);
            if (lock == null) {
                return;
            }
            Check.invariant(lock.running > 0, "released a lock that is not held");
            lock.running--;
            while (!lock.waiting.isEmpty() && lock.tryAdmit(lock.waiting.element().mode())) {
                next.add(lock.waiting.remove());
            }
            if (lock.running == 0) {
                locks.remove(key);
            }
        }
        next.forEach(waiting -> waiting.later().execute(waiting.begin()));
    }
}
