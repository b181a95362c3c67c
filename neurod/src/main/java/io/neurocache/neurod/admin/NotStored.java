package io.neurocache.neurod.admin;

import io.neurocache.edge.http.UrlPath;
import io.neurocache.edge.http.address.OriginAddress;
import io.neurocache.edge.http.rules.CacheTag;
import io.neurocache.edge.http.rules.Storability;
import io.neurocache.edge.http.rules.StorePolicy;
import io.neurocache.edge.model.config.AccessRules;
import io.neurocache.edge.model.config.CookieFilter;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.insight.OriginError;
import io.neurocache.edge.model.insight.OriginResponse;
import io.neurocache.edge.model.insight.UrlReport;
import io.neurocache.neurod.admin.Diagnosis.Change;
import io.neurocache.neurod.admin.Diagnosis.Code;
import io.neurocache.neurod.admin.Diagnosis.Decider;
import io.neurocache.neurod.admin.Diagnosis.Target;
import io.neurocache.neurod.admin.Diagnosis.Verdict;
import io.neurocache.neurod.common.config.TrackingParameters;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Explains why a response is not stored. */
final class NotStored {
    private static final int FIRST_SERVER_ERROR = 500;

    private NotStored() {}

    static Diagnosis explain(UrlReport report) {
        if (report.route() == null) {
            return noRoute(report);
        }
        OriginError error = report.history().error();
        OriginResponse response = report.history().response();
        if (error != null) {
            return failing(error, report);
        }
        if (response == null) {
            return neverRequested(report);
        }
        Storability.Reason reason = response.reason();
        return reason == null ? gone(report, response) : explain(reason, report);
    }

    static Diagnosis explain(Storability.Reason reason, UrlReport report) {
        OriginResponse response = report.history().response();
        int status = response == null ? 0 : response.status();
        String field =
                response != null && response.reason() == reason && reason.field().isEmpty()
                        ? response.requestField()
                        : reason.field();
        return new Diagnosis(
                status >= FIRST_SERVER_ERROR ? Verdict.FAILING : Verdict.NOT_CACHED,
                reason.detail(),
                decider(reason),
                field,
                "Not stored",
                text(reason, status, field)
                        + (decider(reason) == Decider.REQUEST
                                ? ""
                                : " Every request goes to the origin."),
                change(reason, status, field, report));
    }

    private static Decider decider(Storability.Reason reason) {
        return switch (reason) {
            case CACHE_OFF -> Decider.ROUTE;
            case METHOD,
                    REQUEST_BODY,
                    BYPASSED,
                    REQUEST_NO_STORE,
                    AUTHORIZATION,
                    CREDENTIAL,
                    NOT_PUBLIC,
                    SELECTOR ->
                    Decider.REQUEST;
            case TOO_LARGE, NO_ROOM, NOT_READ, OVER_ALLOWANCE, NOT_ADMITTED -> Decider.CACHE;
            case INTERIM, PARTIAL, ONE_REQUEST, STATUS -> Decider.ORIGIN;
            case NO_STORE, NOT_UNDERSTOOD, PRIVATE, STREAM, VARY, TAGS, SET_COOKIE, NOT_REUSABLE ->
                    Decider.RESPONSE;
        };
    }

