/**
 * Keeps the edge's cache warm by prefetching objects. A dedicated thread feeds the edge's request
 * events to {@code predict.warm} and starts the prefetches that it recommends.
 *
 * <pre>{@code
 * RingObserver requests = new RingObserver(events, System::nanoTime);
 * var observers = new EdgeObservers(requests, evictions, requests::responseStarted, log);
 * Edge edge = Edge.open(..., observers);
 * var prediction =
 *         new PredictionService(time, forecaster, file, edge, requests, cluster, listener);
 * prediction.close(); // must happen before the edge is closed
 * }</pre>
 *
 * <p>The classes in this package are thread-safe unless they specify otherwise.
 */
@NullMarked
package io.neurocache.neurod.prediction;

import org.jspecify.annotations.NullMarked;
