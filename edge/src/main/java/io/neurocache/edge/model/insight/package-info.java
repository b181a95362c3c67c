/**
 * The types through which other modules observe the cache. They include request counters, reports
 * on why a URL is or is not cached, and the interfaces for observers.
 *
 * <p>Classes in this package are thread-safe unless documented otherwise.
 */
package io.neurocache.edge.model.insight;
