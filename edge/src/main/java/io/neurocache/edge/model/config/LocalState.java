package io.neurocache.edge.model.config;

import java.util.function.ToIntFunction;

/**
 * The properties of routes that come from the node that uses them, rather than from the
 * configuration.
 *
 * @param series a thread-safe function that maps a route name to the index of its traffic counters
 * @param cookies the cookies that each site has been seen to set
 */
public record LocalState(ToIntFunction<String> series, LearnedCookies cookies) {

    /** The default for routes that have been parsed but are not yet in use on a node. */
    static final LocalState NONE = new LocalState(_ -> 0, new LearnedCookies());

    /** Returns a copy of this state under which every route uses the counters of the given name. */
    LocalState countingAs(String name) {
        return new LocalState(_ -> series.applyAsInt(name), cookies);
    }
}
