package io.neurocache.neuroctl.command;

import io.neurocache.cluster.admin.AdminReply.SiteTraffic;
import java.util.List;
import java.util.function.ToLongFunction;

/**
 * The figure that commands lead with, which is the share of page views that came from the cache.
 * Sites without any pages, such as a bucket or an API, get the share of their requests instead.
 *
 * @param noun what {@code cached} and {@code total} count
 */
public record CachedShare(long cached, long total, String noun) {

    /** Returns the share for the given sites together. */
    public static CachedShare of(List<SiteTraffic> sites) {
        if (sum(sites, site -> site.pages().requests()) == 0) {
            long served = sum(sites, site -> site.cached() + site.misses() + site.errors());
            return new CachedShare(sum(sites, SiteTraffic::cached), served, "requests");
        }
        return new CachedShare(
                sum(sites, site -> site.pages().cached()),
                sum(sites, site -> site.pages().views()),
                "page views");
    }

    private static long sum(List<SiteTraffic> sites, ToLongFunction<SiteTraffic> count) {
        return sites.stream().mapToLong(count).sum();
    }

    /** Formats the share for a table. */
    public String cell() {
        return total == 0
                ? "no page views"
                : "%d %% (%d of %d %s)".formatted(percent(), cached, total, noun);
    }

    /** Formats the share as a sentence, for counts that cover the last day. */
    public String sentence() {
        return total == 0
                ? "No page views yet."
                : "%d %% of %s came from the cache (%d of %d in the last 24 hours)."
                        .formatted(percent(), noun, cached, total);
    }

    /** Rounds down, so that 100 % means that no one waited. */
    private long percent() {
        return 100 * cached / total;
    }
}
