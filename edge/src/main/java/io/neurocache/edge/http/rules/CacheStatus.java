package io.neurocache.edge.http.rules;

import io.neurocache.base.Check;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.Tokens;

/**
 * An immutable description of how the cache handled a request, which is reported in the
 * Cache-Status response header (RFC 9211).
 */
public sealed interface CacheStatus {
    String NAME = "Cache-Status";

    /** Indicates that no status code was received from the upstream server. */
    int NO_STATUS = 0;

    /** The detail of a request that a node has refused because it or the origin is too busy. */
    String OVERLOADED = "origin-overloaded";

    /** The detail with which a node sends a peer's request back from a crowded queue. */
    String CROWDED = "origin-crowded";

    /** Returns whether any node on a response's path has reported the given detail. */
    static boolean hasDetail(Fields response, String detail) {
        String status = response.combined(NAME);
        return status != null && status.contains(parameter(detail));
    }

    /** Formats this status as an entry for the Cache-Status header. */
    String fieldValue();

    /**
     * The status of a request that was served from the cache.
     *
     * @param ttlSeconds the remaining freshness lifetime, which is negative if the response is
     *     stale
     * @param detail a token that gives more information, or an empty string
     */
    record Hit(long ttlSeconds, String detail) implements CacheStatus {
        @Override
        public String fieldValue() {
            return "NeuroCache; hit; ttl=" + ttlSeconds + parameter(detail);
        }
    }

    /**
     * The status of a request that was forwarded to an origin or peer.
     *
     * @param status the upstream status code, or {@link #NO_STATUS}
     * @param detail a token that gives more information, or an empty string
     */
    record Forwarded(Reason reason, int status, Sharing sharing, String detail)
            implements CacheStatus {
        /**
         * Creates the status of a request that neither stored its response nor was collapsed with
         * another request.
         */
        public Forwarded(Reason reason, int status, String detail) {
            this(reason, status, Sharing.NONE, detail);
        }

        @Override
        public String fieldValue() {
            return "NeuroCache; fwd="
                    + token(reason)
                    + (status == NO_STATUS ? "" : "; fwd-status=" + status)
                    + sharing.parameter()
                    + parameter(detail);
        }
    }

    /**
     * The status of a request for a large response whose metadata was cached, but whose first
     * requested slice had to be fetched.
     *
     * <p>Fetching a slice does not validate the metadata. The status therefore keeps the TTL and
     * the detail of the hit, which tell the client if the response is stale or may have missed a
     * purge. The detail of the fetch is reported only if the hit has none.
     *
     * @param metadata the status that the request would have if the slice had been cached
     * @param slice the status of the request for the slice
     */
    record Partial(Hit metadata, Forwarded slice) implements CacheStatus {
        @Override
        public String fieldValue() {
            return "NeuroCache; fwd=partial"
                    + slice.sharing().parameter()
                    + "; ttl="
                    + metadata.ttlSeconds()
                    + parameter(metadata.detail().isEmpty() ? slice.detail() : metadata.detail());
        }
    }

    /** The reason why a request was forwarded (RFC 9211 §2.2). */
    enum Reason {
        /** The cache was configured not to handle the request. */
        BYPASS,
        /** Requests with this method must always be forwarded. */
        METHOD,
        /** Nothing is stored under the key. */
        URI_MISS,

        /** The cache has no usable response, and no more specific reason applies. */
        MISS,
        /** The request's directives forbid using the stored response. */
        REQUEST,
        /** The stored response is stale. */
        STALE
    }

    /** Describes whether a forwarded response is shared with other requests. */
    enum Sharing {
        NONE,
        /** The origin confirmed a stored body for this request only. Only peers are told so. */
        PERSONAL,
        /** The response was stored in the cache (RFC 9211 §2.5). */
        STORED,
        /**
         * The request was collapsed with another request and received the same response (RFC 9211
         * §2.6).
         */
        COLLAPSED;

        private String parameter() {
            return this == NONE || this == PERSONAL ? "" : "; " + token(this);
        }
    }

    private static String token(Enum<?> constant) {
        return Tokens.lower(constant.name()).replace('_', '-');
    }

    private static String parameter(String detail) {
        if (detail.isEmpty()) {
            return "";
        }
        Check.argument(Tokens.isToken(detail), "the Cache-Status detail must be an HTTP token");
        return "; detail=" + detail;
    }
}
