package io.neurocache.neurod.advice;

import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.TrackingParameters;
import io.neurocache.edge.http.UrlPath;
import io.neurocache.edge.http.reasons.Reason;
import io.neurocache.edge.http.reasons.Remedy;
import io.neurocache.edge.http.rules.CacheControl;
import io.neurocache.edge.http.rules.Label;
import io.neurocache.edge.http.rules.MediaTypes;
import io.neurocache.edge.http.rules.StorePolicy;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.config.Rule;
import io.neurocache.edge.model.config.Site;
import io.neurocache.edge.model.exchange.Obstacle;
import io.neurocache.edge.model.insight.OriginResponse;
import io.neurocache.edge.model.insight.PageProblems.Everywhere;
import io.neurocache.edge.model.insight.UrlReport;
import io.neurocache.neurod.config.PresetRules;
import io.neurocache.neurod.presets.Preset;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Fits the remedy in the table of reasons to a page and its site. A row needs a case here only if
 * its remedy takes a value, or depends on the site's preset.
 *
 * @param page the report on a page that has the obstacle, or null if there is none
 */
record Remedies(Advisor advisor, @Nullable UrlReport page) {
    private static final int MAX_PATH_CHARS = 200;

    /** Matches a character that may have a meaning in a pattern, in YAML or in a shell. */
    private static final Pattern SPECIAL = Pattern.compile("[^\\w/.%-]|%(?!\\p{XDigit}{2})");

    private static final Remedy SEND_LIFETIME = Reason.PRIVATE.remedy();
    private static final String CAUTION =
            "This is correct for a cart or another personalized response. ";

    private static final String OTHER_QUERIES = "The setting applies to every query on this path.";

    Advice advise(Obstacle seen) {
        Obstacle obstacle = refined(seen);
        boolean needsRoute = obstacle.kind() == Reason.TRACKING && keepsParameters(advisor.site());
        Remedy remedy = remedy(obstacle);
        if (remedy.place() == Remedy.Place.PAGE) {
            remedy = remedy.risking(Advice.sentences(remedy.risk(), OTHER_QUERIES));
        }
        return new Advice(obstacle, remedy, needsRoute ? null : advisor.siteName(), path());
    }

    /** Returns the most specific row for an obstacle. */
    private Obstacle refined(Obstacle seen) {
        if (advisor.needsPreset(seen)) {
            return Obstacle.of(Reason.NEEDS_PRESET);
        }
        return switch (seen.kind()) {
            case SIGNED_IN -> seen.as(CookieNames.whenSent(seen.names()));
            case SET_COOKIE ->
                    advisor.isForPages() ? seen.as(CookieNames.whenSetByPage(seen.names())) : seen;
            case LANGUAGE_COOKIE -> mayStoreLanguage() ? seen : seen.as(Reason.SET_COOKIE);
            case NO_STORE, PRIVATE, NO_CACHE, NO_LIFETIME, NOT_REUSABLE ->
                    isJson() ? ofJson(seen) : unlessFutile(seen);
            case TOKEN, STATUS -> unlessFutile(seen);
            default -> seen;
        };
    }

    /** An operator who has chosen what to do with cookies is not told to choose again. */
    private boolean mayStoreLanguage() {
        Route route = route();
        return route == null || route.storePolicy().setCookie() == StorePolicy.SetCookie.REFUSE;
    }

    private Obstacle ofJson(Obstacle seen) {
        boolean isPolled = page != null && !PolledJson.seemsPersonal(page) && canSetForPage();
        return isPolled ? seen.as(Reason.POLLED_JSON) : seen;
    }

    /** Replaces an obstacle if a lifetime would do harm or make no difference. */
    private Obstacle unlessFutile(Obstacle seen) {
        OriginResponse response = response();
        if (response == null) {
            return seen;
        }
        Obstacle status = Obstacle.ofStatus(response.status());
        if (status.kind() == Reason.TEMPORARY_REDIRECT) {
            return status;
        }
        return response.fields().contains("Set-Cookie")
                ? refined(Obstacle.ofCookies(response.fields()))
                : seen;
    }

