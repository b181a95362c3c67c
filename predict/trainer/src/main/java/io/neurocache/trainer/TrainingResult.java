package io.neurocache.trainer;

import io.neurocache.predict.model.ModelFile;

/**
 * A trained model with statistics of its training.
 *
 * @param choice the file, and why it has its precision
 * @param parameters number of weights
 * @param steps number of training steps
 * @param rejected number of steps skipped because gradients were not finite
 * @param seconds duration of the training
 * @param loss mean loss of the last steps, in nats
 * @param holdoutLoss loss on holdout sessions; NaN if there are no such sessions
 * @param holdoutTop1 share of their requests that were predicted; NaN if there are no such sessions
 */
record TrainingResult(
        PrecisionChoice choice,
        long parameters,
        int steps,
        int rejected,
        double seconds,
        double loss,
        double holdoutLoss,
        double holdoutTop1) {
    /** Returns the model file. */
    ModelFile model() {
        return choice.model();
    }
}
