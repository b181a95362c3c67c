/**
 * Serves large responses from separately fetched slices. Start with {@link SlicedBody}.
 *
 * <p>Each response is read on its exchange's event loop.
 */
package io.neurocache.edge.cache.slices;
