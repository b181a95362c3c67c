package io.neurocache.neurod.monitoring.health;

import io.neurocache.base.InvariantViolation;
import io.neurocache.edge.Edge;
import io.neurocache.edge.client.OriginClock;
import io.neurocache.edge.client.OriginStats;
import io.neurocache.edge.http.address.HostMap;
import io.neurocache.edge.http.address.OriginAddress;
import io.neurocache.edge.http.reasons.Reason;
import io.neurocache.edge.http.rules.CacheKey;
import io.neurocache.edge.http.rules.Label.Difference;
import io.neurocache.edge.model.config.LearnedCookies;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.exchange.Outcome;
import io.neurocache.edge.model.exchange.Visitor;
import io.neurocache.edge.model.insight.OriginRefusals;
import io.neurocache.edge.model.insight.PageProblems;
import io.neurocache.edge.model.insight.PersonalizedPage;
import io.neurocache.edge.model.insight.RouteTraffic;
import io.neurocache.neurod.advice.Advice;
import io.neurocache.neurod.advice.UnfitPages;
import io.neurocache.neurod.config.AddressFormat;
import io.neurocache.neurod.monitoring.health.Finding.Kind;
import io.neurocache.neurod.monitoring.health.Problem.Severity;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A health check that detects a high error rate in responses to clients, failing or flooded
 * origins, origins that refuse the node or whose clock is off, refused purges, problems with pages,
 * and cached pages that differ between visitors.
 */
final class TrafficCheck {
    /**
     * The threshold for reporting errors sent to clients: at least one in this many requests must
     * fail.
     */
    private static final int VISITORS_PER_ERROR = 50;

    /**
     * The threshold for reporting a reachable origin as failing: at least one in this many requests
     * to it must fail.
     */
    private static final int CALLS_PER_ERROR = 10;

    private static final String HINT =
            "Check the origin server and the network path to it. Stale pages are served for as long"
                    + " as stale-if-error allows.";

    private static final String MAINTENANCE_HINT =
            "An origin is sending a maintenance page (status 503 with Retry-After), which visitors"
                    + " get until you reopen the site. If no site is meant to be closed, run"
                    + " neuroctl cache origins to see which origin it is.";

    private final Edge edge;
    private final AddressFormat addresses;
    private final FloodCheck floods;
    private final RecentErrors clientErrors = new RecentErrors();
    private final RecentErrors maintenancePages = new RecentErrors();
    private final Map<OriginAddress, RecentErrors> originErrors = new HashMap<>();

    /**
     * The origins that stopped responding. An origin stays in this set until it has responded
     * without errors for one second.
     */
    private final Set<OriginAddress> down = new HashSet<>();

    /** The counters of the routes at the previous check, or null before the first one. */
    private @Nullable Map<String, RouteTraffic> lastTraffic;

    /** The text of the active configuration, or null before the first one. Guarded by this. */
    private @Nullable String configuration;

    private volatile String changeHint = "";

    TrafficCheck(Edge edge, AddressFormat addresses) {
        this.edge = edge;
        this.addresses = addresses;
        this.floods = new FloodCheck(edge);
    }

    /**
     * Records the active configuration. Neither the first one nor a reload of the same text counts
     * as a change. This method is thread-safe.
     */
    synchronized void activated(String text, Instant now) {
        if (configuration != null && !configuration.equals(text)) {
            changeHint =
                    " The configuration last changed at "
                            + now.truncatedTo(ChronoUnit.SECONDS)
                            + ". If the errors began then, undo the change in your file, or with"
                            + " neuroctl config history and neuroctl config rollback.";
        }
        configuration = text;
    }

    /**
     * Adds a finding for each current problem, and adds the IDs of problems that are known to be
     * resolved to {@code ended}.
     */
    void run(List<Finding> findings, Set<String> ended) {
        Map<String, RouteTraffic> traffic = edge.traffic().routes();
        Map<String, RouteTraffic> before = Objects.requireNonNullElse(lastTraffic, traffic);
        lastTraffic = traffic;
        visitors(findings, RouteTraffic.sum(traffic.values()));
        List<OriginRefusals.Refusal> refusals = edge.originRefusals();
        List<Finding> ofPages = edge.pageProblems().stream().map(TrafficCheck::describe).toList();
        findings.addAll(ofPages);
        // The finding about a page says more than the refusal that it has caused.
        refusals.stream()
                .map(TrafficCheck::nodeRefused)
                .filter(refusal ->
                        ofPages.stream().map(Finding::id).noneMatch(refusal.id()::equals))
                .forEach(findings::add);
        floods.run(findings, ended);
        origins(
                findings,
                ended,
                refusals,
                origin -> VisitorEffect.of(origin, edge.routes(), before, traffic));
        edge.personalizedPages().stream()
                .collect(Collectors.groupingBy(PersonalizedPage::site))
                .forEach((site, pages) -> findings.add(personalized(site, pages)));
        refusedPurges(findings);
        LearnedCookies cookies = edge.learnedCookies();
        cookies.sites().stream()
                .filter(site -> cookies.of(site).overflows())
                .forEach(site -> findings.add(tooManyCookies(site)));
    }

