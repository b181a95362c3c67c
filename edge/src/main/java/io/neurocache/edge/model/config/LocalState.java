package io.neurocache.edge.model.config;

import io.neurocache.edge.http.Fields;
import java.util.function.ToIntFunction;

/**
 * The properties of routes that come from the node that uses them, rather than from the
 * configuration.
 *
 * @param series a thread-safe function that maps a route name to the index of its traffic counters
 * @param cookies the cookies that each site has been seen to set
 */
public record LocalState(
        ToIntFunction<String> series, LearnedCookies cookies, Confirmations confirmations) {

    /** The default for routes that have been parsed but are not yet in use on a node. */
    static final LocalState NONE = new LocalState(_ -> 0, new LearnedCookies(), (_, _, _) -> false);

    /**
     * Knows what the node's visitors have got from the origin. It is thread-safe and does not
     * block.
     */
    public interface Confirmations {
        /** Implements {@link Route#isConfirmedFor}. */
        boolean isConfirmedFor(String key, Fields request, Fields copy);
    }
}
