package io.neurocache.edge.model.insight;

import io.neurocache.edge.http.UrlText;
import io.neurocache.edge.http.rules.CacheKey;
import io.neurocache.edge.http.rules.StorePolicy;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.config.Routes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * Records, for each site, how often cached responses were checked against the origin and what the
 * checks found. For a site with {@code observe: on}, it also records what caching would have saved.
 *
 * <p>The log contains only counts and redacted URLs, and starts empty when the node starts. This
 * class is thread-safe.
 */
public final class AuditLog {
    /**
     * The maximum number of pages to list for a site. The least serious entries are dropped first.
     */
    public static final int MAX_PAGES = 100;

    private static final int MAX_VISITED_PAGES = 10_000;
    private static final int MAX_URL_CHARS = 300;

    private static final long ALARM_MILLIS = Duration.ofHours(1).toMillis();

    private final Map<String, SiteLog> sites = new ConcurrentHashMap<>();

    /** The settings of each site's observed routes. Guarded by this. */
    private Map<String, List<RouteSettings>> observedRoutes = Map.of();

    /** The latest alarm for each cache key, oldest first. Guarded by this. */
    private final SequencedMap<String, Alarm> alarms = new LinkedHashMap<>();

    /** A page that differs between visitors, and when that was last seen. */
    private record Alarm(PersonalizedPage page, long raisedMillis) {}

    /** Creates an empty log. */
    public AuditLog() {}

    /**
     * How a cached response compares with the response that the origin sends to the same visitor.
     */
    public enum Result {
        SAME,
        /**
         * The responses differ only in parts that change on their own, such as a nonce or a widget.
         */
        VOLATILE,
        /**
         * The responses could not be compared, or differ for an unknown reason such as random
         * content.
         */
        INCONCLUSIVE,
        /** The page has changed for all visitors since it was cached. */
        OUTDATED,
        /** The page differs between visitors. */
        PERSONALIZED,
        /** The origin refused the visitor a page that the cache would have served. */
        REFUSED
    }

    /**
     * The results of the checks for a page or a site. All values are numbers of responses.
     * Inconclusive checks are included in {@code checked}.
     */
    public record Counts(
            long checked,
            long volatiles,
            long outdated,
            long personalized,
            long refused,
            long inconclusive) {
        public static final Counts NONE = new Counts(0, 0, 0, 0, 0, 0);

        /** Returns the sum of these counts and {@code other}. */
        public Counts plus(Counts other) {
            return new Counts(
                    checked + other.checked,
                    volatiles + other.volatiles,
                    outdated + other.outdated,
                    personalized + other.personalized,
                    refused + other.refused,
                    inconclusive + other.inconclusive);
        }

        /** Returns how many responses the cache got wrong. */
        public long wrong() {
            return outdated + personalized + refused;
        }

        /** Returns how many responses had the given result. */
        public long of(Result result) {
            return switch (result) {
                case SAME -> checked - volatiles - inconclusive - wrong();
                case VOLATILE -> volatiles;
                case INCONCLUSIVE -> inconclusive;
                case OUTDATED -> outdated;
                case PERSONALIZED -> personalized;
                case REFUSED -> refused;
            };
        }

        /** Returns the most serious result that has occurred. */
        public Result worst() {
            if (refused > 0) {
                return Result.REFUSED;
            }
            if (personalized > 0) {
                return Result.PERSONALIZED;
            }
            if (outdated > 0) {
                return Result.OUTDATED;
            }
            if (inconclusive > 0) {
                return Result.INCONCLUSIVE;
            }
            return volatiles > 0 ? Result.VOLATILE : Result.SAME;
        }
    }

    /**
     * An amount of origin traffic.
     *
     * @param bytes the size of the response bodies
     * @param waitMicros the total time that clients waited for response headers and for the first
     *     64 KiB of HTML pages
     */
    public record Load(long requests, long bytes, long waitMicros) {
        public static final Load NONE = new Load(0, 0, 0);

        /** Returns the load that cancels this one. */
        public Load negated() {
            return new Load(-requests, -bytes, -waitMicros);
        }

        /** Returns the sum of this load and {@code other}. */
        public Load plus(Load other) {
            return new Load(
                    requests + other.requests, bytes + other.bytes, waitMicros + other.waitMicros);
        }
    }

    /**
     * A snapshot of one site's log.
     *
     * @param observed the traffic that was forwarded while the site was being observed
     * @param saved the part of the observed traffic that caching would have avoided, less the extra
     *     requests that caching itself needs. It can therefore be negative.
     * @param pages the counts for each URL, accumulated since a difference was first found for that
     *     URL
     * @param uncomparedPages the number of cacheable pages that a trial has seen but not compared
     */
    public record Report(
            Counts counts,
            Load observed,
            Load saved,
            Map<String, Counts> pages,
            long uncomparedPages) {
        public static final Report EMPTY =
                new Report(Counts.NONE, Load.NONE, Load.NONE, Map.of(), 0);

        /** Combines this report with another node's report for the same site. */
        public Report plus(Report other) {
            Map<String, Counts> all = new HashMap<>(pages);
            other.pages.forEach((url, each) -> all.merge(url, each, Counts::plus));
            return new Report(
                    counts.plus(other.counts),
                    observed.plus(other.observed),
                    saved.plus(other.saved),
                    all,
                    uncomparedPages + other.uncomparedPages);
        }
    }

