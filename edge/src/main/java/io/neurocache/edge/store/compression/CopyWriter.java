package io.neurocache.edge.store.compression;

import io.neurocache.base.LruTable;
import io.neurocache.edge.http.rules.ContentCoding;
import io.neurocache.edge.http.rules.DictionaryRules;
import io.neurocache.edge.model.coherence.ActivePurges.Verdict;
import io.neurocache.edge.model.coherence.Cluster;
import io.neurocache.edge.model.environment.EdgeContext;
import io.neurocache.edge.model.environment.SteadyClock;
import io.neurocache.edge.model.insight.ErrorBarrier;
import io.neurocache.edge.store.CompressedCopies;
import io.neurocache.edge.store.CompressedCopies.Copy;
import io.neurocache.edge.store.CompressedCopies.Stage;
import io.neurocache.edge.store.ObjectRef;
import io.neurocache.edge.store.ResponseStore;
import io.neurocache.edge.store.StoredObjects;
import io.neurocache.edge.store.Variants;
import io.neurocache.slab.SlabWriter;
import io.neurocache.slab.WriteResult;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Adds copies to stored responses. It writes a new object that contains the original body followed
 * by the copies, and swaps it in unless the response has been purged or replaced in the meantime.
 *
 * <p>This class is thread-safe, and its methods block unless they say otherwise.
 */
final class CopyWriter {
    /** The highest ratio of a copy's size to the content's size at which it is still stored. */
    static final double MAX_RATIO = 0.9;

    /** The expected size of a gzip copy, as a fraction of the original size. */
    private static final double USUAL_RATIO = 0.4;

    private static final int MAX_ATTEMPTS = 3;

    /** How long work on an object is put off after the slab had no space for its copies. */
    private static final long RETRY_NANOS = TimeUnit.MINUTES.toNanos(1);

    private static final int MAX_PUT_OFF_BYTES = 256 << 10;

    private final SteadyClock clock;
    private final ResponseStore store;
    private final Variants variants;
    private final Cluster cluster;
    private final ErrorBarrier barrier;
    private volatile boolean isClosed;

    /** When to try again, by an object's sequence number. Its own monitor guards the table. */
    private final LruTable<Long> putOff = new LruTable<>(MAX_PUT_OFF_BYTES);

    /** Reports that the slab has not taken the copies. */
    private static final class NoSpaceException extends IOException {
        private static final long serialVersionUID = 1;

        /** Whether the object would exceed the size limit, so that trying again is pointless. */
        private final boolean isLasting;

        NoSpaceException(boolean isLasting) {
            super("the slab has no space for the copies");
            this.isLasting = isLasting;
        }
    }

    /**
     * A copy that is on the heap.
     *
     * @param dictionary the ID of the compression dictionary, or {@link DictionaryRules#NONE}
     */
    @SuppressWarnings("ArrayRecordComponent") // Comparing the arrays by identity is enough.
    record NewCopy(ContentCoding coding, byte[] bytes, long dictionary) {
        NewCopy(ContentCoding coding, byte[] bytes) {
            this(coding, bytes, DictionaryRules.NONE);
        }
    }

    /** Makes and writes the copies of an object, and returns false if they were not written. */
    interface Change {
        boolean apply(ObjectRef object) throws IOException;
    }

    CopyWriter(EdgeContext context, StoredObjects objects) {
        this.clock = context.clock();
        this.store = objects.store();
        this.variants = objects.variants();
        this.cluster = context.cluster();
        this.barrier = new ErrorBarrier("compressing a response", clock::nanoTime);
    }

    /**
     * Applies a change to the response that is now stored under a key, if that response needs it. A
     * revalidation or another lane may replace the object during slow work. The change is then
     * repeated, which is quick because {@link FinishedWork} has the result.
     *
     * @param afterFailure the stage that keeps later requests from repeating a change that failed
     */
    void change(byte[] slabKey, Predicate<ObjectRef> needsIt, Stage afterFailure, Change change) {
        for (int attempt = 0; attempt < MAX_ATTEMPTS && !isClosed; attempt++) {
            try (ObjectRef object = store.acquire(slabKey)) {
                if (object == null
                        || !needsIt.test(object)
                        || isPurged(object)
                        || !object.verify()
                        || tryApply(change, object)
                        || isClosed) {
                    return;
                }
                if (object.isCurrent()) {
                    setStage(object, afterFailure);
                    return;
                }
            }
        }
    }

    private boolean isPurged(ObjectRef object) {
        return object.head().verdict(cluster.activePurges(), object.cacheKey()) != Verdict.CURRENT;
    }

    /** Returns whether the change has been made or put off. */
    private boolean tryApply(Change change, ObjectRef object) {
        try {
            return change.apply(object);
        } catch (NoSpaceException e) {
            if (e.isLasting || !object.isCurrent()) {
                return false;
            }
            synchronized (putOff) {
                putOff.put(Long.toString(object.sequence()), clock.nanoTime() + RETRY_NANOS, 0);
            }
            return true;
        } catch (IOException | RuntimeException | Error e) {
            if (!(isClosed && e instanceof IOException)) {
                barrier.report(e);
            }
            return false;
        }
    }

