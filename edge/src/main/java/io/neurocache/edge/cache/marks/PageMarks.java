package io.neurocache.edge.cache.marks;

import io.neurocache.base.LruTable;

/**
 * Remembers which sites lack the <i>marks</i> of their application, such as WordPress's {@code
 * Link} header, because their operators have removed them.
 *
 * <p>Only a visitor's response can show that, because a firewall may have banned the node. That ban
 * may also apply to the visitors' requests, which come from the same address, so a single page with
 * marks outweighs any number of pages without them.
 *
 * <p>A site that has been forgotten, for example in a restart, is assumed to have marks. This class
 * is thread-safe.
 */
final class PageMarks {
    /** The heap limit of the table, which is enough for several thousand sites. */
    private static final int MAX_BYTES = 1 << 20;

    /** Whether any page of each site has had marks. */
    private final LruTable<Boolean> sites = new LruTable<>(MAX_BYTES);

    /** Returns whether a visitor has got a page without marks, and no page has ever had any. */
    synchronized boolean areAbsent(String site) {
        return Boolean.FALSE.equals(sites.get(site));
    }

    /** Learns from a page that a visitor or the node itself has received. */
    synchronized void learn(String site, boolean isForVisitor, boolean hasMarks) {
        if (hasMarks || (isForVisitor && sites.get(site) == null)) {
            sites.put(site, hasMarks, 0);
        }
    }
}
