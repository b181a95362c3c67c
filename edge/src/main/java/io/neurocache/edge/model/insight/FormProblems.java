package io.neurocache.edge.model.insight;

import io.neurocache.edge.http.UrlText;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Notices the two ways in which forms defeat {@code sharing: guest-pages}. Either the node misses a
 * form and its writes are rejected, or nearly every page has a form and nothing is cached.
 *
 * <p>A site takes at most about 200 KB, for the pages that this node has most recently read. This
 * class is thread-safe.
 */
public final class FormProblems {
    /** Takes the place of an action that no setting may ignore, such as that of a login form. */
    public static final String ESSENTIAL = "'essential'";

    private static final long KEPT_NANOS = Duration.ofHours(1).toNanos();
    private static final int MAX_PAGES = 256;
    private static final int MAX_ACTIONS = 4;

    /** A site with fewer known pages may have shown nothing but its login and contact forms. */
    private static final int MIN_PAGES = 5;

    /** Visitors may choose a path, so it is reported only if it is harmless in a command. */
    private static final Pattern PLAIN_PATH = Pattern.compile("/[\\w/.~%-]{0,99}");

    private final LongSupplier nanoTime;
    private final Map<String, Site> sites = new HashMap<>();

    /** A problem with the forms of a site. */
    public sealed interface Problem {}

    /**
     * The application has rejected a write from a page that guests get without its cookie.
     *
     * @param page the path of that page, a pattern for several such pages, or an empty string if it
     *     cannot be named
     */
    public record WriteRejected(String site, String page, int status) implements Problem {}

    /**
     * At least four of five pages have a form.
     *
     * @param action the action that most of those pages share, which may be {@link #ESSENTIAL}, or
     *     an empty string if there is none
     */
    public record FormsEverywhere(String site, String action) implements Problem {}

    /** What the node found when it last read a page. */
    private record Page(int pathHash, List<String> actions, boolean setsCookie) {
        boolean losesCookie() {
            return actions.isEmpty() && setsCookie;
        }
    }

    /** The recent pages of a site by the hash of their target, and its latest rejected write. */
    private static final class Site {
        final SequencedMap<Integer, Page> pages = new LinkedHashMap<>();
        @Nullable WriteRejected rejected;
        long rejectedNanos;
    }

    /** Creates an empty list that reads a monotonic time, in nanoseconds, from the given source. */
    public FormProblems(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /**
     * Records that the node has read a page.
     *
     * @param target the page's path and query
     * @param actions the paths to which the forms are sent that keep the page out of the cache
     */
    public synchronized void pageRead(
            String site, String target, List<String> actions, boolean setsCookie) {
        var pages = sites.computeIfAbsent(site, _ -> new Site()).pages;
        List<String> kept =
                actions.stream()
                        .map(action -> action.equals(ESSENTIAL) ? action : plain(action))
                        .distinct()
                        .limit(MAX_ACTIONS)
                        .toList();
        pages.putLast(target.hashCode(), new Page(pathOf(target).hashCode(), kept, setsCookie));
        if (pages.size() > MAX_PAGES) {
            pages.pollFirstEntry();
        }
    }

    /**
     * Records that the application has rejected a write without a session. Spam bots cause that all
     * the time, so it is a problem only if the cache may have withheld the session.
     *
     * @param referrer the path and query of the page that sent the write, or an empty string if the
     *     browser has not named it
     */
    public synchronized void writeRejected(String site, String referrer, int status) {
        Site known = sites.get(site);
        if (known == null) {
            return;
        }
        // The referrer may have campaign parameters that the stored page lacks.
        String path = pathOf(referrer);
        Page exact = known.pages.get(referrer.hashCode());
        Stream<Page> suspects =
                exact != null
                        ? Stream.of(exact)
                        : known.pages.values().stream()
                                .filter(page -> path.isEmpty() || page.pathHash == path.hashCode());
        if (suspects.anyMatch(Page::losesCookie)) {
            String earlier = known.rejected == null ? "" : known.rejected.page;
            known.rejected = new WriteRejected(site, widened(earlier, plain(path)), status);
            known.rejectedNanos = nanoTime.getAsLong();
        }
    }

    /**
     * Returns a pattern for the folder if two different pages in it have failed, or else the page.
     */
    private static String widened(String earlier, String page) {
        String folder = page.substring(0, page.lastIndexOf('/', page.length() - 2) + 1);
        boolean isSibling =
                folder.length() > 1 && earlier.startsWith(folder) && !earlier.equals(page);
        return isSibling ? folder + "**" : page;
    }

    private static String pathOf(String target) {
        return target.split("\\?", 2)[0];
    }

    private static String plain(String path) {
        return PLAIN_PATH.matcher(path).matches() && !UrlText.mayContainToken(path) ? path : "";
    }

    /** Returns the current problems. A rejected write is reported for an hour. */
    public synchronized List<Problem> current() {
        List<Problem> problems = new ArrayList<>();
        sites.forEach((name, site) -> {
            if (site.rejected != null && nanoTime.getAsLong() - site.rejectedNanos < KEPT_NANOS) {
                problems.add(site.rejected);
            }
            List<Page> withForms =
                    site.pages.values().stream().filter(page -> !page.actions.isEmpty()).toList();
            if (withForms.size() >= MIN_PAGES && 5 * withForms.size() >= 4 * site.pages.size()) {
                problems.add(new FormsEverywhere(name, sharedAction(withForms)));
            }
        });
        return problems;
    }

    private static String sharedAction(List<Page> pages) {
        Map<String, Integer> counts = new TreeMap<>();
        pages.forEach(
                page -> page.actions.forEach(action -> counts.merge(action, 1, Integer::sum)));
        var commonest = Collections.max(counts.entrySet(), Map.Entry.comparingByValue());
        return 2 * commonest.getValue() > pages.size() ? commonest.getKey() : "";
    }

    /** Forgets everything. Call this when the configuration changes, since that may be the fix. */
    public synchronized void clear() {
        sites.clear();
    }
}
