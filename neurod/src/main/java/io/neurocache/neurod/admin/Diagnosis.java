package io.neurocache.neurod.admin;

import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.Tokens;
import io.neurocache.edge.http.TrackingParameters;
import io.neurocache.edge.http.UpstreamFields;
import io.neurocache.edge.http.UrlText;
import io.neurocache.edge.http.rules.CacheControl;
import io.neurocache.edge.http.rules.Freshness;
import io.neurocache.edge.http.rules.StaleIfError;
import io.neurocache.edge.http.rules.Storability;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.config.Units;
import io.neurocache.edge.model.exchange.Obstacle;
import io.neurocache.edge.model.exchange.Outcome;
import io.neurocache.edge.model.insight.OriginError;
import io.neurocache.edge.model.insight.OriginResponse;
import io.neurocache.edge.model.insight.PersonalizedPage;
import io.neurocache.edge.model.insight.StoredCopy;
import io.neurocache.edge.model.insight.UrlReport;
import io.neurocache.neurod.monitoring.health.PageRole;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Explains to an operator why a URL is or is not cached, and suggests what to change. A diagnosis
 * makes up the main part of the output of {@code neuroctl explain}.
 *
 * @param code the identifier of the reason. Each code is described in docs/reference/reasons.md.
 * @param field the name of the header that determined the outcome, or an empty string if no header
 *     did
 * @param title a short summary of the outcome
 * @param text an explanation in a few sentences
 */
