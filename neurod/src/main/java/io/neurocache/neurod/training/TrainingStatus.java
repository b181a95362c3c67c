package io.neurocache.neurod.training;

/**
 * The status of training on this node.
 *
 * @param isRunning whether a trainer is running
 * @param runs trainers started
 * @param failed trainers that produced no model
 * @param refused models that were not worth activating
 * @param published models that were activated
 */
public record TrainingStatus(
        boolean isRunning, long runs, long failed, long refused, long published) {
    /** The status if training is disabled. */
    public static final TrainingStatus OFF = new TrainingStatus(false, 0, 0, 0, 0);
}
