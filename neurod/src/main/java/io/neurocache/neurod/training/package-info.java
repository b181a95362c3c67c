/**
 * Trains prediction models on client requests in a separate process and activates those that
 * improve predictions.
 *
 * <p>Unless a class says otherwise, it is safe from any thread.
 */
@NullMarked
package io.neurocache.neurod.training;

import org.jspecify.annotations.NullMarked;
