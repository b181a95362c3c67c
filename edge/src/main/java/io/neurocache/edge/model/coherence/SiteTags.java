package io.neurocache.edge.model.coherence;

import io.neurocache.edge.http.address.HostMap;
import io.neurocache.edge.http.rules.CacheKey;
import io.neurocache.edge.http.rules.CacheTag;

/**
 * The names with which a purge by tag is limited to the pages of one host.
 *
 * <p>A page has the implicit tags {@code neurocache-host:HOST} and {@code
 * neurocache-host:*.DOMAIN}, which follow from its key. If its site has that wildcard, the page is
 * also stored with {@code neurocache-site:*.DOMAIN}, and a page of the default site with {@code
 * neurocache-site:default}. Each of these names may be followed by a comma and a tag, which selects
 * the pages that have both.
 *
 * <p>Such a pair is kept as its two hashes, so a page needs no additional space. Nodes understand
 * these names from cluster version 2.
 */
public final class SiteTags {
    private static final String HOST = "neurocache-host:";
    private static final String SITE = "neurocache-site:";

    /** The tag of the default site's pages, which have no host in common. */
    private static final String DEFAULT_SITE = SITE + "default";

    static final long DEFAULT_SITE_HASH = NameHashes.tag(DEFAULT_SITE);

    private static final long HOST_STATE = NameHashes.beginTag(HOST);
    private static final long WILDCARD_STATE = NameHashes.beginTag(HOST + "*");
    private static final long SITE_STATE = NameHashes.beginTag(SITE + "*");

    private SiteTags() {}

    /** Returns the name for everything on a normalized host, which may be {@code *.DOMAIN}. */
    public static String ofHost(String host) {
        return HOST + host;
    }

    /** Returns the tag with which a site stores the pages of {@code *.DOMAIN} or {@code *}. */
    public static String ofWildcard(String host) {
        String tag = host.equals(HostMap.ANY) ? DEFAULT_SITE : SITE + host;
        return tag.substring(0, Math.min(tag.length(), CacheTag.MAX_TAG_CHARS));
    }

    /** Describes what a purged name selects. The name may also be an ordinary tag. */
    public static String inWords(String name) {
        if (!isOne(name)) {
            return "tag " + name;
        }
        String[] parts = name.split(",", 2);
        String host = parts[0].equals(DEFAULT_SITE) ? HostMap.ANY : parts[0].split(":", 2)[1];
        return (parts.length == 1 ? "everything" : "tag " + parts[1])
                + " on "
                + HostMap.inWords(host);
    }

    /** Returns the name for the pages that have a tag, among those that another name selects. */
    public static String withTag(String name, String tag) {
        return name + "," + tag;
    }

    /** Returns whether a purged name is limited to a host. */
    static boolean isOne(String name) {
        return name.startsWith(HOST) || name.startsWith(SITE);
    }

    /**
     * Returns whether a name is a host tag or a pair of a site and a tag, which nodes before
     * cluster version 2 cannot match.
     */
    public static boolean isDerived(String name) {
        return name.startsWith(HOST) || (name.startsWith(SITE) && name.contains(","));
    }

    /** Returns the hashes of a purged name, which may also be an ordinary tag. */
    static PurgedName hash(String name) {
        int comma = isOne(name) ? name.indexOf(',') : -1;
        if (comma < 0 && name.startsWith(HOST)) {
            return new PurgedName(NameHashes.tag(name), PurgedName.WHOLE_HOST);
        }
        long host = comma < 0 ? PurgedName.ANY_HOST : NameHashes.tag(name.substring(0, comma));
        return new PurgedName(host, NameHashes.tag(name.substring(comma + 1)));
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

    static int hostEnd(String page) {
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
        return NameHashes.endTag(hash);
    }
}
