package io.neurocache.edge.rules;

import io.neurocache.edge.http.Tokens;
import org.jspecify.annotations.Nullable;

/** How this cache handled a request, for the response field Cache-Status (RFC 9211). Immutable. */
public sealed interface CacheStatus {

    /** The name of the field. */
    String NAME = "Cache-Status";

    /**
     * Served from the cache.
     *
     * @param ttlSeconds remaining freshness; negative if stale
     * @param detail more information, or empty
     */
    record Hit(long ttlSeconds, String detail) implements CacheStatus {}

    /**
     * Forwarded to an upstream.
     *
     * @param status the status of the upstream's response, or {@link #NO_STATUS}
     * @param ttlSeconds remaining freshness, or {@link #NO_TTL}
     * @param storing whether the response was stored
     * @param collapsing whether the request was collapsed with another one
     * @param detail more information, or empty
     */
    record Forwarded(
            Reason reason,
            int status,
            long ttlSeconds,
            Storing storing,
            Collapsing collapsing,
            String detail)
            implements CacheStatus {}

    /** There is no status from the upstream. */
    int NO_STATUS = 0;

    /** The response has no freshness lifetime. */
    long NO_TTL = Long.MIN_VALUE;

    /** Why a request was forwarded (§2.2). */
    enum Reason {
        /** The cache was configured not to handle the request. */
        BYPASS("bypass"),
        /** The semantics of the method require it. */
        METHOD("method"),
        /** Nothing is stored under the key. */
        URI_MISS("uri-miss"),
        /** A response is stored, but for other values of the fields in Vary. */
        VARY_MISS("vary-miss"),
        /** No usable response is stored, without a more specific reason. */
        MISS("miss"),
        /** The request's directives forbid using the stored response. */
        REQUEST("request"),
        /** The stored response is stale. */
        STALE("stale"),
        /** Only part of the response is stored. */
        PARTIAL("partial");

        private final String token;

        Reason(String token) {
            this.token = token;
        }

        /** Returns the value of the fwd parameter. */
        public String token() {
            return token;
        }
    }

    /** Whether the response was stored (§2.5). */
    enum Storing {
        /** The response was stored. */
        STORED,
        /** The response was not stored. */
        NOT_STORED
    }

    /** Whether the request was collapsed with another one (§2.6). */
    enum Collapsing {
        /** The request used the response to another request. */
        COLLAPSED,
        /** The request was forwarded itself. */
        ALONE
    }

    /** Appends this member of the list. */
    default void appendTo(StringBuilder text) {
        switch (this) {
            case Hit(long ttlSeconds, String detail) -> {
                appendHit(text, ttlSeconds);
                appendDetail(text, detail);
            }
            case Forwarded forwarded -> append(text, forwarded);
        }
    }

    /** Appends {@code NeuroCache; hit; ttl=…}. */
    static void appendHit(StringBuilder text, long ttlSeconds) {
        text.append("NeuroCache; hit; ttl=").append(ttlSeconds);
    }

    /**
     * Returns the value of the field: the members of caches closer to the origin, then this one
     * (§2).
     *
     * @param upstream the field as received, or null
     */
    default String after(@Nullable String upstream) {
        StringBuilder text = new StringBuilder(96);
        if (upstream != null && !Tokens.trim(upstream).isEmpty()) {
            text.append(upstream).append(", ");
        }
        appendTo(text);
        return text.toString();
    }

    private static void append(StringBuilder text, Forwarded forwarded) {
        text.append("NeuroCache; fwd=").append(forwarded.reason().token());
        if (forwarded.status() != NO_STATUS) {
            text.append("; fwd-status=").append(forwarded.status());
        }
        if (forwarded.ttlSeconds() != NO_TTL) {
            text.append("; ttl=").append(forwarded.ttlSeconds());
        }
        if (forwarded.storing() == Storing.STORED) {
            text.append("; stored");
        }
        if (forwarded.collapsing() == Collapsing.COLLAPSED) {
            text.append("; collapsed");
        }
        appendDetail(text, forwarded.detail());
    }

    private static void appendDetail(StringBuilder text, String detail) {
        if (!detail.isEmpty()) {
            appendItem(text.append("; detail="), detail);
        }
    }

    /** Appends a token, or a string where the text is no token (RFC 9651 §3.3). */
    private static void appendItem(StringBuilder text, String detail) {
        char first = detail.charAt(0);
        boolean letter = (first >= 'a' && first <= 'z') || (first >= 'A' && first <= 'Z');
        if (letter && Tokens.isToken(detail)) {
            text.append(detail);
            return;
        }
        text.append('"');
        for (int i = 0; i < detail.length(); i++) {
            char c = detail.charAt(i);
            if (c == '"' || c == '\\') {
                text.append('\\');
            }
            text.append(c >= 0x20 && c < 0x7f ? c : '?');
        }
        text.append('"');
    }
}