public record Diagnosis(
        Verdict verdict,
        String code,
        Decider decider,
        String field,
        String title,
        String text,
        Change change) {

    /** What clients receive when they request the URL. */
    enum Verdict {
        /** Clients receive a cached response. */
        CACHED,
        /** Clients receive a response from the origin. */
        NOT_CACHED,
        /** Clients receive an error. */
        FAILING,
        /** The outcome is unknown because the URL has not been requested yet. */
        UNKNOWN
    }

    /** The factor that determined the verdict. */
    enum Decider {
        ROUTE,
        /** The origin's status code, or its failure to respond. */
        ORIGIN,
        REQUEST,
        RESPONSE,
        /** The size of the cache and the other objects that compete for its space. */
        CACHE
    }

    /**
     * A suggested change.
     *
     * @param line a setting, header or command for the operator to copy, or an empty string
     */
    record Change(String text, String line, Target target) {
        static final Change NOTHING = new Change("No change is needed.", "", Target.NOTHING);

        static Change of(String text) {
            return new Change(text, "", Target.NOTHING);
        }

        static Change toRoute(String text, String line) {
            return new Change(text, line, Target.ROUTE);
        }
    }

    /** Where the suggested line of a {@link Change} belongs. */
    enum Target {
        NOTHING,
        /** The line belongs in the origin's response headers. */
        RESPONSE,
        /** The line belongs in the matching route in origins.yaml. */
        ROUTE,

        OPTIONS,
        SHELL
    }

    /**
     * The kinds of diagnosis that have a fixed verdict, decider, header and title. Only their text
     * and suggested change vary.
     */
    enum Code {
        REDIRECT(Verdict.NOT_CACHED, Decider.ROUTE, "", "Redirected"),
        RESPOND(Verdict.NOT_CACHED, Decider.ROUTE, "", "Fixed response"),
        DIRECTORY(Verdict.CACHED, Decider.ROUTE, "", "Served from a directory"),
        NO_FILE(Verdict.FAILING, Decider.ORIGIN, "", "No such file"),
        FORWARD_AUTH(Verdict.NOT_CACHED, Decider.ROUTE, "", "For one user"),
        NO_ROUTE(Verdict.FAILING, Decider.ROUTE, "", "Not found"),
        PUT(Verdict.CACHED, Decider.REQUEST, "", "Served from cache"),
        MAX_AGE(Verdict.CACHED, Decider.RESPONSE, "Cache-Control", "Served from cache"),
        EXPIRES(Verdict.CACHED, Decider.RESPONSE, "Expires", "Served from cache"),
        ROUTE_TTL(Verdict.CACHED, Decider.ROUTE, "", "Served from cache"),
        ESTIMATED(Verdict.CACHED, Decider.RESPONSE, "Last-Modified", "Served from cache"),

        NOT_SERVED(Verdict.NOT_CACHED, Decider.REQUEST, "", "Stored, but rarely served"),
        QUERY(Verdict.NOT_CACHED, Decider.ROUTE, "", "Stored for this exact URL only"),
        VARY_MANY(Verdict.NOT_CACHED, Decider.RESPONSE, "Vary", "Stored, but rarely shared"),
        EXPIRED_ON_ARRIVAL(Verdict.NOT_CACHED, Decider.RESPONSE, "Age", CHECKED),
        NO_LIFETIME(Verdict.NOT_CACHED, Decider.RESPONSE, "", CHECKED),
        ORIGIN_FAILED(Verdict.FAILING, Decider.ORIGIN, "", "The origin is failing"),
        TRUNCATED(Verdict.FAILING, Decider.ORIGIN, "", "The origin's response was truncated"),
        NEVER_REQUESTED(Verdict.UNKNOWN, Decider.ORIGIN, "", "No request yet"),
        RESTRICTED(Verdict.UNKNOWN, Decider.ROUTE, "", "No authorized request yet"),
        REMOVED(Verdict.NOT_CACHED, Decider.CACHE, "", "No longer stored");

        private final Verdict verdict;
        private final Decider decider;
        private final String field;
        private final String title;

        Code(Verdict verdict, Decider decider, String field, String title) {
            this.verdict = verdict;
            this.decider = decider;
            this.field = field;
            this.title = title;
        }

        Diagnosis of(String text, Change change) {
            return new Diagnosis(verdict, label(this), decider, field, title, text, change);
        }
    }

    private static final String CHECKED = "Stored, but revalidated each time";
    private static final String NOT_ASKED = ", so the origin is not contacted.";

    /**
     * The minimum number of copies, and also of recent misses, that a URL must have before its low
     * hit ratio is blamed on {@code Vary}. A few copies are normal, for example one for each
     * language.
     */
    private static final int MANY_COPIES = 8;

    /**
     * The obstacles that every copy meets when it is new, or that have a diagnosis of their own.
     */
    private static final Set<Obstacle.Kind> EXPECTED =
            Set.of(
                    Obstacle.Kind.FIRST_VISIT,
                    Obstacle.Kind.PURGED,
                    Obstacle.Kind.VARIANT,
                    Obstacle.Kind.OBSERVED);

    private static final Set<Integer> TEMPORARY_REDIRECTS = Set.of(302, 303, 307);

    static final int FIRST_ERROR = 400;

    /**
     * Returns the diagnosis for a URL report.
     *
     * @param now the current time in milliseconds since the epoch
     */
    public static Diagnosis of(UrlReport report, long now) {
        Route route = report.route();
        if (route != null && route.redirect() != null) {
            String to = UrlText.of(route.redirect().change().to());
            return Code.REDIRECT.of("The route redirects to " + to + NOT_ASKED, Change.NOTHING);
        }
        if (route != null && route.origins().isEmpty()) {
            String text = "The route responds with " + route.get(RouteKey.RESPOND) + NOT_ASKED;
            return Code.RESPOND.of(text, Change.NOTHING);
        }
        if (route != null && route.isDirectory()) {
            return ofDirectory(report);
        }
        if (route != null && !route.access().identityFields().isEmpty()) {
            String text =
                    "The forward-auth setting passes the user's identity to the origin, so"
                            + " responses are not shared.";
            return Code.FORWARD_AUTH.of(text, Change.NOTHING);
        }
        if (route != null && !route.isCached()) {
            return NotStored.explain(Storability.Reason.CACHE_OFF, report);
        }
        Diagnosis diagnosis =
                route != null && route.isObserved()
                        ? ofObserved(report, now)
                        : ofResponse(report, now).asVisitorsSawIt(report);
        return mayLeak(report) && diagnosis.verdict != Verdict.FAILING
                ? diagnosis.withPersonalizationWarning()
                : diagnosis.unlessInstalling(report);
    }

    private Diagnosis unlessInstalling(UrlReport report) {
        return redirectsToInstaller(report)
                ? followedBy(" " + Advisor.INSTALLING.title() + ".")
                        .with(Advisor.INSTALLING.change())
                : this;
    }

    /**
     * Corrects a diagnosis of the stored copy by what the last visitors got. A good copy is of no
     * use to visitors who count as signed in, arrive after it has expired, or get an error instead.
     */
    private Diagnosis asVisitorsSawIt(UrlReport report) {
        List<Obstacle> recent = report.history().obstacles();
        if (verdict == Verdict.FAILING || recent.isEmpty()) {
            return this;
        }
        boolean isFailing = recent.getLast().kind() == Obstacle.Kind.ERROR;
        Advisor advisor = Advisor.forUrl(report);
        var groups =
                advisor.rank(recent, advisor::onOwnPage, _ -> 1).stream()
                        .filter(each ->
                                isFailing
                                        ? each.kind() == Obstacle.Kind.ERROR
                                        : !EXPECTED.contains(each.kind()))
                        .toList();
        if (groups.isEmpty()) {
            return this;
        }
        Advisor.Group<Obstacle> largest = groups.getFirst();
        Advice advice = largest.advice();
        String seen =
                "%s, which affected %d of the last %d requests."
                        .formatted(advice.title(), largest.visits().size(), recent.size());
        if (isFailing) {
            return Code.ORIGIN_FAILED.of(seen, advice.change());
        }
        if (verdict != Verdict.CACHED) {
            // The diagnosis already has a reason, but only the visits show whether a cookie is to
            // blame.
            if (largest.kind() == Obstacle.Kind.COOKIE || Advisor.isCookie(recent.getLast())) {
                return followedBy(" " + seen).with(unlessFutile(report, advice.change()));
            }
            return largest.kind() == Obstacle.Kind.NO_LIFETIME && advice.fix() != null
                    ? with(advice.change())
                    : this;
        }
        // Errors that have ended, and a single expiry or login, do not change the verdict.
        int missed =
                groups.stream()
                        .filter(group -> group.kind() != Obstacle.Kind.ERROR)
                        .mapToInt(group -> group.visits().size())
                        .sum();
        return missed > 1 && missed >= Collections.frequency(recent, Obstacle.NONE)
                ? Code.NOT_SERVED.of(seen + " A copy is stored. " + text, advice.change())
                : followedBy(" " + seen);
    }

    /** Returns whether the origin has last redirected the URL to its application's installer. */
    static boolean redirectsToInstaller(UrlReport report) {
        OriginResponse response = report.history().response();
        String location = response == null ? null : response.fields().first("Location");
        return location != null
                && report.history().error() == null
                && PageRole.of("/" + location) == PageRole.INSTALLER;
    }

    private static boolean mayLeak(UrlReport report) {
        Route route = report.route();
        boolean isSharedOnPurpose = route != null && !route.get(RouteKey.CHECK_HITS);
        return report.isPersonalized() && report.copy() != null && !isSharedOnPurpose;
    }

    private Diagnosis withPersonalizationWarning() {
        String warning =
                " Within the last hour, a check found that this page differs between visitors.";
        return followedBy(warning).with(Change.of(PersonalizedPage.ADVICE));
    }

    /**
     * Returns the diagnosis for an observed URL, including anything else that would prevent
     * caching.
     */
    private static Diagnosis ofObserved(UrlReport report, long now) {
        if (report.history().error() != null) {
            // A stored copy makes no difference, because observe mode does not serve it.
            return NotStored.explain(report);
        }
        Diagnosis observed = NotStored.explain(Storability.Reason.OBSERVED, report);
        Diagnosis otherwise = ofResponse(report, now);
        if (otherwise.verdict == Verdict.CACHED
                || otherwise.code.equals(Storability.Reason.FIRST_VISIT.detail())) {
            return observed.followedBy(
                    " Without observe mode, the response would be cacheable for anonymous"
                            + " visitors.");
        }
        return otherwise.verdict == Verdict.NOT_CACHED && !otherwise.code.equals(observed.code)
                ? otherwise.followedBy(
                        " The URL is being observed, but it would not be cached outside observe"
                                + " mode either.")
                : otherwise;
    }

    /**
     * Gives no advice about caching, because a directory has no application that it could spare.
     */
    private static Diagnosis ofDirectory(UrlReport report) {
        Diagnosis failure = NotStored.explain(report);
        if (failure.code.equals(label(Code.ORIGIN_FAILED))) {
            return failure;
        }
        OriginResponse response = report.history().response();
        if (response != null && response.status() == 404) {
            return Code.NO_FILE.of(
                    "At the last request, the file was missing, hidden, unreadable or outside the"
                            + " directory.",
                    Change.of("Check the file, the route's rewrite and the node's log."));
        }
        return Code.DIRECTORY.of(
                "The node reads the file from its disk, and notices a change within two seconds.",
                Change.NOTHING);
    }

    /**
     * Returns the diagnosis for a URL whose route permits caching, so that the outcome depends on
     * the origin's response.
     */
    private static Diagnosis ofResponse(UrlReport report, long now) {
        StoredCopy copy = report.copy();
        if (copy != null) {
            return ofCopy(report, copy, now).withDecidingHeader(copy.fields());
        }
        OriginResponse response = report.history().response();
        return NotStored.explain(report)
                .withDecidingHeader(response == null ? Fields.EMPTY : response.fields());
    }

    /**
     * Returns this diagnosis with mentions of Cache-Control replaced by the name of the overriding
     * header, such as Surrogate-Control, if the response has such a header.
     */
    private Diagnosis withDecidingHeader(Fields response) {
        String header = CacheControl.decidingHeader(response);
        if (decider != Decider.RESPONSE || !field.equals("Cache-Control") || header.equals(field)) {
            return this;
        }
        return new Diagnosis(
                verdict, code, decider, header, title, text.replace(field, header), change);
    }

    /**
     * Suggests {@code key-headers} if the cached copy varies by a CDN's header that the origin
     * never receives.
     */
    private static Change missingKeyHeaders(UrlReport report) {
        Route route = report.route();
        StoredCopy copy = report.copy();
        if (route == null || copy == null) {
            return Change.NOTHING;
        }
        List<String> missing =
                Tokens.list(copy.fields(), "Vary").stream()
                        .filter(UpstreamFields::describesClient)
                        .filter(name ->
                                !Tokens.isAmong(name, route.storePolicy().keyFields().names()))
                        .filter(name -> !Tokens.isAmong(name, route.requestFields().names()))
                        .toList();
        return missing.isEmpty()
                ? Change.NOTHING
                : Change.toRoute(
                        "The page varies by a CDN's header, which the node removes, so all visitors"
                            + " get the same version. If the node is behind that CDN, list the CDN"
                            + " in trusted-proxies and add the header to the cache key:",
                        "key-headers: " + missing);
    }

    private static Diagnosis ofCopy(UrlReport report, StoredCopy copy, long now) {
        Freshness freshness = copy.freshness();
        if (copy.isUpload()) {
            return Code.PUT.of("A client uploaded this object with PUT.", Change.NOTHING);
        }
        OriginError error = report.history().error();
        if (error != null && isUnservable(report.route(), error, freshness, now)) {
            return unservable(error, freshness, now);
        }
        OriginError passed = passedError(report, copy, now);
        if (passed != null) {
            return unservable(passed, freshness, now);
        }
        Set<String> tracking = TrackingParameters.in(report.key());
        if (!tracking.isEmpty()) {
            return Code.QUERY.of(
                    "Each value of "
                            + String.join(", ", tracking)
                            + " is cached separately, so most visitors get a cache miss.",
                    Advisor.forUrl(report)
                            .advise(
                                    new Obstacle(
                                            Obstacle.Kind.TRACKING, String.join("&", tracking)))
                            .change());
        }
        if (isRarelyShared(report, copy)) {
            return rarelyShared(report, copy);
        }
        if (freshness.alwaysValidate() || freshness.freshnessLifetimeMillis() == 0) {
            return revalidated(report, copy);
        }
        String lifetime = duration(freshness.freshnessLifetimeMillis());
        if (freshness.source() == Freshness.Source.HEURISTIC && copy.status() >= FIRST_ERROR) {
            return error(copy.status(), lifetime);
        }
        if (freshness.correctedInitialAgeMillis() >= freshness.freshnessLifetimeMillis()
                && !freshness.isPresetPage()
                && error == null) {
            return expiredOnArrival(freshness);
        }
        Diagnosis diagnosis = ofLifetime(report, copy, now);
        return error == null
                ? diagnosis
                : diagnosis.with(Change.of("Check that the origin is running, and read its log."));
    }

    private Diagnosis with(Change other) {
        return new Diagnosis(verdict, code, decider, field, title, text, other);
    }

    private Diagnosis followedBy(String more) {
        return new Diagnosis(verdict, code, decider, field, title, text + more, change);
    }

    private static String describeExpired(StoredCopy copy, long now) {
        Freshness freshness = copy.freshness();
        long seconds = freshness.ttlSeconds(now) + freshness.staleWhileRevalidateSeconds();
        return freshness.hasOwnWindow() && seconds > 0
                ? "The cached copy has expired, but for another %s, visitors get it while it is refreshed."
                        .formatted(duration(seconds * 1_000))
                : "The cached copy has expired; the next request revalidates it with the origin.";
    }

    /** Describes how long a usable copy stays fresh and what determined its lifetime. */
    private static Diagnosis ofLifetime(UrlReport report, StoredCopy copy, long now) {
        Freshness freshness = copy.freshness();
        OriginError error = report.history().error();
        String lifetime = duration(freshness.freshnessLifetimeMillis());
        long left = freshness.ttlSeconds(now);
        String state =
                left >= 0
                        ? "It is fresh for another " + duration(left * 1_000) + "."
                        : error == null
                                ? describeExpired(copy, now)
                                : "The cached copy has expired but is still being served because"
                                        + " the origin is failing: "
                                        + error.detail()
                                        + ".";
        // Quote the stored lifetime only for a fresh copy, because a soft purge may have shortened
        // the lifetime of a stale copy.
        String specified = left >= 0 ? "a lifetime of " + lifetime + "." : "the lifetime.";
        Route route = report.route();
        boolean isLimited =
                route != null
                        && route.storePolicy().maxTtlSeconds() * 1_000
                                == freshness.freshnessLifetimeMillis();
        String stated =
                isLimited
                        ? state + " The max-ttl setting limits its lifetime to " + lifetime + "."
                        : state + " The origin specifies " + specified;
        return switch (freshness.source()) {
            case EXPLICIT -> Code.MAX_AGE.of(stated, missingKeyHeaders(report));
            case EXPIRES -> Code.EXPIRES.of(stated, missingKeyHeaders(report));
            case FIXED, DEFAULT, OVERRIDDEN, NONE ->
                    Code.ROUTE_TTL.of(
                            state + " The route specifies " + specified, missingKeyHeaders(report));
            case HEURISTIC ->
                    Code.ESTIMATED.of(
                            state
                                    + " The origin does not specify a lifetime, so it is estimated"
                                    + " at "
                                    + (freshness.isSoftPurged() ? "" : lifetime + ", ")
                                    + "a tenth of its age, but at most two minutes for HTML and a"
                                    + " day otherwise. Such a guess is stored only from the node's"
                                    + " own request.",
                            lifetime(
                                    report,
                                    "To choose the lifetime yourself, have the origin send this"
                                            + " header:"));
        };
    }

    /**
     * Returns the origin's latest error response if visitors get it despite the copy, or else null.
     */
    private static @Nullable OriginError passedError(UrlReport report, StoredCopy copy, long now) {
        OriginResponse last = report.history().response();
        Route route = report.route();
        if (last == null || route == null || report.history().error() != null) {
            return null;
        }
        boolean isPassed =
                StaleIfError.isOutage(last.status())
                        && last.status() != copy.status()
                        && needsOrigin(copy.freshness(), now)
                        && !route.staleIfError().mayReplace(last.status(), copy.freshness(), now);
        String detail = "it responded with status " + last.status();
        return isPassed
                ? new OriginError(now, last.upstream(), detail, OriginError.Stage.HEAD)
                : null;
    }

    private static boolean needsOrigin(Freshness freshness, long now) {
        return freshness.alwaysValidate()
                || freshness.ttlSeconds(now) + freshness.staleWhileRevalidateSeconds() < 0;
    }

    /** Returns whether an origin failure keeps the cached copy from being served. */
    private static boolean isUnservable(
            @Nullable Route route, OriginError error, Freshness freshness, long now) {
        return needsOrigin(freshness, now)
                && error.stage() != OriginError.Stage.BODY
                && route != null
                && !route.staleIfError().covers(freshness, now);
    }

    /** Returns the diagnosis for a response that was already stale when it arrived. */
    private static Diagnosis expiredOnArrival(Freshness freshness) {
        return Code.EXPIRED_ON_ARRIVAL.of(
                "Based on its Age header and time in transit, the response was already "
                        + duration(freshness.correctedInitialAgeMillis())
                        + " old when it arrived, but its lifetime is only "
                        + duration(freshness.freshnessLifetimeMillis())
                        + ". The next request therefore revalidates it with the origin.",
                Change.of(
                        "A cache in front of the origin keeps pages beyond their lifetime, or the"
                            + " origin is slow. Check that cache and the origin, or give the page a"
                            + " longer lifetime."));
    }

    /** Returns the diagnosis for a cached copy that may not be served while the origin is down. */
    private static Diagnosis unservable(OriginError error, Freshness freshness, long now) {
        StaleIfError oneDay = new StaleIfError(86_400, /* isExplicit= */ true);
        boolean isEdited = freshness.purgeState() == Freshness.PurgeState.WITHDRAWN;
        String why =
                isEdited
                        ? "An edit has expired the cached copy"
                        : "The cached copy must be revalidated first";
        String copies =
                isEdited
                        ? "expired copies while it is down, including pages that an edit has taken"
                                + " down:"
                        : "expired copies while it is down:";
        return Code.ORIGIN_FAILED.of(
                error.upstream()
                        + ": "
                        + error.detail()
                        + ". "
                        + why
                        + ", so visitors get an error.",
                oneDay.covers(freshness, now)
                        ? Change.toRoute(
                                "Check the origin. To serve " + copies, "stale-if-error: 1d")
                        : Change.of("Check that the origin is running and reachable."));
    }

    private static Diagnosis error(int status, String lifetime) {
        return new Diagnosis(
                Verdict.NOT_CACHED,
                "error-ttl",
                Decider.ROUTE,
                "",
                "Error " + status + ", stored only briefly",
                "Errors are kept for "
                        + lifetime
                        + " so that a newly published page appears promptly.",
                Change.toRoute(
                        "If many visitors request this URL, cache errors for longer to protect the"
                                + " origin:",
                        "error-ttl: 10s"));
    }

    private static Diagnosis revalidated(UrlReport report, StoredCopy copy) {
        Freshness freshness = copy.freshness();
        Change change = remedy(Storability.Reason.NOT_REUSABLE, report, copy.fields());
        if (!freshness.source().isExplicit() && !freshness.alwaysValidate()) {
            return Code.NO_LIFETIME.of(
                    "The origin does not specify a lifetime, so the response is revalidated before"
                            + " each use.",
                    change);
        }
        String field = freshness.source() == Freshness.Source.EXPIRES ? "Expires" : "Cache-Control";
        String text =
                "The origin requires revalidation before each use. Unchanged pages are not sent"
                        + " again, but every visitor waits for the origin.";
        return new Diagnosis(
                Verdict.NOT_CACHED, "no-cache", Decider.RESPONSE, field, CHECKED, text, change);
    }

    /**
     * Returns whether a URL has many copies that are seldom reused. This cannot be determined from
     * the names in {@code Vary}, because a header causes no extra copies if most clients send the
     * same value.
     */
    private static boolean isRarelyShared(UrlReport report, StoredCopy copy) {
        int misses = Collections.frequency(report.history().outcomes(), Outcome.MISS);
        return copy.variants() >= MANY_COPIES && misses >= MANY_COPIES && misses > hits(report);
    }

    private static long hits(UrlReport report) {
        return report.history().outcomes().stream()
                .filter(each -> Outcome.HITS.contains(each) || each == Outcome.PEER)
                .count();
    }

    private static Diagnosis rarelyShared(UrlReport report, StoredCopy copy) {
        return Code.VARY_MANY.of(
                "The response varies by %s. This node stores %d copies of it, and %d of the last %d requests were hits."
                        .formatted(
                                copy.fields().first("Vary"),
                                copy.variants(),
                                hits(report),
                                report.history().outcomes().size()),
                Change.of(
                        "Check whether the page really depends on each of these headers. Remove a"
                                + " header from Vary only if it does not, because visitors would"
                                + " otherwise get the wrong version of the page."));
    }

    /**
     * Returns the remedy for a guest's response that has the given headers and cannot be reused.
     */
    static Change remedy(Storability.Reason reason, UrlReport report, Fields response) {
        Route route = Objects.requireNonNull(report.route());
        Obstacle obstacle = Obstacle.ofPass(reason, route, Fields.EMPTY, response);
        return unlessFutile(report, Advisor.forUrl(report).advise(obstacle).change());
    }

    /** Suggests that the origin specify a lifetime. */
    static Change lifetime(UrlReport report, String text) {
        return unlessFutile(report, new Change(text, Advisor.LIFETIME, Target.RESPONSE));
    }

    /** Replaces the suggestion to send a lifetime if that would do harm or make no difference. */
    private static Change unlessFutile(UrlReport report, Change change) {
        OriginResponse response = report.history().response();
        if (response == null || change.target != Target.RESPONSE) {
            return change;
        }
        if (TEMPORARY_REDIRECTS.contains(response.status())) {
            // A redirect often depends on the visitor's address or language.
            return Change.of(
                    "This is correct for a redirect that depends on the visitor, such as one to a"
                            + " login page. Make it cacheable only if all visitors get the same"
                            + " redirect.");
        }
        return response.fields().contains("Set-Cookie")
                ? remedy(Storability.Reason.SET_COOKIE, report, response.fields())
                : change;
    }

    /** Returns the name of a constant as it appears in the JSON and text output. */
    static String label(Enum<?> constant) {
        return constant == Target.NOTHING ? "" : Units.label(constant);
    }

    /** Formats a duration using its two largest units, as in "3 min 12 s". */
    static String duration(long millis) {
        if (millis < 1_000) {
            return millis + " ms";
        }
        long seconds = millis / 1_000;
        long[] sizes = {86_400, 3_600, 60, 1};
        String[] names = {seconds < 172_800 ? " day" : " days", " h", " min", " s"};
        for (int i = 0; i < sizes.length - 1; i++) {
            if (seconds >= sizes[i]) {
                long rest = seconds % sizes[i] / sizes[i + 1];
                return seconds / sizes[i] + names[i] + (rest == 0 ? "" : " " + rest + names[i + 1]);
            }
        }
        return seconds + " s";
    }

    /**
     * Returns the value of the response header that determined the outcome, or null if there is no
     * such header.
     */
    @Nullable String value(Fields response) {
        return field.isEmpty() || decider == Decider.REQUEST ? null : response.first(field);
    }
}
