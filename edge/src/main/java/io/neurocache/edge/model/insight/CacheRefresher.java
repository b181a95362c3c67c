package io.neurocache.edge.model.insight;

import io.neurocache.edge.model.exchange.Outcome;
import io.neurocache.edge.model.exchange.SelectedVariant;
import java.util.List;
import java.util.function.Consumer;

/**
 * Refreshes objects that visitors will probably request. Objects are named by their cache keys.
 * Safe from any thread; no method blocks.
 */
public interface CacheRefresher {
    /** Larger bodies are not refreshed: one wrong guess would cost more than many misses. */
    long MAX_BODY_BYTES = 16 << 20;

    enum State {
        /** A request for it would not wait. */
        FRESH,
        /** Stored, but it must be validated first. */
        STALE,
        /** Not stored for the active routes, or purged. */
        ABSENT,
        /**
         * Its route or its response rules out a refresh, its origin fails, or there is no lease.
         */
        FORBIDDEN
    }

    /**
     * The result of a refresh.
     *
     * @param source {@link Outcome#MISS} if the origin got a request for it, {@link Outcome#PEER}
     *     if a peer's cache served it, and {@link Outcome#HIT} if it sent no request
     * @param freshMillis for how long requests will not wait
     * @param lifetimeMillis the same for a new response; 0 if the refresh has failed
     * @param staleMillis the last part of these times, in which a request starts a validation
     * @param variant the {@linkplain SelectedVariant#id variant} that it got
     */
    record Result(
            Outcome source,
            long freshMillis,
            long lifetimeMillis,
            long staleMillis,
            long variant) {}

    /** Returns the hash that the slab has for a key. */
    long keyHash(String key);

    /**
     * Returns the state of an object.
     *
     * @param variant a {@link SelectedVariant#id}; the latest variant is used if that one is not
     *     stored
     */
    State state(String key, long variant);

    /** Returns the keys after a segment of a stored playlist, of the same site and origins. */
    List<String> segmentsAfter(String playlist, String key, int count);

    /**
     * Validates or fetches an object, unless it stays fresh for a while or must not be refreshed.
     * The caller limits how many refreshes run.
     *
     * @param variant as for {@link #state}
     * @param whenDone called once on an event loop, unless the edge has been closed
     */
    void refresh(String key, long variant, Consumer<Result> whenDone);

    /** Copies objects from the caches of peers, one after the other. Asks no origin. */
    void copyFromPeers(List<String> keys);
}
