package io.neurocache.cluster.admin;

import io.neurocache.cluster.admin.AdminReply.SiteTraffic;
import java.util.List;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The figure that neuroctl and the dashboard lead with, which is the share of page views that came
 * from the cache. Sites without any pages, such as a bucket or an API, get the share of their
 * requests instead.
 *
 * @param noun what {@code cached} and {@code total} count: "page view" or "request"
 * @param percent the share, or null if nothing was counted. It is rounded down, so that 100 means
 *     that there was no miss.
 */
public record CachedShare(long cached, long total, String noun, @Nullable Long percent) {
    /** Returns the share for the given sites together. */
    static CachedShare of(List<SiteTraffic> sites) {
        long served = sum(sites, site -> site.cached() + site.misses() + site.errors());
        return served > 0 && sum(sites, site -> site.pages().requests()) == 0
                ? of(sum(sites, SiteTraffic::cached), served, "request")
                : of(
                        sum(sites, site -> site.pages().cached()),
                        sum(sites, site -> site.pages().views()),
                        "page view");
    }

    private static CachedShare of(long cached, long total, String noun) {
        return new CachedShare(cached, total, noun, total == 0 ? null : 100 * cached / total);
    }

    private static long sum(List<SiteTraffic> sites, ToLongFunction<SiteTraffic> count) {
        return sites.stream().mapToLong(count).sum();
    }
}
