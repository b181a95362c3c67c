package io.neurocache.edge.client.files;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.EventLoop;
import io.neurocache.edge.client.OriginCall;
import io.neurocache.edge.client.OriginClient;
import io.neurocache.edge.client.OriginFailure;
import io.neurocache.edge.client.OriginFailure.Kind;
import io.neurocache.edge.client.OriginListener;
import io.neurocache.edge.client.OriginStats;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.Tokens;
import io.neurocache.edge.http.address.Directory;
import io.neurocache.edge.model.config.OriginGroup;
import io.neurocache.edge.model.environment.EdgeClock;
import io.neurocache.edge.model.exchange.Purpose;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A request for one file. The call alternates between a disk thread, which reads a chunk, and the
 * event loop, which delivers it. A slow client therefore holds an open file, but no thread. That
 * file counts against the same limits as a connection to an origin.
 */
final class FileCall implements OriginCall {
    private static final int MIN_CHUNK_BYTES = 64 << 10;
    private static final int MAX_CHUNK_BYTES = 512 << 10;

    /** Chunks grow only while the client takes each one within this time. */
    private static final long FAST_NANOS = Duration.ofMillis(2).toNanos();

    private static final int MAX_OPEN_ATTEMPTS = 3;

    private final OriginClient reports;
    private final OriginStats stats;
    private final EdgeClock clock;
    private final DiskQueue disk;
    private final EventLoop loop;
    private final OriginGroup group;
    private final Directory directory;
    private final RequestHead request;
    private final OriginListener listener;
    private final long startNanos;

    // These fields belong to the disk thread while isReading is set, and otherwise to the loop.
    private @Nullable OpenFile file;
    private FileResponse response = FileResponse.MISSING;
    private long readBytes;
    private int chunkBytes = MIN_CHUNK_BYTES;

    private boolean isReading;
    private boolean isPaused;
    private volatile boolean isOver;
    private long deliveredNanos;

    /** The status that the listener has received, or 0. */
    private int status;

    /** A blocking operation that returns the next chunk of the body. */
    private interface Read {
        ByteBuf run() throws IOException;
    }

    FileCall(
            OriginClient reports,
            EdgeClock clock,
            DiskQueue disk,
            EventLoop loop,
            OriginGroup group,
            RequestHead request,
            OriginListener listener) {
        this.reports = reports;
        this.stats = reports.stats(group.addresses().getFirst());
        this.clock = clock;
        this.disk = disk;
        this.loop = loop;
        this.group = group;
        this.directory = Objects.requireNonNull(group.directory());
        this.request = request;
        this.listener = listener;
        this.startNanos = clock.nanoTime();
    }

    OriginCall start(Purpose purpose) {
        if (disk.acceptsCalls()) {
            stats.sent(purpose);
            submit(this::openUnchanged);
        } else {
            loop.execute(() -> fail(Kind.OVERLOADED, "too many reads are waiting for the disk"));
        }
        return this;
    }

    private void submit(Read read) {
        isReading = true;
        Future<?> timeout =
                loop.schedule(
                        () -> fail(Kind.TIMEOUT, "the disk did not respond in time"),
                        group.responseTimeout().toNanos(),
                        TimeUnit.NANOSECONDS);
        disk.execute(() -> runOnDisk(read, timeout));
    }

    private void runOnDisk(Read read, Future<?> timeout) {
        try {
            ByteBuf chunk = isOver ? Unpooled.EMPTY_BUFFER : read.run();
            if (!returnToLoop(timeout, () -> deliver(chunk))) {
                chunk.release();
                closeFile();
            }
        } catch (IOException | RuntimeException | OutOfMemoryError e) {
            closeFile();
            returnToLoop(
                    timeout,
                    () ->
                            fail(
                                    status == 0 ? Kind.UNREACHABLE : Kind.TRUNCATED,
                                    OriginFailure.reason(e)));
        }
    }

    /** Returns false if the event loop has been shut down. */
    private boolean returnToLoop(Future<?> timeout, Runnable next) {
        try {
            loop.execute(() -> {
                timeout.cancel(false);
                next.run();
            });
            return true;
        } catch (RejectedExecutionException _) {
            return false;
        }
    }

