package io.neurocache.neurod.advice;

import io.neurocache.base.Plural;
import io.neurocache.edge.http.address.HostMap;
import io.neurocache.edge.http.address.OriginAddress;
import io.neurocache.edge.model.config.Listener;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.config.Site;
import io.neurocache.neurod.config.DroppedAccess;
import io.neurocache.neurod.config.Origins;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Finds the effects of a change to origins.yaml that its author may not expect. */
public record ChangeWarnings(Origins old, Origins next) {
    private static final int MAX_NAMED = 5;

    /** Returns the warnings that follow from the two files alone. */
    public List<String> ofSites() {
        List<String> warnings = new ArrayList<>();
        Set<String> hosts = old.routes().sites().hosts();
        HostMap<Site> after = next.routes().sites();
        if (!hosts.isEmpty()
                && !after.hosts().isEmpty()
                && hosts.stream().allMatch(host -> after.find(host) == null)) {
            warnings.add(
                    "this file serves none of the current sites; neuroctl config rollback restores"
                            + " them, and neuroctl site set changes a site without replacing it");
        }
        add(
                warnings,
                "these sites would become reachable at more addresses (%s); give each one its own"
                        + " \"listen\" setting to keep it private",
                DroppedAccess.published(old, next).stream());
        add(
                warnings,
                "the node would start to accept connections from other machines, on %s",
                publicAddresses(old).isEmpty() ? publicAddresses(next).stream() : Stream.empty());
        add(
                warnings,
                "visitors of %s would be redirected to HTTPS, but no listener or trusted proxy"
                        + " provides it; add an HTTPS listener, or set http=serve",
                after.hosts().stream()
                        .filter(host -> lacksHttps(next, host) && !lacksHttps(old, host)));
        hosts.stream()
                .filter(host -> !after.hosts().contains(host))
                .flatMap(this::takeover)
                .limit(MAX_NAMED)
                .forEach(warnings::add);
        return warnings;
    }

    /**
     * Tries the new origins and folders on this node, and warns of those that do not work.
     *
     * @throws InterruptedException if the thread is interrupted while it waits for the origins
     */
    public List<String> ofOrigins(int node) throws InterruptedException {
        List<OriginAddress> added = new ArrayList<>(originsIn(next.routes()));
        added.removeAll(Set.copyOf(originsIn(old.routes())));
        List<String> warnings = new ArrayList<>(OriginReachability.check(node, added));
        next.routes().sites().values().stream()
                .flatMap(site -> site.origins().stream())
                .filter(origin -> origin.isDirectory() && added.contains(origin))
                .distinct()
                .limit(OriginReachability.MAX_ORIGINS)
                .flatMap(origin -> Stream.ofNullable(origin.directory()))
                .forEach(folder -> warnings.addAll(FolderCheck.warnings(folder)));
        return warnings;
    }

    private static List<OriginAddress> originsIn(Routes routes) {
        return routes.origins().stream().map(OriginAddress::withoutPath).distinct().toList();
    }

    private static List<String> publicAddresses(Origins origins) {
        return origins.listeners().stream()
                .map(Listener::address)
                .filter(address -> !address.isLoopback())
                .map(String::valueOf)
                .toList();
    }

    private static boolean lacksHttps(Origins origins, String host) {
        Site site = origins.routes().sites().byHost().get(host);
        return site != null
                && !site.servesHttp()
                && !site.listeners().isEmpty()
                && site.listeners().stream().noneMatch(Listener::isHttps)
                && !origins.routes().hasTrustedProxies();
    }

    /** Says which site answers for a host that has lost its own, if there is one. */
    private Stream<String> takeover(String host) {
        HostMap<Site> after = next.routes().sites();
        Site named = after.findNamed(host);
        if (after.find(host) == null) {
            return Stream.empty();
        }
        String heir = named == null ? "the default site" : "the site " + named.hosts().getFirst();
        return Stream.of("%s would answer the requests for %s".formatted(heir, host));
    }

    private static void add(List<String> warnings, String format, Stream<String> subjects) {
        List<String> all = subjects.map(HostMap::inWords).toList();
        if (all.size() > MAX_NAMED) {
            String others = " and " + Plural.of(all.size() - MAX_NAMED, "other");
            warnings.add(
                    format.replace("%s", String.join(", ", all.subList(0, MAX_NAMED)) + others));
        } else if (!all.isEmpty()) {
            warnings.add(format.replace("%s", String.join(", ", all)));
        }
    }
}
