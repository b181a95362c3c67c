package io.neurocache.edge.model.exchange;

import io.neurocache.edge.http.Cookies;
import io.neurocache.edge.http.Credentials;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.Tokens;
import io.neurocache.edge.http.rules.CacheControl;
import io.neurocache.edge.http.rules.Freshness;
import io.neurocache.edge.http.rules.Label;
import io.neurocache.edge.http.rules.Storability;
import io.neurocache.edge.http.rules.StorePolicy;
import io.neurocache.edge.model.config.Route;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The thing that kept one visitor from getting a cached response. It refines a {@link MissReason}
 * so that an operator can act on it. Hits never create an obstacle.
 *
 * @param name the cookie, header or rule that is responsible, as described for each {@link Kind},
 *     or an empty string. It is short, printable ASCII and never holds the value of a credential. A
 *     visitor may have chosen it, so it must not be put into a command or a setting.
 */
public record Obstacle(Kind kind, String name) {
    private static final int MAX_NAME_CHARS = 120;
    private static final int MAX_COOKIES = 3;
    private static final Pattern UNUSUAL_IN_NAME = Pattern.compile("[^\\w.-]");

    /** The value for a request that was served from a cache or by the node itself. */
    public static final Obstacle NONE = new Obstacle(Kind.NONE, "");

    /** The kinds of obstacle, each of which has its own remedy. */
    public enum Kind {
        NONE,
        /** The visitor got the named 5xx status. */
        ERROR,
        /** The named cookies made the visitor count as signed in. */
        COOKIE,
        /** Like {@link #COOKIE}, but the response's headers would have prevented caching anyway. */
        COOKIE_AND_RESPONSE,
        /** The named header made the visitor count as signed in. */
        HEADER,
        /** The response set the named cookies. */
        SET_COOKIE,
        /** The named response header, with its value, forbids reusing the response. */
        FORBIDDEN,
        NO_LIFETIME,
        /** The page has a form that may need its visitor's session. */
        FORM,
        /** The page differs in every render, first after the named words. */
        RANDOM_VALUE,
        /** The page's URL has a query that may do something. */
        QUERY,
        /** The page has been cut off. */
        INCOMPLETE,
        /** The node's own request got nothing that could be stored. */
        NODE_REFUSED,
        /** The URL suggests a cart, an account or a login. Only the advice assigns this kind. */
        PERSONAL_PAGE,
        /** The URL is that of an application's installer. Only the advice assigns this kind. */
        INSTALLER,
        /** The named rule turns the cache off. */
        RULE,
        OBSERVED,
        /**
         * The response was not stored for the named {@linkplain Storability.Reason#detail reason}.
         */
        OTHER,
        /** The URL was new, and its key had the named tracking parameters, joined by ampersands. */
        TRACKING,
        /** The name is the header that gave the copy its lifetime, if the origin sent one. */
        EXPIRED,
        VARIANT,
        EVICTED,
        PURGED,
        FIRST_VISIT
    }

    public Obstacle {
        String cut =
                name.length() <= MAX_NAME_CHARS
                        ? name
                        : name.substring(0, MAX_NAME_CHARS - 3) + "...";
        name = Tokens.printable(cut);
    }

    /** Returns the obstacle for a miss about which nothing but its reason is known. */
    public static Obstacle of(MissReason reason) {
        Kind kind =
                switch (reason) {
                    case EXPIRED -> Kind.EXPIRED;
                    case UNCACHEABLE -> Kind.OTHER;
                    case FIRST -> Kind.FIRST_VISIT;
                    case VARIANT -> Kind.VARIANT;
                    case PURGED -> Kind.PURGED;
                    case EVICTED -> Kind.EVICTED;
                };
        return new Obstacle(kind, "");
    }

    /** Returns the obstacle for a copy with the given headers that had to be validated. */
    public static Obstacle ofStale(Fields response, Freshness freshness) {
        if (freshness.isSoftPurged()) {
            return of(MissReason.PURGED);
        }
        if (!Storability.isEverFresh(freshness)) {
            return neverFresh(response);
        }
        return new Obstacle(
                Kind.EXPIRED, freshness.source().isExplicit() ? lifetimeHeader(response) : "");
    }

