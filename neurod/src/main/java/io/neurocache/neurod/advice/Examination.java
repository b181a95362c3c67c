package io.neurocache.neurod.advice;

import static io.neurocache.neurod.advice.Diagnosis.duration;

import io.neurocache.edge.http.Tokens;
import io.neurocache.edge.http.TrackingParameters;
import io.neurocache.edge.http.UpstreamFields;
import io.neurocache.edge.http.UrlText;
import io.neurocache.edge.http.reasons.Outlook;
import io.neurocache.edge.http.reasons.Reason;
import io.neurocache.edge.http.reasons.Remedy;
import io.neurocache.edge.http.reasons.Traits.Decider;
import io.neurocache.edge.http.reasons.Traits.Nature;
import io.neurocache.edge.http.rules.CacheControl;
import io.neurocache.edge.http.rules.Freshness;
import io.neurocache.edge.http.rules.StaleIfError;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.exchange.Obstacle;
import io.neurocache.edge.model.exchange.Outcome;
import io.neurocache.edge.model.insight.KeyHistory;
import io.neurocache.edge.model.insight.OriginError;
import io.neurocache.edge.model.insight.OriginResponse;
import io.neurocache.edge.model.insight.PersonalizedPage;
import io.neurocache.edge.model.insight.StoredCopy;
import io.neurocache.edge.model.insight.UrlReport;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds the row of the table of reasons that describes what the next request for a URL would get.
 * It looks at the route, then at the copy or the last response, and then at the last visits.
 *
 * @param now the current time in milliseconds since the epoch
 */
record Examination(UrlReport report, Advisor advisor, long now) {
    /**
     * The minimum number of copies, and also of recent misses, that a URL must have before its low
     * hit ratio is blamed on {@code Vary}. A few copies are normal, for example one for each
     * language.
     */
    private static final int MANY_COPIES = 8;

    /**
     * The obstacles that every copy meets when it is new, or that have a diagnosis of their own.
     */
    private static final Set<Reason> EXPECTED =
            Set.of(
                    Reason.FIRST_VISIT,
                    Reason.UNCONFIRMED,
                    Reason.UNCACHEABLE,
                    Reason.CACHEABLE_AGAIN,
                    Reason.CHECKED,
                    Reason.PURGED,
                    Reason.VARY_MANY,
                    Reason.OBSERVED);

    private static final long SUGGESTED_ERROR_MILLIS = 10_000;
    private static final StaleIfError ONE_DAY = new StaleIfError(86_400, /* isExplicit= */ true);

    Diagnosis diagnose() {
        Route route = report.route();
        if (route == null) {
            return ofUnrouted();
        }
        if (route.redirect() != null) {
            return found(Reason.REDIRECT, UrlText.of(route.redirect().change().to()));
        }
        if (route.origins().isEmpty()) {
            return found(Reason.RESPOND, String.valueOf(route.get(RouteKey.RESPOND)));
        }
        if (route.isDirectory()) {
            return ofDirectory();
        }
        if (!route.access().identityFields().isEmpty()) {
            return found(Reason.FORWARD_AUTH);
        }
        if (!route.isCached()) {
            return found(Reason.CACHE_OFF, route.cacheRule());
        }
        Diagnosis diagnosis =
                route.isObserved() ? ofObserved(route) : asVisitorsSawIt(ofResponse(route));
        if (mayLeak(route) && diagnosis.outlook() != Outlook.FAILING) {
            return diagnosis
                    .followedBy(
                            "Within the last hour, a check found that this page differs between"
                                    + " visitors.")
                    .with(Remedy.byHand(PersonalizedPage.ADVICE));
        }
        return redirectsToInstaller(report)
                ? diagnosis.with(advise(Obstacle.of(Reason.INSTALLER)))
                : diagnosis;
    }

    /** Returns whether the origin has last redirected the URL to its application's installer. */
    static boolean redirectsToInstaller(UrlReport report) {
        OriginResponse response = report.history().response();
        String location = response == null ? null : response.fields().first("Location");
        return location != null
                && report.history().error() == null
                && PageRole.of("/" + location) == PageRole.INSTALLER;
    }

    private boolean mayLeak(Route route) {
        return report.isPersonalized() && report.copy() != null && route.get(RouteKey.CHECK_HITS);
    }

