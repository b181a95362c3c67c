package io.neurocache.edge.http.rules;

import io.neurocache.base.ContentKind;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.ResponseHead;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A route's settings that control which responses are stored and for how long.
 *
 * @param ttlSeconds the lifetime of responses that do not specify their own, or of all responses
 *     with {@link Caching#FIXED_TTL}. It can be 0 for no lifetime, or {@link #ESTIMATED}.
 * @param errorTtlMillis the default lifetime of responses with status 400 or above. This lifetime
 *     is never estimated.
 * @param compresses whether the node compresses responses, as described in {@link CompressionRules}
 * @param ttlByStatus lifetimes in seconds that override the origin's headers, keyed by status code
 *     or by its first digit
 * @param ignored the directives to ignore in responses that have a lifetime
 * @param keyFields the headers and cookies that select a variant in addition to those listed in
 *     Vary
 * @param minTtlSeconds the minimum lifetime of a 200 response for which the origin specifies a
 *     nonzero lifetime
 * @param maxTtlSeconds the maximum for lifetimes that the origin specifies, or {@link #UNLIMITED}
 * @param sharing how responses are shared between requests with and without credentials
 */
public record StorePolicy(
        long ttlSeconds,
        long errorTtlMillis,
        SetCookie setCookie,
        Caching caching,
        boolean compresses,
        Map<Integer, Long> ttlByStatus,
        StaleWindow window,
        Set<Directive> ignored,
        KeyFields keyFields,
        long minTtlSeconds,
        long maxTtlSeconds,
        Sharing sharing) {
    /**
     * The {@code ttlSeconds} value that selects heuristic freshness. The lifetime is then a tenth
     * of the time since Last-Modified, up to two minutes for HTML and one day otherwise (RFC 9111
     * §4.2.2).
     */
    public static final long ESTIMATED = -1;

    /** The {@code maxTtlSeconds} value that does not shorten any lifetime. */
    public static final long UNLIMITED = Long.MAX_VALUE / 1000;

    public static final StorePolicy DEFAULT =
            new StorePolicy(
                    ESTIMATED,
                    0,
                    SetCookie.REFUSE,
                    Caching.AS_STATED,
                    /* compresses= */ false,
                    Map.of(),
                    StaleWindow.OFF,
                    Set.of(),
                    KeyFields.NONE,
                    0,
                    UNLIMITED,
                    Sharing.SAFE);

    public StorePolicy {
        ttlByStatus = Map.copyOf(ttlByStatus);
        ignored = Set.copyOf(ignored);
        if (ttlSeconds < ESTIMATED || errorTtlMillis < 0) {
            throw new IllegalArgumentException("a default lifetime must not be negative");
        }
    }

    /**
     * Returns whether any response to this sender could be stored under the {@link SharingRules}.
     */
    public boolean mayStoreFrom(Sender sender) {
        return sender != Sender.SIGNED_IN || sharing == Sharing.AS_STATED;
    }

    /** Returns whether the route stores {@link GuestPages}, which requires a lifetime for them. */
    public boolean sharesGuestPages() {
        return sharing == Sharing.GUEST_PAGES && caching != Caching.OFF && ttlSeconds > 0;
    }

    /** Returns how to handle the cookies of the response with these headers. */
    SetCookie setCookieFor(Fields response) {
        return GuestPages.isGuestPage(response, this) ? SetCookie.REFUSE : setCookie;
    }

    /** Returns whether {@link #ttlSeconds()} is the default lifetime for the given response. */
    boolean hasDefaultFor(ResponseHead response) {
        if (caching != Caching.DEFAULT_FOR_PAGES) {
            return ttlSeconds != ESTIMATED;
        }
        if (sharesGuestPages()) {
            return GuestPages.isGuestPage(response.fields(), this);
        }
        String type = MediaTypes.of(response.fields());
        return response.status() == StatusCodes.OK
                && ContentKind.ofMediaType(type) != ContentKind.FILE
                && !type.contains("json")
                && !type.startsWith("text/plain");
    }

    /**
     * Returns the {@code ttl} or {@code default-ttl} that the operator has set for all responses,
     * or 0 if there is none.
     */
    public long configuredTtlSeconds() {
        return caching == Caching.DEFAULT_FOR_PAGES ? 0 : Math.max(ttlSeconds, 0);
    }

    /**
     * Returns the lifetime in seconds that is configured for a status code or its class, or null if
     * neither is configured.
     */
    @Nullable Long ttlSeconds(int status) {
        Long exact = ttlByStatus.get(status);
        return exact == null ? ttlByStatus.get(status / 100) : exact;
    }

    /** A Cache-Control response directive that a route can be configured to ignore. */
    public enum Directive {
        NO_CACHE,
        NO_STORE,
        PRIVATE,
        /** Represents both {@code must-revalidate} and {@code proxy-revalidate}. */
        MUST_REVALIDATE,
        /**
         * Represents {@code max-age=0} in a {@code public} response, which many Node.js servers
         * send by default. If it is ignored, the route's default lifetime applies.
         */
        ZERO_MAX_AGE
    }

    /** Determines whether responses are cached and where their lifetime comes from. */
    public enum Caching {
        /**
         * Responses are cached for as long as the origin specifies. The configured lifetime is used
         * only as a default.
         */
        AS_STATED,
        /**
         * Responses are cached for the configured lifetime, regardless of the lifetime that the
         * origin specifies. Directives that forbid storage or require revalidation still apply, and
         * error responses keep their own lifetime.
         */
        FIXED_TTL,
        /**
         * Works like {@link #AS_STATED}, except that the default lifetime is a preset's guess, even
         * if the operator has changed its length, and applies only to pages with status 200. Files
         * change far less often, whereas JSON and plain text often contain live data such as tokens
         * or health check results.
         */
        DEFAULT_FOR_PAGES,
        /** Responses are never cached. */
        OFF
    }

    /** Determines how responses are shared between requests with and without credentials. */
    public enum Sharing {
        /** All of the {@link SharingRules} apply. */
        SAFE,
        /**
         * The origin is trusted, so any response with an explicit lifetime is served to everyone.
         */
        AS_STATED,
        /**
         * Works like {@link #SAFE}, but also stores {@link GuestPages} that the origin marks as
         * private or sends with a cookie.
         */
        GUEST_PAGES
    }

    /** Determines how to handle a response that sets a cookie. */
    public enum SetCookie {
        /**
         * Do not store the response, even if it has a lifetime, because the cookie is meant for a
         * single user.
         */
        REFUSE,
        /**
         * Like {@link #REFUSE}, but store a response together with its cookies if they only record
         * a language. Some plugins send such a cookie with every page until the visitor has it.
         */
        STORE_LANGUAGE,
        /** Store the response without its Set-Cookie headers. */
        STRIP,
        /** Store the response together with its cookie, unless its lifetime is only an estimate. */
        STORE
    }
}
