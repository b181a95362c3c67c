package io.neurocache.raft.transport;

import io.netty.channel.Channel;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The queue for the cryptography of TLS handshakes. A replayed ClientHello costs its sender nothing
 * and the worker milliseconds. So addresses take turns, and a task ends with its connection, whose
 * number {@link PendingHandshakes} limits.
 *
 * <p>The newest task of an address runs first. The oldest is about to be displaced.
 *
 * <p>Safe from any thread.
 */
final class HandshakeTasks {
    private final Executor worker;

    // Guarded by this.
    private final SequencedMap<Object, Deque<Task>> byClient = new LinkedHashMap<>();

    /** The calls of {@link #runNext} that the worker has queued; at least one for each task. */
    private int turns;

    private record Task(Channel channel, Runnable work) {}

    HandshakeTasks(Executor worker) {
        this.worker = worker;
    }

    /** Returns the executor for the tasks of a connection, to be called on its event loop. */
    Executor of(Channel channel) {
        Object client = LoopBuffers.clientOf(channel);
        var _ = channel.closeFuture().addListener(_ -> drop(client, channel));
        return work -> {
            if (channel.isOpen() && add(client, new Task(channel, work))) {
                worker.execute(this::runNext);
            }
        };
    }

    /** Returns whether the task needs another turn, as no dropped one has left one. */
    private synchronized boolean add(Object client, Task task) {
        byClient.computeIfAbsent(client, _ -> new ArrayDeque<>()).add(task);
        if (turns >= byClient.values().stream().mapToInt(Deque::size).sum()) {
            return false;
        }
        turns++;
        return true;
    }

    private synchronized void drop(Object client, Channel channel) {
        Deque<Task> tasks = byClient.get(client);
        if (tasks != null
                && tasks.removeIf(task -> task.channel.equals(channel))
                && tasks.isEmpty()) {
            byClient.remove(client);
        }
    }

    private void runNext() {
        Task task = next();
        if (task != null) {
            task.work.run();
        }
    }

    private synchronized @Nullable Task next() {
        turns--;
        Map.Entry<Object, Deque<Task>> first = byClient.pollFirstEntry();
        if (first == null) {
            return null;
        }
        Task task = first.getValue().removeLast();
        if (!first.getValue().isEmpty()) {
            byClient.put(first.getKey(), first.getValue());
        }
        return task;
    }
}
