package io.neurocache.edge.http.rules;

import io.neurocache.base.Check;
import io.neurocache.edge.http.Tokens;

/** How this cache handled a request, for the response field Cache-Status (RFC 9211). Immutable. */
public sealed interface CacheStatus {
    String NAME = "Cache-Status";

    /** There is no status from the upstream. */
    int NO_STATUS = 0;

    /** Returns this cache's member of the field. */
    String fieldValue();

    /**
     * Served from the cache.
     *
     * @param ttlSeconds remaining freshness; negative if stale
     * @param detail a token with more information, or empty
     */
    record Hit(long ttlSeconds, String detail) implements CacheStatus {
        @Override
        public String fieldValue() {
            return "NeuroCache; hit; ttl=" + ttlSeconds + parameter(detail);
        }
    }

    /** Forwarded to an upstream, whose status may be {@link #NO_STATUS}. Detail as for a hit. */
    record Forwarded(Reason reason, int status, Sharing sharing, String detail)
            implements CacheStatus {
        /** Creates one for a response that this request has neither stored nor joined. */
        public Forwarded(Reason reason, int status, String detail) {
            this(reason, status, Sharing.NONE, detail);
        }

        @Override
        public String fieldValue() {
            return "NeuroCache; fwd="
                    + token(reason)
                    + (status == NO_STATUS ? "" : "; fwd-status=" + status)
                    + (sharing == Sharing.NONE ? "" : "; " + token(sharing))
                    + parameter(detail);
        }
    }

    /** Why a request was forwarded (§2.2). */
    enum Reason {
        /** The cache was configured not to handle the request. */
        BYPASS,
        /** The semantics of the method require it. */
        METHOD,
        /** Nothing is stored under the key. */
        URI_MISS,

        /** No usable response is stored, without a more specific reason. */
        MISS,
        /** The request's directives forbid using the stored response. */
        REQUEST,
        /** The stored response is stale. */
        STALE,
        /** The head of a large response is stored, but not the requested slice. */
        PARTIAL
    }

    /** Whether other requests use the same response. */
    enum Sharing {
        NONE,
        /** The request has stored it (§2.5). */
        STORED,
        /** It is the response to another request (§2.6). */
        COLLAPSED
    }

    private static String token(Enum<?> constant) {
        return Tokens.lower(constant.name()).replace('_', '-');
    }

    private static String parameter(String detail) {
        if (detail.isEmpty()) {
            return "";
        }
        Check.argument(Tokens.isToken(detail), "a detail must be a token");
        return "; detail=" + detail;
    }
}
