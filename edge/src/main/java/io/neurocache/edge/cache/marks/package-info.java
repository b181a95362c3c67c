/**
 * Keeps a firewall's pages out of the cache, by checking that the node's own requests get pages
 * with the marks of the site's application. Start reading at {@link
 * io.neurocache.edge.cache.marks.MarkChecker}.
 *
 * <p>A call is confined to its event loop. All other classes are thread-safe.
 */
@NullMarked
package io.neurocache.edge.cache.marks;

import org.jspecify.annotations.NullMarked;
