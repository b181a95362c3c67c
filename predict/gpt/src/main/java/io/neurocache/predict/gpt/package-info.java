/**
 * Runs the two models on ONNX Runtime. A GPT-2 reads the gaps between an object's visits and
 * forecasts the next one. An actor, trained with PPO, decides from that what the object is worth.
 *
 * <pre>{@code
 * try (OnnxAgent agent = OnnxAgent.shipped()) {
 *     float[] worth = agent.refreshWorth(List.of(new Expiry(history, 600)), now);
 * }
 * }</pre>
 *
 * <p>All classes are confined to one thread. The public ones besides {@link
 * io.neurocache.predict.gpt.OnnxAgent} are shared with the trainer, so that training and nodes
 * compute the same inputs. docs/internals/models.md is the model card.
 */
@org.jspecify.annotations.NullMarked
package io.neurocache.predict.gpt;
