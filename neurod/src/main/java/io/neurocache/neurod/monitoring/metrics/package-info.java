/**
 * Collects the node's metrics and renders them for /metrics.json and /metrics.
 *
 * <p>Unless a class says otherwise, it is safe from any thread.
 */
package io.neurocache.neurod.monitoring.metrics;
