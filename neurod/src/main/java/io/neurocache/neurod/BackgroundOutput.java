package io.neurocache.neurod;

import io.neurocache.base.Heartbeat;
import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.slf4j.LoggerFactory;

/**
 * A stream that passes its bytes to another one on a thread of its own.
 *
 * <p>Every thread of a node writes to the log, including the event loops and the watchdog. If
 * standard error is a file on a hanging disk, or a pipe that nobody reads, they must not wait for
 * it. Writes that do not fit into the buffer are dropped, and their number is logged once the
 * output works again.
 *
 * <p>Safe from any thread.
 */
final class BackgroundOutput extends OutputStream {
    static final int MAX_BYTES = 1 << 20;

    private final PrintStream target;
    private final Heartbeat heartbeat =
            new Heartbeat("log", Heartbeat.Role.BACKGROUND, /* patienceSeconds= */ 15);
    private final Executor thread =
            Executors.newSingleThreadExecutor(Thread.ofPlatform().daemon().name("log").factory());

    // Guarded by this.
    private ByteArrayOutputStream waiting = new ByteArrayOutputStream();
    private long dropped;

    BackgroundOutput(PrintStream target) {
        this.target = target;
    }

    Heartbeat heartbeat() {
        return heartbeat;
    }

    @Override
    public void write(int value) {
        write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public synchronized void write(byte[] bytes, int offset, int length) {
        if (waiting.size() + length > MAX_BYTES) {
            dropped++;
            return;
        }
        if (waiting.size() == 0 && length > 0) {
            thread.execute(() -> heartbeat.run(this::writeWaiting));
        }
        waiting.write(bytes, offset, length);
    }

    private void writeWaiting() {
        byte[] bytes;
        long lost;
        synchronized (this) {
            bytes = waiting.toByteArray();
            lost = dropped;
            waiting = new ByteArrayOutputStream();
            dropped = 0;
        }
        target.writeBytes(bytes);
        target.flush();
        if (lost > 0) {
            // A static logger would start Logback before the node has configured it.
            LoggerFactory.getLogger(BackgroundOutput.class)
                    .warn("dropped {} log messages because the output was too slow", lost);
        }
    }

    /** Waits until all earlier bytes are written, but no longer than the timeout. */
    void awaitWritten(Duration timeout) {
        var _ =
                CompletableFuture.supplyAsync(() -> true, thread)
                        .completeOnTimeout(false, timeout.toNanos(), TimeUnit.NANOSECONDS)
                        .join();
    }
}
