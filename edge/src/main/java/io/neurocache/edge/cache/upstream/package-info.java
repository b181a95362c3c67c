/**
 * Selects where a missing object is fetched from: a peer that has it, the peer that fetches it for
 * the whole cluster, or its origin.
 *
 * <p>Records, enums and classes without state are safe from any thread. Any other class is confined
 * to the event loop of its call, unless it says otherwise.
 */
@NullMarked
package io.neurocache.edge.cache.upstream;

import org.jspecify.annotations.NullMarked;