    /** Returns whether the slab has recently been too full for an object's copies. Never blocks. */
    boolean isPutOff(ObjectRef object) {
        synchronized (putOff) {
            Long retryNanos = putOff.get(Long.toString(object.sequence()));
            return retryNanos != null && clock.nanoTime() - retryNanos < 0;
        }
    }

    /** Returns the copies that an object already has, in a list that the caller may modify. */
    static List<NewCopy> copiesOf(ObjectRef object) {
        List<NewCopy> copies = new ArrayList<>();
        for (Copy copy : object.head().copies().list()) {
            byte[] bytes = object.readCopy(copies.size());
            copies.add(new NewCopy(copy.coding(), bytes, copy.dictionary()));
        }
        return copies;
    }

    /** Changes an object's stage and keeps its copies. Returns whether that has succeeded. */
    boolean setStage(ObjectRef object, Stage stage) {
        CompressedCopies old = object.head().copies();
        byte[] meta =
                object.head().withCopies(new CompressedCopies(stage, old.list(), old.checksum()));
        return variants.replaceHead(object, meta, object.cacheKey(), cluster.activePurges());
    }

    /**
     * Replaces all copies of an object, and returns whether that has succeeded.
     *
     * @throws IOException if the slab is full or this writer has been closed
     */
    boolean write(ObjectRef object, Stage stage, List<NewCopy> copies) throws IOException {
        if (copies.isEmpty() && object.head().copies().list().isEmpty()) {
            return setStage(object, stage);
        }
        long copyBytes = copies.stream().mapToLong(copy -> copy.bytes().length).sum();
        SlabWriter writer = object.startReplacement(object.bodyLength() + copyBytes);
        try {
            var output = new SlabOutput(writer);
            object.copyBody(output::write);
            List<Copy> written = new ArrayList<>();
            for (NewCopy copy : copies) {
                output.write(copy.bytes());
                written.add(new Copy(copy.coding(), copy.bytes().length, copy.dictionary()));
            }
            return publish(object, writer, stage, written);
        } finally {
            writer.abort();
        }
    }

    /**
     * Gives a slice or a large body a gzip copy, which is streamed instead of being held on the
     * heap. Returns false if the copy saves too little or was not written.
     *
     * @throws IOException if the slab is full or this writer has been closed
     */
    boolean writeGzip(ObjectRef object) throws IOException {
        long length = object.bodyLength();
        SlabWriter writer = object.startReplacement(length + (long) (length * USUAL_RATIO));
        try {
            var output = new SlabOutput(writer);
            object.copyBody(output::write);
            try (OutputStream encoder = Encoders.gzip(output)) {
                object.copyBody(encoder::write);
            }
            long copyBytes = writer.written() - length;
            var copy = new Copy(ContentCoding.GZIP, (int) copyBytes, DictionaryRules.NONE);
            return copyBytes <= length * MAX_RATIO
                    && publish(object, writer, Stage.DONE, List.of(copy));
        } finally {
            writer.abort();
        }
    }

    private boolean publish(ObjectRef object, SlabWriter writer, Stage stage, List<Copy> copies)
            throws NoSpaceException {
        int checksum = copies.isEmpty() ? 0 : object.checksum();
        byte[] meta = object.head().withCopies(new CompressedCopies(stage, copies, checksum));
        // If the original became corrupt while it was being copied, publishing would give corrupt
        // data a valid checksum.
        if (!object.verify()) {
            return false;
        }
        if (!variants.replaceBody(
                object, writer, meta, object.cacheKey(), cluster.activePurges())) {
            throw new NoSpaceException(/* isLasting= */ false);
        }
        return true;
    }

    /** Returns a sink that fails once this writer is closed, so that long work ends at shutdown. */
    ResponseStore.ByteSink whileOpen(OutputStream encoder) {
        return (bytes, offset, length) -> {
            checkOpen();
            encoder.write(bytes, offset, length);
        };
    }

    private void checkOpen() throws IOException {
        if (isClosed) {
            throw new IOException("the slab is about to be closed");
        }
    }

    boolean isClosed() {
        return isClosed;
    }

    /** Makes running and later changes fail. */
    void close() {
        isClosed = true;
    }

    /**
     * An output stream that appends to a stored object. Writes fail when the cache is full or the
     * writer is closed, and closing the stream has no effect.
     */
    private final class SlabOutput extends OutputStream {
        private final SlabWriter writer;
        private WriteResult result = WriteResult.OK;

        SlabOutput(SlabWriter writer) {
            this.writer = writer;
        }

        @Override
        public void write(int b) throws IOException {
            write(new byte[] {(byte) b}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            checkOpen();
            if (result == WriteResult.OK) {
                result = writer.write(ByteBuffer.wrap(bytes, offset, length));
            }
            if (result != WriteResult.OK) {
                throw new NoSpaceException(result == WriteResult.TOO_LARGE);
            }
        }
    }
}
