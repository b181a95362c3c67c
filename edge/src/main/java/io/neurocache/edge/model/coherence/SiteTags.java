package io.neurocache.edge.model.coherence;

import io.neurocache.base.Hashes;
import io.neurocache.edge.http.rules.CacheKey;

/**
 * The names with which a purge by tag is limited to the pages of one host.
 *
 * <p>A page has the implicit tags {@code neurocache-host:HOST} and {@code
 * neurocache-host:*.DOMAIN}, which follow from its key. If its site has that wildcard, the page is
 * also stored with {@code neurocache-site:*.DOMAIN}, and a page of the default site with {@code
 * neurocache-site:default}. Each of these names may be followed by a comma and a tag, which selects
 * the pages that have both.
 *
 * <p>The hash of such a pair is the XOR of the two hashes. A lookup can therefore derive it from
 * the stored hashes, and a page needs no additional space. Nodes understand these names from
 * cluster version 2.
 */
public final class SiteTags {
    private static final String HOST = "neurocache-host:";
    private static final String SITE = "neurocache-site:";

    /** The tag of the default site's pages, which have no host in common. */
    public static final String DEFAULT_SITE = SITE + "default";

    static final long DEFAULT_SITE_HASH = NameHashes.tag(DEFAULT_SITE);

    private static final long HOST_STATE = NameHashes.beginTag(HOST);
    private static final long WILDCARD_STATE = NameHashes.beginTag(HOST + "*");
    private static final long SITE_STATE = NameHashes.beginTag(SITE + "*");

    private SiteTags() {}

    /** Returns the name for everything on a normalized host, which may be {@code *.DOMAIN}. */
    public static String ofHost(String host) {
        return HOST + host;
    }

    /** Returns the name for the pages that have a tag, among those that another name selects. */
    public static String withTag(String name, String tag) {
        return name + "," + tag;
    }

    /** Returns whether a purged name is limited to a host. */
    static boolean isOne(String name) {
        return name.startsWith(HOST) || name.startsWith(SITE);
    }

    /** Returns whether a purged name would match nothing on a node of cluster version 1. */
    public static boolean isDerived(String name) {
        return name.startsWith(HOST) || (name.startsWith(SITE) && name.contains(","));
    }

    /** Returns the hash of a purged name, which may also be an ordinary tag. */
    static long hash(String name) {
        int comma = isOne(name) ? name.indexOf(',') : -1;
        return comma < 0
                ? NameHashes.tag(name)
                : NameHashes.tag(name.substring(0, comma))
                        ^ NameHashes.tag(name.substring(comma + 1));
    }

    /** Returns the hash of the name for a page's host, without allocating. */
    static long hashOfHost(String page) {
        return hash(HOST_STATE, page, hostStart(page), hostEnd(page));
    }

    /** Returns the hash of the name for the wildcard that matches a page's host. */
    static long hashOfWildcard(String page) {
        return hashOfDomain(WILDCARD_STATE, page);
    }

    /** Returns the hash of the tag that a page has if its site lists that wildcard. */
    static long hashOfWildcardSite(String page) {
        return hashOfDomain(SITE_STATE, page);
    }

    private static long hashOfDomain(long state, String page) {
        int end = hostEnd(page);
        int dot = page.indexOf('.', hostStart(page), end);
        return hash(state, page, dot < 0 ? end : dot, end);
    }

    private static int hostStart(String page) {
        return CacheKey.schemeLength(page) + CacheKey.ALL_PAGES.length();
    }

    private static int hostEnd(String page) {
        int end = hostStart(page);
        String delimiters = page.startsWith("[", end) ? "]" : ":/?#";
        while (end < page.length() && delimiters.indexOf(page.charAt(end)) < 0) {
            end++;
        }
        return page.startsWith("]", end) ? end + 1 : end;
    }

    private static long hash(long state, String text, int start, int end) {
        long hash = state;
        for (int i = start; i < end; i++) {
            hash = NameHashes.next(hash, text.charAt(i));
        }
        return Hashes.mix(hash);
    }
}
