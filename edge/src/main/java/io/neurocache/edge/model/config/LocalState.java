package io.neurocache.edge.model.config;

import java.util.List;
import java.util.Map;
import java.util.function.ToIntFunction;

/**
 * The properties of routes that come from the edge that uses them, rather than from the
 * configuration.
 *
 * @param series a thread-safe function that maps a route name to the index of its traffic counters
 * @param generations the number that each site includes in the {@linkplain Route#identity identity}
 *     of its routes, keyed by the site's hosts. The number of a site that is not listed is 0.
 * @param cookies the cookies that each site has been seen to set
 */
public record LocalState(
        ToIntFunction<String> series,
        Map<List<String>, Integer> generations,
        LearnedCookies cookies) {
    /** The default for routes that have been parsed but are not yet in use on an edge. */
    static final LocalState NONE = new LocalState(_ -> 0, Map.of(), new LearnedCookies());
}
