package io.neurocache.edge.cache.audit;

import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Removes the parts of an HTML page that are expected to change on their own, such as a sidebar
 * with random posts or a view counter. A widget that changes every few minutes behaves exactly like
 * an edit, so only its markup can tell the two apart.
 */
final class Widgets {
    private static final Set<String> ELEMENTS = Set.of("aside", "footer", "time");

    private static final Pattern TAG = Pattern.compile("<(/?)([a-zA-Z][\\w-]*+)([^<>]*+)>");

    /**
     * Finds a whole class name or ID. Page builders and themes put names such as {@code
     * elementor-widget} and {@code has-sidebar} around the main content.
     */
    private static final Pattern NAME =
            Pattern.compile(
                    "\\s(?:class|id)=[\"'](?:[^\"']{0,200} )?(?:widget|sidebar|related)[ \"']");

    /** Finds a counter or an age, as in "1,204 views", "Views: 7" or "3 hours ago". */
    private static final Pattern COUNT =
            Pattern.compile(
                    "\\b\\d[\\d,.]{0,20}+ (?:views?|visits?|visitors?|[a-z]{3,7} ago)\\b"
                            + "|\\b(?:views|visits|visitors): ?\\d[\\d,.]{0,20}+",
                    Pattern.CASE_INSENSITIVE);

    private Widgets() {}

    /** Returns a page without its widgets, in time proportional to its length. */
    static String remove(String page) {
        var kept = new StringBuilder();
        int from = 0;
        Matcher tag = TAG.matcher(page);
        while (tag.find()) {
            int start = tag.start();
            if (opensWidget(tag)) {
                if (!skipElement(tag)) {
                    // An element that never ends must not hide the rest of the page.
                    break;
                }
                kept.append(page, from, start);
                from = tag.end();
            }
        }
        return COUNT.matcher(kept.append(page, from, page.length())).replaceAll("");
    }

    private static boolean opensWidget(Matcher tag) {
        return tag.group(1).isEmpty()
                && (ELEMENTS.contains(tag.group(2).toLowerCase(Locale.ROOT))
                        || NAME.matcher(tag.group(3)).find());
    }

    /** Advances to the tag that closes the current one, and returns false if there is none. */
    private static boolean skipElement(Matcher tag) {
        String name = tag.group(2);
        int depth = 1;
        while (depth > 0 && tag.find()) {
            if (tag.group(2).equalsIgnoreCase(name)) {
                depth += tag.group(1).isEmpty() ? 1 : -1;
            }
        }
        return depth == 0;
    }
}
