package io.neurocache.neurod.admin;

import io.neurocache.cluster.admin.AdminReply.Finding;
import io.neurocache.cluster.admin.AdminReply.Pages;
import io.neurocache.edge.model.config.Units;
import io.neurocache.neurod.monitoring.traffic.PageCounts;
import io.neurocache.neurod.monitoring.traffic.PageView;
import io.neurocache.neurod.monitoring.traffic.SampledRequest;
import java.util.List;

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
     */
    static Pages of(Advisor advisor, PageCounts counts, List<SampledRequest> sample) {
        boolean hasViews = sample.stream().anyMatch(each -> each.pageView().isByPerson());
        var pages =
                sample.stream()
                        .filter(each -> each.pageView() != PageView.NONE)
                        .filter(each -> each.pageView().isByPerson() == hasViews)
                        .toList();
        var groups = advisor.rank(pages, SampledRequest::obstacle, SampledRequest::weight);
        String noun = hasViews ? "page views" : "requests for pages";
        return new Pages(
                counts.requests(),
                counts.views(),
                counts.cached(),
                groups.isEmpty() ? null : largest(groups, Findings.count(pages), noun));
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
