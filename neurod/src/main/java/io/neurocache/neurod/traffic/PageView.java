package io.neurocache.neurod.traffic;

import io.neurocache.base.Crawlers;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.model.exchange.Outcome;
import io.neurocache.edge.model.exchange.RequestRecord;
import io.neurocache.neurod.traffic.SampledRequest.Kind;

/**
 * Decides whether a request is a page view, and whether its visitor waited for the application. The
 * dashboard, {@code neuroctl} and the metrics all use this definition, which
 * docs/reference/monitoring.md explains.
 *
 * <p>Signed-in visitors count like everyone else. Otherwise a cookie that makes every visitor look
 * signed in would defeat the cache without lowering the share of views that came from the cache.
 */
public enum PageView {
    /** The request was not for a page, or it was redirected or rejected. */
    NONE,
    /** A page was requested under settings that have since changed. */
    OUTDATED,
    /** A crawler, a health check or another program requested a page. */
    BY_PROGRAM,
    /** A person got a page from a node's cache without waiting for the application. */
    CACHED,
    /** A person waited for the application, got a server error, or left while waiting. */
    WAITED;

    /** Classifies a request that has ended. This runs for every hit, so it must not allocate. */
    static PageView of(RequestRecord record) {
        Fields fields = record.request().fields();
        boolean asksForPage = startsWith(fields, "Accept", "text/html");
        if (!record.request().method().equals("GET") || !isPage(record, asksForPage)) {
            return NONE;
        }
        if (!asksForPage || !isBrowser(fields)) {
            return BY_PROGRAM;
        }
        // A stale response has a miss reason if it was served only after the origin had failed.
        boolean isFallback = record.source() == Outcome.STALE && record.missReason() != null;
        boolean isCached = Kind.of(SampledRequest.sourceOf(record), record.status()) == Kind.CACHE;
        return isCached && !isFallback ? CACHED : WAITED;
    }

    /**
     * Judges by the response if it has the requested content, and otherwise by the request.
     * Redirects and client errors do not count, so that scanners do not distort the figure.
     */
    private static boolean isPage(RequestRecord record, boolean asksForPage) {
        return switch (record.status()) {
            case 200 -> record.isHtml() && record.source() != Outcome.LOCAL;
            case 304 -> asksForPage;
            case 0 -> asksForPage && record.missReason() != null;
            default -> asksForPage && record.outcome() == Outcome.ERROR;
        };
    }

    private static boolean isBrowser(Fields fields) {
        String agent = fields.first("User-Agent");
        return agent != null && Crawlers.isBrowser(agent);
    }

    private static boolean startsWith(Fields fields, String name, String prefix) {
        String value = fields.first(name);
        return value != null && value.startsWith(prefix);
    }

    /** Returns whether a page was requested under the current settings. */
    public boolean isCurrent() {
        return this != NONE && this != OUTDATED;
    }

    /** Returns whether a person requested a page. */
    public boolean isByPerson() {
        return this == CACHED || this == WAITED;
    }
}
