/**
 * Measures how well the ranker predicts next keys, against baselines. Predictors are confined to
 * one thread.
 */
@org.jspecify.annotations.NullMarked
package io.neurocache.predict.evaluation;
