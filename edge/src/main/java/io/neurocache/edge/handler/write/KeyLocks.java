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
 * Per-key locks that order the writes on this node.
 *
 * <p>A conditional write takes the lock exclusively, because a concurrent write could invalidate
 * its preconditions before it finishes. A limited number of unconditional writes may share the
 * lock. Waiting writes start in the order in which they arrived.
 *
 * <p>This class is thread-safe.
 */
final class KeyLocks {
    /** The maximum number of concurrent writes to one key. */
    static final int MAX_SHARED = 8;

    private final Map<String, KeyLock> locks = new HashMap<>();
    private final int maxWaiting;

    /** Specifies whether a write may run concurrently with other writes to the same key. */
    enum Mode {
        SHARED,
        EXCLUSIVE
    }

    /**
     * A write that is waiting for the lock, together with the executor that will start the write.
     */
    private record Waiting(Mode mode, Executor later, Runnable begin) {}

    /** The running and waiting writes for one key. All fields are guarded by {@code locks}. */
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

    /** Creates a lock table in which at most {@code maxWaiting} writes may wait for each key. */
    KeyLocks(int maxWaiting) {
        this.maxWaiting = maxWaiting;
    }

    /**
     * Starts a write on the calling thread if the lock is available, and queues the write
     * otherwise.
     *
     * @param later the executor that starts a queued write. It must not run tasks inline, because
     *     each write would then be nested inside the previous write's call to {@link #unlock}.
     * @param begin starts the write, which must call {@link #unlock} exactly once when it finishes
     * @return false if the write was rejected because too many writes are already waiting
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

    /** Releases the lock held by one write, and starts any waiting writes that can now proceed. */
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