    private Remedy remedy(Obstacle obstacle) {
        Remedy row = obstacle.kind().remedy();
        Route route = route();
        return switch (obstacle.kind()) {
            case NO_STORE, PRIVATE, NO_CACHE, NO_LIFETIME, NOT_REUSABLE -> lifetime(obstacle);
            case EXPIRED -> longerLifetime(obstacle);
            case POLLED_JSON -> route == null ? row : PolledJson.remedy(route, headers());
            case PREFERENCE_COOKIE, LANGUAGE_COOKIE, SELECTOR, CDN_HEADER ->
                    row.with(obstacle.names());
            // The settings hold our own patterns, never a visitor's text.
            case TRACKING ->
                    row.with(
                            List.copyOf(
                                    TrackingParameters.in(
                                            "?" + String.join("&", obstacle.names()))));
            case FORM -> forAll(Reason.FORM, row.withoutValues());
            case QUERY -> forAll(Reason.QUERY, forOwnQuery());
            case RANDOM_VALUE, UNLIKE_VISITORS -> forDifference(obstacle.kind());
            case CACHE_OFF -> route == null ? row : enableCache(route);
            case TOO_LARGE -> row.with(List.of(Long.toString(mebibytes() + 1)));
            case ORIGIN_FAILED, TRUNCATED, NEVER_REQUESTED, NO_ROUTE ->
                    page == null ? row.withoutValues() : Commands.check(obstacle.kind(), page);
            default -> row.withoutValues();
        };
    }

    /** Returns the narrowest way to give a lifetime to a response that is never fresh. */
    private Remedy lifetime(Obstacle obstacle) {
        if (page != null && isJson() && PolledJson.seemsPersonal(page)) {
            return PolledJson.FOR_PERSONAL;
        }
        Preset preset = advisor.preset();
        // Under a preset, a route's lifetime does not extend to what the preset leaves out.
        // A path such as /index.php may serve a whole site, whose pages differ only in the query.
        boolean mayUseRoute =
                preset == null && canSetForPage() && page != null && page.isOk() && !hasQuery();
        if (obstacle.name().isEmpty()) {
            return mayUseRoute ? obstacle.kind().remedy() : SEND_LIFETIME;
        }
        if (preset != null && !preset.advice().isEmpty()) {
            return Remedy.byHand(CAUTION + "However, " + preset.advice());
        }
        if (preset != null && PresetRules.areLongLived(preset) && advisor.isForPages()) {
            return Remedy.byHand(CAUTION + omitLifetime(preset));
        }
        return override(obstacle.header(), mayUseRoute);
    }

    /** No setting overrides a header that marks the response as personal. */
    private static Remedy override(Fields header, boolean mayUseRoute) {
        if (Advisor.isForCdns(header)) {
            return SEND_LIFETIME.withLines(
                    List.of(CacheControl.decidingHeader(header) + ": max-age=60"));
        }
        CacheControl.Response directives = CacheControl.ofResponse(header);
        if (!mayUseRoute
                || directives.isPrivate()
                || directives.noStore()
                || !directives.privateFields().isEmpty()) {
            return SEND_LIFETIME;
        }
        Remedy remedy = Reason.NO_CACHE.remedy();
        return directives.noCache() ? remedy : remedy.withLines(List.of("ttl=1m"));
    }

    /** The usual settings would replace the hours that a long-lived preset gives to the pages. */
    private Remedy longerLifetime(Obstacle expired) {
        Preset preset = advisor.preset();
        boolean isStatedByOrigin = !expired.name().isEmpty();
        if (preset == null || !PresetRules.areLongLived(preset)) {
            Remedy row = Reason.EXPIRED.remedy();
            return isStatedByOrigin ? row : row.withLines(List.of("default-ttl=1h"));
        }
        return Remedy.byHand(
                isStatedByOrigin
                        ? omitLifetime(preset)
                        : tenHours(preset)
                                + ", so this is normal only for pages that are rarely visited. If"
                                + " you have set a lifetime, stale-while-revalidate or \"prefetch:"
                                + " off\" for these pages, remove that setting, because it"
                                + " overrides the preset.");
    }

