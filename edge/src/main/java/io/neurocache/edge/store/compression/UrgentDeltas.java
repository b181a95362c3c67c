package io.neurocache.edge.store.compression;

import io.neurocache.base.LruTable;
import io.neurocache.edge.model.environment.Worker;
import io.neurocache.edge.store.CompressedCopies;
import io.neurocache.edge.store.CompressedCopies.Stage;
import io.neurocache.edge.store.ObjectRef;
import io.neurocache.edge.store.compression.CopyWriter.NewCopy;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;

/**
 * Makes the deltas for which requests are waiting, on a thread that has no other work and a normal
 * priority. Unlike a {@link Lane}, it rejects work instead of putting it off.
 *
 * <p>This class is thread-safe.
 */
final class UrgentDeltas implements AutoCloseable {
    private static final int MAX_WAITING = 64;
    private static final int MAX_USELESS_BYTES = 256 << 10;

    private final Worker worker;
    private final WorkBudget budget;
    private final Dictionaries dictionaries;
    private final TextCopies texts;
    private final CopyWriter writer;
    private final Queue<Request> waiting = new LinkedBlockingQueue<>(MAX_WAITING);

    /**
     * The pairs of a URL and a dictionary that have not given a useful delta, so that no further
     * request waits for them. The table is guarded by its own monitor.
     */
    private final LruTable<Boolean> useless = new LruTable<>(MAX_USELESS_BYTES);

    /** A request for a delta, which owns its reference to the object. */
    private record Request(ObjectRef object, long dictionary, Consumer<byte[]> receiver) {}

    /** Creates an instance, and takes ownership of the worker. */
    UrgentDeltas(
            Worker worker,
            WorkBudget budget,
            Dictionaries dictionaries,
            TextCopies texts,
            CopyWriter writer) {
        this.worker = worker;
        this.budget = budget;
        this.dictionaries = dictionaries;
        this.texts = texts;
        this.writer = writer;
    }

    /** See {@link Compressor#mayMakeDelta}. */
    boolean mayMake(String key, long dictionary) {
        if (!dictionaries.mayHave(key, dictionary) || !hasBudget()) {
            return false;
        }
        synchronized (useless) {
            return useless.get(dictionary + key) == null;
        }
    }

    private boolean hasBudget() {
        return budget.delayNanos(WorkBudget.Kind.QUICK) == 0;
    }

    /** See {@link Compressor#makeDelta}. */
    boolean make(ObjectRef object, long dictionary, Consumer<byte[]> receiver) {
        var request = new Request(object.share(), dictionary, receiver);
        if (!waiting.offer(request)) {
            request.object().close();
            return false;
        }
        worker.execute(this::work);
        return true;
    }

    private void work() {
        Request request = waiting.poll();
        if (request == null) {
            // The request for which this task was queued has shared the delta of an earlier one.
            return;
        }
        try (ObjectRef _ = request.object()) {
            if (hasBudget()) {
                budget.run(WorkBudget.Kind.QUICK, () -> serve(request));
            } else {
                request.receiver().accept(FinishedWork.NOTHING);
            }
        }
    }

    private void serve(Request request) {
        ObjectRef object = request.object();
        Content content = Encoders.hasBrotli() && object.verify() ? Content.of(object) : null;
        NewCopy delta =
                content == null
                        ? null
                        : dictionaries.delta(content, request.dictionary(), Encoders.QUICK);
        if (content == null
                || delta == null
                || !TextCopies.isUseful(delta.bytes(), object.smallestWholeLength())) {
            // A null delta means that the dictionary is missing. It may still arrive, so that case
            // is not remembered as useless.
            if (content == null || delta != null) {
                synchronized (useless) {
                    useless.put(request.dictionary() + object.cacheKey(), true, 0);
                }
            }
            answer(request, FinishedWork.NOTHING);
            return;
        }
        answer(request, delta.bytes());
        writer.change(
                object.slabKey(),
                current -> hasRoomFor(current, delta),
                Stage.DONE,
                current -> texts.addDelta(current, content, delta));
    }

    /** Gives a result to a request, and to all that wait for the same object and dictionary. */
    private void answer(Request request, byte[] delta) {
        request.receiver().accept(delta);
        for (Request other : List.copyOf(waiting)) {
            if (other.dictionary() == request.dictionary()
                    && other.object().sequence() == request.object().sequence()
                    && waiting.remove(other)) {
                try (ObjectRef _ = other.object()) {
                    other.receiver().accept(delta);
                }
            }
        }
    }

    /**
     * Returns whether a delta can be stored with an object now. An object that still awaits its
     * first compression gets its deltas in that step instead.
     */
    private static boolean hasRoomFor(ObjectRef object, NewCopy delta) {
        Stage stage = object.head().stage();
        List<CompressedCopies.Copy> copies = object.head().copies().list();
        return (stage == Stage.QUICK || stage == Stage.DONE)
                && copies.size() < CompressedCopies.MAX_COPIES
                && copies.stream().noneMatch(copy -> copy.dictionary() == delta.dictionary());
    }

    @Override
    public void close() {
        worker.close();
        for (Request left = waiting.poll(); left != null; left = waiting.poll()) {
            left.object().close();
        }
    }
}