    private ByteBuf openUnchanged() throws IOException {
        for (int attempt = 1; attempt < MAX_OPEN_ATTEMPTS; attempt++) {
            try {
                return open();
            } catch (OpenFile.ChangedException _) {
                closeFile();
            }
        }
        return open();
    }

    private ByteBuf open() throws IOException {
        long nowMillis = clock.millis();
        OpenFile found = find();
        file = found;
        if (found == null || found.startsLikeScript()) {
            closeFile();
            response = FileResponse.MISSING;
            return Unpooled.EMPTY_BUFFER;
        }
        found.checkIdentity();
        response = FileResponse.of(request, found.version(), group.rules().staticSite(), nowMillis);
        return readChunk();
    }

    /**
     * Opens the file, or returns null. A file that the operator has withdrawn must count as
     * missing, because the cache would serve its old copy after a failure.
     */
    private @Nullable OpenFile find() throws IOException {
        try {
            return OpenFile.open(directory, request.target());
        } catch (NoSuchFileException _) {
            log(Kind.UNREACHABLE, "the directory does not exist");
        } catch (AccessDeniedException e) {
            log(
                    Kind.UNREACHABLE,
                    e.getFile()
                            + ": "
                            + Objects.requireNonNullElse(e.getReason(), "permission denied"));
        }
        return null;
    }

    private ByteBuf readChunk() throws IOException {
        int length = (int) Math.min(chunkBytes, response.length() - readBytes);
        ByteBuf chunk =
                length == 0
                        ? Unpooled.EMPTY_BUFFER
                        : Objects.requireNonNull(file).read(response.offset() + readBytes, length);
        readBytes += length;
        if (readBytes == response.length()) {
            closeFile();
        }
        return chunk;
    }

    private void closeFile() {
        if (file != null) {
            file.close();
            file = null;
        }
    }

    /** The listener may pause, resume or cancel the call in any of its callbacks. */
    private void deliver(ByteBuf chunk) {
        deliveredNanos = clock.nanoTime();
        try {
            if (!isOver && status == 0) {
                status = response.head().status();
                stats.responded(deliveredNanos - startNanos);
                listener.head(response.head(), response.length());
            }
            if (!isOver && chunk.isReadable()) {
                listener.data(chunk.retain());
            }
        } finally {
            chunk.release();
            isReading = false;
        }
        if (readBytes == response.length() && end(OriginStats.Result.of(status))) {
            listener.end(Fields.EMPTY);
        }
        proceed();
    }

    /** Reads the next chunk if the listener wants it, or closes the file if the call is over. */
    private void proceed() {
        if (isReading || file == null) {
            return;
        }
        if (isOver) {
            disk.execute(file::close);
            file = null;
        } else if (!isPaused) {
            boolean isFast = clock.nanoTime() - deliveredNanos < FAST_NANOS;
            chunkBytes =
                    Math.clamp(
                            isFast ? chunkBytes * 2L : chunkBytes / 2,
                            MIN_CHUNK_BYTES,
                            MAX_CHUNK_BYTES);
            submit(this::readChunk);
        }
    }

    /** Ends the call, and returns false if it has already ended. */
    private boolean end(OriginStats.Result result) {
        if (isOver) {
            return false;
        }
        isOver = true;
        stats.ended(result);
        return true;
    }

    private void fail(Kind kind, String detail) {
        if (end(OriginStats.Result.of(kind))) {
            listener.failed(log(kind, detail));
        }
    }

    private OriginFailure log(Kind kind, String detail) {
        var failure = new OriginFailure(kind, upstream(), Tokens.printable(detail));
        reports.log(failure);
        return failure;
    }

    @Override
    public void pause() {
        isPaused = true;
    }

    @Override
    public void resume() {
        isPaused = false;
        proceed();
    }

    @Override
    public void cancel() {
        end(OriginStats.Result.of(status));
        proceed();
    }

    @Override
    public String upstream() {
        return directory.path();
    }
}
