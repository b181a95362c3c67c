package io.neurocache.neurod.advice;

import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.reasons.Reason;
import io.neurocache.edge.http.reasons.Traits.Nature;
import io.neurocache.edge.http.rules.CacheControl;
import io.neurocache.edge.http.rules.MediaTypes;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.config.Site;
import io.neurocache.edge.model.exchange.Obstacle;
import io.neurocache.edge.model.insight.PageProblems.Everywhere;
import io.neurocache.edge.model.insight.UrlReport;
import io.neurocache.neurod.presets.Preset;
import io.neurocache.neurod.traffic.SampledRequest;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Chooses which obstacle to caching an operator should remove first, and decides whether a site
 * needs the generic preset.
 *
 * @param site the site, or null if a site's settings would not apply to the requests
 * @param isOnlySite whether commands can omit the site's name
 * @param marksPages whether the application marks its pages, as {@link MarkedPages} defines it
 * @param everywhere what keeps nearly all of the site's pages out of the cache, or null
 * @param url the URL that the advice is for, or null if it is for all of the site's pages
 */
record Advisor(
        @Nullable Site site,
        boolean isOnlySite,
        boolean marksPages,
        @Nullable Everywhere everywhere,
        @Nullable UrlReport url) {

    /** The visits that met one kind of obstacle, and the most common obstacle among them. */
    record Group<T>(Obstacle obstacle, List<T> visits) {
        Reason kind() {
            return obstacle.kind();
        }
    }

    /**
     * What the visitors without a cookie got.
     *
     * @param obstacle the main reason why they do not get cached pages, or null if they mostly do
     *     or if nothing is known about them
     */
    private record Guests(boolean hadHit, boolean sawCacheable, @Nullable Obstacle obstacle) {}

    /** Returns an advisor for one URL that knows the given sample of its site's requests. */
    static Advisor forUrl(UrlReport report, List<SampledRequest> sample) {
        Site site = report.site();
        Route route = report.route();
        boolean hasSiteOrigin =
                site != null && route != null && route.origins().equals(site.origins());
        return new Advisor(
                hasSiteOrigin ? site : null,
                report.isOnlySite(),
                MarkedPages.areUsual(sample, report.otherPages()),
                report.otherPages().everywhere(),
                report);
    }

    /**
     * Returns the obstacle to report for a page with the given path and query. A cart or an
     * installer is not meant to be cached, so its headers say nothing about the site's other pages.
     */
    static Obstacle onPage(String target, Obstacle seen) {
        if (seen.kind().nature() != Nature.LASTING && !isCookie(seen)) {
            return seen;
        }
        return switch (PageRole.of(target)) {
            case CONTENT -> seen;
            case PERSONAL -> Obstacle.of(Reason.PERSONAL_PAGE);
            case INSTALLER -> Obstacle.of(Reason.INSTALLER);
        };
    }

    /** Applies {@link #onPage} to this advisor's URL, if the URL names a page. */
    Obstacle onOwnPage(Obstacle seen) {
        return url != null && isForPages() ? onPage(url.request().target(), seen) : seen;
    }

    /** Returns whether a visitor counted as signed in because of a cookie. */
    static boolean isCookie(Obstacle obstacle) {
        return obstacle.kind() == Reason.SIGNED_IN || obstacle.kind() == Reason.GUESTS_UNKNOWN;
    }

    boolean isForPages() {
        return url == null || MediaTypes.isHtml(url.headersIfOk());
    }

    /** Returns the preset of the site's application, or null if it has none. */
    @Nullable Preset preset() {
        return site == null ? null : Preset.of(site.rules()).orElse(null);
    }

    /** Returns the name by which the commands of an {@link Advice} refer to the site. */
    @Nullable String siteName() {
        if (site == null) {
            return null;
        }
        return isOnlySite ? "" : site.hosts().getFirst();
    }

    /**
     * Returns the advice for an obstacle.
     *
     * @param page the report on a page that has this obstacle, or null if there is none
     */
    Advice advise(Obstacle seen, @Nullable UrlReport page) {
        return new Remedies(this, page).advise(onOwnPage(seen));
    }

    /**
     * Returns whether the generic preset is the remedy for an obstacle. An application that marks
     * some of its pages forbids the others on purpose, and the preset would override that.
     */
    boolean needsPreset(Obstacle obstacle) {
        if (marksPages
                || !isForPages()
                || site == null
                || site.origins().isEmpty()
                || preset() != null) {
            return false;
        }
        return switch (obstacle.kind()) {
            case SET_COOKIE, GUESTS_UNKNOWN, NO_LIFETIME -> true;
            // The preset still obeys a header that is meant for CDNs.
            case NO_STORE, PRIVATE, NO_CACHE, NOT_REUSABLE -> !isForCdns(obstacle.header());
            default -> false;
        };
    }

    static boolean isForCdns(Fields response) {
        return !CacheControl.decidingHeader(response).equals("Cache-Control");
    }

    /**
     * Groups visits by the kind of their obstacle, with the largest group first. Grouping by name
     * instead would hide cookies whose names differ for each visitor. Ties go to the kind that is
     * less likely to go away by itself.
     */
    <T> List<Group<T>> rank(
            List<T> visits, Function<T, Obstacle> obstacle, ToDoubleFunction<T> weight) {
        Guests guests = guests(weights(visits, obstacle, weight));
        Function<T, Obstacle> cause = obstacle.andThen(each -> cause(each, guests));
        return visits.stream()
                .collect(Collectors.groupingBy(cause.andThen(Obstacle::kind)))
                .values()
                .stream()
                .map(group -> new Group<>(standingFor(weights(group, cause, weight)), group))
                .filter(group -> group.kind() != Reason.NONE)
                .sorted(
                        Comparator.comparingDouble((Group<T> group) ->
                                        -group.visits.stream().mapToDouble(weight).sum())
                                .thenComparing(group -> group.kind().nature())
                                .thenComparing(Group::kind))
                .toList();
    }

    private static <T> Map<Obstacle, Double> weights(
            List<T> visits, Function<T, Obstacle> obstacle, ToDoubleFunction<T> weight) {
        return visits.stream()
                .collect(
                        Collectors.groupingBy(
                                obstacle, LinkedHashMap::new, Collectors.summingDouble(weight)));
    }

    /** Returns the most common of some obstacles of one kind, or all their tracking parameters. */
    private static Obstacle standingFor(Map<Obstacle, Double> weights) {
        Map<Obstacle, Double> sorted = new TreeMap<>(Comparator.comparing(Obstacle::name));
        sorted.putAll(weights);
        Obstacle mostCommon = Collections.max(sorted.keySet(), Comparator.comparing(sorted::get));
        if (mostCommon.kind() != Reason.TRACKING) {
            return mostCommon;
        }
        var names = new TreeSet<String>();
        sorted.keySet().forEach(each -> names.addAll(each.names()));
        return Obstacle.of(Reason.TRACKING, names);
    }

    private Guests guests(Map<Obstacle, Double> weights) {
        Predicate<Obstacle> isLasting = each -> each.kind().nature() == Nature.LASTING;
        double cacheable = sum(weights, each -> each.kind().nature().isCacheable());
        boolean hadHit =
                weights.containsKey(Obstacle.NONE) || (url != null && url.history().hits() > 0);
        boolean sawCacheable = cacheable > 0 || (url != null && url.copy() != null);
        // A tie counts against the pages, because some defects show only at the second visit.
        if (sum(weights, isLasting) < cacheable) {
            return new Guests(hadHit, sawCacheable, null);
        }
        Obstacle obstacle =
                weights.keySet().stream()
                        .filter(isLasting)
                        .max(Comparator.comparingDouble(weights::get))
                        .orElse(everywhere == null ? null : Obstacle.of(everywhere.cause()));
        return new Guests(hadHit, sawCacheable, obstacle);
    }

    private static double sum(Map<Obstacle, Double> weights, Predicate<Obstacle> which) {
        return weights.keySet().stream().filter(which).mapToDouble(weights::get).sum();
    }

    /**
     * Returns the obstacle to remove first. A visitor's cookie is not to blame if guests without
     * one get no cached pages either, because such an application usually gives everyone a session.
     */
    private Obstacle cause(Obstacle seen, Guests guests) {
        Obstacle first = isCookie(seen) && guests.obstacle != null ? guests.obstacle : seen;
        if (needsPreset(first)) {
            return Obstacle.of(Reason.NEEDS_PRESET);
        }
        if (!isCookie(first)) {
            return first;
        }
        // Under the generic preset, only a guest's hit shows that a page is cacheable.
        boolean isToBlame =
                preset() == Preset.GENERIC
                        ? guests.hadHit
                        : first.kind() == Reason.SIGNED_IN || guests.sawCacheable;
        return first.as(isToBlame ? Reason.SIGNED_IN : Reason.GUESTS_UNKNOWN);
    }
}
