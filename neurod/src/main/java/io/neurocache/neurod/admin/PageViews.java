package io.neurocache.neurod.admin;

import io.neurocache.cluster.admin.AdminReply.Finding;
import io.neurocache.cluster.admin.AdminReply.Pages;
import io.neurocache.edge.model.config.Prefetch;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.config.Units;
import io.neurocache.edge.model.exchange.Obstacle;
import io.neurocache.edge.model.exchange.Obstacle.Kind;
import io.neurocache.edge.model.insight.UrlReport;
import io.neurocache.neurod.monitoring.traffic.PageCounts;
import io.neurocache.neurod.monitoring.traffic.PageView;
import io.neurocache.neurod.monitoring.traffic.SampledRequest;
import java.util.ArrayList;
import java.util.List;

/**
 * Reports how many of a site's page views came from the cache, and why most of the others did not.
 * There is no threshold, so a single visit is enough for a report.
 */
final class PageViews {
    private static final int MAX_OBSTACLES = 3;

    /** The wait from which warm pages are worth their price. */
    private static final long SLOW_MICROS = 100_000;

    private PageViews() {}

    /**
     * Summarizes what all nodes have counted and sampled for one site. Until a person has visited,
     * the obstacle is taken from other requests for pages, so that a test with curl gets advice
     * too.
     */
    static Pages of(
            Advisor advisor, PageCounts counts, List<SampledRequest> sample, Causes causes) {
        boolean hasViews = sample.stream().anyMatch(each -> each.pageView().isByPerson());
        var pages =
                sample.stream()
                        .filter(each -> each.pageView() != PageView.NONE)
                        .filter(each -> each.pageView().isByPerson() == hasViews)
                        .toList();
        Advisor informed =
                pages.stream()
                        .findFirst()
                        .flatMap(each -> causes.report(each.url()))
                        .map(advisor::knowing)
                        .orElse(advisor);
        var groups =
                new ArrayList<>(informed.rank(pages, PageViews::obstacle, SampledRequest::weight));
        // An operator's own visits to the admin pages must not hide the button for all other pages.
        if (groups.size() > 1
                && groups.getFirst().kind() == Kind.PERSONAL_PAGE
                && groups.get(1).advice().fix() != null) {
            groups.removeFirst();
        }
        var waited = pages.stream().filter(each -> each.pageView() == PageView.WAITED).toList();
        if (2 * Findings.count(waited) > Findings.count(pages)
                && !groups.isEmpty()
                && wouldBeWarmed(groups.getFirst(), causes)) {
            groups.set(
                    0,
                    new Advisor.Group<>(
                            Kind.EXPIRED, advisor.keepWarm(), groups.getFirst().visits()));
        }
        String noun = hasViews ? "page views" : "requests for pages";
        return new Pages(
                counts.requests(),
                counts.views(),
                counts.cached(),
                groups.isEmpty() ? null : largest(groups, Findings.count(pages), noun));
    }

    private static Obstacle obstacle(SampledRequest visit) {
        return Advisor.onPage(Findings.path(visit.url()) + "?" + visit.query(), visit.obstacle());
    }

    /** Returns whether a group consists of slow, expired pages that the site could keep warm. */
    private static boolean wouldBeWarmed(Advisor.Group<SampledRequest> group, Causes causes) {
        if (group.kind() != Kind.EXPIRED) {
            return false;
        }
        // An origin's must-revalidate, proxy-revalidate or stale-while-revalidate overrides the
        // site's window.
        var slow =
                group.visits().stream()
                        .filter(each ->
                                each.originMicros() >= SLOW_MICROS && each.query().isEmpty())
                        .filter(each -> !each.obstacle().name().contains("revalidate"))
                        .toList();
        return 2 * Findings.count(slow) > Findings.count(group.visits())
                && causes.report(Findings.top(slow, SampledRequest::url, 1).getFirst())
                        .map(UrlReport::route)
                        .filter(PageViews::couldStartWarming)
                        .isPresent();
    }

    /** The operator's choice of prefetching is respected, and a route's window beats the site's. */
    private static boolean couldStartWarming(Route route) {
        return route.get(RouteKey.PREFETCH) != Prefetch.WARM
                && !route.access().isRestricted()
                && route.applied().stream()
                        .map(Route.Applied::rule)
                        .filter(rule -> rule.source().preset().isEmpty())
                        .noneMatch(rule ->
                                rule.has(RouteKey.PREFETCH)
                                        || rule.has(RouteKey.EXTRA_PREFETCH)
                                        || (rule.has(RouteKey.STALE_WHILE_REVALIDATE)
                                                && !rule.source().isSite()));
    }

    private static Finding largest(
            List<Advisor.Group<SampledRequest>> groups, long total, String noun) {
        Advisor.Group<SampledRequest> largest = groups.getFirst();
        Advice advice = largest.advice();
        long affected = Findings.count(largest.visits());
        String url = Findings.top(largest.visits(), SampledRequest::url, 1).getFirst();
        StringBuilder text =
                new StringBuilder(
                        "Obstacles of this kind affected %d of %d %s, such as %s."
                                .formatted(affected, total, noun, Findings.path(url)));
        if (advice.fix() == null) {
            text.append(' ').append(advice.inWords());
            // An obstacle without a fix may be a correct one, such as a login, and must not hide
            // the others.
            groups.stream()
                    .limit(MAX_OBSTACLES)
                    .skip(1)
                    .forEach(group ->
                            text.append(
                                    " Another obstacle: %s (%d of %d)."
                                            .formatted(
                                                    group.advice().title(),
                                                    Findings.count(group.visits()),
                                                    total)));
        }
        String site = largest.visits().getFirst().site();
        return new Finding(
                site + " " + Units.label(largest.kind()),
                site,
                advice.title(),
                text.toString(),
                url,
                affected,
                advice.fix() == null ? List.of() : List.of(advice.fix()));
    }
}
