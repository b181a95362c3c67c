package io.neurocache.neurod.advice;

import io.neurocache.cluster.admin.AdminReply.Finding;
import io.neurocache.cluster.admin.AdminReply.Pages;
import io.neurocache.cluster.admin.AdminReply.TopEntry;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.UrlText;
import io.neurocache.edge.http.reasons.Reason;
import io.neurocache.edge.http.reasons.Traits.Nature;
import io.neurocache.edge.http.rules.CacheControl;
import io.neurocache.edge.model.config.Prefetch;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.config.Site;
import io.neurocache.edge.model.exchange.Obstacle;
import io.neurocache.edge.model.insight.UrlReport;
import io.neurocache.edge.model.insight.UrlReport.OtherPages;
import io.neurocache.neurod.traffic.PageCounts;
import io.neurocache.neurod.traffic.PageView;
import io.neurocache.neurod.traffic.SampledRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reports how many of a site's page views came from the cache, and why most of the others did not.
 * There is no threshold, so a single visit is enough for a report.
 */
public final class PageViews {
    private static final int MAX_CHECKED_PAGES = 50;

    private static final int MAX_OBSTACLES = 3;

    /** The shortest wait for the origin that justifies keeping pages warm. */
    private static final long SLOW_MICROS = 100_000;

    private static final Set<Integer> OUTAGE = Set.of(502, 503, 504);

    private PageViews() {}

    /**
     * Summarizes what all nodes have counted and sampled for one site. Until a person has visited,
     * the obstacle is taken from other requests for pages, so that a test with curl gets advice
     * too.
     */
    public static Pages of(
            @Nullable Site site,
            boolean isOnlySite,
            PageCounts counts,
            List<SampledRequest> sample,
            Causes causes) {
        boolean hasViews = sample.stream().anyMatch(each -> each.pageView().isByPerson());
        var pages =
                sample.stream()
                        .filter(each -> each.pageView().isCurrent())
                        .filter(each -> each.pageView().isByPerson() == hasViews)
                        .toList();
        OtherPages others =
                pages.stream()
                        .findFirst()
                        .flatMap(each -> causes.report(each.url()))
                        .map(UrlReport::otherPages)
                        .orElse(OtherPages.UNKNOWN);
        var advisor =
                new Advisor(
                        site,
                        isOnlySite,
                        MarkedPages.areUsual(sample, others),
                        others.everywhere(),
                        null);
        var groups =
                new ArrayList<>(
                        advisor.rank(
                                withoutOvercome(pages, causes),
                                PageViews::obstacle,
                                SampledRequest::weight));
        // An operator's own visits to the admin pages must not hide the button for all other pages.
        if (groups.size() > 1
                && groups.getFirst().kind() == Reason.PERSONAL_PAGE
                && !groups.get(1).kind().remedy().button().isEmpty()) {
            groups.removeFirst();
        }
        var waited = pages.stream().filter(each -> each.pageView() == PageView.WAITED).toList();
        if (2 * Findings.count(waited) > Findings.count(pages)
                && !groups.isEmpty()
                && wouldBeWarmed(groups.getFirst(), causes)) {
            groups.set(
                    0,
                    new Advisor.Group<>(
                            Obstacle.of(Reason.SLOW_AND_EXPIRED), groups.getFirst().visits()));
        }
        String noun = hasViews ? "page views" : "requests for pages";
        return new Pages(
                counts.requests(),
                counts.views(),
                counts.cached(),
                groups.isEmpty()
                        ? null
                        : largest(advisor, groups, Findings.count(pages), noun, causes));
    }

    static Obstacle obstacle(SampledRequest visit) {
        return Advisor.onPage(Findings.path(visit.target()), visit.obstacle());
    }

