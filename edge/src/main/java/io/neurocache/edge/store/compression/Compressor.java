package io.neurocache.edge.store.compression;

import io.neurocache.edge.http.rules.CompressionRules;
import io.neurocache.edge.http.rules.ContentCoding;
import io.neurocache.edge.http.rules.DictionaryRules;
import io.neurocache.edge.http.rules.Slice;
import io.neurocache.edge.model.coherence.Cluster;
import io.neurocache.edge.model.environment.EdgeContext;
import io.neurocache.edge.model.environment.Worker;
import io.neurocache.edge.model.insight.EdgeCounters;
import io.neurocache.edge.model.insight.ErrorBarrier;
import io.neurocache.edge.store.CompressedCopies;
import io.neurocache.edge.store.CompressedCopies.Copy;
import io.neurocache.edge.store.ObjectRef;
import io.neurocache.edge.store.ResponseStore;
import io.neurocache.edge.store.StoredObjects;
import io.neurocache.edge.store.Variants;
import io.neurocache.edge.store.compression.Dictionaries.Delta;
import io.neurocache.slab.SlabWriter;
import io.neurocache.slab.WriteResult;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Compresses each eligible response once, after it has been stored, so that hits do not have to
 * compress anything. A low-priority thread writes a new object that contains the original body
 * followed by its compressed copies, and then swaps it in for the old object. The data is streamed,
 * so only a few buffers are on the heap at any time.
 *
 * <p>Slices and large bodies have a thread and a queue of their own, so that they never delay the
 * compression of pages. They get only a gzip copy, which {@link GzipBody} can join with others.
 *
 * <p>This class is thread-safe.
 */
public final class Compressor implements AutoCloseable {
    /** The size of the largest body that also gets a Brotli copy. */
    public static final int MAX_SMALL_BYTES = 8 << 20;

    /**
     * The maximum number of responses in each queue. A response that does not fit in the queue is
     * submitted again on its next hit.
     */
    private static final int MAX_WAITING = 1024;

    /** The highest ratio of compressed to original size at which a copy is still stored. */
    private static final double MAX_RATIO = 0.9;

    /** The expected total size of the compressed copies, as a fraction of the original size. */
    private static final double USUAL_RATIO = 0.4;

    private final ResponseStore store;
    private final Variants variants;
    private final Cluster cluster;
    private final EdgeCounters counters;
    private final Dictionaries dictionaries;
    private final Lane small;
    private final Lane large;
    private final ErrorBarrier barrier;
    private volatile String brotliFailure = "";
    private volatile boolean isClosed;

    /** A thread and the IDs of the objects that wait for it. */
    private record Lane(Worker worker, Set<Integer> waiting) {
        Lane(EdgeContext context, String name) {
            this(context.environment().lowPriorityWorker(name), ConcurrentHashMap.newKeySet());
        }
    }

    /**
     * Creates a compressor for the given objects. The caller must close it to stop its worker
     * threads.
     */
    public Compressor(EdgeContext context, StoredObjects objects) {
        this.store = objects.store();
        this.variants = objects.variants();
        this.cluster = context.cluster();
        this.counters = context.counters();
        this.barrier = new ErrorBarrier("compressing a response", context.clock()::nanoTime);
        this.dictionaries = new Dictionaries(store);
        this.small = new Lane(context, "edge-compress");
        this.large = new Lane(context, "edge-compress-large");
    }

    /**
     * Queues a stored response for compression, unless it has already been compressed or is not
     * eligible for compression. The caller retains ownership of the reference.
     */
    public void submit(ObjectRef object) {
        if (!isEligible(object)) {
            return;
        }
        Lane lane = laneOf(object);
        Set<Integer> waiting = lane.waiting();
        int id = object.id();
        if (!waiting.add(id)) {
            return;
        }
        if (waiting.size() <= MAX_WAITING) {
            lane.worker().execute(() -> compress(lane, id));
        } else {
            waiting.remove(id);
        }
    }

    private static boolean isEligible(ObjectRef object) {
        return object.head().isPending() && CompressionRules.isWorthwhile(object.bodyLength());
    }

