/**
 * Compresses stored responses in the background, and responses without a compressed copy as they
 * are streamed.
 *
 * <p>Classes in this package are thread-safe unless noted otherwise.
 */
package io.neurocache.edge.store.compression;
