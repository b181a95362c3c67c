package io.neurocache.neurod.admin;

import io.neurocache.base.staleness.ContentKind;
import io.neurocache.base.staleness.ExpiredCopy;
import io.neurocache.base.staleness.StaleRule;
import io.neurocache.cluster.admin.AdminReply.Finding;
import io.neurocache.cluster.admin.AdminReply.Fix;
import io.neurocache.edge.http.address.HostMap;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.config.Site;
import io.neurocache.edge.model.insight.CopyChanges;
import io.neurocache.edge.model.insight.RouteChanges;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Tells operators how often their content changes. This class suggests {@code
 * stale-while-revalidate: auto} for sites that would benefit, and explains how that setting treats
 * a URL.
 */
final class StaleAdvice {
    /** The number of avoidable waits that a site must have before the setting is suggested. */
    private static final int MIN_WAITS = 50;

    private static final String SETTING = "stale-while-revalidate=auto";

    private StaleAdvice() {}

    /** Returns the suggestions for all sites, starting with the site that would benefit most. */
    static List<Finding> offers(Routes routes, List<RouteChanges> changes) {
        var bySite = changes.stream().collect(Collectors.groupingBy(RouteChanges::site));
        List<Finding> offers = new ArrayList<>();
        for (Site site : routes.sites().values()) {
            offer(site, bySite.getOrDefault(site.hosts().getFirst(), List.of()))
                    .ifPresent(offers::add);
        }
        offers.sort(Comparator.comparingLong(Finding::requests).reversed());
        return offers;
    }

    /**
     * Suggests {@code auto} if it would have saved many requests from waiting without exceeding the
     * default tolerance, and the operator has not already made a choice.
     *
     * @param changes the counts of all nodes for the site's routes
     */
    private static Optional<Finding> offer(Site site, List<RouteChanges> changes) {
        long waits = waits(changes);
        if (waits < MIN_WAITS
                || outdated(changes) > StaleRule.DEFAULT_TOLERANCE * waits
                || isDecided(site)) {
            return Optional.empty();
        }
        List<String> evidence = new ArrayList<>();
        for (ContentKind kind : ContentKind.values()) {
            var ofKind = changes.stream().filter(each -> each.kind() == kind).toList();
            if (waits(ofKind) > 0) {
                evidence.add(
                        "Of the requests for expired %s, %d could have been answered immediately, and %d of those would have received an outdated version."
                                .formatted(kind.plural(), waits(ofKind), outdated(ofKind)));
            }
        }
        String name = site.hosts().getFirst();

        Fix fix =
                new Fix(
                        "Serve stale content while revalidating",
                        "This change would have saved %d requests from waiting, without any extra origin requests."
                                .formatted(waits),
                        "If you change or delete a page without purging it, the next visitor may"
                            + " still get the old version, up to a week after it has expired. A"
                            + " route stops serving stale responses automatically if too many are"
                            + " outdated.",
                        List.of(),
                        List.of(SETTING),
                        Findings.command(name, List.of(SETTING), List.of()));
        return Optional.of(
                new Finding(
                        name + " unchanged",
                        name,
                        "Visitors to "
                                + HostMap.inWords(name)
                                + " wait for content that has not changed",
                        String.join(" ", evidence),
                        name.contains("*") ? "/" : name + "/",
                        waits,
                        List.of(fix)));
    }

    /** A site's own setting would also replace the hours that its preset gives to the pages. */
    private static boolean isDecided(Site site) {
        return site.rules().stream()
                .filter(rule -> rule.source().preset().isEmpty() || Route.isLongLivedPreset(rule))
                .anyMatch(rule -> rule.has(RouteKey.STALE_WHILE_REVALIDATE));
    }

    private static long waits(List<RouteChanges> changes) {
        return changes.stream().mapToLong(each -> each.counts().avoidableWaits()).sum();
    }

    private static long outdated(List<RouteChanges> changes) {
        return changes.stream().mapToLong(each -> each.counts().avoidableOutdated()).sum();
    }

    /**
     * Returns the sentences to append to the diagnosis of a cached copy, each preceded by a space.
     * The result is empty if there is nothing to report yet.
     */
    static String explain(CopyChanges changes) {
        RouteChanges route = changes.route();
        if (changes.unchangedMillis() == 0 && route == null) {
            return "";
        }
        StringBuilder text = new StringBuilder();
        if (changes.unchangedMillis() > 0) {
            String time = Diagnosis.duration(changes.unchangedMillis());
            text.append(" At the last check, its content had been unchanged for " + time + ".");
        }
        text.append(explain(changes.decision()));
        if (route != null) {
            StaleRule.Counts counts = route.counts();
            text.append(
                    " On this route, %d of %d expired %s had changed"
                            .formatted(
                                    counts.changed(), counts.refetches(), route.kind().plural()));
            text.append(
                    counts.servedStale() == 0
                            ? "."
                            : ", and %d of %d stale responses turned out to be outdated."
                                    .formatted(counts.outdated(), counts.servedStale()));
        }
        return text.toString();
    }

    private static String explain(CopyChanges.Decision decision) {
        return switch (decision) {
            case OFF -> "";
            case SERVE ->
                    " It is unlikely to change, so visitors get the expired copy while it is"
                            + " revalidated.";
            case TOO_STALE ->
                    " Visitors wait while it is revalidated, because it expired over a week ago.";
            case OLD_TOKENS ->
                    " Visitors wait while it is revalidated, because a copy that is more than "
                            + ExpiredCopy.MAX_APPLICATION_AGE.toHours()
                            + " hours old may contain expired tokens.";
            case UNCONFIRMED ->
                    " Visitors wait for the origin, because the last revalidation failed or its"
                            + " response could not be stored.";
            case UNCERTAIN ->
                    " Visitors wait while it is revalidated, because it may have changed.";
            case STOPPED ->
                    " Visitors wait while it is revalidated, because too many of the route's stale"
                            + " responses were outdated.";
            case FORBIDDEN ->
                    " Automatic stale-while-revalidate does not apply to it, for example because of"
                            + " s-maxage, must-revalidate or a purge.";
        };
    }
}