    private Lane laneOf(ObjectRef object) {
        return object.bodyLength() > MAX_SMALL_BYTES || Slice.isKey(object.cacheKey())
                ? large
                : small;
    }

    private void compress(Lane lane, int id) {
        try (ObjectRef object = store.acquireById(id)) {
            // The ID may belong to another object by now.
            if (object != null
                    && isEligible(object)
                    && laneOf(object).equals(lane)
                    && object.verify()) {
                compress(object);
            }
        } finally {
            lane.waiting().remove(id);
        }
    }

    private void compress(ObjectRef object) {
        String key = object.cacheKey();
        long length = object.bodyLength();
        SlabWriter writer = object.startReplacement(length + (long) (length * USUAL_RATIO));
        try {
            List<Copy> copies = write(object, key, writer);
            if (copies.isEmpty()) {
                leaveUncompressed(object, key);
                return;
            }
            if (!object.verify()) {
                // The original became corrupt while it was being copied. Publishing the copy would
                // give corrupt data a valid checksum.
                return;
            }
            byte[] meta =
                    object.head()
                            .withCopies(new CompressedCopies(false, copies, object.checksum()));
            if (variants.replaceBody(object, writer, meta, key, cluster.activePurges())) {
                counters.compressed.increment();
            } else {
                leaveUncompressed(object, key);
            }
        } catch (IOException noSpaceOrClosed) {
            if (!isClosed) {
                leaveUncompressed(object, key);
            }
        } catch (RuntimeException | Error e) {
            barrier.report(e);
            leaveUncompressed(object, key);
        } finally {
            writer.abort();
        }
    }

    /** Clears a response's pending flag, so that its next hit does not submit it again. */
    private void leaveUncompressed(ObjectRef object, String key) {
        byte[] meta = object.head().withCopies(CompressedCopies.NONE);
        variants.replaceHead(object, meta, key, cluster.activePurges());
    }

    /**
     * Writes the original body followed by its compressed copies, and returns the copies. Returns
     * an empty list if compression saves too little space.
     */
    private List<Copy> write(ObjectRef object, String key, SlabWriter writer) throws IOException {
        SlabOutput output = new SlabOutput(writer);
        object.copyBody(output::write);
        List<Copy> copies = new ArrayList<>();
        brotliFailure = Encoders.brotliFailure();
        List<ContentCoding> codings =
                laneOf(object).equals(large) ? List.of(ContentCoding.GZIP) : Encoders.available();
        for (ContentCoding coding : codings) {
            long before = writer.written();
            try (OutputStream encoder = Encoders.open(coding, output)) {
                object.copyBody(encoder::write);
            }
            long length = writer.written() - before;
            if (length > object.bodyLength() * MAX_RATIO) {
                return List.of();
            }
            copies.add(new Copy(coding, (int) length, DictionaryRules.NONE));
        }
        if (copies.getFirst().coding() == ContentCoding.BROTLI) {
            int maxBytes = copies.getFirst().length() / 2;
            for (Delta delta : dictionaries.deltas(object, key, cluster.activePurges(), maxBytes)) {
                output.write(delta.bytes());
                int length = delta.bytes().length;
                copies.add(new Copy(ContentCoding.DICTIONARY, length, delta.dictionary()));
            }
        }
        return copies;
    }

    /**
     * Returns the reason Brotli is unavailable, or an empty string if it works or has not been
     * needed yet.
     */
    public String brotliFailure() {
        return brotliFailure;
    }

    @Override
    public void close() {
        isClosed = true;
        small.worker().close();
        large.worker().close();
    }

    /**
     * An output stream that appends to a stored object. Writes fail when the cache is full or the
     * compressor is closed, and closing the stream has no effect.
     */
    private final class SlabOutput extends OutputStream {
        private final SlabWriter writer;
        private boolean failed;

        SlabOutput(SlabWriter writer) {
            this.writer = writer;
        }

        @Override
        public void write(int b) throws IOException {
            write(new byte[] {(byte) b}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            failed =
                    failed
                            || isClosed
                            || writer.write(ByteBuffer.wrap(bytes, offset, length))
                                    != WriteResult.OK;
            if (failed) {
                throw new IOException("the slab is full or is about to be closed");
            }
        }
    }
}