    private Diagnosis ofUnrouted() {
        StoredCopy copy = report.copy();
        if (copy != null && copy.isUpload()) {
            return found(Reason.PUT);
        }
        return found(report.request().authority().isEmpty() ? Reason.NO_OBJECT : Reason.NO_ROUTE);
    }

    /** Gives no advice about caching, because a directory has no application to relieve. */
    private Diagnosis ofDirectory() {
        OriginError error = history().error();
        OriginResponse response = history().response();
        if (error != null) {
            return failing(Reason.ORIGIN_FAILED, error);
        }
        return found(
                response != null && response.status() == 404 ? Reason.NO_FILE : Reason.DIRECTORY);
    }

    /** Also reports whatever would prevent caching outside observe mode. */
    private Diagnosis ofObserved(Route route) {
        if (history().error() != null) {
            // A stored copy makes no difference, because observe mode does not serve it.
            return withoutCopy(route);
        }
        Diagnosis otherwise = ofResponse(route);
        if (otherwise.outlook().isCached() || otherwise.reason() == Reason.FIRST_VISIT) {
            return found(Reason.OBSERVED)
                    .followedBy(
                            "Without observe mode, the response would be cacheable for anonymous"
                                    + " visitors.");
        }
        return otherwise.reason() == Reason.OBSERVED
                        || otherwise.outlook() == Outlook.UNKNOWN
                        || otherwise.outlook() == Outlook.FAILING
                ? otherwise
                : otherwise.followedBy(
                        "The URL is being observed, but it would not be cached outside observe mode"
                                + " either.");
    }

    private Diagnosis ofResponse(Route route) {
        StoredCopy copy = report.copy();
        return copy == null ? withoutCopy(route) : ofCopy(route, copy);
    }

    private Diagnosis withoutCopy(Route route) {
        OriginError error = history().error();
        OriginResponse response = history().response();
        if (error != null) {
            return failing(
                    error.stage() == OriginError.Stage.BODY
                            ? Reason.TRUNCATED
                            : Reason.ORIGIN_FAILED,
                    error);
        }
        if (response == null) {
            return found(
                    route.access().isRestricted() ? Reason.RESTRICTED : Reason.NEVER_REQUESTED);
        }
        if (response.status() >= 500) {
            return found(Reason.ORIGIN_FAILED, Integer.toString(response.status()));
        }
        return response.reason() == null ? found(Reason.REMOVED) : found(response.obstacle());
    }

    private Diagnosis ofCopy(Route route, StoredCopy copy) {
        if (copy.isUpload()) {
            return found(Reason.PUT);
        }
        Freshness freshness = copy.freshness();
        OriginError outage = outage(route, copy);
        if (outage != null) {
            boolean isEdited = freshness.purgeState() == Freshness.PurgeState.WITHDRAWN;
            return failing(
                            ONE_DAY.covers(freshness, now)
                                    ? Reason.STALE_FORBIDDEN
                                    : Reason.ORIGIN_FAILED,
                            outage)
                    .followedBy(isEdited ? "An edit has expired the cached copy." : "");
        }
        Set<String> tracking = TrackingParameters.in(report.key());
        if (!tracking.isEmpty()) {
            return found(Obstacle.of(Reason.TRACKING, tracking));
        }
        if (isRarelyShared(copy)) {
            return found(Reason.VARY_MANY)
                    .followedBy(
                            "The response varies by %s. This node stores %d copies of it, and %d of the last %d requests were hits."
                                    .formatted(
                                            copy.fields().first("Vary"),
                                            copy.variants(),
                                            history().hits(),
                                            history().outcomes().size()));
        }
        return freshness.alwaysValidate() || freshness.freshnessLifetimeMillis() == 0
                ? found(Obstacle.ofNeverFresh(copy.fields()))
                : ofLifetime(route, copy);
    }

    /** Returns the origin's failure if visitors get an error despite the copy, or else null. */
    private @Nullable OriginError outage(Route route, StoredCopy copy) {
        Freshness freshness = copy.freshness();
        if (!freshness.alwaysValidate() && secondsServed(freshness) >= 0) {
            return null;
        }
        OriginError error = history().error();
        if (error != null) {
            boolean isCovered = route.staleIfError().covers(freshness, now);
            return isCovered || error.stage() == OriginError.Stage.BODY ? null : error;
        }
        OriginResponse last = history().response();
        if (last == null
                || !StaleIfError.isOutage(last.status())
                || last.status() == copy.status()
                || route.staleIfError().mayReplace(last.status(), freshness, now)) {
            return null;
        }
        String detail = "it responded with status " + last.status();
        return new OriginError(now, last.upstream(), detail, OriginError.Stage.HEAD);
    }

