package io.neurocache.edge.model.insight;

/**
 * A page whose content at the origin was found to differ between visitors.
 *
 * @param url the URL, with any secrets redacted
 */
public record PersonalizedPage(String site, String url) {
    /** Tells an operator what to do about such a page. */
    public static final String ADVICE =
            "Set \"cache: off\" for these pages, or have the origin mark them as private. If a page"
                + " has only a few versions, list the cookies or headers that select them in"
                + " key-cookies or key-headers. Then purge the pages to remove the copies that are"
                + " already cached.";
}
