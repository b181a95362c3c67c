/**
 * The rule behind {@code stale-while-revalidate: auto}, which decides whether an expired response
 * is likely enough to be unchanged that it can be served while it is revalidated. The edge and
 * {@code neurod replay} share this code, so that a replay makes the same decisions as a node.
 *
 * <p>Start reading at {@link io.neurocache.base.staleness.StaleRule}. Nothing in this package reads
 * a clock or performs I/O, and all public types are thread-safe.
 */
@NullMarked
package io.neurocache.base.staleness;

import org.jspecify.annotations.NullMarked;