    private static String omitLifetime(Preset preset) {
        return tenHours(preset)
                + ", but only if the origin states no lifetime. Have the application, its plugins"
                + " or the web server stop sending this header with pages.";
    }

    private static String tenHours(Preset preset) {
        return "The preset for "
                + preset.application()
                + " serves pages for ten hours and keeps them warm";
    }

    /** Returns the site's own remedy if nearly all of its pages have the given obstacle. */
    private Remedy forAll(Reason kind, Remedy otherwise) {
        Everywhere pages = advisor.everywhere();
        return pages != null && pages.cause() == kind ? UnfitPages.forAll(pages) : otherwise;
    }

    /**
     * Offers {@code prefetch-query} for this page only, because a new site has too little traffic
     * for advice on all its pages. Nothing is offered if the route already has a list, which the
     * page's list would replace.
     */
    private Remedy forOwnQuery() {
        Route route = route();
        return page != null && route != null && route.get(RouteKey.PREFETCH_QUERY).isEmpty()
                ? UnfitPages.forParameters(route.unlistedParameters(page.key()))
                : Reason.QUERY.remedy().withoutValues();
    }

    private Remedy forDifference(Reason kind) {
        OriginResponse response = response();
        return response != null && response.reason() == kind
                ? UnfitPages.forDifference(kind, Label.in(response.fields()).difference())
                : kind.remedy().withoutValues();
    }

    private static Remedy enableCache(Route route) {
        Remedy row = Reason.CACHE_OFF.remedy();
        List<Rule> deciding =
                route.applied().stream()
                        .filter(each -> each.keys().contains(RouteKey.CACHE))
                        .map(Route.Applied::rule)
                        .toList();
        return Preset.of(deciding)
                .map(preset ->
                        row.saying(
                                "The preset for "
                                        + preset.application()
                                        + " excludes this page. To cache it anyway, add a route"
                                        + " with \"cache: on\"."))
                .orElse(row);
    }

    /** A route's own list would override the site's, and new patterns would cancel exceptions. */
    private static boolean keepsParameters(@Nullable Site site) {
        return site != null
                && site.rules().stream()
                        .filter(rule -> rule.has(RouteKey.IGNORE_QUERY))
                        .anyMatch(rule ->
                                !rule.source().isSite()
                                        || rule.show(RouteKey.IGNORE_QUERY).contains("!"));
    }

    private long mebibytes() {
        OriginResponse response = response();
        String length = response == null ? null : response.fields().first("Content-Length");
        return length == null ? 1_023 : Long.parseLong(length) >> 20;
    }

    /** Returns whether the page has a query, apart from the parameters that the cache ignores. */
    private boolean hasQuery() {
        return page != null && page.key().contains("?");
    }

    private boolean canSetForPage() {
        return advisor.site() != null && !path().isEmpty();
    }

    /**
     * Returns the pattern for the page's path, or an empty string. A lifetime would not apply to a
     * path that servers may read in several ways.
     */
    private String path() {
        String path = page == null ? "" : page.request().target().split("\\?", 2)[0];
        boolean canBeNamed =
                path.length() <= MAX_PATH_CHARS
                        && path.matches("[!-~]+")
                        && !path.contains("//")
                        && UrlPath.of(path).readings().size() == 1;
        // Patterns decode percent-escapes to literal characters.
        return canBeNamed
                ? SPECIAL.matcher(path)
                        .replaceAll(c -> "%%%02X".formatted((int) c.group().charAt(0)))
                : "";
    }

    private boolean isJson() {
        return MediaTypes.isJson(headers());
    }

    private Fields headers() {
        return page == null ? Fields.EMPTY : page.headersIfOk();
    }

    private @Nullable OriginResponse response() {
        return page == null ? null : page.history().response();
    }

    private @Nullable Route route() {
        return page == null ? null : page.route();
    }
}
