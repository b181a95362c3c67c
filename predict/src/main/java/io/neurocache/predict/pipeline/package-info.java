/**
 * Carries events from the edge to the prediction thread. Producers never wait; events are dropped
 * when that thread lags.
 *
 * <pre>{@code
 * EventRing ring = new EventRing(8_192);
 * EventConsumer consumer = new EventConsumer(ring, pipeline);
 * Thread.ofPlatform().name("predict").start(consumer);
 * // On any event loop, for each response:
 * ring.responseSent(client, millis, key, how, bytes, secondsFresh, waitedMicros);
 * // At the end:
 * consumer.close();
 * }</pre>
 */
@org.jspecify.annotations.NullMarked
package io.neurocache.predict.pipeline;
