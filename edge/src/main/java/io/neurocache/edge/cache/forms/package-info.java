/**
 * Keeps forms working under {@code sharing: guest-pages}, by finding the pages that need their
 * visitor's session. Start reading at {@link io.neurocache.edge.cache.forms.FormChecker}.
 *
 * <p>A call is confined to its event loop. All other classes are thread-safe.
 */
@NullMarked
package io.neurocache.edge.cache.forms;

import org.jspecify.annotations.NullMarked;
