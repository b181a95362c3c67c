/**
 * What the edge knows of a URL and its recent requests, so that an operator can see why it is or is
 * not cached.
 *
 * <p>Unless a class says otherwise, it is safe from any thread.
 */
@NullMarked
package io.neurocache.edge.explain;

import org.jspecify.annotations.NullMarked;