    private void refusedPurges(List<Finding> findings) {
        Set<String> clients = new HashSet<>();
        for (var refusal : edge.refusedPurges()) {
            String client = addresses.inMessage(refusal.client());
            if (clients.add(client)) {
                String message =
                        "A purge from %s was refused, so visitors may see outdated pages. %s"
                                .formatted(client, refusal.reason());
                String hint = refusal.hint().replace(refusal.client(), client);
                findings.add(Kind.PURGE_REFUSED.about(client, message, hint));
            }
        }
    }

    /** Describes how an origin treats the node's own requests, and says what to change. */
    static Finding nodeRefused(OriginRefusals.Refusal refusal) {
        if (refusal.answer().equals(OriginRefusals.OTHER_RESPONSE)) {
            String url = CacheKey.unconditional(refusal.url());
            return unfit(
                    new PageProblems.Unfit(
                            refusal.site(),
                            url,
                            Reason.UNLIKE_VISITORS,
                            Difference.UNKNOWN,
                            false));
        }
        String address = Visitor.STRANGER.getHostAddress();
        if (refusal.isDelay()) {
            return Kind.NODE_REFUSED.about(
                    refusal.site(),
                    "The origin of %s has answered the node's own requests from %s much later than earlier visitors, so visitors wait for responses that are about to be cached."
                            .formatted(HostMap.inWords(refusal.site()), address),
                    "The node got %s %s. If the origin has a rate limit that queues requests, such as nginx's limit_req without nodelay, exempt the address %s from it, but do not give that address access to restricted pages."
                            .formatted(refusal.url(), refusal.answer(), address));
        }
        return Kind.NODE_REFUSED.about(
                refusal.site(),
                "The origin of %s serves visitors but refuses the node's own requests from %s, so some of its responses are not cached."
                        .formatted(HostMap.inWords(refusal.site()), address),
                "The node got %s for %s. Exempt the address %s and the user agent NeuroCache from rate limits, bans and bot filters, but do not give them access to restricted pages. If only some visitors may see this URL, set cache: off for it instead."
                        .formatted(refusal.answer(), refusal.url(), address));
    }

    /** Describes a problem with a site's pages, and says how to solve it. */
    static Finding describe(PageProblems.Problem problem) {
        return switch (problem) {
            case PageProblems.Unfit unfit -> unfit(unfit);
            case PageProblems.Everywhere pages -> everywhere(pages);
        };
    }

    private static Finding everywhere(PageProblems.Everywhere pages) {
        String message = "Hardly any page of " + HostMap.inWords(pages.site()) + " is cached. ";
        return about(pages.site(), message, UnfitPages.advise(pages));
    }

    private static Finding unfit(PageProblems.Unfit page) {
        return about(page.site(), page.url() + " is not cached. ", UnfitPages.advise(page));
    }

    private static Finding about(String site, String introduction, Advice advice) {
        Kind kind =
                switch (advice.obstacle().kind()) {
                    case FORM -> Kind.FORMS_EVERYWHERE;
                    case QUERY -> Kind.QUERIES_EVERYWHERE;
                    case SAME_COOKIE -> Kind.COOKIES_EVERYWHERE;
                    case INCOMPLETE -> Kind.PAGE_INCOMPLETE;
                    case RANDOM_VALUE -> Kind.RANDOM_VALUE;
                    case UNLIKE_VISITORS -> Kind.NODE_REFUSED;
                    case REDIRECT_LOOP -> Kind.REDIRECT_LOOP;
                    default ->
                            throw new InvariantViolation("the inspection reports no other reason");
                };
        return kind.about(
                site, introduction + advice.obstacle().inWords(), advice.change().inOneLine());
    }

    private static Finding tooManyCookies(String site) {
        return Kind.TOO_MANY_COOKIES.about(
                site,
                "The origin of %s has set more than %d different cookies, so visitors with any unknown cookie count as signed in and get no cached pages."
                        .formatted(HostMap.inWords(site), LearnedCookies.MAX_NAMES),
                "Run neuroctl site cookies to see the names. Add a pattern for similar names to the"
                        + " site's login-cookies, and then run neuroctl site cookies --clear '"
                        + site
                        + "'.");
    }

