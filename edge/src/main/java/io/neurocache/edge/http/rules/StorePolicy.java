package io.neurocache.edge.http.rules;

import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The operator's settings for storing responses, where RFC 9111 leaves a choice.
 *
 * @param ttlSeconds lifetime of a response that states none, or of all responses if the origin's
 *     statements do not count; 0 for none, or {@link #ESTIMATED}
 * @param errorTtlMillis the same for errors (status 400 and above), which is never estimated
 * @param compresses whether responses get compressed copies; see {@link CompressionRules}
 * @param ttlByStatus lifetimes in seconds by status, or by its first digit, whatever the origin
 *     states
 * @param staleWhileRevalidateSeconds how long a stale response is served while it is revalidated,
 *     unless the response says so itself
 * @param ignored the directives of responses that do not count if there is a lifetime
 * @param keyFields what selects a response besides its own Vary
 * @param minTtlSeconds to which a stated lifetime of a 200 is raised, unless it is 0
 * @param sharing how far a lifetime makes a response shareable between guests and members
 */
public record StorePolicy(
        long ttlSeconds,
        long errorTtlMillis,
        SetCookie setCookie,
        Caching caching,
        boolean compresses,
        Map<Integer, Long> ttlByStatus,
        long staleWhileRevalidateSeconds,
        Set<Directive> ignored,
        KeyFields keyFields,
        long minTtlSeconds,
        Sharing sharing) {
    /**
     * Estimates the lifetime: a tenth of the time since Last-Modified, at most a day (RFC 9111
     * §4.2.2).
     */
    public static final long ESTIMATED = -1;

    /**
     * Protects an origin from many requests for a missing page, but is short enough for an author
     * who publishes the page and checks it.
     */
    public static final long DEFAULT_ERROR_TTL_MILLIS = 500;

    public static final StorePolicy DEFAULT =
            new StorePolicy(
                    ESTIMATED,
                    DEFAULT_ERROR_TTL_MILLIS,
                    SetCookie.REFUSE,
                    Caching.AS_STATED,
                    /* compresses= */ false,
                    Map.of(),
                    0,
                    Set.of(),
                    KeyFields.NONE,
                    0,
                    Sharing.CHECKED);

    public StorePolicy {
        ttlByStatus = Map.copyOf(ttlByStatus);
        ignored = Set.copyOf(ignored);
        if (ttlSeconds < ESTIMATED || errorTtlMillis < 0 || staleWhileRevalidateSeconds < 0) {
            throw new IllegalArgumentException("a default lifetime must not be negative");
        }
    }

    /** Returns whether the route replaces lifetimes that the origin states. */
    public boolean setsLifetimes() {
        return caching == Caching.FIXED_TTL || !ttlByStatus.isEmpty() || minTtlSeconds > 0;
    }

    /** Returns the lifetime of responses with a status in seconds, or null if it has none. */
    @Nullable Long ttlSeconds(int status) {
        Long exact = ttlByStatus.get(status);
        return exact == null ? ttlByStatus.get(status / 100) : exact;
    }

    /** A directive of responses that the operator may override. */
    public enum Directive {
        NO_CACHE,
        NO_STORE,
        PRIVATE,
        /** Includes proxy-revalidate. */
        MUST_REVALIDATE
    }

    /** Whether and how long responses are cached. */
    public enum Caching {
        /** As long as the origin states; the default lifetime is for responses that state none. */
        AS_STATED,
        /**
         * For the default lifetime, whatever lifetime the origin states. What forbids storing or
         * requires validation still counts. So does the lifetime of an error.
         */
        FIXED_TTL,
        /** Not at all. */
        OFF
    }

    /** How responses are shared between requests with and without credentials. */
    public enum Sharing {
        /** A response is only served to its {@link Audience}. */
        CHECKED,
        /** The same, and every header that is not known to be harmless counts as a credential. */
        STRICT,
        /** The origin is trusted: a response whose lifetime it states is for everyone. */
        AS_STATED
    }

    /** How to handle a response that sets a cookie. */
    public enum SetCookie {
        /**
         * Do not store it: a cookie is meant for one user, whatever the lifetime of the response.
         */
        REFUSE,
        /** Store the response without its Set-Cookie lines. */
        STRIP,
        /** Store it with its cookie, unless its lifetime is an estimate. */
        STORE
    }
}
