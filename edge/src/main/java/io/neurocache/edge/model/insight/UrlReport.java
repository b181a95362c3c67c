package io.neurocache.edge.model.insight;

import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.Tokens;
import io.neurocache.edge.http.reasons.Reason;
import io.neurocache.edge.http.reasons.Traits.Decider;
import io.neurocache.edge.http.reasons.Traits.Nature;
import io.neurocache.edge.http.rules.Storability;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.config.Site;
import io.neurocache.edge.model.exchange.Obstacle;
import java.util.List;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Everything that this node knows about a URL. The report is used to explain why the URL is or is
 * not cached. All timestamps in the report are wall-clock times.
 *
 * @param request a sample request for the URL, without cookies or other special headers
 * @param key the cache key, which omits any parts of the URL that the route ignores
 * @param site the site that the URL belongs to, or null if it does not belong to a site
 * @param isOnlySite whether the node serves no other site
 * @param route the route for the sample request, or null if no route matches
 * @param copy the cached response, or null if this node has not stored it
 * @param isPersonalized whether the page was found to differ between visitors within the last hour
 * @param otherPages what the node knows about the site's other pages
 */
public record UrlReport(
        RequestHead request,
        String key,
        @Nullable Site site,
        boolean isOnlySite,
        @Nullable Route route,
        KeyHistory history,
        @Nullable StoredCopy copy,
        boolean isPersonalized,
        OtherPages otherPages) {

    /** Returns the caching-related headers of the copy, or else those of the last response. */
    public Fields headers() {
        if (copy != null) {
            return copy.fields();
        }
        OriginResponse response = history.response();
        return response == null ? Fields.EMPTY : response.fields();
    }

    /** Works like {@link #headers}, but returns none if the status is not 200. */
    public Fields headersIfOk() {
        return isOk() ? headers() : Fields.EMPTY;
    }

    /** Returns whether the copy, or else the last response, has status 200. */
    public boolean isOk() {
        OriginResponse response = history.response();
        return copy == null ? response != null && response.status() == 200 : copy.status() == 200;
    }

    /**
     * Returns whether an obstacle that a visitor once met on this URL is gone, for example because
     * the origin has been repaired.
     */
    public boolean hasOvercome(Obstacle obstacle) {
        List<Obstacle> reads = history.obstacles();
        if (obstacle.kind().nature() == Nature.FAILURE) {
            return !reads.isEmpty() && reads.getLast().kind().nature() != Nature.FAILURE;
        }
        if (obstacle.kind() == Reason.SELECTOR) {
            return copy != null && Tokens.has(copy.fields(), "Vary", obstacle.name());
        }
        if (obstacle.kind().nature() != Nature.LASTING) {
            return false;
        }
        OriginResponse response = history.response();
        Nature last = response == null ? Nature.INCIDENTAL : response.obstacle().kind().nature();
        if (copy == null) {
            // Good headers say nothing about a defect in the body.
            return last.isCacheable() && obstacle.kind().traits().decider() == Decider.RESPONSE;
        }
        // The copy may be older than the obstacle.
        return Storability.isEverFresh(copy.freshness())
                && (last != Nature.LASTING
                        || reads.lastIndexOf(Obstacle.NONE) >= reads.lastIndexOf(obstacle));
    }

    /**
     * The facts about a site that the requests for a single URL do not reveal.
     *
     * @param markedPages counts stored pages to which the origin itself has given a lifetime. This
     *     may read from the disk, and in a large cache it finds only some of them.
     * @param everywhere what keeps nearly all pages out of the cache, or null
     */
    public record OtherPages(
            IntSupplier markedPages, PageProblems.@Nullable Everywhere everywhere) {
        public static final OtherPages UNKNOWN = new OtherPages(() -> 0, null);
    }
}
