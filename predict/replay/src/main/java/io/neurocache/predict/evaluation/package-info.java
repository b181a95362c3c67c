/**
 * Measures how well the ranker and GPT-2 predict next keys, against baselines. Predictors are
 * confined to one thread.
 */
@org.jspecify.annotations.NullMarked
package io.neurocache.predict.evaluation;
