package io.neurocache.neurod.monitoring.traffic;

import static java.util.stream.Collectors.groupingBy;

import io.neurocache.base.Sha256;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.neurod.common.config.Origins;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Detects an increase in errors after a configuration change, so that the node can offer to roll
 * the change back. This applies to changes made in the dashboard, with neuroctl or by editing the
 * file.
 *
 * <p>For an hour after a change, this class compares the error rate of each sampled URL with its
 * error rate before the change. It monitors the whole affected site, because a form on a changed
 * page may be submitted to a different path. URLs that were not requested before the change are
 * ignored, so that vulnerability scanners do not cause false alarms. Anyone can send requests that
 * fail, so the errors must also affect several clients, or at least half of the site's earlier
 * clients.
 *
 * <p>This class is thread-safe. Its methods scan all sampled requests, so they must not be called
 * on an event loop.
 */
public final class ChangeWatch {
    /** The prefix for the names of previous configurations, as in {@code before-1a2b3c4d}. */
    public static final String NAME_PREFIX = "before-";

    private static final Duration WATCH_TIME = Duration.ofHours(1);
    private static final int MAX_CHANGES = 8;
    private static final int MAX_SAMPLE = 4_096;

    /** The minimum number of failed requests in the sample for a regression to be reported. */
    private static final int MIN_ERRORS = 5;

    /**
     * The minimum increase in the error rate for a regression to be reported, where 0.3 means 30
     * percentage points.
     */
    private static final double MIN_RISE = 0.3;

    /**
     * The number of clients that must get errors before ordinary visitors are assumed to be
     * affected.
     */
    private static final int MIN_CLIENTS = 3;

    private final TrafficSampler sampler;
    private final LongSupplier nanoTime;

    /** The configurations that were recently replaced, newest first. */
    private final Deque<Earlier> earlier = new ArrayDeque<>();

    private String text = "";
    private Map<String, List<String>> rules = Map.of();

    /**
     * An increase in a site's error rate after a configuration change.
     *
     * @param version the name of the last configuration under which the requests succeeded. The
     *     name is derived from the configuration's text, so it is the same on all nodes.
     * @param failed a nonempty list of the sampled requests that have failed since the last change
     */
    public record Regression(String site, String version, List<SampledRequest> failed) {
        /**
         * Returns whether a request has the same URL and status as one of the failed requests, and
         * was served under the same configuration.
         */
        public boolean includes(SampledRequest request) {
            return failed.stream()
                    .anyMatch(each ->
                            each.status() == request.status()
                                    && each.generation() == request.generation()
                                    && each.url().equals(request.url()));
        }
    }

    /**
     * A previous configuration and the error rates that were observed while it was active.
     *
     * @param rules the descriptions of each site's rules
     * @param errorShares the fraction of requests that failed, keyed by method and URL
     * @param clients the clients that each site served successfully
     */
    private record Earlier(
            String text,
            Map<String, List<String>> rules,
            Map<String, Double> errorShares,
            Map<String, Set<String>> clients,
            long replacedNanos) {
        String name() {
            return NAME_PREFIX + Sha256.hex(text).substring(0, 8);
        }
    }

    /** The strategies for choosing a request's baseline error rate, in order of preference. */
    private enum Baseline {
        SAME_METHOD,
        /**
         * Compares a POST with earlier GET requests for the same URL, because a rarely used form
         * may not have been submitted before the change.
         */
        PAGE_OF_FORM;

        @Nullable Double errorShare(Earlier before, SampledRequest request) {
            Double same = before.errorShares.get(key(request));
            if (this == SAME_METHOD) {
                return same;
            }
            boolean isForm =
                    request.method().equals("POST")
                            && request.status() != 404
                            && request.status() != 405;
            return same == null && isForm ? before.errorShares.get("GET " + request.url()) : null;
        }
    }

    /** A sampled request and the error rate of comparable requests before the change. */
    private record Compared(SampledRequest request, double earlierShare) {}

    /**
     * Creates an instance. The first call to {@link #activated} supplies the initial configuration.
     *
     * @param nanoTime a monotonic clock, in nanoseconds
     */
    public ChangeWatch(TrafficSampler sampler, LongSupplier nanoTime) {
        this.sampler = sampler;
        this.nanoTime = nanoTime;
    }

    /**
     * Records that a configuration has been activated. Reloading a configuration with identical
     * text does not count as a change.
     */
    public synchronized void activated(Origins next) {
        if (!text.isEmpty() && !next.text().equals(text)) {
            List<SampledRequest> sample = sampler.readGeneration(MAX_SAMPLE);
            Map<String, Set<String>> clients =
                    sample.stream()
                            .filter(each -> !isError(each))
                            .collect(
                                    groupingBy(
                                            SampledRequest::site,
                                            Collectors.mapping(
                                                    SampledRequest::client, Collectors.toSet())));
            Map<String, Double> shares =
                    sample.stream()
                            .collect(
                                    groupingBy(
                                            ChangeWatch::key,
                                            Collectors.collectingAndThen(
                                                    Collectors.toList(), ChangeWatch::errorShare)));
            earlier.addFirst(new Earlier(text, rules, shares, clients, nanoTime.getAsLong()));
            if (earlier.size() > MAX_CHANGES) {
                earlier.removeLast();
            }
            sampler.startGeneration();
        }
        text = next.text();
        rules =
                next.routes().all().stream()
                        .collect(
                                groupingBy(
                                        each -> each.route().site(),
                                        Collectors.mapping(
                                                ChangeWatch::describe, Collectors.toList())));
    }

