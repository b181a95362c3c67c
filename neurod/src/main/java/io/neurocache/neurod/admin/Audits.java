package io.neurocache.neurod.admin;

import io.neurocache.cluster.admin.AdminReply;
import io.neurocache.edge.EdgeCore;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.config.Units;
import io.neurocache.edge.model.insight.AuditLog;
import io.neurocache.edge.model.insight.PersonalizedPage;
import io.neurocache.neurod.common.http.NodeReplies;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The results of one node's checks of cached responses, which the other nodes fetch from {@code
 * /admin/checks}. This class also combines the results into the report that operators see.
 *
 * @param personalized the pages that the node knows to differ between visitors
 * @param observed the sites that the node is observing
 * @param cached the sites for which the node serves at least one route from its cache
 */
record Audits(
        Map<String, AuditLog.Report> sites,
        List<PersonalizedPage> personalized,
        Set<String> observed,
        Set<String> cached) {
    /** Returns the results of the local node. */
    static Audits of(EdgeCore edge) {
        return new Audits(
                edge.counters().audit.reports(),
                edge.personalizedPages(),
                sitesWith(edge.routes(), Route::isObserved),
                sitesWith(edge.routes(), Route::servesFromCache));
    }

    private static Set<String> sitesWith(Routes routes, Predicate<Route> condition) {
        return routes.all().stream()
                .map(Routes.Listed::route)
                .filter(condition)
                .map(Route::site)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Combines the replies of a cluster's nodes into a report for each of the given sites. */
    static AdminReply.Audit combine(Set<String> sites, NodeReplies<Audits> replies) {
        boolean isComplete = replies.missingNodes().isEmpty();
        return new AdminReply.Audit(
                sites.stream().map(site -> report(site, replies.values(), isComplete)).toList(),
                replies.missingNodes());
    }

    /** Combines the results of several nodes for one site. */
    static AdminReply.SiteAudit report(String site, List<Audits> nodes) {
        return report(site, nodes, /* isComplete= */ true);
    }

    private static AdminReply.SiteAudit report(
            String site, List<Audits> nodes, boolean isComplete) {
        AuditLog.Report sum =
                nodes.stream()
                        .map(node -> node.sites.getOrDefault(site, AuditLog.Report.EMPTY))
                        .reduce(AuditLog.Report.EMPTY, AuditLog.Report::plus);

        boolean isObserving = nodes.stream().anyMatch(node -> node.observed.contains(site));
        boolean isCaching = nodes.stream().anyMatch(node -> node.cached.contains(site));
        boolean isHypothetical = isObserving && !isCaching;
        // Leaving observe mode resets the counts, but must not hide the pages that can now leak.
        Set<String> stillShared = new TreeSet<>();
        if (isCaching) {
            nodes.forEach(node -> stillShared.addAll(node.urls(site)));
        }
        AuditLog.Counts counts = sum.counts();
        List<String> summary = new ArrayList<>(isObserving ? savings(sum) : List.of());
        summary.add(checks(counts, isHypothetical));
        if (!isComplete) {
            summary.add("The report is incomplete, because some nodes did not reply.");
        }
        if (isCaching && counts.checked() > 0 && counts.personalized() == 0) {
            summary.add(
                    "These results do not rule out personalized pages. The checks cover only a"
                        + " sample, and the count may include revalidations, which cannot detect"
                        + " such pages.");
        }
        if (isObserving && isCaching) {
            summary.add(
                    "Some routes or nodes are not in observe mode, so the results may include"
                            + " responses that visitors received from the cache.");
        }
        if (isObserving && 2 * sum.saved().requests() < sum.observed().requests()) {
            summary.add(
                    "Uncacheable pages are not checked. To see if a page is cacheable, run neuroctl"
                            + " explain URL.");
        }
        if (counts.inconclusive() > 0) {
            summary.add(
                    "The report may be incomplete, because "
                            + responses(counts.inconclusive())
                            + " could not be checked.");
        }
        AuditLog.Counts listed =
                sum.pages().values().stream().reduce(AuditLog.Counts.NONE, AuditLog.Counts::plus);
        if (listed.personalized() < counts.personalized()
                || listed.outdated() < counts.outdated()) {
            summary.add("Too many pages are affected to list them all.");
        }
        return new AdminReply.SiteAudit(
                site,
                isObserving,
                counts.checked(),
                counts.outdated() + counts.personalized(),
                counts.outdated(),
                counts.personalized(),
                load(sum.observed()),
                load(sum.saved()),
                summary,
                groups(sum.pages(), stillShared, isHypothetical));
    }

    private Set<String> urls(String site) {
        return personalized.stream()
                .filter(page -> page.site().equals(site))
                .map(PersonalizedPage::url)
                .collect(Collectors.toSet());
    }

    private static AdminReply.AuditedLoad load(AuditLog.Load load) {
        return new AdminReply.AuditedLoad(load.requests(), load.bytes(), load.waitMicros() / 1_000);
    }

    private static List<String> savings(AuditLog.Report report) {
        AuditLog.Load all = report.observed();
        AuditLog.Load saved = report.saved();
        String state =
                "Observe mode is on. Requests on the observed routes go to the origin instead of"
                        + " the cache.";
        // A request that was in progress when the log was cleared can be included in the savings
        // but missing from the total.
        if (all.requests() == 0 || (saved.requests() <= 0 && saved.waitMicros() == 0)) {
            return List.of(state, "So far, caching would not have saved any requests.");
        }
        return List.of(
                state,
                String.format(
                        Locale.ROOT,
                        "Caching would have saved %,d of %,d requests (%d %%) and %s of %s.",
                        saved.requests(),
                        all.requests(),
                        100 * saved.requests() / all.requests(),
                        size(saved.bytes()),
                        size(all.bytes())),
                "Visitors waited %s in total, of which caching would have saved %s."
                        .formatted(
                                Diagnosis.duration(all.waitMicros() / 1_000),
                                Diagnosis.duration(saved.waitMicros() / 1_000)));
    }

    private static String size(long bytes) {
        return bytes < 1 << 20
                ? String.format(Locale.ROOT, "%.1f KiB", bytes / 1024.0)
                : String.format(Locale.ROOT, "%,.1f MiB", bytes / 1024.0 / 1024);
    }

    private static String checks(AuditLog.Counts counts, boolean isHypothetical) {
        if (counts.checked() == 0) {
            return "No cached response has been checked against the origin yet.";
        }
        long wrong = counts.outdated() + counts.personalized();
        String verb = wrong == 1 ? "was" : "were";
        return String.format(
                Locale.ROOT,
                "Of %s checked against the origin, %,d %s wrong.",
                responses(counts.checked()),
                wrong,
                isHypothetical ? "would have been" : verb);
    }

    private static String responses(long count) {
        return String.format(Locale.ROOT, "%,d response%s", count, count == 1 ? "" : "s");
    }

    private static List<AdminReply.AuditedGroup> groups(
            Map<String, AuditLog.Counts> checked, Set<String> stillShared, boolean isHypothetical) {

        Map<String, AuditLog.Counts> pages = new TreeMap<>(checked);
        stillShared.forEach(url -> pages.putIfAbsent(url, AuditLog.Counts.NONE));
        List<AdminReply.AuditedPage> personalized = new ArrayList<>();
        List<AdminReply.AuditedPage> outdated = new ArrayList<>();
        List<AdminReply.AuditedPage> inconclusive = new ArrayList<>();
        List<AdminReply.AuditedPage> volatiles = new ArrayList<>();
        pages.forEach((url, counts) -> {
            long wrong = counts.personalized() + counts.outdated();
            if (counts.personalized() > 0) {
                personalized.add(page(url, wrong));
            } else if (stillShared.contains(url)) {
                personalized.add(
                        new AdminReply.AuditedPage(url, wrong, true, "found within the last hour"));
            } else if (counts.outdated() > 0) {
                outdated.add(page(url, counts.outdated()));
            } else if (counts.inconclusive() > 0) {
                inconclusive.add(page(url, counts.inconclusive()));
            } else {
                volatiles.add(page(url, counts.volatiles()));
            }
        });
        return Stream.of(
                        group(
                                AuditLog.Result.PERSONALIZED,
                                isHypothetical
                                        ? "Pages that differ between visitors and would have leaked"
                                        : "Pages that differ between visitors",
                                isHypothetical
                                        ? "Fix these pages before you turn off observe mode, or"
                                                + " they may be served to the wrong visitors. "
                                                + PersonalizedPage.ADVICE
                                        : PersonalizedPage.ADVICE,
                                personalized),
                        group(
                                AuditLog.Result.OUTDATED,
                                isHypothetical
                                        ? "Pages that would have been outdated"
                                        : "Pages that were outdated",
                                "Purge these pages when they change, or give them a shorter"
                                    + " lifetime. If a page has not changed, check whether it is"
                                    + " personalized, because a cached personal version can also"
                                    + " look outdated.",
                                outdated),
                        group(
                                AuditLog.Result.INCONCLUSIVE,
                                "Pages with inconclusive checks",
                                "These pages may be personalized or outdated, but the node could"
                                    + " not complete the checks. Compare them yourself while signed"
                                    + " in and signed out.",
                                inconclusive),
                        group(
                                AuditLog.Result.VOLATILE,
                                "Pages that differ every time",
                                "These pages contain a timestamp, a nonce or random content. They"
                                    + " can be cached unless the changing parts contain personal"
                                    + " data, which the checks cannot detect, or each visitor needs"
                                    + " a unique value. Do not cache a form that contains a CSRF"
                                    + " token, such as a login form, because visitors could no"
                                    + " longer submit it.",
                                volatiles))
                .filter(group -> !group.pages().isEmpty())
                .toList();
    }

    private static AdminReply.AuditedPage page(String url, long responses) {
        return new AdminReply.AuditedPage(url, responses, true, responses(responses));
    }

    private static AdminReply.AuditedGroup group(
            AuditLog.Result result,
            String title,
            String advice,
            List<AdminReply.AuditedPage> pages) {
        pages.sort(Comparator.comparingLong(AdminReply.AuditedPage::responses).reversed());
        return new AdminReply.AuditedGroup(Units.label(result), title, advice, pages);
    }
}
