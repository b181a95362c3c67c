/**
 * Runs the forecasting model on ONNX Runtime. A small GPT-2 model reads the intervals between past
 * visits to an object and forecasts when the next visit will occur.
 *
 * <pre>{@code
 * try (GptForecaster forecaster = GptForecaster.shipped()) {
 *     float[] chances = forecaster.chances(List.of(new Expiry(history, 600)), now);
 * }
 * }</pre>
 *
 * <p>The classes in this package are not thread-safe. {@link
 * io.neurocache.predict.gpt.GptForecaster} is the entry point. The other classes are public so that
 * the trainer can compute model inputs in exactly the same way as a running node. See
 * docs/internals/models.md for the model card.
 */
@org.jspecify.annotations.NullMarked
package io.neurocache.predict.gpt;
