package io.neurocache.predict.pipeline;

/**
 * Statistics of a {@link BackgroundModel} since its start.
 *
 * @param isLive whether a model is installed
 * @param predictions number of predictions computed
 * @param dropped number of requests dropped because the queue was full
 * @param installed number of models installed
 * @param failed number of models uninstalled because they failed, were slow, or returned values
 *     that are not finite
 */
public record ModelStats(
        boolean isLive, long predictions, long dropped, long installed, long failed) {
    /** No model has been installed. */
    public static final ModelStats NONE = new ModelStats(false, 0, 0, 0, 0);
}
