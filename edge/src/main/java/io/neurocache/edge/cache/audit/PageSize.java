package io.neurocache.edge.cache.audit;

/**
 * The number of words in a response. It helps to tell a page that has been fixed from a maintenance
 * page, which may have the same status and headers. Removing personal data rarely changes a page's
 * size by much, whereas replacing the page usually does.
 *
 * @param words the number of words, or 0 if it is unknown
 */
public record PageSize(int words) {
    /** Returns false if one page is known to be more than twice as large as the other. */
    boolean resembles(PageSize other) {
        int smaller = Math.min(words, other.words);
        return smaller == 0 || Math.max(words, other.words) <= 2 * smaller;
    }
}
