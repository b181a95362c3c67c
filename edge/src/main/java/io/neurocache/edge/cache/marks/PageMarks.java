package io.neurocache.edge.cache.marks;

import io.neurocache.base.LruTable;
import io.neurocache.edge.http.rules.StaticFiles;
import io.neurocache.edge.model.environment.SteadyClock;
import java.time.Duration;

/**
 * Remembers where a site's pages have the <i>marks</i> of its application, such as WordPress's
 * {@code Link} header. If the node's own request gets a page without them, that page probably comes
 * from a firewall, and must not be stored.
 *
 * <p>Some sites remove the marks, and others serve a few pages that the application has not made.
 * Only a visitor's response can show that, because the firewall may have banned the node. It may
 * have banned that visitor too, so the response does not count where marks have been seen before.
 *
 * <p>Whatever has been forgotten, for example in a restart, is assumed to have marks. This class is
 * thread-safe.
 */
final class PageMarks {
    /** How long all of a site's pages must lack their marks until the node stops expecting them. */
    private static final Duration UNTIL_REMOVED = Duration.ofHours(10);

    /** The heap limit of each table, which is enough for several thousand entries. */
    private static final int MAX_BYTES = 1 << 20;

    private static final int SITE_BYTES = 32;
    private static final long NEVER = Long.MAX_VALUE;

    /** What is known about the marks of a site. */
    private static final class Site {
        boolean hasShownMarks;
        boolean hasNoMarks;

        /** Whether the latest page that the node got for a URL with marks has lacked them. */
        boolean isChallenging;

        /** When a URL first lacked its marks, if no page has had any since then. */
        long missingSinceMillis = NEVER;
    }

    private final SteadyClock clock;
    private final LruTable<Site> sites = new LruTable<>(MAX_BYTES);

    /** Whether each URL has had marks. */
    private final LruTable<Boolean> urls = new LruTable<>(MAX_BYTES);

    PageMarks(SteadyClock clock) {
        this.clock = clock;
    }

    /** Returns whether a page for the node's own request must have marks. */
    synchronized boolean areExpected(String siteName, String url) {
        Site site = site(siteName);
        return !site.hasNoMarks
                && (site.isChallenging
                        || StaticFiles.hasExtension(url)
                        || !Boolean.FALSE.equals(urls.get(url)));
    }

    /** Learns from a page that a visitor or the node itself has received. */
    synchronized void learn(String siteName, String url, boolean isForVisitor, boolean hasMarks) {
        Site site = site(siteName);
        if (hasMarks) {
            urls.put(url, true, 0);
            site.hasShownMarks = true;
            site.hasNoMarks = false;
            site.isChallenging &= isForVisitor;
            site.missingSinceMillis = NEVER;
            return;
        }
        long now = clock.millis();
        if (Boolean.TRUE.equals(urls.get(url))) {
            site.isChallenging |= !isForVisitor;
            site.missingSinceMillis = Math.min(site.missingSinceMillis, now);
        } else if (isForVisitor) {
            urls.put(url, false, 0);
        }
        boolean areRemoved = site.missingSinceMillis <= now - UNTIL_REMOVED.toMillis();
        site.hasNoMarks |= isForVisitor && (areRemoved || !site.hasShownMarks);
    }

    private Site site(String name) {
        Site site = sites.get(name);
        if (site == null) {
            site = new Site();
            sites.put(name, site, SITE_BYTES);
        }
        return site;
    }
}
