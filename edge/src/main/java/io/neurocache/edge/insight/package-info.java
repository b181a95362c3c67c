/**
 * Shows other modules what the cache does ({@link io.neurocache.edge.insight.CacheObserver}) and
 * what it contains ({@link io.neurocache.edge.insight.CacheInspector}).
 *
 * <p>Unless a class says otherwise, it is safe from any thread.
 */
@NullMarked
package io.neurocache.edge.insight;

import org.jspecify.annotations.NullMarked;
