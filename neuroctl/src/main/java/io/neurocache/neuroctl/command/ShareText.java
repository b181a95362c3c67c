package io.neurocache.neuroctl.command;

import io.neurocache.cluster.admin.CachedShare;

/** Formats the share of page views that came from the cache. */
public final class ShareText {
    private ShareText() {}

    /** Returns the share and its counts for a table or a line about one site. */
    public static String cell(CachedShare share) {
        return share.total() == 0
                ? "no page views"
                : "%d %% (%d of %d %ss)"
                        .formatted(share.percent(), share.cached(), share.total(), share.noun());
    }

    /** Returns the share of the last day as a sentence. */
    public static String sentence(CachedShare share) {
        return share.total() == 0
                ? "No page views yet."
                : "%d %% of %ss came from the cache (%d of %d in the last 24 hours)."
                        .formatted(share.percent(), share.noun(), share.cached(), share.total());
    }
}
