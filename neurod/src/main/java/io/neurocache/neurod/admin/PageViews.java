package io.neurocache.neurod.admin;

import io.neurocache.cluster.admin.AdminReply.Finding;
import io.neurocache.cluster.admin.AdminReply.Fix;
import io.neurocache.cluster.admin.AdminReply.Pages;
import io.neurocache.edge.http.TrackingParameters;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.config.Rule;
import io.neurocache.edge.model.config.Site;
import io.neurocache.edge.model.config.Units;
import io.neurocache.edge.model.exchange.Obstacle;
import io.neurocache.neurod.common.config.Preset;
import io.neurocache.neurod.monitoring.traffic.PageCounts;
import io.neurocache.neurod.monitoring.traffic.PageView;
import io.neurocache.neurod.monitoring.traffic.SampledRequest;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Reports how many of a site's page views did not wait for the application, and why most of the
 * others did. There is no threshold, so a single visit is enough for a report.
 */
final class PageViews {
    private static final int MAX_OBSTACLES = 3;

    private PageViews() {}

    /**
     * Summarizes what all nodes have counted and sampled for one site. Until a person has visited,
     * the obstacle is taken from other requests for pages, so that a test with curl gets advice
     * too.
     *
     * @param site the site, or null for the routes that belong to none
     */
    static Pages of(@Nullable Site site, PageCounts counts, List<SampledRequest> sample) {
        boolean hasViews = counts.views() > 0;
        var pages =
                sample.stream()
                        .filter(each -> each.pageView() != PageView.NONE)
                        .filter(each -> each.pageView().isByPerson() == hasViews)
                        .toList();
        var groups = ObstacleAdvice.rank(pages, SampledRequest::obstacle, SampledRequest::weight);
        String noun = hasViews ? "page views" : "requests for pages";
        return new Pages(
                counts.requests(),
                counts.views(),
                counts.cached(),
                groups.isEmpty() ? null : largest(site, groups, Findings.count(pages), noun));
    }

    private static Finding largest(
            @Nullable Site site, List<List<SampledRequest>> groups, long total, String noun) {
        Preset preset = site == null ? null : Preset.of(site.rules()).orElse(null);
        List<SampledRequest> affected = groups.getFirst();
        Obstacle obstacle = mostCommon(affected);
        var named = affected.stream().filter(each -> each.obstacle().equals(obstacle)).toList();
        String url = Findings.top(named, SampledRequest::url, 1).getFirst();
        ObstacleAdvice advice = ObstacleAdvice.of(obstacle, preset);
        StringBuilder text =
                new StringBuilder(
                        "%s affected %d of %d %s, such as %s. %s"
                                .formatted(
                                        named.size() == affected.size()
                                                ? "This"
                                                : "Obstacles of this kind",
                                        Findings.count(affected),
                                        total,
                                        noun,
                                        Findings.path(url),
                                        advice.remedy()));
        // The largest obstacle may be a correct one, such as a login, and must not hide the others.
        groups.stream()
                .limit(MAX_OBSTACLES)
                .skip(1)
                .forEach(group ->
                        text.append(
                                " Another obstacle: %s (%d of %d)."
                                        .formatted(
                                                ObstacleAdvice.of(mostCommon(group), preset)
                                                        .title(),
                                                Findings.count(group),
                                                total)));
        String name = affected.getFirst().site();
        return new Finding(
                name + " " + Units.label(obstacle.kind()),
                name,
                advice.title(),
                text.toString(),
                url,
                Findings.count(affected),
                site != null && obstacle.kind() == Obstacle.Kind.TRACKING
                        ? ignoreParameters(site, affected)
                        : List.of());
    }

    private static Obstacle mostCommon(List<SampledRequest> ofOneKind) {
        String name = Findings.top(ofOneKind, each -> each.obstacle().name(), 1).getFirst();
        return new Obstacle(ofOneKind.getFirst().obstacle().kind(), name);
    }

    /**
     * Returns the fix for tracking parameters. It holds our own patterns, never a visitor's text.
     */
    private static List<Fix> ignoreParameters(Site site, List<SampledRequest> affected) {
        Set<String> names = new TreeSet<>();
        affected.forEach(each -> names.addAll(TrackingParameters.in("?" + each.obstacle().name())));
        for (Rule rule : site.rules()) {
            String ignored =
                    rule.has(RouteKey.IGNORE_QUERY) ? rule.show(RouteKey.IGNORE_QUERY) : "";
            // A route's own list would override the site's, and new patterns would cancel
            // exceptions.
            if (ignored.contains("!")
                    || (rule.has(RouteKey.IGNORE_QUERY) && !rule.source().isSite())) {
                return List.of();
            }
            List.of(ignored.split("[, ]+")).forEach(names::remove);
        }
        if (names.isEmpty()) {
            return List.of();
        }
        List<String> settings = names.stream().map(name -> "ignore-query+=" + name).toList();
        return List.of(
                new Fix(
                        "Ignore them",
                        "All links to a page then share one copy.",
                        "The origin no longer gets "
                                + String.join(", ", names)
                                + " for cached pages; scripts in the browser still do. All of the"
                                + " site's pages will be fetched again.",
                        List.of(),
                        settings,
                        Findings.command(site.hosts().getFirst(), settings, List.of())));
    }
}
