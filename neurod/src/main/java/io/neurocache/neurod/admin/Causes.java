package io.neurocache.neurod.admin;

import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.Tokens;
import io.neurocache.edge.http.TrackingParameters;
import io.neurocache.edge.http.rules.Freshness;
import io.neurocache.edge.http.rules.ResponseTimes;
import io.neurocache.edge.http.rules.Storability;
import io.neurocache.edge.http.rules.StorePolicy;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.exchange.Outcome;
import io.neurocache.edge.model.insight.OriginResponse;
import io.neurocache.edge.model.insight.StoredCopy;
import io.neurocache.edge.model.insight.UrlReport;
import io.neurocache.neurod.monitoring.traffic.SampledRequest;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Determines why sampled requests reached an origin, so that {@link Findings} can suggest settings
 * that would avoid such requests. Each node classifies its own requests, because no other node has
 * seen the responses. An instance is meant for a single analysis and is not thread-safe.
 */
final class Causes {
    /** The response specifies a lifetime, but was not cached because it sets a cookie. */
    static final String SET_COOKIE = "set-cookie";

    /** Like {@link #SET_COOKIE}, but the response sets only known analytics or consent cookies. */
    static final String HARMLESS_COOKIE = "harmless-cookie";

    /** A static file was not cached because the request carried a cookie. */
    static final String COOKIE = "signed-in";

    /**
     * The response had to be revalidated because its lifetime is short, even though its content had
     * not changed.
     */
    static final String LIFETIME = "lifetime";

    /**
     * The request missed because of tracking parameters. This value is a prefix, which is followed
     * by the parameter patterns in query string syntax.
     */
    static final String QUERY = "?";

    private static final long SHORT_MILLIS = 300_000;
    private static final int UNCHANGED_LIFETIMES = 5;

    private final Function<String, UrlReport> explain;
    private final long now;
    private final Map<String, Optional<UrlReport>> reports = new HashMap<>();

    Causes(Function<String, UrlReport> explain, long now) {

        this.explain = explain;
        this.now = now;
    }

    /** Returns the cache's report on a URL, or an empty optional if the URL is invalid. */
    Optional<UrlReport> report(String url) {
        try {
            return reports.computeIfAbsent(url, _ -> Optional.of(explain.apply(url)));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    /**
     * Returns why a request reached the origin, or an empty string if no setting would have
     * prevented that origin request.
     */
    String of(SampledRequest request) {
        if (request.kind() != SampledRequest.Kind.ORIGIN || !request.method().equals("GET")) {
            return "";
        }
        if (request.query().isEmpty()) {
            return report(request.url()).map(report -> cause(request, report)).orElse("");
        }
        String url = request.url() + "?" + request.query();
        if (TrackingParameters.in(url).isEmpty()
                || (request.source() != Outcome.MISS && !wouldHaveMissed(request))) {
            return "";
        }
        // Examine the cache key instead of the URL, because the key omits parameters that are
        // already ignored.
        Set<String> names = TrackingParameters.in(report(url).map(UrlReport::key).orElse(""));
        return names.isEmpty() ? "" : QUERY + String.join("&", names);
    }

    /**
     * Returns whether a response was probably passed through only because the site is being
     * observed, or because the node had not yet checked whether the page is restricted by IP
     * address. The sample's query is redacted, so this method examines the same page without the
     * query.
     */
    private boolean wouldHaveMissed(SampledRequest request) {
        if (request.source() != Outcome.PASS
                || request.status() != 200
                || request.hasCookies()
                || request.isCacheOff()) {
            return false;
        }
        return report(request.url()).filter(Causes::mayBeCachedLater).isPresent();
    }

    private static boolean mayBeCachedLater(UrlReport page) {
        Route route = page.route();
        OriginResponse response = page.history().response();
        Storability.Reason obstacle =
                response == null || page.copy() != null ? null : response.reason();
        return route != null
                && (obstacle == null
                        || obstacle == Storability.Reason.OBSERVED
                        || obstacle == Storability.Reason.FIRST_VISIT
                        || obstacle == Storability.Reason.SIGNED_IN);
    }

    /**
     * Returns why a request without a query string reached the origin. No cause is reported if the
     * route already has the setting that would be suggested, because the operator has then made a
     * deliberate choice.
     */
    private String cause(SampledRequest request, UrlReport report) {
        Route route = report.route();
        OriginResponse response = report.history().response();
        StoredCopy copy = report.copy();
        if (route == null || response == null || !route.isCached()) {
            return "";
        }

        if (wasUnchanged(request, copy)) {
            boolean isShort =
                    copy != null
                            && copy.status() == 200
                            && copy.freshness().freshnessLifetimeMillis() < SHORT_MILLIS;
            boolean isStated = Diagnosis.of(report, now).code().matches("max-age|expires");
            boolean isDecided =
                    Stream.of(RouteKey.TTL, RouteKey.MIN_TTL, RouteKey.MAX_TTL)
                            .anyMatch(key -> route.find(key) != null);
            return isShort && isStated && !isDecided ? LIFETIME : "";
        }
        if (response.status() != 200 || route.find(RouteKey.SET_COOKIE) != null) {
            return "";
        }
        Diagnosis diagnosis = NotStored.explain(report);
        return switch (diagnosis.code()) {
            case SET_COOKIE -> cookieCause(response);
            case COOKIE ->
                    diagnosis.field().equalsIgnoreCase("Cookie")
                                    && route.find(RouteKey.PASS_COOKIES) == null
                                    && route.find(RouteKey.TTL) == null
                                    && isStatic(response, copy)
                            ? COOKIE
                            : "";
            default -> "";
        };
    }

    /**
     * Returns whether the origin responded with a 304, or has been sending the same body again for
     * several lifetimes, as applications without validators do.
     */
    private static boolean wasUnchanged(SampledRequest request, @Nullable StoredCopy copy) {
        return request.source() == Outcome.REVALIDATED
                || (request.source() == Outcome.MISS
                        && copy != null
                        && copy.changes().unchangedMillis()
                                > UNCHANGED_LIFETIMES * copy.freshness().freshnessLifetimeMillis());
    }

    private static String cookieCause(OriginResponse response) {
        if (!hasLifetime(response) || mayVaryByCookie(response)) {
            return "";
        }
        return response.setsOnlyHarmlessCookies() ? HARMLESS_COOKIE : SET_COOKIE;
    }

    /**
     * Returns whether {@code Vary} lists {@code Cookie}, or was too long to be recorded in full.
     */
    private static boolean mayVaryByCookie(OriginResponse response) {
        return Tokens.has(response.fields(), "Vary", "Cookie")
                || String.valueOf(response.fields().first("Vary")).endsWith("…");
    }

    /** Returns whether the origin gave the response an explicit lifetime for shared caches. */
    private static boolean hasLifetime(OriginResponse response) {
        return Storability.hasStatedLifetime(
                Freshness.of(
                        new ResponseHead(response.status(), response.fields()),
                        new ResponseTimes(response.timeMillis(), response.timeMillis()),
                        StorePolicy.DEFAULT));
    }

    /**
     * Returns whether a response looks like a public static file. An image could be a private
     * attachment, so it qualifies only if a cached copy shows that a client without cookies also
     * received the image.
     */
    static boolean isStatic(OriginResponse response, @Nullable StoredCopy copy) {
        String type = String.valueOf(response.fields().first("Content-Type"));
        return !response.fields().contains("Set-Cookie")
                && !mayVaryByCookie(response)
                && (type.matches("(text/css|\\w+/javascript|font/).*")
                        || (type.startsWith("image/") && copy != null && copy.status() == 200));
    }
}
