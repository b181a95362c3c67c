package io.neurocache.edge.model.config;

import io.neurocache.edge.http.Cookies;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.HttpDate;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The names of the cookies that each site's origins have been seen to set. They count as logins on
 * routes with {@code login-cookies}. Responses only ever add names, so no visitor can make a cookie
 * harmless.
 *
 * <p>Sites without {@code login-cookies} learn too, because their application may be recognized
 * just after a visitor has signed in.
 *
 * <p>This class is thread-safe, and looking up a name takes no lock.
 */
public final class LearnedCookies {
    /** The number of names per site above which all cookies count. */
    public static final int MAX_NAMES = 64;

    /** The length to which names are shortened before they are kept or compared. */
    private static final int MAX_NAME_CHARS = 96;

    private final Map<String, Names> bySite = new ConcurrentHashMap<>();
    private volatile Map<String, Set<CookieFilter>> filters = Map.of();
    private volatile Runnable onChange = () -> {};

    /**
     * The names for one site. The two sets are disjoint, and together hold at most one name more
     * than {@link #MAX_NAMES}.
     *
     * @param replicated the names that the cluster has stored
     * @param pending the names that so far only this node knows
     */
    public record Names(Set<String> replicated, Set<String> pending) {
        public static final Names NONE = new Names(Set.of(), Set.of());

        public Names {
            replicated =
                    replicated.stream()
                            .limit(MAX_NAMES + 1)
                            .collect(Collectors.toUnmodifiableSet());
            pending =
                    pending.stream()
                            .filter(Predicate.not(replicated::contains))
                            .limit(MAX_NAMES + 1 - replicated.size())
                            .collect(Collectors.toUnmodifiableSet());
        }

        /** Returns the names in both sets, in alphabetical order. */
        public List<String> all() {
            return Stream.concat(replicated.stream(), pending.stream()).sorted().toList();
        }

        /** Returns whether the origins have set too many different cookies to keep track of. */
        public boolean overflows() {
            return replicated.size() + pending.size() > MAX_NAMES;
        }

        private Names with(String name) {
            Set<String> more = new HashSet<>(pending);
            more.add(name);
            return new Names(replicated, more);
        }
    }

    /** Creates an instance that has not learned any names yet. */
    public LearnedCookies() {}

    /** Sets the active routes, and drops the names of sites that no longer exist. */
    public void configure(Routes routes) {
        filters =
                routes.all().stream()
                        .map(Routes.Listed::route)
                        .collect(
                                Collectors.groupingBy(
                                        Route::site,
                                        Collectors.mapping(
                                                Route::cookieFilter, Collectors.toSet())));
        if (!routes.equals(Routes.PENDING)) {
            bySite.keySet().retainAll(filters.keySet());
            onChange.run();
        }
    }

    /**
     * Sets the listener that runs after a name has been learned or the routes have changed. It must
     * not block.
     */
    public void onChange(Runnable listener) {
        onChange = listener;
    }

    /**
     * Records the cookies that a response from one of a site's origins sets. Deletions are left
     * out, because some applications delete whatever cookies a visitor sends.
     */
    public void learn(String site, Fields response, long nowMillis) {
        if (!response.contains("Set-Cookie")) {
            return;
        }
        Set<CookieFilter> ofSite = filters.getOrDefault(site, Set.of());
        // A cookie must not look expired just because the origin's clock is slow.
        long date = HttpDate.parse(response, "Date", nowMillis);
        long sentMillis = date == HttpDate.INVALID ? nowMillis : Math.min(date, nowMillis);
        for (String line : response.all("Set-Cookie")) {
            String name = Cookies.name(line.split(";", 2)[0]);
            if (!Cookies.isMalformed(name + "=")
                    && !mayHaveSet(site, name)
                    && ofSite.stream().anyMatch(filter -> filter.isUnknown(name))
                    && !Cookies.isDeletion(line, sentMillis)) {
                update(site, names -> names.with(shortened(name)));
                onChange.run();
            }
        }
    }

    /** Returns whether a site's origins have set a cookie, or too many cookies to know. */
    boolean mayHaveSet(String site, String name) {
        Names names = of(site);
        String kept = shortened(name);
        return names.overflows() || names.replicated.contains(kept) || names.pending.contains(kept);
    }

    private static String shortened(String name) {
        return name.substring(0, Math.min(name.length(), MAX_NAME_CHARS));
    }

    /** Returns the sites on which learned names have an effect, in alphabetical order. */
    public List<String> sites() {
        return filters.entrySet().stream()
                .filter(site ->
                        site.getValue().stream()
                                .map(CookieFilter::others)
                                .anyMatch(CookieFilter.Others.LIKELY_LOGINS::equals))
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
    }

    /** Returns the names that have been learned for a site. */
    public Names of(String site) {
        return bySite.getOrDefault(site, Names.NONE);
    }

    /** Changes a site's names atomically, and returns the result. */
    public Names update(String site, UnaryOperator<Names> change) {
        return bySite.compute(site, (_, old) -> change.apply(old == null ? Names.NONE : old));
    }
}