    private static String text(Storability.Reason reason, int status, String field) {
        return switch (reason) {
            case CACHE_OFF -> "A rule that applies has \"cache: off\".";
            case METHOD -> "The last request was not a GET. Only responses to GET are stored.";
            case REQUEST_BODY -> "The last request had a body, which may select the response.";
            case BYPASSED ->
                    "The last request bypassed the cache. It had a value that request-headers"
                        + " passes to the origin, a user's name from a trusted proxy, a login of"
                        + " its connection, an upgrade, or raw bytes in its URL.";
            case INTERIM -> "The connection changes to another protocol, such as WebSocket.";
            case PARTIAL -> "The origin sent only a part, although the whole was requested.";
            case ONE_REQUEST -> "The response only fits the request that it was sent for.";
            case REQUEST_NO_STORE -> "The client asked not to store the response.";
            case NO_STORE -> "The origin forbids storing it, with no-store.";
            case NOT_UNDERSTOOD -> "The origin uses must-understand with an unknown status.";
            case PRIVATE ->
                    "The origin says in Cache-Control that it, or one of its fields, is for one"
                            + " visitor.";
            case AUTHORIZATION -> "The request had a password or token (Authorization).";
            case CREDENTIAL ->
                    "The request had "
                            + (isCookie(field) ? "an unknown cookie" : "the field " + field)
                            + ", which could be a credential, and the origin states no lifetime. So"
                            + " the page may be personal.";
            case NOT_PUBLIC ->
                    "The request had "
                            + (isCookie(field) ? "a cookie" : "the header " + field)
                            + ", which could be a credential, and the response is not marked"
                            + " public. The edge only shares such a page after a request without"
                            + " credentials has got the same one.";
            case SELECTOR ->
                    "The request had "
                            + field
                            + ", which often changes the page, and Vary does not name it.";
            case TAGS ->
                    "It has more than "
                            + CacheTag.MAX_TAGS
                            + " tags, or one that is not printable ASCII of up to "
                            + CacheTag.MAX_TAG_CHARS
                            + " characters. A purge of such a tag could not remove it.";
            case STREAM -> "It is a stream without an end.";
            case VARY -> "The origin says that the response fits no other request, with Vary.";
            case STATUS ->
                    status >= FIRST_SERVER_ERROR
                            ? "The origin responded with the error " + status + "."
                            : "The origin responded with " + status + " and states no lifetime.";
            case SET_COOKIE -> "The response sets a cookie, which is meant for one visitor.";
            case NOT_REUSABLE ->
                    "The origin states no lifetime, and sends neither ETag nor Last-Modified, by"
                            + " which a copy could be checked.";
            case TOO_LARGE -> "It is larger than the cache accepts.";
            case NO_ROOM -> "The cache had no space for it.";
            case NOT_READ -> "It is large, and its first client did not read it to the end.";
            case OVER_ALLOWANCE ->
                    "It is large, and its client has left too many downloads unread.";
            case NOT_ADMITTED -> "The cache is full of pages that are requested more often.";
        };
    }

    private static boolean isCookie(String field) {
        return field.equalsIgnoreCase("Cookie");
    }

    private static Change change(
            Storability.Reason reason, int status, String field, UrlReport report) {
        return switch (reason) {
            case CACHE_OFF ->
                    Change.of(
                            "To cache it, remove \"cache: off\", or give an earlier route \"cache:"
                                    + " on\". Leave it for pages that differ between visitors.");
            case METHOD, REQUEST_BODY, INTERIM, ONE_REQUEST, REQUEST_NO_STORE, STREAM ->
                    Change.of("Nothing has to change: other requests are not affected.");
            case BYPASSED ->
                    Change.of(
                            "To cache by a field or cookie, use key-headers or key-cookies instead"
                                    + " of $http_ or $cookie_ in request-headers.");
            case TAGS ->
                    Change.of("Let the origin send fewer or shorter tags, for example hashes.");
            case PARTIAL -> Change.of("Let the origin send 206 only to requests with Range.");
            case NOT_UNDERSTOOD -> Change.of("Remove must-understand, or use a common status.");
            case CREDENTIAL ->
                    Diagnosis.lifetime(
                            report,
                            "Leave it if the page is personal. If all visitors get the same, "
                                    + (isCookie(field)
                                            ? "give its route \"pass-cookies: none\""
                                            : "remove the field with request-headers")
                                    + ", or let the origin state a lifetime:");
            case NOT_PUBLIC ->
                    Diagnosis.lifetime(
                            report,
                            "Leave it if the page is personal or needs a login. If anyone may see"
                                    + " it, let the origin mark it public:");
            case NO_STORE, PRIVATE, AUTHORIZATION ->
                    Diagnosis.lifetime(
                            report,
                            "Leave it if the page is personal. If all visitors get the same, let"
                                    + " the origin say so:");
            case NOT_REUSABLE ->
                    Diagnosis.lifetime(
                            report, "If all visitors get the same, let the origin say so:");
            case STATUS ->
                    status >= FIRST_SERVER_ERROR
                            ? Change.of("Look into the log of the origin.")
                            : Diagnosis.lifetime(
                                    report, "To store it anyway, let the origin state it:");
            case VARY ->
                    new Change(
                            "Name only the request fields that change the page:",
                            "Vary: Accept-Encoding",
                            Target.RESPONSE);
            case SELECTOR ->
                    new Change("Let the origin name it:", "Vary: " + field, Target.RESPONSE);
            case SET_COOKIE -> withoutCookie(report);
            case TOO_LARGE -> larger(report);
            case NOT_READ -> Change.of("Nothing has to change: the next request stores it.");
            case OVER_ALLOWANCE ->
                    Change.of("Nothing has to change: the request of another client stores it.");
            case NO_ROOM, NOT_ADMITTED ->
                    new Change("Use a larger cache:", "--slab-size 4g", Target.OPTIONS);
        };
    }

