package io.neurocache.edge.store;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.EventLoop;
import io.neurocache.base.Check;
import io.neurocache.slab.Slab;
import io.neurocache.slab.SlabWriter;
import io.neurocache.slab.WriteResult;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Writes an object to the {@link Slab} asynchronously, so that an event loop never blocks on disk
 * I/O. Incoming bytes accumulate in one buffer while a disk thread writes the previous buffer. A
 * small object is allocated, written and committed in a single task.
 *
 * <p>The writer stops if the slab rejects a write or the disk times out, and its owner can then
 * retrieve the unwritten bytes. The owner should pause its data source while the writer {@linkplain
 * #isFull is full}, and must close the writer when finished.
 *
 * <p>Except for {@link #written}, {@link #pin} and {@link #slabWriter}, all methods must be called
 * on the writer's event loop.
 */
public final class BodyWriter {
    private static final int MAX_BYTES = 128 << 10;

    /**
     * The maximum number of bytes that all writers together may buffer. Above this limit, each
     * writer accepts only the data that has already been read from its connection.
     */
    private static final long MAX_TOTAL_BYTES = 8 << 20;

    private final ResponseStore store;
    private final DiskThreads.Lane lane;
    private final Supplier<SlabWriter> open;
    private final EventLoop loop;
    private final Duration timeout;
    private final Runnable onProgress;

    private ByteBuf waiting = Unpooled.EMPTY_BUFFER;
    private ByteBuf writing = Unpooled.EMPTY_BUFFER;
    private @Nullable Consumer<SlabWriter> commit;
    private WriteResult result = WriteResult.OK;
    private long received;
    private volatile long written;
    private volatile long handle = Slab.NONE;
    private boolean isBusy;
    private boolean isDone;
    private boolean wasInterrupted;
    private boolean isClosed;

    // These fields are written by the disk task and read after it has finished.
    private @Nullable SlabWriter writer;
    private WriteResult taskResult = WriteResult.OK;

    /**
     * Starts writing an object.
     *
     * @param meta the encoded metadata, or null for an uploaded object, whose metadata is supplied
     *     once the body is complete
     * @param length the length of the body in bytes, or -1 if it is unknown
     * @param onProgress runs on the event loop whenever a disk task finishes or times out
     */
    public BodyWriter(
            ResponseStore store,
            byte[] key,
            byte @Nullable [] meta,
            long length,
            EventLoop loop,
            Runnable onProgress) {
        Slab slab = store.slab();
        this.store = store;
        this.lane = store.writers(key);
        this.open =
                () -> meta == null ? openUpload(slab, key, length) : slab.writer(key, meta, length);
        this.timeout =
                meta == null ? ResponseStore.UPLOAD_WRITE_TIMEOUT : ResponseStore.WRITE_TIMEOUT;
        this.loop = loop;
        this.onProgress = onProgress;
        store.bodyWriters.add(this);
        plan();
    }

    /**
     * Opens a writer for an uploaded object. The disk is checked first because an upload, unlike a
     * fetch, cannot continue if the write fails.
     */
    private static SlabWriter openUpload(Slab slab, byte[] key, long length) {
        slab.volumeFor(key).check();
        return slab.writer(key, length);
    }

    /**
     * Appends a copy of the data and releases the buffer. The data is copied because the buffer may
     * be a small slice of a much larger allocation.
     */
    public void append(ByteBuf data) {
        int bytes = data.readableBytes();
        if (waiting.maxCapacity() == 0) {
            waiting = ByteBufAllocator.DEFAULT.directBuffer(bytes);
        }
        waiting.writeBytes(data);
        data.release();
        received += bytes;
        store.unwrittenBytes.add(bytes);
        plan();
    }

    /**
     * Schedules an action to run on a disk thread after the last byte is written. The object is
     * discarded unless the action commits it.
     */
    public void finish(Consumer<SlabWriter> action) {
        commit = action;
        plan();
    }

    /**
     * Schedules a disk task. Submission is deferred so that a single task handles all the data that
     * arrives in this iteration of the event loop.
     */
    private void plan() {
        if (!isBusy && isActive()) {
            isBusy = true;
            loop.execute(this::submit);
        }
    }

    private void submit() {
        if (lane.isBehind() && writer == null) {
            late();
        }
        if (!isActive()) {
            ended(null);
            return;
        }
        writing = waiting;
        waiting = Unpooled.EMPTY_BUFFER;
        ByteBuffer bytes = writing.nioBuffer();
        Consumer<SlabWriter> last = commit;
        taskResult = WriteResult.FULL;
        lane.execute(
                () -> taskResult = write(bytes, last),
                loop,
                () -> ended(last),
                timeout,
                this::late);
    }

    private WriteResult write(ByteBuffer bytes, @Nullable Consumer<SlabWriter> last) {
        if (writer == null) {
            writer = open.get();
            if (writer.handle() == Slab.NONE) {
                return WriteResult.FULL;
            }
            // Keep a reference for readers that start after the commit.
            store.slab().retain(writer.handle());
        }
        WriteResult outcome = writer.write(bytes);
        if (outcome == WriteResult.OK && last != null) {
            last.accept(writer);
            writer.abort();
        }
        return outcome;
    }

    private void ended(@Nullable Consumer<SlabWriter> last) {
        isBusy = false;
        if (isClosed) {
            free();
        } else if (isActive()) {
            result = taskResult;
            if (result == WriteResult.OK) {
                handle = slabWriter().handle();
                written = slabWriter().written();
                writing = release(writing);
                isDone = last != null;
            }
            if (waiting.isReadable() || commit != null) {
                plan();
            }
            onProgress.run();
        } else {
            writing = release(writing);
        }
    }

    private void late() {
        if (isActive()) {
            stop();
            onProgress.run();
        }
    }

    /**
     * Stops writing, as if the slab were full. A task that is already running may still commit the
     * object.
     */
    public void stop() {
        result = WriteResult.FULL;
        wasInterrupted = true;
    }

    /**
     * Returns whether this writer was stopped by a slow disk or by {@link #stop}, rather than by a
     * lack of space. The disk may have recovered since then.
     */
    public boolean wasInterrupted() {
        return wasInterrupted;
    }

    /**
     * Returns whether this writer is still in use, meaning that it has not stopped, finished or
     * been closed.
     */
    public boolean isActive() {
        return result == WriteResult.OK && !isDone && !isClosed;
    }

    /**
     * Returns whether the action passed to {@link #finish} has run and this writer is still open.
     */
    public boolean isDone() {
        return isDone && !isClosed;
    }

    /** Returns the reason this writer stopped, or {@code OK} if it has not stopped. */
    public WriteResult result() {
        return result;
    }

    /** Returns whether the data source should pause until the next progress callback. */
    public boolean isFull() {
        return waiting.readableBytes() >= MAX_BYTES
                || (received > written && store.unwrittenBytes.sum() > MAX_TOTAL_BYTES);
    }

    /** Returns the number of bytes that were appended. */
    public long received() {
        return received;
    }

    /** Returns the number of bytes that have been written and can be read from the slab. */
    public long written() {
        return written;
    }

    /**
     * Returns the bytes that were appended but not written. Call this only after the writer has
     * stopped. The caller must release the buffer.
     */
    public ByteBuf takeUnwritten() {
        ByteBuf bytes = Unpooled.wrappedBuffer(writing.retainedSlice(), waiting.retainedSlice());
        waiting = release(waiting);
        writing = isBusy ? writing : release(writing);
        return bytes;
    }

    /**
     * Returns a reference that keeps the written bytes readable after this writer is closed, or
     * null if no write has succeeded. The caller must close the reference.
     *
     * @param head the object's metadata
     */
    public @Nullable ObjectRef share(StoredHead head) {
        Check.invariant(!isClosed, "an object was shared after its writer was closed");
        if (handle == Slab.NONE) {
            return null;
        }
        store.slab().retain(handle);
        return new ObjectRef(store, handle, head);
    }

    /**
     * Charges a client for the object, as described in {@link Pins#pin}. Returns null if no write
     * has succeeded, because the object then occupies no space.
     */
    public Pins.@Nullable Pin pin(long bytes, Object client, Runnable onRevoked) {
        return handle == Slab.NONE ? null : store.pins().pin(handle, bytes, client, onRevoked);
    }

    /** Returns the underlying slab writer, from which the written bytes can be read. */
    public SlabWriter slabWriter() {
        return Objects.requireNonNull(writer);
    }

    /**
     * Closes this writer and discards the object unless it has been committed. Subsequent calls
     * have no effect.
     */
    public void close() {
        if (!isClosed) {
            isClosed = true;
            waiting = release(waiting);
            if (!isBusy) {
                free();
            }
        }
    }

    private void free() {
        releaseBuffers();
        if (isDone) {
            store.slab().release(handle);
        } else if (writer != null) {
            lane.execute(() -> {
                store.slab().releaseIfAny(slabWriter().handle());
                slabWriter().abort();
            });
        }
    }

    /**
     * Releases the buffered data. The store also calls this at shutdown, after the event loop and
     * the disk threads have stopped.
     */
    void releaseBuffers() {
        waiting = release(waiting);
        writing = release(writing);
        store.bodyWriters.remove(this);
    }

    private ByteBuf release(ByteBuf bytes) {
        store.unwrittenBytes.add(-bytes.readableBytes());
        bytes.release();
        return Unpooled.EMPTY_BUFFER;
    }
}
