package io.neurocache.edge.store.compression;

import io.neurocache.edge.model.environment.Worker;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * A thread and the objects that wait for it. The thread works whenever the {@link WorkBudget}
 * allows.
 *
 * <p>Routes take turns, and a full lane drops work of the route that has the most. Within a route,
 * the object that was requested last goes first, and objects that have only been stored go last. A
 * flood of invented URLs therefore cannot keep a page that is in demand from its turn. An object
 * whose work was dropped is added again by its next request.
 *
 * <p>This class is thread-safe.
 */
final class Lane implements AutoCloseable {
    static final int MAX_WAITING = 1024;

    /** The number of tasks in a route's turn. The image converter restarts for each new site. */
    static final int TURN = 16;

    private final Worker worker;
    private final WorkBudget budget;
    private final WorkBudget.Kind kind;

    /** The route of each object whose task is waiting or running. Reading it needs no lock. */
    private final Map<Long, Long> routes = new ConcurrentHashMap<>();

    private final ReentrantLock lock = new ReentrantLock();

    /** The waiting tasks by route and object. The first route has its turn, and none is empty. */
    private final SequencedMap<Long, SequencedMap<Long, Runnable>> waiting = new LinkedHashMap<>();

    private int tasksInTurn;
    private boolean isScheduled;

    /** Where a new task joins the queue of its route. */
    enum Position {
        FIRST,
        LAST
    }

    /** Creates a lane, and takes ownership of the worker. */
    Lane(Worker worker, WorkBudget budget, WorkBudget.Kind kind) {
        this.worker = worker;
        this.budget = budget;
        this.kind = kind;
    }

    /**
     * Moves an object's task to the front, and returns false if it has none. This runs for hits, so
     * it leaves the order as it is rather than wait for the lock.
     */
    boolean promote(long object) {
        Long route = routes.get(object);
        if (route != null && lock.tryLock()) {
            try {
                SequencedMap<Long, Runnable> tasks = waiting.get(route);
                Runnable task = tasks == null ? null : tasks.get(object);
                if (tasks != null && task != null) {
                    tasks.putFirst(object, task);
                }
            } finally {
                lock.unlock();
            }
        }
        return route != null;
    }

    /** Queues a task for an object, unless the object already has one. */
    void add(long route, long object, Position position, Runnable task) {
        lock.lock();
        try {
            if (routes.putIfAbsent(object, route) != null) {
                return;
            }
            SequencedMap<Long, Runnable> tasks =
                    waiting.computeIfAbsent(route, _ -> new LinkedHashMap<>());
            if (position == Position.FIRST) {
                tasks.putFirst(object, task);
            } else {
                tasks.putLast(object, task);
            }
            if (routes.size() > MAX_WAITING) {
                dropOne();
            }
            if (!isScheduled) {
                isScheduled = true;
                worker.execute(this::work);
            }
        } finally {
            lock.unlock();
        }
    }

    private void dropOne() {
        Map.Entry<Long, SequencedMap<Long, Runnable>> longest =
                Collections.max(
                        waiting.entrySet(), Comparator.comparingInt(each -> each.getValue().size()));
        routes.remove(longest.getValue().pollLastEntry().getKey());
        if (longest.getValue().isEmpty()) {
            waiting.remove(longest.getKey());
        }
    }

    private void work() {
        long delayNanos = budget.delayNanos(kind);
        if (delayNanos > 0) {
            var _ = worker.schedule(this::work, delayNanos);
            return;
        }
        Map.Entry<Long, Runnable> next = take();
        if (next == null) {
            return;
        }
        try {
            budget.run(kind, next.getValue());
        } finally {
            routes.remove(next.getKey());
            worker.execute(this::work);
        }
    }

    private Map.@Nullable Entry<Long, Runnable> take() {
        lock.lock();
        try {
            isScheduled = !waiting.isEmpty();
            if (!isScheduled) {
                return null;
            }
            Map.Entry<Long, SequencedMap<Long, Runnable>> route = waiting.firstEntry();
            Map.Entry<Long, Runnable> next = route.getValue().pollFirstEntry();
            if (route.getValue().isEmpty()) {
                tasksInTurn = 0;
                waiting.remove(route.getKey());
            } else if (++tasksInTurn == TURN) {
                tasksInTurn = 0;
                waiting.putLast(route.getKey(), route.getValue());
            }
            return next;
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void close() {
        worker.close();
    }
}
