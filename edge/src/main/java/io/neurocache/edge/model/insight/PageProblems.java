package io.neurocache.edge.model.insight;

import io.neurocache.edge.http.UrlText;
import io.neurocache.edge.http.rules.CacheKey;
import io.neurocache.edge.http.rules.Label;
import io.neurocache.edge.http.rules.Storability.Reason;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Collects what an operator should know about the pages that the node has read: which ones it does
 * not store although they look cacheable, and where forms defeat {@code sharing: guest-pages}.
 *
 * <p>The node cannot see the writes that a script file sends. If the application rejects such
 * writes from guests who got a cached page with a CSRF token, this class makes the site's pages
 * with a token {@linkplain #passesTokenPages pass through} for a while.
 *
 * <p>A site takes at most about 200 KB, for the pages that this node has most recently read. This
 * class is thread-safe.
 */
public final class PageProblems {
    /** Takes the place of an action that no setting may ignore, such as that of a login form. */
    public static final String ESSENTIAL = "'essential'";

    private static final long KEPT_NANOS = Duration.ofHours(1).toNanos();

    /** How long a rejected write counts as evidence. A quiet site has few writes in a day. */
    private static final long EVIDENCE_NANOS = Duration.ofDays(1).toNanos();

    private static final int MAX_URL_CHARS = 300;
    private static final int MAX_PAGES = 256;
    private static final int MAX_ACTIONS = 4;

    /** A site with fewer known pages may have shown nothing but its login and contact forms. */
    private static final int MIN_PAGES = 5;

    /** Visitors may choose a path, so it is reported only if it is harmless in a command. */
    private static final Pattern PLAIN_PATH = Pattern.compile("/[\\w/.~%-]{0,99}");

    private final LongSupplier nanoTime;
    private final Map<String, Site> sites = new HashMap<>();

    /** When each site's pages with a CSRF token began to pass through. Hits read this map. */
    private final Map<String, Long> passingSinceNanos = new ConcurrentHashMap<>();

    /** What a page gives its guest to start a session. */
    public enum Session {
        NONE,
        COOKIE,
        /** The page sets a cookie and has a CSRF token, which probably depends on that cookie. */
        COOKIE_AND_TOKEN
    }

    /**
     * A write that a guest has sent without a session.
     *
     * @param referrer the path and query of the page that sent the write, or an empty string if the
     *     request does not name it
     * @param isFromBrowser whether the request has the headers that only browsers send
     * @param client identifies the address from which the write came
     */
    public record Write(String referrer, boolean isFromBrowser, Object client) {}

    /** A problem with the pages of a site. */
    public sealed interface Problem {}

    /**
     * A response looks cacheable, but its body or its target keeps it out of the cache.
     *
     * @param url the most recently affected URL, without any secrets
     * @param textBefore the {@linkplain Label#textBefore words before} a random value
     */
    public record Unfit(String site, String url, Reason reason, String textBefore)
            implements Problem {}

    /** Pages with a CSRF token pass through, after writes that got the given status. */
    public record TokenPagesPass(String site, int status) implements Problem {}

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
     * @param actions the actions that most of those pages share. They may include {@link
     *     #ESSENTIAL}, and an empty string for an action that cannot be named.
     * @param hasToken whether most of those pages set a cookie and have a CSRF token
     */
    public record FormsEverywhere(String site, List<String> actions, boolean hasToken)
            implements Problem {}

    /** What the node found when it last read a page. */
    private record Page(int pathHash, List<String> actions, Session session) {
        boolean losesCookie() {
            return actions.isEmpty() && session != Session.NONE;
        }

        boolean hasToken() {
            return session == Session.COOKIE_AND_TOKEN;
        }
    }

    /** An unfit response with its cache key and the monotonic time at which it arrived. */
    private record Rejection(Unfit problem, String key, long nanos) {}

    /** The recent pages of a site by the hash of their target, and its latest problems. */
    private static final class Site {
        final SequencedMap<Integer, Page> pages = new LinkedHashMap<>();
        @Nullable WriteRejected rejected;
        long rejectedNanos;
        final Map<Reason, Rejection> unfit = new EnumMap<>(Reason.class);

        /** For the last two guests whose writes from a page with a token failed, when they did. */
        final SequencedMap<Object, Long> failedGuests = new LinkedHashMap<>();
    }

    /** Creates an empty list that reads a monotonic time, in nanoseconds, from the given source. */
    public PageProblems(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /**
     * Records that the node has read a page.
     *
     * @param target the page's path and query
     * @param actions the paths to which the forms are sent that keep the page out of the cache
     */
    public synchronized void pageRead(
            String site, String target, List<String> actions, Session session) {
        var pages = sites.computeIfAbsent(site, _ -> new Site()).pages;
        List<String> kept =
                actions.stream()
                        .map(action -> action.equals(ESSENTIAL) ? action : plain(action))
                        .distinct()
                        .limit(MAX_ACTIONS)
                        .toList();
        pages.putLast(target.hashCode(), new Page(pathOf(target).hashCode(), kept, session));
        if (pages.size() > MAX_PAGES) {
            pages.pollFirstEntry();
        }
    }

    /** Records that the response for a cache key is not stored because of the given defect. */
    public synchronized void rejected(String site, String key, Label defect) {
        String url = UrlText.withoutTokens(CacheKey.unconditional(key));
        Reason reason = Objects.requireNonNull(defect.defect());
        var problem =
                new Unfit(
                        site,
                        url.substring(0, Math.min(url.length(), MAX_URL_CHARS)),
                        reason,
                        defect.textBefore());
        sites.computeIfAbsent(site, _ -> new Site())
                .unfit
                .put(reason, new Rejection(problem, key, nanoTime.getAsLong()));
    }

    /** Withdraws the problems that were last seen for a cache key, because it is stored again. */
    public synchronized void accepted(String site, String key) {
        Site known = sites.get(site);
        if (known != null) {
            known.unfit.values().removeIf(rejection -> rejection.key.equals(key));
        }
    }

    /**
     * Records that the application has rejected a write without a session. Spam bots cause that all
     * the time, so it is a problem only if the cache may have withheld the session.
     */
    public synchronized void writeRejected(String site, Write write, int status) {
        Site known = sites.get(site);
        if (known == null) {
            return;
        }
        String path = pathOf(write.referrer);
        List<Page> named = pagesAt(known, write.referrer);
        // Under a strict referrer policy, the Referer is missing or names only the site.
        boolean isVague = write.referrer.isEmpty() || write.referrer.equals("/");
        if (isVague && write.isFromBrowser && named.stream().noneMatch(Page::losesCookie)) {
            named = List.copyOf(known.pages.values());
            path = "";
        }
        List<Page> suspects = named.stream().filter(Page::losesCookie).toList();
        // Pages that pass through keep their cookies, so the cache is not to blame for them.
        if (suspects.isEmpty()
                || (passesTokenPages(site) && suspects.stream().allMatch(Page::hasToken))) {
            return;
        }
        long now = nanoTime.getAsLong();
        String earlier = known.rejected == null ? "" : known.rejected.page;
        known.rejected = new WriteRejected(site, widened(earlier, plain(path)), status);
        known.rejectedNanos = now;
        if (suspects.stream().anyMatch(Page::hasToken)) {
            known.failedGuests.putLast(write.client, now);
            known.failedGuests.values().removeIf(nanos -> now - nanos >= EVIDENCE_NANOS);
            if (known.failedGuests.size() > 2) {
                known.failedGuests.pollFirstEntry();
            }
            if (known.failedGuests.size() == 2) {
                passingSinceNanos.put(site, now);
            }
        }
    }

    /** The referrer may have campaign parameters that the stored page lacks. */
    private static List<Page> pagesAt(Site site, String referrer) {
        Page exact = site.pages.get(referrer.hashCode());
        int pathHash = pathOf(referrer).hashCode();
        return exact != null
                ? List.of(exact)
                : site.pages.values().stream().filter(page -> page.pathHash == pathHash).toList();
    }

    /**
     * Returns whether a site's pages that set a cookie and have a CSRF token must pass through.
     * That lasts for an hour after guests at two addresses have had writes from such pages
     * rejected. This method takes no lock.
     */
    public boolean passesTokenPages(String site) {
        Long since = passingSinceNanos.get(site);
        return since != null && isRecent(since);
    }

    private boolean isRecent(long nanos) {
        return nanoTime.getAsLong() - nanos < KEPT_NANOS;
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

    /** Returns the current problems. A rejected write or response is reported for an hour. */
    public synchronized List<Problem> current() {
        List<Problem> problems = new ArrayList<>();
        sites.forEach((name, site) -> {
            if (site.rejected != null && isRecent(site.rejectedNanos)) {
                problems.add(
                        passesTokenPages(name)
                                ? new TokenPagesPass(name, site.rejected.status)
                                : site.rejected);
            }
            site.unfit.values().stream()
                    .filter(rejection -> isRecent(rejection.nanos))
                    .forEach(rejection -> problems.add(rejection.problem));
            FormsEverywhere forms = formsEverywhere(name);
            if (forms != null) {
                problems.add(forms);
            }
        });
        return problems;
    }

    /** Returns the forms of a site if nearly all of its pages have one, and otherwise null. */
    public synchronized @Nullable FormsEverywhere formsEverywhere(String site) {
        Site known = sites.get(site);
        Collection<Page> all = known == null ? List.of() : known.pages.values();
        List<Page> pages = all.stream().filter(page -> !page.actions.isEmpty()).toList();
        if (pages.size() < MIN_PAGES || 5 * pages.size() < 4 * all.size()) {
            return null;
        }
        Map<String, Integer> counts = new TreeMap<>();
        pages.forEach(
                page -> page.actions.forEach(action -> counts.merge(action, 1, Integer::sum)));
        counts.values().removeIf(count -> 2 * count <= pages.size());
        boolean hasToken = 2 * pages.stream().filter(Page::hasToken).count() > pages.size();
        return new FormsEverywhere(site, List.copyOf(counts.keySet()), hasToken);
    }

    /** Forgets everything. Call this when the configuration changes, since that may be the fix. */
    public synchronized void clear() {
        sites.clear();
        passingSinceNanos.clear();
    }
}
