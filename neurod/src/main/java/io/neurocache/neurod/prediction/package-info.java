/**
 * Runs the prediction pipeline in the daemon: connects it to the edge, the cluster and the event
 * bus.
 *
 * <pre>{@code
 * RingObserver requests = new RingObserver(CacheObserver.NONE);
 * var observers = new EdgeObservers(requests, evictions, requests::responseStarted, log);
 * Edge edge = Edge.open(..., observers);
 * PredictionService prediction =
 *         new PredictionService(mode, storage, edge, requests, cluster, listener);
 * prediction.close(); // before the edge
 * }</pre>
 *
 * <p>Unless a class says otherwise, it is safe from any thread.
 */
@NullMarked
package io.neurocache.neurod.prediction;

import org.jspecify.annotations.NullMarked;