    /**
     * Suggests to drop the cookie, only for this page: the same route may serve pages where
     * visitors log in.
     */
    private static Change withoutCookie(UrlReport report) {
        String text =
                "Leave it if the page is personal, such as a cart. If all visitors get the same,"
                        + " stop setting the cookie there, or let the edge drop it:";
        Route route = report.route();
        if (route != null && route.find(RouteKey.SET_COOKIE) == StorePolicy.SetCookie.STRIP) {
            return Change.of("strip does not apply to a request that may have credentials.");
        }
        CookieFilter passed = route == null ? null : route.cookieFilter();
        if (passed != null && !passed.names().isEmpty()) {
            return Change.of("If all visitors get the same page, stop setting the cookie there.");
        }
        String path = UrlPath.of(report.request().target()).literal();
        if (route == null
                || !route.pattern().pattern().equals("**")
                || !path.matches("[\\w./%~-]*")) {
            return Change.toRoute(text, "set-cookie: strip\npass-cookies: none");
        }
        String place =
                report.site() == null
                        ? "pattern: \"/" + path + "\", origin: \"" + route.origins().getFirst()
                        : "path: \"/" + path;
        return new Change(
                text,
                "- { " + place + "\", set-cookie: strip, pass-cookies: none }",
                Target.ROUTES);
    }

    private static Change larger(UrlReport report) {
        OriginResponse response = report.history().response();
        String length = response == null ? null : response.fields().first("Content-Length");
        long mebibytes = length == null ? 1_023 : Long.parseLong(length) >> 20;
        return new Change(
                "Allow larger objects. The cache (--slab-size) must be at least four times as"
                        + " large:",
                "--limit max-body=" + (mebibytes + 1) + "MiB",
                Target.OPTIONS);
    }

    private static Diagnosis noRoute(UrlReport report) {
        String host = report.request().authority();
        boolean isKey = host.isEmpty();
        if (isKey) {
            String text = "No object is stored under this key, and no route says where to get it.";
            Change put = Change.of("Store it with PUT, or add a route to origins.yaml.");
            return new Diagnosis(
                    Verdict.UNKNOWN, "no-route", Decider.ROUTE, "", "Not stored", text, put);
        }
        return Code.NO_ROUTE.of(
                "No site or route matches this URL, so visitors get 404.",
                Change.toRoute(
                        "Add the site to origins.yaml, with the address of its server:",
                        "sites: { \"" + host + "\": \"http://127.0.0.1:8000\" }"));
    }

