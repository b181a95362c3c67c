package io.neurocache.predict.gpt;

import io.neurocache.base.Check;
import io.neurocache.predict.model.ModelException;
import io.neurocache.predict.model.ModelFile;
import io.neurocache.predict.nextkey.CandidateSource;
import io.neurocache.predict.nextkey.ResourceKind;
import io.neurocache.predict.onnx.OrtLibrary;
import io.neurocache.predict.pipeline.BackgroundModel;
import io.neurocache.predict.pipeline.ModelStats;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs a GPT-2 model in the background; no request waits for it.
 *
 * <p>Requests enter a bounded queue and are dropped when it is full. One thread computes the
 * predictions, and {@link #source} gives the ranker the latest one of each client. Without a model,
 * a request costs one read, and no native code is loaded. A model that fails, is slow, or returns
 * values that are not finite is uninstalled, and the ranker continues without it.
 *
 * <p>{@link #install} replaces a model without a pause: the new one is verified before it goes
 * live, and the old one is closed after its last use.
 *
 * <p>All methods are safe from any thread.
 */
public final class GptService implements BackgroundModel {
    private static final int REQUESTS_PER_CHECK = 256;

    private final GptConfig config;
    private final LongConsumer onPrediction;
    private final Consumer<ModelException> onFailure;
    private final BlockingQueue<GptEngine.ClientRequest> queue;
    private final Map<Long, GptPrediction> predictions = new ConcurrentHashMap<>();
    private final AtomicReference<@Nullable GptModel> live = new AtomicReference<>();
    private final GptEngine engine;

    private final AtomicLong predicted = new AtomicLong();
    private final AtomicLong dropped = new AtomicLong();
    private final AtomicLong installed = new AtomicLong();
    private final AtomicLong failed = new AtomicLong();
    private final Thread thread;
    private volatile boolean isStopped;

    /** Total time of the model's recent runs; used by the inference thread only. */
    private long checkedNanos;

    private long checkedRequests;

    private GptService(
            GptConfig config, LongConsumer onPrediction, Consumer<ModelException> onFailure) {
        this.config = config;
        this.onPrediction = onPrediction;
        this.onFailure = onFailure;
        this.queue = new ArrayBlockingQueue<>(config.queue());
        this.engine = new GptEngine(config.sessions(), config.batch(), predictions::remove);
        this.thread = Thread.ofPlatform().name("gpt").daemon().unstarted(this::work);
    }

    /**
     * Starts the thread, without a model.
     *
     * @param onPrediction called on that thread with each client that has a new prediction, so that
     *     its next keys can be ranked again; must not block
     * @param onFailure called on that thread with the reason when a live model is uninstalled
     */
    public static GptService start(
            GptConfig config, LongConsumer onPrediction, Consumer<ModelException> onFailure) {
        GptService service = new GptService(config, onPrediction, onFailure);
        service.thread.start();
        return service;
    }

    @Override
    public void unpackLibraries(Path directory) throws IOException {
        if (!OrtLibrary.unpackTo(directory)) {
            throw new ModelException("ONNX Runtime does not support this platform");
        }
    }

    @Override
    public void install(ModelFile file) throws ModelException {
        Check.state(!isStopped, "the service is closed");
        GptModel model = GptModel.load(file);
        installed.incrementAndGet();
        replace(model);
    }

    @Override
    public void uninstall() throws ModelException {
        replace(null);
    }

    private void replace(@Nullable GptModel model) throws ModelException {
        GptModel old = live.getAndSet(model);
        if (old != null) {
            old.close();
        }
        if (model == null) {
            predictions.clear();
        }
    }

    @Override
    public void recordRequest(long client, long seconds, String key, ResourceKind resourceKind) {
        if (live.get() != null
                && !queue.offer(new GptEngine.ClientRequest(client, seconds, key, resourceKind))) {
            dropped.incrementAndGet();
        }
    }

    @Override
    public CandidateSource source() {
        return new GptSource(predictions::get);
    }

    @Override
    public ModelStats stats() {
        return new ModelStats(
                live.get() != null, predicted.get(), dropped.get(), installed.get(), failed.get());
    }

    private void work() {
        List<GptEngine.ClientRequest> batch = new ArrayList<>();
        GptEngine.@Nullable ClientRequest next = null;
        while (!isStopped) {
            try {
                next = gather(batch, next);
            } catch (InterruptedException e) {
                // Only close() interrupts, so the thread ends.
                Thread.currentThread().interrupt();
                return;
            }
            GptModel model = live.get();
            // The model may have been replaced and closed since get(). Then retain() fails, and the
            // next round uses its successor.
            if (!batch.isEmpty() && model != null && model.retain()) {
                compute(model, batch);
            }
            batch.clear();
        }
    }

    /** Takes requests of different clients; returns one that must wait for the next batch. */
    private GptEngine.@Nullable ClientRequest gather(
            List<GptEngine.ClientRequest> batch, GptEngine.@Nullable ClientRequest first)
            throws InterruptedException {
        Set<Long> clients = new HashSet<>();
        GptEngine.ClientRequest request = first != null ? first : queue.take();
        while (request != null && clients.add(request.client())) {
            batch.add(request);
            if (batch.size() == config.batch()) {
                return null;
            }
            request = queue.poll();
        }
        return request;
    }

    private void compute(GptModel model, List<GptEngine.ClientRequest> batch) {
        try (model) {
            engine.use(model);
            long begun = System.nanoTime();
            List<GptPrediction> results = engine.predict(batch);
            checkSpeed(System.nanoTime() - begun, batch.size());
            predicted.addAndGet(results.size());
            for (int i = 0; i < results.size(); i++) {
                long client = batch.get(i).client();
                predictions.put(client, results.get(i));
                onPrediction.accept(client);
            }
        } catch (ModelException e) {
            uninstallFailed(model, e);
        }
    }

    private void checkSpeed(long nanos, int requests) throws ModelException {
        checkedNanos += nanos;
        checkedRequests += requests;
        if (checkedRequests >= REQUESTS_PER_CHECK) {
            long mean = checkedNanos / checkedRequests;
            checkedNanos = 0;
            checkedRequests = 0;
            if (mean > config.slow().toNanos()) {
                throw new ModelException(
                        "the model takes "
                                + mean / 1_000
                                + " us per request, at most "
                                + config.slow().toNanos() / 1_000
                                + " us allowed");
            }
        }
    }

    private void uninstallFailed(GptModel model, ModelException reason) {
        failed.incrementAndGet();
        if (live.compareAndSet(model, null)) {
            try {
                model.close();
            } catch (ModelException e) {
                reason.addSuppressed(e);
            }
            predictions.clear();
        }
        onFailure.accept(reason);
    }

    @Override
    public void close() throws ModelException {
        isStopped = true;
        thread.interrupt();
        boolean wasInterrupted = false;
        while (thread.isAlive()) {
            try {
                thread.join();
            } catch (InterruptedException e) {
                wasInterrupted = true;
            }
        }
        if (wasInterrupted) {
            Thread.currentThread().interrupt();
        }
        replace(null);
    }
}
