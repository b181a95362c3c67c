/**
 * A small GPT-2 that predicts a client's next key, run by ONNX Runtime in the background.
 *
 * <p>It follows Radford and others, "Language Models are Unsupervised Multitask Learners", 2019: a
 * decoder with causal attention, normalization before each sublayer, learned positions and GELU. A
 * token is a request. Its embedding is a sum of rows: one for the key, if it is hot, or for its
 * bucket; others for parts of its path, its resource kind and the time since the last request. So
 * even a key never seen before has a meaningful embedding. The output rows are such sums, too.
 */
@org.jspecify.annotations.NullMarked
package io.neurocache.predict.gpt;
