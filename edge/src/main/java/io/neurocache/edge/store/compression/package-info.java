/**
 * Compresses stored responses in the background.
 *
 * <p>Unless a class says otherwise, it is safe from any thread.
 */
package io.neurocache.edge.store.compression;
