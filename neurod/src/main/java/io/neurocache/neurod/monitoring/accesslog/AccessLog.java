package io.neurocache.neurod.monitoring.accesslog;

import io.netty.util.concurrent.FastThreadLocal;
import io.neurocache.base.Heartbeat;
import io.neurocache.edge.model.exchange.Outcome;
import io.neurocache.edge.model.exchange.RequestRecord;
import io.neurocache.edge.model.exchange.ResponseListener;
import io.neurocache.neurod.common.config.AccessLogSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes a line for each response to a client; a node that requests an object for its own client
 * logs that itself.
 *
 * <p>Each event loop has a buffer, so that no request waits for a disk or another thread. One
 * thread writes the buffers when they are a second old or {@value #FULL_BYTES} bytes long. If it
 * cannot keep up, lines are dropped and counted.
 */
public final class AccessLog implements ResponseListener, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(AccessLog.class);

    private static final int FULL_BYTES = 256 << 10;
    private static final int MAX_BYTES = 4 << 20;
    private static final long MAX_BYTES_OF_ALL = Runtime.getRuntime().maxMemory() / 32;
    private static final long MAX_AGE_NANOS = Duration.ofSeconds(1).toNanos();
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);

    private final @Nullable Path path;
    private final LineFormat format;
    private final InstantSource clock;
    private final List<Lines> all = new CopyOnWriteArrayList<>();
    private final FastThreadLocal<Lines> ofEventLoop =
            new FastThreadLocal<>() {
                @Override
                protected Lines initialValue() {
                    Lines lines = new Lines();
                    all.add(lines);
                    return lines;
                }
            };
    private final LongAdder dropped = new LongAdder();
    private final Thread writer;
    private final Heartbeat heartbeat =
            new Heartbeat("access-log", Heartbeat.Role.BACKGROUND, /* patienceSeconds= */ 30);

    /** Written to and replaced by the writer only. */
    private volatile LogFile file;

    private volatile boolean hasLines;
    private volatile boolean isFull;
    private volatile boolean mustReopen;
    private volatile boolean isClosed;

    /**
     * The lines of an event loop that are not written yet. A thread that uses a buffer takes it
     * out, so neither thread waits for the other.
     */
    private static final class Lines {
        private final AtomicReference<@Nullable LineBuffer> filled = new AtomicReference<>();

        /** At most two: a loop needs a second buffer only while the first is being written. */
        private final Queue<LineBuffer> spare = new ConcurrentLinkedQueue<>();

        LineBuffer takeOrCreate() {
            LineBuffer buffer = filled.getAndSet(null);
            if (buffer == null) {
                buffer = spare.poll();
            }
            return buffer == null ? new LineBuffer() : buffer;
        }
    }

    /** Opens the log without starting its thread. */
    AccessLog(AccessLogSettings settings, InstantSource clock) throws IOException {
        this.path = settings.file();
        this.format = LineFormat.valueOf(settings.format().name());
        this.clock = clock;
        this.file = new LogFile(path);
        this.writer = Thread.ofPlatform().name("access-log").daemon().unstarted(this::run);
    }

    public static AccessLog open(AccessLogSettings settings, InstantSource clock)
            throws IOException {
        AccessLog log = new AccessLog(settings, clock);
        log.start();
        return log;
    }

    void start() {
        writer.start();
    }

    /** Opens the file again soon, because a program such as logrotate may have renamed it. */
    public void reopen() {
        mustReopen = true;
        isFull = true;
        hasLines = true;
        LockSupport.unpark(writer);
    }

    /** Returns the heartbeat of the "access-log" thread. */
    public Heartbeat heartbeat() {
        return heartbeat;
    }

    /** Returns why lines cannot be written, or "" if they can. */
    public String failure() {
        return file.failure();
    }

    public long dropped() {
        return dropped.sum();
    }

    /** Kubernetes and load balancers send one every few seconds. */
    private static boolean isPassedProbe(RequestRecord response) {
        return response.outcome() == Outcome.OPERATOR
                && response.status() == 200
                && response.request().target().startsWith("/health");
    }

    @Override
    public void responseEnded(RequestRecord response) {
        if (response.outcome() == Outcome.TO_PEER || isPassedProbe(response)) {
            return;
        }
        Lines lines = ofEventLoop.get();
        LineBuffer buffer = lines.takeOrCreate();
        if (buffer.length() < Math.min(MAX_BYTES, MAX_BYTES_OF_ALL / all.size())) {
            format.append(buffer, response, clock.millis());
        } else {
            dropped.increment();
        }
        int length = buffer.length();
        lines.filled.set(buffer);
        if (length >= FULL_BYTES && !isFull) {
            isFull = true;
            hasLines = true;
            LockSupport.unpark(writer);
        } else if (!hasLines) {
            hasLines = true;
            LockSupport.unpark(writer);
        }
    }

    private void run() {
        while (!isClosed) {
            while (!hasLines && !isClosed) {
                LockSupport.park(this);
            }
            long start = System.nanoTime();
            long left = MAX_AGE_NANOS;
            while (left > 0 && !isFull && !isClosed) {
                LockSupport.parkNanos(this, left);
                left = MAX_AGE_NANOS - (System.nanoTime() - start);
            }
            // Before the buffers are taken, so that a later line wakes this thread again.
            hasLines = false;
            isFull = false;
            heartbeat.beat();
            if (mustReopen) {
                mustReopen = false;
                openAgain();
            }
            writeAll();
            heartbeat.rest();
        }
        writeAll();
        file.close();
    }

    private void writeAll() {
        for (Lines lines : all) {
            LineBuffer buffer = lines.filled.getAndSet(null);
            if (buffer != null) {
                file.write(buffer.toBytes());
                buffer.clear();
                lines.spare.add(buffer);
            }
        }
    }

    private void openAgain() {
        try {
            LogFile next = new LogFile(path);
            file.close();
            file = next;
        } catch (IOException e) {
            LOG.warn("cannot reopen the access log, the old file is still used: {}", e.toString());
        }
    }

    /** Writes the remaining lines and closes the file. Call it after the edge is closed. */
    @Override
    public void close() {
        isClosed = true;
        LockSupport.unpark(writer);
        try {
            if (!writer.join(CLOSE_TIMEOUT)) {
                LOG.warn("the access log could not be written completely");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