    /**
     * Records that the given number of responses for a cache key were checked, all with the same
     * result. A negative number withdraws earlier results.
     */
    public void checked(String site, String key, Result result, long responses) {
        var counts =
                new Counts(
                        responses,
                        result == Result.VOLATILE ? responses : 0,
                        result == Result.OUTDATED ? responses : 0,
                        result == Result.PERSONALIZED ? responses : 0,
                        result == Result.REFUSED ? responses : 0,
                        result == Result.INCONCLUSIVE ? responses : 0);
        logOf(site).checked(key, counts);
    }

    /**
     * Records a visit to a cacheable page of an observed site, which is unjudged until it is
     * checked.
     */
    public void visited(String site, String key) {
        logOf(site).visited(key);
    }

    /**
     * Adds to the traffic of an observed site, and to the part of it that caching would have saved.
     */
    public void observed(String site, Load load, Load saved) {
        logOf(site).observed(load, saved);
    }

    /**
     * Returns the URL under which a cache key is reported. Secrets are redacted, and long URLs are
     * truncated.
     */
    private static String urlOf(String key) {
        String url = UrlText.withoutTokens(CacheKey.unconditional(key));
        return url.length() > MAX_URL_CHARS ? url.substring(0, MAX_URL_CHARS) + "..." : url;
    }

    /**
     * Clears the log of each site whose observed routes have changed, which includes turning
     * observe mode on or off. Otherwise, the report would still show the mistakes of the old rules,
     * and would count responses that no visitor received as having been served.
     */
    public synchronized void routesReplaced(Routes routes) {
        Map<String, List<RouteSettings>> next = new HashMap<>();

        for (Routes.Listed listed : routes.all()) {
            Route route = listed.route();
            if (route.isObserved()) {
                next.computeIfAbsent(route.site(), _ -> new ArrayList<>())
                        .add(new RouteSettings(route.identity(), route.storePolicy()));
            }
        }
        sites.keySet().removeIf(site -> !Objects.equals(observedRoutes.get(site), next.get(site)));

        observedRoutes = next;
    }

    /** Records that a page differs between visitors. The alarm outlasts the end of a trial. */
    public synchronized void raiseAlarm(String site, String key, long nowMillis) {
        alarms.putLast(key, new Alarm(new PersonalizedPage(site, urlOf(key)), nowMillis));
        if (alarms.size() > MAX_PAGES) {
            alarms.pollFirstEntry();
        }
    }

    /** Returns the pages with a matching cache key that raised an alarm within the last hour. */
    public synchronized List<PersonalizedPage> personalizedPages(
            long nowMillis, Predicate<String> keys) {
        alarms.values().removeIf(alarm -> nowMillis - alarm.raisedMillis() > ALARM_MILLIS);
        return alarms.entrySet().stream()
                .filter(entry -> keys.test(entry.getKey()))
                .map(entry -> entry.getValue().page())
                .toList();
    }

    private SiteLog logOf(String site) {
        return sites.computeIfAbsent(site, _ -> new SiteLog());
    }

    /** Returns the report for each site that has been checked or observed. */
    public Map<String, Report> reports() {
        Map<String, Report> reports = new TreeMap<>();
        sites.forEach((site, log) -> reports.put(site, log.report()));
        return reports;
    }

    /** The settings that determine which responses a route would serve from the cache. */
    private record RouteSettings(long identity, StorePolicy policy) {}

    /** The mutable counterpart of a {@link Report}. */
    private static final class SiteLog {
        private final Map<String, Counts> pages = new LinkedHashMap<>();
        private Counts counts = Counts.NONE;
        private Load observed = Load.NONE;
        private Load saved = Load.NONE;

        /** Whether each visited page has been compared, by the hash of its key. */
        private final Map<Integer, Boolean> visited = new HashMap<>();

        synchronized void visited(String key) {
            if (visited.size() < MAX_VISITED_PAGES) {
                visited.putIfAbsent(key.hashCode(), false);
            }
        }

        synchronized void checked(String key, Counts more) {
            counts = counts.plus(more);
            visited.replace(key.hashCode(), true);
            String url = urlOf(key);
            if (pages.merge(url, more, Counts::plus).worst() == Result.SAME) {
                pages.remove(url);
            }
            if (pages.size() > MAX_PAGES) {
                Comparator<Counts> importance =
                        Comparator.comparing(Counts::worst).thenComparingLong(Counts::checked);
                pages.remove(
                        Collections.min(pages.entrySet(), Map.Entry.comparingByValue(importance))
                                .getKey());
            }
        }

        synchronized void observed(Load load, Load avoidable) {
            observed = observed.plus(load);
            saved = saved.plus(avoidable);
        }

        synchronized Report report() {
            return new Report(
                    counts,
                    observed,
                    saved,
                    Map.copyOf(pages),
                    Collections.frequency(visited.values(), false));
        }
    }
}
