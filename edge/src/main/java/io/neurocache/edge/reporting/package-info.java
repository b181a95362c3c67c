/**
 * Reports the objects of this edge and their use to the cluster's catalog, in the background.
 *
 * <p>Records, enums and classes without state are safe from any thread. Any other class is confined
 * to the reporter's thread, unless it says otherwise.
 */
@NullMarked
package io.neurocache.edge.reporting;

import org.jspecify.annotations.NullMarked;
