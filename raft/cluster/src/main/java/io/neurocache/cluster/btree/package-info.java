/**
 * An ordered map from bytes to bytes in a memory-mapped file, for state that is derived from a log
 * and too large for the heap.
 */
@org.jspecify.annotations.NullMarked
package io.neurocache.cluster.btree;