    /**
     * Leaves out the visits whose obstacle has been removed at the origin. This node's history
     * shows that for the most affected pages. For the others, such as those that another node has
     * served or whose URL is redacted, a sampled hit stands in.
     */
    private static List<SampledRequest> withoutOvercome(List<SampledRequest> pages, Causes causes) {
        Predicate<SampledRequest> mayBeOver =
                each -> !each.obstacle().kind().nature().isCacheable();
        Set<String> checked =
                Set.copyOf(
                        Findings.top(
                                pages.stream().filter(mayBeOver).toList(),
                                SampledRequest::target,
                                MAX_CHECKED_PAGES));
        Set<String> hit =
                pages.stream()
                        .filter(each -> each.obstacle().equals(Obstacle.NONE))
                        .flatMap(
                                each -> Stream.of(each.target(), each.url() + "?" + UrlText.HIDDEN))
                        .collect(Collectors.toSet());
        Predicate<SampledRequest> isOver =
                each ->
                        Optional.of(each.target())
                                .filter(checked::contains)
                                .flatMap(url -> known(url, causes))
                                .map(report -> report.hasOvercome(each.obstacle()))
                                .orElse(
                                        each.obstacle().kind().nature() == Nature.LASTING
                                                && hit.contains(each.target()));
        // An outage is reported as a problem while it lasts. It is an obstacle only for a site
        // that has never worked.
        boolean hasWorked = pages.stream().anyMatch(each -> each.status() < 500);
        return pages.stream()
                .filter(each -> !hasWorked || !OUTAGE.contains(each.status()))
                .filter(mayBeOver.and(isOver).negate())
                .toList();
    }

    /** Returns the report on a URL if this node has handled requests for it. */
    private static Optional<UrlReport> known(String url, Causes causes) {
        return causes.report(url).filter(report -> !report.history().outcomes().isEmpty());
    }

    /** Returns whether a group consists of slow, expired pages that the site could keep warm. */
    private static boolean wouldBeWarmed(Advisor.Group<SampledRequest> group, Causes causes) {
        if (group.kind() != Reason.EXPIRED) {
            return false;
        }

        var slow =
                group.visits().stream()
                        .filter(each ->
                                each.originMicros() >= SLOW_MICROS && each.query().isEmpty())
                        .filter(each -> !overridesWindow(each.obstacle().header()))
                        .toList();
        return 2 * Findings.count(slow) > Findings.count(group.visits())
                && causes.report(Findings.top(slow, SampledRequest::url, 1).getFirst())
                        .map(UrlReport::route)
                        .filter(PageViews::couldStartWarming)
                        .isPresent();
    }

    private static boolean overridesWindow(Fields header) {
        CacheControl.Response directives = CacheControl.ofResponse(header);
        return directives.mustRevalidate()
                || directives.proxyRevalidate()
                || directives.staleWhileRevalidate() >= 0;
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
            Advisor advisor,
            List<Advisor.Group<SampledRequest>> groups,
            long total,
            String noun,
            Causes causes) {
        List<SampledRequest> visits = groups.getFirst().visits();
        TopEntry path = Findings.topPath(visits);
        UrlReport page = known(path.example(), causes).orElse(null);
        Advice advice = advisor.advise(groups.getFirst().obstacle(), page);
        Reason kind = advice.obstacle().kind();
        List<String> text = new ArrayList<>();
        text.add(kind.explanation());
        text.add(
                "Obstacles of this kind affected %d of %d %s, such as %s."
                        .formatted(
                                Findings.count(visits), total, noun, Findings.path(path.name())));
        if (advice.fixes().isEmpty()) {
            // An obstacle without a button may be a correct one, such as a login, and must not hide
            // the others. The remedy comes last, because it may end in a command.
            for (var other : groups.subList(1, Math.min(groups.size(), MAX_OBSTACLES))) {
                text.add(
                        "Another obstacle: %s (%d of %d)."
                                .formatted(
                                        other.obstacle().title(),
                                        Findings.count(other.visits()),
                                        total));
            }
            text.add(advice.change().inOneLine());
        }
        String site = visits.getFirst().site();
        return new Finding(
                site + " " + kind.code(),
                site,
                kind.code(),
                kind.nature() == Nature.PASSING,
                advice.obstacle().title(),
                String.join(" ", text),
                path.example(),
                Findings.count(visits),
                advice.fixes());
    }
}