    /** Returns for how much longer a copy is served without waiting for the origin. */
    private long secondsServed(Freshness freshness) {
        return freshness.ttlSeconds(now) + freshness.staleWhileRevalidateSeconds();
    }

    /**
     * Returns whether a URL has many copies that are seldom reused. This cannot be determined from
     * the names in {@code Vary}, because a header causes no extra copies if most clients send the
     * same value.
     */
    private boolean isRarelyShared(StoredCopy copy) {
        int misses = Collections.frequency(history().outcomes(), Outcome.MISS);
        return copy.variants() >= MANY_COPIES && misses >= MANY_COPIES && misses > history().hits();
    }

    private Diagnosis ofLifetime(Route route, StoredCopy copy) {
        Freshness freshness = copy.freshness();
        long millis = freshness.freshnessLifetimeMillis();
        if (freshness.source() == Freshness.Source.HEURISTIC && copy.status() >= 400) {
            Diagnosis brief =
                    found(Reason.ERROR_TTL, Integer.toString(copy.status()))
                            .followedBy("Errors are kept for " + duration(millis) + ".");
            return millis < SUGGESTED_ERROR_MILLIS ? brief : brief.with(Remedy.NOT_NEEDED);
        }
        OriginError error = history().error();
        long age = freshness.correctedInitialAgeMillis();
        boolean isShortened = freshness.isPresetPage() || freshness.isSoftPurged();
        if (age >= millis && !isShortened && error == null) {
            return found(Reason.EXPIRED_ON_ARRIVAL)
                    .followedBy(
                            "It was "
                                    + duration(age)
                                    + " old, with a lifetime of "
                                    + duration(millis)
                                    + ".");
        }
        Reason source =
                switch (freshness.source()) {
                    case EXPLICIT -> Reason.MAX_AGE;
                    case EXPIRES -> Reason.EXPIRES;
                    case FIXED, DEFAULT, OVERRIDDEN, NONE -> Reason.ROUTE_TTL;
                    case HEURISTIC -> Reason.ESTIMATED;
                };
        Diagnosis diagnosis = found(source).precededBy(state(route, freshness));
        if (error != null) {
            return diagnosis.with(advise(Obstacle.of(Reason.ORIGIN_FAILED)));
        }
        List<String> removed = removedHeaders(route, copy);
        return removed.isEmpty()
                ? diagnosis
                : diagnosis.with(advise(Obstacle.of(Reason.CDN_HEADER, removed)));
    }

    /** Quotes the lifetime only for a fresh copy, because a soft purge may have shortened it. */
    private String state(Route route, Freshness freshness) {
        long left = freshness.ttlSeconds(now);
        long lifetime = freshness.freshnessLifetimeMillis();
        OriginError error = history().error();
        if (left >= 0) {
            boolean isLimited = route.storePolicy().maxTtlSeconds() * 1_000 == lifetime;
            return "It is fresh for another %s, of a lifetime of %s%s."
                    .formatted(
                            duration(left * 1_000),
                            duration(lifetime),
                            isLimited ? ", which max-ttl limits" : "");
        }
        if (error != null) {
            return "The cached copy has expired but is still being served because the origin is"
                    + " failing: "
                    + error.detail()
                    + ".";
        }
        return freshness.hasOwnWindow() && secondsServed(freshness) > 0
                ? "The cached copy has expired, but for another %s, visitors get it while it is refreshed."
                        .formatted(duration(secondsServed(freshness) * 1_000))
                : "The cached copy has expired; the next request revalidates it with the origin.";
    }

    /** Returns the CDN's headers by which a copy varies, although the origin never gets them. */
    private static List<String> removedHeaders(Route route, StoredCopy copy) {
        return Tokens.list(copy.fields(), "Vary").stream()
                .filter(UpstreamFields::describesClient)
                .filter(name -> !Tokens.isAmong(name, route.storePolicy().keyFields().names()))
                .filter(name -> !Tokens.isAmong(name, route.requestFields().names()))
                .toList();
    }

