package io.neurocache.neurod.monitoring.health;

import io.neurocache.edge.Edge;
import io.neurocache.edge.client.OriginClock;
import io.neurocache.edge.client.OriginStats;
import io.neurocache.edge.http.address.OriginAddress;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.exchange.Outcome;
import io.neurocache.edge.model.insight.RouteTraffic;
import io.neurocache.neurod.monitoring.health.Finding.Kind;
import io.neurocache.neurod.monitoring.health.Problem.Severity;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/** Finds errors that visitors get, and origins that fail or have a wrong clock. */
final class TrafficCheck {
    /** Visitors get errors if at least one in this many requests fails. */
    private static final int VISITORS_PER_ERROR = 50;

    /** An origin that responds is failing if at least one in this many calls fails. */
    private static final int CALLS_PER_ERROR = 10;

    private static final String HINT =
            "Check the server and the way to it. Stale pages are served for as long as"
                    + " stale-if-error allows.";

    private final Edge edge;
    private final RecentErrors ofVisitors = new RecentErrors();
    private final Map<OriginAddress, RecentErrors> ofOrigins = new HashMap<>();

    /** Origins that did not respond, until they do without errors for a second. */
    private final Set<OriginAddress> down = new HashSet<>();

    TrafficCheck(Edge edge) {
        this.edge = edge;
    }

    /** Adds what is wrong, and the ids of the problems that are over for sure. */
    void run(List<Finding> findings, Set<String> ended) {
        visitors(findings);
        origins(findings, ended);
    }

    private void visitors(List<Finding> findings) {
        RouteTraffic total = edge.traffic().total();
        long requests = total.requests(Outcome.HITS) + total.requests(Outcome.MISSES);
        ofVisitors.add(requests, total.requests(List.of(Outcome.ERROR)));
        if (ofVisitors.isAtLeastOneIn(VISITORS_PER_ERROR)) {
            String hint = "See which route and origin they come from: neuroctl cache origins.";
            findings.add(
                    Kind.VISITOR_ERRORS
                            .of("Visitors get errors.", hint)
                            .times(ofVisitors.latest()));
        }
    }

    private void origins(List<Finding> findings, Set<String> ended) {
        Routes routes = edge.routes();
        Set<OriginAddress> active = new LinkedHashSet<>();
        routes.all().forEach(listed -> active.addAll(listed.route().origins()));
        ofOrigins.keySet().retainAll(active);
        down.retainAll(active);
        for (OriginAddress address : active) {
            OriginStats stats = edge.originStats(address);
            if (stats.clock().differs()) {
                findings.add(wrongClock(address));
            }
            RecentErrors recent = ofOrigins.computeIfAbsent(address, _ -> new RecentErrors());
            recent.add(stats.calls(), stats.errors());
            OriginStats.Outage outage = stats.outage();
            if (outage != null) {
                down.add(address);
            } else if (recent.latest() == 0 && down.remove(address)) {
                // It responds again, so the errors before that no longer matter.
                recent.forget();
                ended.add(Finding.id(Kind.ORIGIN_FAILING, address.toString()));
                continue;
            }
            if (outage != null
                    || recent.haveLastFailed()
                    || recent.isAtLeastOneIn(CALLS_PER_ERROR)) {
                String name = "Origin " + address.hostAndPort();
                String message =
                        outage == null
                                ? name + " responds with errors."
                                : name + " does not respond: " + outage.reason() + ".";
                Finding failing =
                        Kind.ORIGIN_FAILING
                                .about(address.toString(), message, HINT)
                                .times(recent.latest());
                findings.add(
                        isReplaceable(routes, address) ? failing.as(Severity.WARNING) : failing);
            }
        }
    }

    private static Finding wrongClock(OriginAddress address) {
        return Kind.ORIGIN_CLOCK.about(
                address.toString(),
                "The clocks of origin %s and this node differ by more than %d seconds."
                        .formatted(address.hostAndPort(), OriginClock.TOLERANCE.toSeconds()),
                "Check both clocks, and synchronize them with NTP.");
    }

    /** Returns whether each route of an origin has another one that responds. */
    private boolean isReplaceable(Routes routes, OriginAddress address) {
        Predicate<OriginAddress> replaces =
                other -> !other.equals(address) && edge.originStats(other).outage() == null;
        return routes.all().stream()
                .map(listed -> listed.route().origins())
                .allMatch(all -> !all.contains(address) || all.stream().anyMatch(replaces));
    }
}
