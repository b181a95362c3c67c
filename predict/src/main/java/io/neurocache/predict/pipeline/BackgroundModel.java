package io.neurocache.predict.pipeline;

import io.neurocache.predict.model.ModelException;
import io.neurocache.predict.model.ModelFile;
import io.neurocache.predict.nextkey.CandidateSource;
import io.neurocache.predict.nextkey.ResourceKind;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * A trained model that predicts next keys in the background, in addition to the ranker.
 *
 * <p>The implementation is optional, because it needs large libraries. {@link
 * java.util.ServiceLoader} finds its {@link Provider} if it is on the class path.
 *
 * <p>Safe from any thread.
 */
public interface BackgroundModel extends AutoCloseable {
    /** Starts the service that runs models. */
    interface Provider {
        /**
         * Starts the service, without a model.
         *
         * @param onPrediction called with each client that has a new prediction, so that its next
         *     keys can be ranked again; must not block
         * @param onFailure called with the reason when an installed model is dropped
         */
        BackgroundModel start(LongConsumer onPrediction, Consumer<ModelException> onFailure);
    }

    /**
     * Unpacks native libraries if that has not been done. Must be called before the first {@link
     * #install}.
     *
     * @param directory created if necessary; several daemons may share it
     * @throws ModelException if ONNX Runtime has no libraries for this platform
     * @throws IOException if the directory cannot be written
     */
    void unpackLibraries(Path directory) throws IOException;

    /**
     * Loads and verifies a model on the caller's thread, which takes tens of milliseconds, and then
     * goes live with it. On failure the previous model stays.
     *
     * @throws ModelException if the model is invalid
     */
    void install(ModelFile file) throws ModelException;

    /** Removes the model; the service continues without one. */
    void uninstall() throws ModelException;

    /** Queues a request. Must be called before the ranker learns from it. Never blocks. */
    void recordRequest(long client, long seconds, String key, ResourceKind resourceKind);

    /** Returns the source of candidates for the ranker. */
    CandidateSource source();

    /** Returns the statistics since the start. */
    ModelStats stats();

    /** Stops the service, waits for the current computation, and frees the model. */
    @Override
    void close() throws ModelException;
}
