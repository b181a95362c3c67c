package io.neurocache.raft.server;

import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The threads of a server: {@code raft-<id>} is the event loop that drives the core and serves the
 * port, {@code raft-<id>-files} takes and loads snapshots, and {@code raft-<id>-tls} runs the
 * cryptography of TLS handshakes. Storage has its own writer thread.
 *
 * <p>One other thread starts, awaits and stops them; each wait takes {@value #TIMEOUT_SECONDS}
 * seconds at most. All other methods are safe from any thread.
 */
final class ServerThreads {
    private static final long TIMEOUT_SECONDS = 15;

    private final String name;
    private final Environment environment;
    private final ExecutorService files;
    private final ExecutorService handshakes;
    private volatile @Nullable EventLoopGroup loop;

    ServerThreads(int id, Environment environment) {
        this.name = "raft-" + id;
        this.environment = environment;
        this.files = environment.workers().apply(name + "-files");
        this.handshakes = environment.workers().apply(name + "-tls");
    }

    /** Creates the event loop. */
    void start() {
        loop = environment.loops().apply(name);
    }

    boolean isStarted() {
        return loop != null;
    }

    EventLoopGroup loop() {
        return Objects.requireNonNull(loop, "the server is not started yet");
    }

    Executor files() {
        return files;
    }

    Executor handshakes() {
        return handshakes;
    }

    /** Runs a task on the event loop. Returns false if the loop has shut down. */
    boolean submit(Runnable task) {
        try {
            loop().execute(task);
            return true;
        } catch (RejectedExecutionException _) {
            return false;
        }
    }

    /** Waits for a future of the event loop, and returns its result or throws its failure. */
    <T extends @Nullable Object> T await(Future<T> future) throws IOException {
        if (!isDone(future)) {
            throw new IOException("the event loop did not respond");
        }
        Throwable cause = future.cause();
        return switch (cause) {
            case null -> future.getNow();
            case IOException failure -> throw failure;
            case RuntimeException failure -> throw failure;
            case Error failure -> throw failure;
            default -> throw new IOException(cause);
        };
    }

    /** Waits for a future of the event loop; returns false after the timeout. */
    boolean isDone(Future<?> future) {
        return environment.waiting().await(future, TIMEOUT_SECONDS);
    }

    /**
     * Stops all threads; returns whether the event loop and the file thread finished their tasks.
     */
    boolean stop() {
        isDone(loop().shutdownGracefully(0, TIMEOUT_SECONDS, TimeUnit.SECONDS));
        handshakes.shutdownNow();
        return loop().isTerminated() && stopFiles();
    }

    /** Stops the file thread; returns whether it finished all its tasks. */
    private boolean stopFiles() {
        files.shutdown();
        try {
            if (files.awaitTermination(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                return true;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        files.shutdownNow();
        return false;
    }
}