    /** Describes a site's personalized pages. */
    static Finding personalized(String site, List<PersonalizedPage> pages) {

        String others = pages.size() > 1 ? " Other pages are affected too." : "";
        return Kind.PAGE_PERSONALIZED.about(
                site,
                pages.getFirst().url()
                        + " differs between visitors, but the cache has one copy for all of them."
                        + others,
                "Run neuroctl audit to list the pages found on any node. "
                        + PersonalizedPage.ADVICE);
    }

    private void visitors(List<Finding> findings, RouteTraffic total) {
        long requests = total.requests(Outcome.HITS) + total.requests(Outcome.MISSES);
        clientErrors.add(requests, total.requests(List.of(Outcome.ERROR)));
        maintenancePages.add(
                requests,
                edge.routes().origins().stream()
                        .mapToLong(address ->
                                edge.originStats(address).calls(OriginStats.Result.MAINTENANCE))
                        .sum());
        if (clientErrors.isAtLeastOneIn(VISITORS_PER_ERROR)) {
            String hint =
                    maintenancePages.isAtLeastOneIn(VISITORS_PER_ERROR)
                            ? MAINTENANCE_HINT
                            : "Run neuroctl cache origins to see which route and origin the errors"
                                    + " come from.";
            findings.add(
                    Kind.VISITOR_ERRORS
                            .of("Visitors are getting errors.", hint + changeHint)
                            .times(clientErrors.latest())
                            .causing(new VisitorEffect(clientErrors.latest(), 0)));
        }
    }

    private static boolean refusesNode(
            Routes routes, OriginAddress address, List<OriginRefusals.Refusal> refusals) {
        return refusals.stream()
                .filter(refusal -> !refusal.isDelay())
                .anyMatch(refusal ->
                        routes.all().stream()
                                .map(Routes.Listed::route)
                                .anyMatch(route ->
                                        route.site().equals(refusal.site())
                                                && route.origins().contains(address)));
    }

    private void origins(
            List<Finding> findings,
            Set<String> ended,
            List<OriginRefusals.Refusal> refusals,
            Function<OriginAddress, VisitorEffect> effect) {
        Routes routes = edge.routes();
        Set<OriginAddress> active = routes.origins();
        originErrors.keySet().retainAll(active);
        down.retainAll(active);
        for (OriginAddress address : active) {
            OriginStats stats = edge.originStats(address);
            if (stats.clock().differs()) {
                findings.add(wrongClock(address));
            }
            RecentErrors recent = originErrors.computeIfAbsent(address, _ -> new RecentErrors());
            recent.add(stats.completedCalls(), stats.errors());
            OriginStats.Outage outage = stats.outage();
            if (outage != null) {
                down.add(address);
            } else if (recent.latest() == 0 && down.remove(address)) {
                // The origin has recovered, so discard the errors from the outage.
                recent.forget();
                ended.add(Finding.id(Kind.ORIGIN_FAILING, address.toString()));
                continue;
            }
            // Many firewalls refuse with 503, which does not mean that the origin is failing.
            if (outage != null
                    || recent.haveLastFailed()
                    || (recent.isAtLeastOneIn(CALLS_PER_ERROR)
                            && !refusesNode(routes, address, refusals))) {
                String name = "Origin " + address.hostAndPort();
                String message =
                        outage == null
                                ? name + " is responding with errors."
                                : name + " is not responding: " + outage.reason() + ".";
                Finding failing =
                        Kind.ORIGIN_FAILING
                                .about(address.toString(), message, HINT)
                                .times(recent.latest())
                                .causing(effect.apply(address));
                findings.add(canFailOver(routes, address) ? failing.as(Severity.WARNING) : failing);
            }
        }
    }

    private static Finding wrongClock(OriginAddress address) {
        return Kind.ORIGIN_CLOCK.about(
                address.toString(),
                "The clocks on origin %s and this node differ by more than %d seconds."
                        .formatted(address.hostAndPort(), OriginClock.TOLERANCE.toSeconds()),
                "Check both clocks and synchronize them with NTP.");
    }

    /**
     * Returns whether every route that uses this origin can fail over to another origin that
     * responds.
     */
    private boolean canFailOver(Routes routes, OriginAddress address) {
        Predicate<OriginAddress> replaces =
                other -> !other.equals(address) && edge.originStats(other).outage() == null;
        return routes.all().stream()
                .map(listed -> listed.route().origins())
                .allMatch(all -> !all.contains(address) || all.stream().anyMatch(replaces));
    }
}