    /**
     * Corrects a diagnosis by what the last visitors got. A good copy is of no use to visitors who
     * count as signed in, arrive after it has expired, or get an error instead. Once two visitors
     * in a row have had hits, the earlier ones no longer matter.
     */
    private Diagnosis asVisitorsSawIt(Diagnosis diagnosis) {
        List<Obstacle> recent = history().obstacles();
        boolean isCached = diagnosis.outlook().isCached();
        if (diagnosis.outlook() == Outlook.FAILING
                || recent.isEmpty()
                || (isCached && history().endsWithHits())) {
            return diagnosis;
        }
        Obstacle last = recent.getLast();
        if (last.kind() == Reason.ORIGIN_FAILED) {
            return found(last).followedBy(affected("That", Collections.frequency(recent, last)));
        }
        var current = recent.stream().filter(each -> !report.hasOvercome(each)).toList();
        var groups =
                advisor.rank(current, advisor::onOwnPage, _ -> 1).stream()
                        .filter(each -> !EXPECTED.contains(each.kind()))
                        .toList();
        if (groups.isEmpty()) {
            return diagnosis;
        }
        Advisor.Group<Obstacle> largest = groups.getFirst();
        Advice advice = advise(largest.obstacle());
        String seen = affected(advice.obstacle().title() + ", which", largest.visits().size());
        if (!isCached) {
            return blamingCookies(diagnosis, largest.obstacle(), last);
        }
        // A single expiry or login does not change the outlook.
        int missed = groups.stream().mapToInt(group -> group.visits().size()).sum();
        return missed > 1 && missed >= Collections.frequency(recent, Obstacle.NONE)
                ? found(Reason.NOT_SERVED).followedBy(seen).with(advice)
                : diagnosis.followedBy(seen);
    }

    /** A diagnosis has a reason, but only the visits show whether a cookie is to blame. */
    private Diagnosis blamingCookies(Diagnosis diagnosis, Obstacle largest, Obstacle last) {
        if (Advisor.isCookie(largest)
                && Advisor.isCookie(last)
                && diagnosis.reason().nature() == Nature.LASTING) {
            // The headers of a signed-in visitor's response say nothing about what a guest gets.
            return found(largest);
        }
        boolean hasCookie = largest.kind() == Reason.SIGNED_IN || Advisor.isCookie(last);
        return hasCookie || largest.kind() == Reason.NEEDS_PRESET
                ? diagnosis.with(advise(largest))
                : diagnosis;
    }

    private String affected(String subject, int count) {
        return "%s affected %d of the last %d requests."
                .formatted(subject, count, history().obstacles().size());
    }

    private Diagnosis failing(Reason reason, OriginError error) {
        return found(reason).followedBy(error.upstream() + ": " + error.detail() + ".");
    }

    private Diagnosis found(Reason reason) {
        return found(Obstacle.of(reason));
    }

    private Diagnosis found(Reason reason, String name) {
        return found(new Obstacle(reason, name));
    }

    private Diagnosis found(Obstacle obstacle) {
        Advice advice = advise(obstacle);
        boolean isRefined = advice.obstacle().kind().code().equals(obstacle.kind().code());
        Obstacle shown = isRefined ? advice.obstacle() : obstacle;
        return new Diagnosis(shown.kind(), field(obstacle), shown.inWords(), advice);
    }

    /** Returns the name of the deciding header. One for CDNs takes the place of Cache-Control. */
    private String field(Obstacle obstacle) {
        Reason kind = obstacle.kind();
        if (kind == Reason.SELECTOR || kind == Reason.SIGNED_IN_BY_HEADER) {
            return obstacle.name();
        }
        boolean isOfLifetime =
                kind.traits().decider() == Decider.RESPONSE
                        && kind.traits().field().equals("Cache-Control");
        if (!isOfLifetime && (kind != Reason.NOT_REUSABLE || obstacle.name().isEmpty())) {
            return kind.traits().field();
        }
        String header = CacheControl.decidingHeader(report.headers());
        return report.headers().contains(header) ? header : "Expires";
    }

    private Advice advise(Obstacle obstacle) {
        return advisor.advise(obstacle, report);
    }

    private KeyHistory history() {
        return report.history();
    }
}
