package io.neurocache.edge.model.insight;

import io.neurocache.edge.http.UrlText;
import io.neurocache.edge.http.reasons.Reason;
import io.neurocache.edge.http.rules.CacheKey;
import io.neurocache.edge.http.rules.Label;
import io.neurocache.edge.http.rules.Label.Difference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Collects what an operator should know about the pages that the node has read: which ones it does
 * not store although they look cacheable, and what keeps nearly all of a site's pages out of the
 * cache.
 *
 * <p>A site takes at most about 200 KB, for the pages that this node has most recently read. This
 * class is thread-safe.
 */
public final class PageProblems {
    /** Takes the place of an action that no setting may ignore, such as that of a login form. */
    public static final String ESSENTIAL = "'essential'";

    private static final long KEPT_NANOS = Duration.ofHours(1).toNanos();
    private static final int MAX_URL_CHARS = 300;
    private static final int MAX_PAGES = 256;
    private static final int MAX_NAMES = 4;

    /** A site with fewer known pages may have shown nothing but its login and contact forms. */
    private static final int MIN_PAGES = 5;

    /** Visitors may choose a name, so it is reported only if it is harmless in a command. */
    private static final Pattern PLAIN_NAME = Pattern.compile("[/\\w][\\w/.~%-]{0,99}");

    /** The things that can keep all of a site's pages out of the cache. */
    private static final List<Reason> SITE_WIDE =
            List.of(Reason.FORM, Reason.QUERY, Reason.SAME_COOKIE);

    private final LongSupplier nanoTime;
    private final Map<String, Site> sites = new HashMap<>();

    /** A problem with the pages of a site. */
    public sealed interface Problem {}

    /**
     * A response looks cacheable, but its body or its target keeps it out of the cache.
     *
     * @param url the most recently affected URL, without any secrets
     * @param difference where that page's renders differ
     * @param hasForms whether at least half of the site's pages have forms that a setting can
     *     exempt
     */
    public record Unfit(
            String site, String url, Reason reason, Difference difference, boolean hasForms)
            implements Problem {}

    /**
     * At least four of five pages are not cached for the same cause.
     *
     * @param names the actions, parameters or cookies that most of those pages share. They may
     *     include {@link #ESSENTIAL}, and an empty string for one that cannot be named.
     */
    public record Everywhere(String site, Reason cause, List<String> names) implements Problem {}

    /** What kept a page out of the cache when the node last read it, if anything. */
    private record Page(@Nullable Reason obstacle, List<String> names) {
        boolean hasExemptibleForm() {
            return obstacle == Reason.FORM && !names.contains(ESSENTIAL);
        }
    }

    /** An unfit response with its cache key and the monotonic time at which it arrived. */
    private record Rejection(String key, Difference difference, long nanos) {}

    /** The recent pages of a site by the hash of their target, and its latest problems. */
    private static final class Site {
        final SequencedMap<Integer, Page> pages = new LinkedHashMap<>();
        final Map<Reason, Rejection> unfit = new EnumMap<>(Reason.class);
    }

    /** Creates an empty list that reads a monotonic time, in nanoseconds, from the given source. */
    public PageProblems(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /**
     * Records that a browser has opened a page.
     *
     * @param target the page's path and query
     * @param obstacle what keeps the page out of the cache, or null
     * @param names the paths to which the page's forms are sent, or the names of its parameters or
     *     cookies
     */
    public synchronized void pageRead(
            String site, String target, @Nullable Reason obstacle, List<String> names) {
        var pages = sites.computeIfAbsent(site, _ -> new Site()).pages;
        List<String> kept =
                names.contains(ESSENTIAL) && obstacle == Reason.FORM
                        ? List.of(ESSENTIAL)
                        : names.stream()
                                .map(PageProblems::plain)
                                .distinct()
                                .limit(MAX_NAMES)
                                .toList();
        pages.putLast(target.hashCode(), new Page(obstacle, kept));
        if (pages.size() > MAX_PAGES) {
            pages.pollFirstEntry();
        }
    }

    /** Returns a name if it is harmless in a command, and otherwise an empty string. */
    public static String plain(String name) {
        return PLAIN_NAME.matcher(name).matches() && !UrlText.mayContainToken(name) ? name : "";
    }

    /** Records that the response for a cache key is not stored because of the given defect. */
    public synchronized void rejected(String site, String key, Label defect) {
        var rejection = new Rejection(key, defect.difference(), nanoTime.getAsLong());
        sites.computeIfAbsent(site, _ -> new Site())
                .unfit
                .merge(Objects.requireNonNull(defect.defect()), rejection, this::preferred);
    }

    /**
     * A page that no setting can cache must not hide the command for another. The texts of several
     * pages are never combined, because the operator examines only the page that is named.
     */
    private Rejection preferred(Rejection earlier, Rejection later) {
        boolean hidesCommand =
                earlier.difference.canBeIgnored() && !later.difference.canBeIgnored();
        return hidesCommand && isRecent(earlier) && !earlier.key.equals(later.key)
                ? earlier
                : later;
    }

    /** Withdraws the problems that were last seen for a cache key, because it is stored again. */
    public synchronized void accepted(String site, String key) {
        Site known = sites.get(site);
        if (known != null) {
            known.unfit.values().removeIf(rejection -> rejection.key.equals(key));
        }
    }

    private boolean isRecent(Rejection rejection) {
        return nanoTime.getAsLong() - rejection.nanos < KEPT_NANOS;
    }

    /** Returns the current problems. A rejected response is reported for an hour. */
    public synchronized List<Problem> current() {
        List<Problem> problems = new ArrayList<>();
        sites.forEach((name, site) -> {
            long withForms = site.pages.values().stream().filter(Page::hasExemptibleForm).count();
            boolean hasForms = withForms > 0 && 2 * withForms >= site.pages.size();
            site.unfit.forEach((reason, rejection) -> {
                if (isRecent(rejection)) {
                    problems.add(
                            new Unfit(
                                    name,
                                    urlOf(rejection.key),
                                    reason,
                                    rejection.difference,
                                    hasForms));
                }
            });
            Everywhere everywhere = everywhere(name);
            if (everywhere != null) {
                problems.add(everywhere);
            }
        });
        return problems;
    }

    private static String urlOf(String key) {
        String url = UrlText.withoutTokens(CacheKey.unconditional(key));
        return url.substring(0, Math.min(url.length(), MAX_URL_CHARS));
    }

    /**
     * Returns what keeps nearly all of a site's pages out of the cache, or null if nothing does.
     */
    public synchronized @Nullable Everywhere everywhere(String site) {
        Site known = sites.get(site);
        if (known == null) {
            return null;
        }
        for (Reason cause : SITE_WIDE) {
            List<Page> pages =
                    known.pages.values().stream().filter(page -> page.obstacle == cause).toList();
            if (pages.size() >= MIN_PAGES && 5 * pages.size() >= 4 * known.pages.size()) {
                Map<String, Integer> counts = new TreeMap<>();
                pages.forEach(
                        page -> page.names.forEach(name -> counts.merge(name, 1, Integer::sum)));
                counts.values().removeIf(count -> 2 * count <= pages.size());
                return new Everywhere(site, cause, List.copyOf(counts.keySet()));
            }
        }
        return null;
    }

    /** Forgets everything. Call this when the configuration changes, since that may be the fix. */
    public synchronized void clear() {
        sites.clear();
    }
}
