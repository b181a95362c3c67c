package io.neurocache.predict.warm;

/**
 * What the {@link PageWarmer} achieves and what that costs. The waits and the renders are counted
 * since the node started.
 *
 * @param pages the number of pages that two clients have requested
 * @param warmPages the number of those pages that the next visitor gets without waiting
 * @param waitsAvoided the page views that would have waited without the refreshes, apart from those
 *     of known crawlers
 * @param prefetches the renders that were spent on keeping pages warm
 * @param renders the renders of the pages that can be kept warm, including {@code prefetches}
 * @param plainRenders the renders that a plain ten-minute cache would have caused
 * @param credit the renders that are saved for later refreshes, which is negative after a deficit
 */
public record PageStats(
        long pages,
        long warmPages,
        long waitsAvoided,
        long prefetches,
        long renders,
        long plainRenders,
        long credit) {
    /** The figures of a node that has not served a long-lived page. */
    public static final PageStats NONE = new PageStats(0, 0, 0, 0, 0, 0, 0);

    PageStats plus(PageStats other) {
        return new PageStats(
                pages + other.pages,
                warmPages + other.warmPages,
                waitsAvoided + other.waitsAvoided,
                prefetches + other.prefetches,
                renders + other.renders,
                plainRenders + other.plainRenders,
                credit + other.credit);
    }
}