    /**
     * Returns the obstacle for a response that was passed through. Being signed in comes before
     * anything in the response, because applications mark a page private for that very reason.
     *
     * @param request the headers that make the visitor signed in, if any
     */
    public static Obstacle ofPass(
            Storability.Reason reason, Route route, Fields request, Fields response) {
        if (!route.isCached()) {
            return new Obstacle(Kind.RULE, route.cacheRule());
        }
        String credential = Credentials.find(request);
        boolean loginsMatter =
                route.storePolicy().sharing() != StorePolicy.Sharing.AS_STATED
                        ? reason != Storability.Reason.CHECKED
                                && reason != Storability.Reason.OBSERVED
                        : reason == Storability.Reason.SIGNED_IN;
        if (credential != null && loginsMatter) {
            return credential.equalsIgnoreCase("Cookie")
                    ? new Obstacle(
                            looksCacheable(route, response)
                                    ? Kind.COOKIE
                                    : Kind.COOKIE_AND_RESPONSE,
                            cookieNames(Tokens.cookies(request)))
                    : new Obstacle(Kind.HEADER, plain(Tokens.lower(credential)));
        }
        return switch (reason) {
            case SET_COOKIE ->
                    new Obstacle(Kind.SET_COOKIE, cookieNames(response.all("Set-Cookie")));
            case NO_STORE, PRIVATE -> new Obstacle(Kind.FORBIDDEN, lifetimeHeader(response));
            case NOT_REUSABLE -> neverFresh(response);
            case ONE_REQUEST -> ofOneRequest(route, response);
            case FORM -> new Obstacle(Kind.FORM, "");
            case RANDOM_VALUE ->
                    new Obstacle(Kind.RANDOM_VALUE, Label.in(response).difference().first());
            case QUERY -> new Obstacle(Kind.QUERY, "");
            case INCOMPLETE -> new Obstacle(Kind.INCOMPLETE, "");
            case NODE_REFUSED, UNMARKED, UNLIKE_VISITORS -> new Obstacle(Kind.NODE_REFUSED, "");
            case OBSERVED -> new Obstacle(Kind.OBSERVED, "");
            case FIRST_VISIT, UNCONFIRMED ->
                    new Obstacle(route.isObserved() ? Kind.OBSERVED : Kind.FIRST_VISIT, "");
            default -> new Obstacle(Kind.OTHER, reason.detail());
        };
    }

    /**
     * The 304 for a browser's reload has the headers that keep the whole page from being stored.
     */
    private static Obstacle ofOneRequest(Route route, Fields response) {
        boolean isValidation = response.contains("ETag") && !response.contains("Content-Range");
        return isValidation && !route.hasApplicationPreset() && !looksCacheable(route, response)
                ? neverFresh(response)
                : new Obstacle(Kind.OTHER, Storability.Reason.ONE_REQUEST.detail());
    }

    private static boolean looksCacheable(Route route, Fields response) {
        CacheControl.Response directives = CacheControl.ofResponse(response);
        boolean hasDefault =
                route.storePolicy().ttlSeconds() > 0 || response.contains("Last-Modified");
        boolean hasLifetime =
                Math.max(directives.maxAge(), directives.sharedMaxAge()) > 0
                        || (hasDefault && neverFresh(response).kind == Kind.NO_LIFETIME);
        return hasLifetime && directives.allowsReuse(Set.of()) && !response.contains("Set-Cookie");
    }

    private static Obstacle neverFresh(Fields response) {
        CacheControl.Response directives = CacheControl.ofResponse(response);
        return directives.noCache()
                        || directives.maxAge() == 0
                        || directives.sharedMaxAge() == 0
                        || response.contains("Expires")
                ? new Obstacle(Kind.FORBIDDEN, lifetimeHeader(response))
                : new Obstacle(Kind.NO_LIFETIME, "");
    }

    /** Omits the value of Expires, which would give every response a name of its own. */
    private static String lifetimeHeader(Fields response) {
        String header = CacheControl.decidingHeader(response);
        return response.contains(header) ? header + ": " + response.combined(header) : "Expires";
    }

    private static String cookieNames(List<String> cookies) {
        return cookies.stream()
                .map(cookie -> Cookies.name(cookie.split(";", 2)[0]))
                .sorted(
                        Comparator.comparing(Cookies::isHarmless)
                                .thenComparing(Comparator.naturalOrder()))
                .distinct()
                .limit(MAX_COOKIES)
                .map(each -> each.isEmpty() ? "(unnamed)" : plain(each))
                .collect(Collectors.joining(", "));
    }

    /** Keeps a name from posing as a part of the sentence around it, or as a command. */
    private static String plain(String name) {
        return UNUSUAL_IN_NAME.matcher(name).replaceAll("?");
    }
}
