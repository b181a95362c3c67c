package io.neurocache.neurod.advice;

import io.neurocache.edge.http.reasons.Reason;
import io.neurocache.edge.http.reasons.Traits.Nature;
import io.neurocache.edge.model.insight.UrlReport.OtherPages;
import io.neurocache.neurod.traffic.PageView;
import io.neurocache.neurod.traffic.SampledRequest;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntPredicate;

/**
 * Finds out whether an application marks its pages as cacheable. Each page counts once, however
 * often it is visited, so that one busy private page cannot outweigh all the others.
 */
final class MarkedPages {
    /** An application marks almost none of its pages if it marks at most one in this many. */
    private static final int PAGES_PER_MARKED = 20;

    private MarkedPages() {}

    /** Returns whether a site has marked more than that share of its known pages as cacheable. */
    static boolean areUsual(List<SampledRequest> sample, OtherPages others) {
        Set<String> hit = new HashSet<>();
        Set<String> marked = new HashSet<>();
        Set<String> unmarked = new HashSet<>();
        for (SampledRequest visit : sample) {
            if (visit.pageView() == PageView.NONE) {
                continue;
            }
            Reason kind = PageViews.obstacle(visit).kind();
            // A change of settings may have removed an obstacle, but rarely what marks a page.
            boolean isCurrent = visit.pageView().isCurrent();
            if (kind.nature().isCacheable()) {
                (isCurrent && kind == Reason.NONE ? hit : marked).add(visit.url());
            } else if (isCurrent && kind.nature() == Nature.LASTING) {
                unmarked.add(visit.url());
            }
        }
        unmarked.removeAll(hit);
        marked.removeAll(unmarked);
        marked.addAll(hit);
        IntPredicate isEnough = count -> PAGES_PER_MARKED * count > count + unmarked.size();
        // The cache outlasts a restart, whereas the sample starts empty.
        return isEnough.test(marked.size()) || isEnough.test(others.markedPages().getAsInt());
    }
}
