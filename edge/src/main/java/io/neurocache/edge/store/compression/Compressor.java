package io.neurocache.edge.store.compression;

import io.neurocache.edge.http.rules.CompressionRules;
import io.neurocache.edge.http.rules.Slice;
import io.neurocache.edge.model.environment.EdgeContext;
import io.neurocache.edge.model.environment.EdgeEnvironment;
import io.neurocache.edge.model.environment.ImageConverter;
import io.neurocache.edge.store.CompressedCopies.Stage;
import io.neurocache.edge.store.ObjectRef;
import io.neurocache.edge.store.StoredObjects;
import io.neurocache.edge.store.compression.Lane.Position;
import io.neurocache.edge.store.compression.WorkBudget.Kind;
import java.io.IOException;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Makes smaller copies of stored responses in the background, so that hits do not have to compress
 * anything. Each kind of work has a thread of its own, so that slow work never delays quick work:
 *
 * <ul>
 *   <li>A small response gets quick Brotli, gzip and deltas when it is stored ({@link TextCopies}).
 *   <li>A slice or a large body gets only gzip, which {@link GzipBody} can join with others.
 *   <li>A static file that is requested again gets the best Brotli.
 *   <li>An image that is requested again gets its AVIF copy ({@link ImageCopies}).
 *   <li>A delta that does not exist yet is made while the browser waits ({@link UrgentDeltas}).
 * </ul>
 *
 * <p>All threads share one {@link WorkBudget}. A response's {@link Stage} records what is left to
 * do, so work that a full {@link Lane} or a restart has dropped starts again with the next request.
 *
 * <p>This class is thread-safe. Its methods never block, and only borrow their references.
 */
public final class Compressor implements AutoCloseable {
    private static final int MAX_QUICK_RESULT_BYTES = 4 << 20;

    /** The results of slow work and deltas are kept apart, so that pages cannot displace them. */
    private static final int MAX_SLOW_RESULT_BYTES = 8 << 20;

    private final CopyWriter writer;
    private final TextCopies texts;
    private final ImageCopies images;
    private final UrgentDeltas deltas;
    private final Lane quickLane;
    private final Lane largeLane;
    private final Lane bestLane;
    private final Lane imageLane;
    private volatile String brotliFailure = "";

    /**
     * Creates a compressor for the given objects. Its threads start when they are needed, and the
     * caller must close it to stop them.
     */
    public Compressor(EdgeContext context, StoredObjects objects) {
        EdgeEnvironment threads = context.environment();
        var budget = new WorkBudget(threads.clock());
        var quickWork = new FinishedWork(MAX_QUICK_RESULT_BYTES);
        var slowWork = new FinishedWork(MAX_SLOW_RESULT_BYTES);
        writer = new CopyWriter(context, objects);
        var dictionaries = new Dictionaries(objects, context.cluster(), writer, slowWork);
        texts = new TextCopies(writer, dictionaries, quickWork, slowWork, context.counters());
        images = new ImageCopies(writer, slowWork, budget, context.clock());
        deltas =
                new UrgentDeltas(
                        threads.worker("edge-compress-delta"), budget, dictionaries, texts, writer);
        quickLane = new Lane(threads.lowPriorityWorker("edge-compress"), budget, Kind.QUICK);
        largeLane = new Lane(threads.lowPriorityWorker("edge-compress-large"), budget, Kind.SLOW);
        bestLane = new Lane(threads.lowPriorityWorker("edge-compress-best"), budget, Kind.SLOW);
        imageLane = new Lane(threads.lowPriorityWorker("edge-compress-image"), budget, Kind.SLOW);
    }

    /** Queues a response that has just been stored for its first copies, if it gets any. */
    public void submit(ObjectRef object) {
        if (isPending(object)) {
            addFirstCopies(object, Position.LAST);
        }
    }

    /** Reports a request for a stored response, which makes any remaining work more urgent. */
    public void requested(ObjectRef object) {
        Stage stage = object.head().stage();
        if (stage == Stage.QUICK && !bestLane.promote(object.keyHash())) {
            add(bestLane, object, Position.FIRST, Compressor::isQuick, Stage.DONE, texts::addBest);
        } else if (stage == Stage.PENDING
                && isPending(object)
                && !quickLane.promote(object.keyHash())
                && !largeLane.promote(object.keyHash())) {
            addFirstCopies(object, Position.FIRST);
        }
    }

    private void addFirstCopies(ObjectRef object, Position position) {
        if (isLarge(object)) {
            Predicate<ObjectRef> needsIt = it -> isPending(it) && isLarge(it);
            add(largeLane, object, position, needsIt, Stage.DONE, texts::addGzip);
        } else {
            Predicate<ObjectRef> needsIt = it -> isPending(it) && !isLarge(it);
            add(quickLane, object, position, needsIt, Stage.DONE, this::addQuick);
        }
    }

    private boolean addQuick(ObjectRef object) throws IOException {
        brotliFailure = Encoders.brotliFailure();
        return texts.addQuick(object);
    }

    private static boolean isPending(ObjectRef object) {
        return object.head().stage() == Stage.PENDING
                && CompressionRules.isWorthwhile(object.bodyLength());
    }

    private static boolean isQuick(ObjectRef object) {
        return object.head().stage() == Stage.QUICK;
    }

    private static boolean isLarge(ObjectRef object) {
        return object.bodyLength() > CompressionRules.MAX_SMALL_BYTES
                || Slice.isKey(object.cacheKey());
    }

    private void add(
            Lane lane,
            ObjectRef object,
            Position position,
            Predicate<ObjectRef> needsIt,
            Stage afterFailure,
            CopyWriter.Change change) {
        if (writer.isPutOff(object)) {
            return;
        }
        byte[] slabKey = object.slabKey();
        lane.add(
                object.head().routeIdentity(),
                object.keyHash(),
                position,
                () -> writer.change(slabKey, needsIt, afterFailure, change));
    }

    /** Sets the converter that makes the AVIF copies. */
    public void convertImagesWith(ImageConverter converter) {
        images.convertWith(converter);
    }

    /** Queues an image of the given site for conversion, unless that has been tried already. */
    public void convert(ObjectRef object, String site) {
        if (images.isDue(object) && !imageLane.promote(object.keyHash())) {
            CopyWriter.Change change = it -> images.add(it, site);
            add(imageLane, object, Position.FIRST, images::isDue, Stage.CONVERTED, change);
        }
    }

    /**
     * Returns whether waiting for a delta has a chance of success. It has none if the dictionary is
     * not stored, if the delta is known to be too large, or if the budget is spent.
     */
    public boolean mayMakeDelta(String key, long dictionary) {
        return deltas.mayMake(key, dictionary);
    }

    /**
     * Starts making a delta for a waiting request, and stores it for later ones.
     *
     * @param receiver gets the delta on another thread, or an empty array if there is no useful
     *     one. The caller needs a deadline, because it gets nothing after an error or a shutdown.
     * @return false if too many requests are waiting already
     */
    public boolean makeDelta(ObjectRef object, long dictionary, Consumer<byte[]> receiver) {
        return deltas.make(object, dictionary, receiver);
    }

    /**
     * Returns the reason Brotli is unavailable, or an empty string if it works or has not been
     * needed yet.
     */
    public String brotliFailure() {
        return brotliFailure;
    }

    /** Stops the threads, and blocks until their running tasks have ended. */
    @Override
    public void close() {
        writer.close();
        deltas.close();
        quickLane.close();
        largeLane.close();
        bestLane.close();
        imageLane.close();
    }
}
