package io.neurocache.neurod.admin;

import io.neurocache.edge.http.ResponseHead;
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
import io.neurocache.neurod.common.config.TrackingParameters;
import io.neurocache.neurod.monitoring.traffic.SampledRequest;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Explains the sampled requests that reached an origin, to find those that a setting would save.
 * Each node does that for its own, because only it knows the responses. For one thread and one use.
 */
final class Causes {
    /** The origin states a lifetime, but sets a cookie. */
    static final String SET_COOKIE = "set-cookie";

    /** The request for a static file has a cookie. */
    static final String COOKIE = "credential";

    /** The lifetime is short, and the origin has confirmed that the page is unchanged. */
    static final String LIFETIME = "lifetime";

    /** Followed by the patterns of tracking parameters, as in a query. */
    static final String QUERY = "?";

    private static final long SHORT_MILLIS = 300_000;

    private final Function<String, UrlReport> explain;
    private final long now;
    private final Map<String, Optional<UrlReport>> reports = new HashMap<>();

    Causes(Function<String, UrlReport> explain, long now) {
        this.explain = explain;
        this.now = now;
    }

    /** Returns what is known of a URL, unless it is invalid. */
    Optional<UrlReport> report(String url) {
        try {
            return reports.computeIfAbsent(url, _ -> Optional.of(explain.apply(url)));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    /** Returns the cause of a request; empty if no setting would save it. */
    String of(SampledRequest request) {
        if (request.kind() != SampledRequest.Kind.ORIGIN || !request.method().equals("GET")) {
            return "";
        }
        if (request.query().isEmpty()) {
            return report(request.url()).map(report -> cause(request, report)).orElse("");
        }
        String url = request.url() + "?" + request.query();
        if (request.source() != Outcome.MISS || TrackingParameters.in(url).isEmpty()) {
            return "";
        }
        // The key lacks those that are ignored by now.
        Set<String> names = TrackingParameters.in(report(url).map(UrlReport::key).orElse(""));
        return names.isEmpty() ? "" : QUERY + String.join("&", names);
    }

    /** Where the route sets the key of the fix, the operator has decided, and there is no cause. */
    private String cause(SampledRequest request, UrlReport report) {
        Route route = report.route();
        OriginResponse response = report.history().response();
        StoredCopy copy = report.copy();
        if (route == null || response == null || !route.isCached()) {
            return "";
        }
        if (request.source() == Outcome.REVALIDATED) {
            boolean isShort =
                    copy != null
                            && copy.status() == 200
                            && copy.freshness().freshnessLifetimeMillis() < SHORT_MILLIS;
            boolean isStated = Diagnosis.of(report, now).code().matches("max-age|expires");
            boolean isDecided =
                    route.find(RouteKey.MIN_TTL) != null || route.find(RouteKey.TTL) != null;
            return isShort && isStated && !isDecided ? LIFETIME : "";
        }
        if (response.status() != 200 || route.find(RouteKey.SET_COOKIE) != null) {
            return "";
        }
        Diagnosis diagnosis = NotStored.explain(report);
        return switch (diagnosis.code()) {
            case SET_COOKIE -> hasLifetime(response) ? SET_COOKIE : "";
            case COOKIE ->
                    diagnosis.field().equalsIgnoreCase("Cookie")
                                    && route.cookieFilter() == null
                                    && isStatic(response, copy)
                            ? COOKIE
                            : "";
            default -> "";
        };
    }

    /** Returns whether the origin itself says that caches may share a response. */
    private static boolean hasLifetime(OriginResponse response) {
        return Storability.hasStatedLifetime(
                Freshness.of(
                        new ResponseHead(response.status(), response.fields()),
                        new ResponseTimes(response.timeMillis(), response.timeMillis()),
                        StorePolicy.DEFAULT));
    }

    /** An image may be an attachment, so a visitor without cookies must have got it, too. */
    private static boolean isStatic(OriginResponse response, @Nullable StoredCopy copy) {
        String type = String.valueOf(response.fields().first("Content-Type"));
        return !response.fields().contains("Set-Cookie")
                && (type.matches("(text/css|\\w+/javascript|font/).*")
                        || (type.startsWith("image/") && copy != null && copy.status() == 200));
    }
}