    private static Diagnosis failing(OriginError error, UrlReport report) {
        String cause = error.upstream() + ": " + error.detail();
        String curl = curlArguments(error, report.route(), report.request().target());
        if (error.stage() == OriginError.Stage.BODY) {
            String advice =
                    "Look into the log of the origin. Check from this node's host whether it sends"
                            + " everything:";
            return Code.TRUNCATED.of(
                    cause + ". Visitors get a part of the page, and it is not stored.",
                    new Change(advice, "curl -o /dev/null " + curl, Target.SHELL));
        }
        String advice = "Check from this node's host that the server runs and listens:";
        return Code.ORIGIN_FAILED.of(
                cause + ". No copy is stored that could be served instead.",
                new Change(advice, "curl -i " + curl, Target.SHELL));
    }

    /** Returns how curl reaches a target at the origin that failed. */
    private static String curlArguments(OriginError error, @Nullable Route route, String target) {
        OriginAddress failed =
                (route == null ? List.<OriginAddress>of() : route.origins())
                        .stream()
                                .filter(origin -> origin.hostAndPort().equals(error.upstream()))
                                .findFirst()
                                .orElse(null);
        if (failed != null && failed.isSocket()) {
            String url = quoted("http://localhost" + target);
            return "--unix-socket " + quoted(failed.socket()) + " " + url;
        }
        String scheme = failed != null && failed.tls() ? "https://" : "http://";
        return quoted(scheme + error.upstream() + target);
    }

    private static Diagnosis neverRequested(UrlReport report) {
        Route route = report.route();
        if (route != null && route.access().isRestricted()) {
            return restricted(route.access());
        }
        return Code.NEVER_REQUESTED.of(
                "Nobody has requested it through this node. " + plan(report.route()),
                new Change(
                        "Open the page once, or send a request. Then ask again:",
                        "curl -so /dev/null " + quoted(report.key()),
                        Target.SHELL));
    }

    /** Requests that a route does not admit do not count as requests for the URL. */
    private static Diagnosis restricted(AccessRules access) {
        return Code.RESTRICTED.of(
                (!access.signatures().isEmpty() || !access.services().isEmpty()
                                ? "The route needs a signed URL, or the approval of forward-auth."
                                : access.users().isEmpty()
                                        ? "The route only admits some addresses; others get 403."
                                        : "The route needs a password; visitors without it get"
                                                + " 401.")
                        + " No visitor that it admits has requested the page through this node.",
                Change.of(
                        !access.services().isEmpty()
                                ? "If visitors get 502 or 504, the node's log says why the service"
                                        + " fails."
                                : "To admit a visitor, compare the address in the access log with"
                                        + " allow and deny of the route. Behind a proxy, set"
                                        + " trusted-proxies."));
    }

    /** Without -g, curl would expand a visitor's {@code /[1-9999999]} to as many requests. */
    private static String quoted(String url) {
        return (url.matches("http.*[\\[\\]{}].*") ? "-g '" : "'") + url.replace("'", "%27") + "'";
    }

    private static String plan(@Nullable Route route) {
        if (route == null || route.storePolicy().ttlSeconds() <= 0) {
            return "The route stores what the origin allows, for as long as the origin states.";
        }
        return "The route stores what the origin allows, for "
                + Diagnosis.duration(route.storePolicy().ttlSeconds() * 1_000)
                + switch (route.storePolicy().caching()) {
                    case FIXED_TTL -> ".";
                    case AS_STATED, OFF -> " if the origin states no lifetime.";
                };
    }

    private static Diagnosis gone(UrlReport report, OriginResponse response) {
        return Code.REMOVED.of(
                response.status() < Diagnosis.FIRST_ERROR
                        ? "It was stored, and has been purged or evicted since. The next request"
                                + " stores it again."
                        : "The origin responded with " + response.status() + ".",
                TrackingParameters.in(report.key()).isEmpty()
                        ? Change.of(
                                "If that happens often without a purge, the cache is too small:"
                                        + " see --slab-size.")
                        : Change.NOTHING);
    }
}
