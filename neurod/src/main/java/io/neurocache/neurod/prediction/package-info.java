/**
 * Keeps the edge's cache warm: passes its events to {@code predict.warm} on one thread, and starts
 * the fetches that result.
 *
 * <pre>{@code
 * RingObserver requests = new RingObserver(events, System::nanoTime);
 * var observers = new EdgeObservers(requests, evictions, requests::responseStarted, log);
 * Edge edge = Edge.open(..., observers);
 * var prediction = new PredictionService(budget, agent, edge, requests, cluster, listener);
 * prediction.close(); // before the edge
 * }</pre>
 *
 * <p>Unless a class says otherwise, it is safe from any thread.
 */
@NullMarked
package io.neurocache.neurod.prediction;

import org.jspecify.annotations.NullMarked;
