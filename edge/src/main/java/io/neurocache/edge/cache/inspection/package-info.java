/**
 * Reads pages and images before they are stored, so that the node stores the answer to its own
 * request only if that answer is fit for everyone. Start reading at {@link
 * io.neurocache.edge.cache.inspection.PageInspector}.
 *
 * <p>A call and its inspection are confined to the call's event loop. All other classes are
 * thread-safe.
 */
@NullMarked
package io.neurocache.edge.cache.inspection;

import org.jspecify.annotations.NullMarked;