    private static String describe(Routes.Listed listed) {
        return listed.rule().describe(listed.rule().keys()) + " " + listed.route().identity();
    }

    /**
     * Returns the text of the configuration with the given {@linkplain Regression#version version
     * name}, or empty if it is no longer retained.
     */
    public synchronized Optional<String> textOf(String version) {
        return earlier.stream()
                .filter(each -> each.name().equals(version))
                .map(Earlier::text)
                .findFirst();
    }

    /** Returns whether the given text is one of the recently replaced configurations. */
    public synchronized boolean wasActive(String configuration) {
        return earlier.stream().anyMatch(each -> each.text.equals(configuration));
    }

    /**
     * Returns a regression for each site whose configuration changed within the last hour and whose
     * error rate has increased since then.
     */
    public synchronized List<Regression> regressions() {
        long now = nanoTime.getAsLong();
        List<Earlier> watched =
                earlier.stream()
                        .filter(each ->
                                now - each.replacedNanos < WATCH_TIME.toNanos()
                                        && !each.text.equals(text))
                        .toList();
        if (watched.isEmpty()) {
            return List.of();
        }
        List<Regression> found = new ArrayList<>();
        sampler.readGeneration(MAX_SAMPLE).stream()
                .collect(groupingBy(SampledRequest::site))
                .forEach((site, requests) ->
                        regression(site, withoutIntendedRejections(requests), watched)
                                .ifPresent(found::add));
        return found;
    }

    private Optional<Regression> regression(
            String site, List<SampledRequest> requests, List<Earlier> watched) {
        List<Earlier> different =
                watched.stream()
                        .filter(each -> !Objects.equals(each.rules.get(site), rules.get(site)))
                        .toList();
        for (Baseline baseline : Baseline.values()) {
            for (Earlier before : different) {
                List<SampledRequest> failed = newFailures(requests, before, baseline);
                if (isWidespread(failed, before.clients.getOrDefault(site, Set.of()))) {
                    return Optional.of(new Regression(site, before.name(), failed));
                }
            }
        }
        return Optional.empty();
    }

    private static boolean isWidespread(List<SampledRequest> failed, Set<String> earlierClients) {
        List<String> affected = failed.stream().map(SampledRequest::client).distinct().toList();
        long known = affected.stream().filter(earlierClients::contains).count();
        return affected.size() >= MIN_CLIENTS || (known > 0 && 2 * known >= earlierClients.size());
    }

    /**
     * Filters out the requests that an access rule rejected, because those rejections are
     * intentional. The 5xx responses that the edge generates are kept, because they may indicate a
     * misconfigured origin address or timeout.
     */
    private static List<SampledRequest> withoutIntendedRejections(List<SampledRequest> requests) {
        long limitedClients =
                requests.stream()
                        .filter(each -> each.status() == 429)
                        .map(SampledRequest::client)
                        .distinct()
                        .count();
        return requests.stream()
                .filter(each ->
                        each.kind() != SampledRequest.Kind.LOCAL
                                || (each.status() == 429 && limitedClients >= MIN_CLIENTS))
                .toList();
    }

    /**
     * Returns the failed requests for the URLs whose error rate has increased. Error rates are also
     * computed per directory and per method, because the errors may be spread over many rarely
     * requested URLs.
     */
    private static List<SampledRequest> newFailures(
            List<SampledRequest> requests, Earlier before, Baseline baseline) {
        Map<String, List<Compared>> groups = new TreeMap<>();
        for (SampledRequest request : requests) {
            Double share = baseline.errorShare(before, request);
            if (share != null) {
                String key = key(request);
                String directory = key.substring(0, key.lastIndexOf('/', key.length() - 2) + 1);
                for (String group : List.of(key, directory + " *", request.method())) {
                    groups.computeIfAbsent(group, _ -> new ArrayList<>())
                            .add(new Compared(request, share));
                }
            }
        }
        return groups.values().stream()
                .filter(ChangeWatch::hasRisen)
                .flatMap(List::stream)
                .filter(ChangeWatch::isNewFailure)
                .map(Compared::request)
                .distinct()
                .toList();
    }

    private static boolean hasRisen(List<Compared> group) {
        List<SampledRequest> requests = group.stream().map(Compared::request).toList();
        double expected =
                group.stream().mapToDouble(each -> each.earlierShare * each.request.weight()).sum();
        return group.stream().filter(ChangeWatch::isNewFailure).count() >= MIN_ERRORS
                && errorShare(requests) - expected / weight(requests) >= MIN_RISE;
    }

    private static boolean isNewFailure(Compared compared) {
        return isError(compared.request) && compared.earlierShare < 1;
    }

    private static double errorShare(List<SampledRequest> requests) {
        return weight(requests.stream().filter(ChangeWatch::isError).toList()) / weight(requests);
    }

    private static double weight(List<SampledRequest> requests) {
        return requests.stream().mapToDouble(SampledRequest::weight).sum();
    }

    private static boolean isError(SampledRequest request) {
        return request.status() >= 400;
    }

    private static String key(SampledRequest request) {
        return request.method() + " " + request.url();
    }
}
