package io.neurocache.neurod.config;

import io.neurocache.edge.http.address.HostPort;
import io.neurocache.edge.model.config.Listener;
import io.neurocache.edge.model.config.Site;
import java.io.IOException;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a change from moving a site to ports that cannot be opened, which would take the site down.
 * Only a node without peers can know that in advance. The check comes before the change is stored,
 * so that the change cannot hold back later ones.
 */
public final class PortCheck {
    /** How to move a site of a running node. */
    public static final String OTHER_PORT =
            "to use another port, choose it in the dashboard's form for the site, or give the site"
                    + " a setting such as listen=http://127.0.0.1:8088 with neuroctl site set";

    private final Set<Listener> open;

    /** Why each address that has been tried cannot be opened, or an empty string if it can. */
    private final Map<HostPort, String> tried = new HashMap<>();

    private PortCheck(Set<Listener> open) {
        this.open = open;
    }

    /**
     * Describes each site that a change moves to listeners of which none can be opened.
     *
     * @param open the listeners that the node has opened for the active configuration
     */
    public static List<String> problems(Origins active, Set<Listener> open, Origins next) {
        var ports = new PortCheck(open);
        Map<String, Site> served = active.routes().sites().byHost();
        List<String> problems = new ArrayList<>();
        for (Site site : next.routes().sites().values()) {
            List<Listener> listeners = site.listeners();
            boolean isServed =
                    site.hosts().stream()
                            .flatMap(host -> Stream.ofNullable(served.get(host)))
                            .anyMatch(old -> !Collections.disjoint(open, old.listeners()));
            if (isServed
                    && !listeners.isEmpty()
                    && Collections.disjoint(open, listeners)
                    && listeners.stream().noneMatch(each -> ports.failure(each).isEmpty())) {
                problems.add(
                        "cannot listen on %s: %s; the site %s would have no open port, so free the port before you apply this change"
                                .formatted(
                                        listeners.getFirst().address(),
                                        ports.failure(listeners.getFirst()),
                                        site.hosts().getFirst()));
            }
        }
        return problems;
    }

    /**
     * Warns of the ports that this node cannot open, among those that a change adds to a site. Such
     * a change is accepted, because another program may be about to release the port.
     *
     * @param open the listeners that the node has opened for the active configuration
     */
    public static List<String> warnings(Origins active, Set<Listener> open, Origins next) {
        var ports = new PortCheck(open);
        Map<String, Site> before = active.routes().sites().byHost();
        Map<String, List<HostPort>> byFailure = new LinkedHashMap<>();
        next.routes().sites().byHost().entrySet().stream()
                .flatMap(site -> added(before.get(site.getKey()), site.getValue()))
                .distinct()
                .filter(listener -> !open.contains(listener) && !ports.failure(listener).isEmpty())
                .forEach(listener ->
                        byFailure
                                .computeIfAbsent(ports.failure(listener), _ -> new ArrayList<>())
                                .add(listener.address()));
        return byFailure.entrySet().stream()
                .map(each -> warning(each.getValue(), each.getKey()))
                .toList();
    }

    private static String warning(List<HostPort> addresses, String failure) {
        String where = addresses.stream().map(String::valueOf).collect(Collectors.joining(" or "));
        StartException e =
                BindErrors.ofSite(
                        where, addresses.getFirst().port(), OTHER_PORT, new IOException(failure));
        return "this node " + e.getMessage() + "; " + e.hint();
    }

    private static Stream<Listener> added(@Nullable Site old, Site next) {
        return next.listeners().stream()
                .filter(listener -> old == null || !old.listeners().contains(listener));
    }

    private String failure(Listener listener) {
        HostPort address = listener.address();
        // The node itself may hold the port until the change, so only the address can be tried.
        boolean isOwn = open.stream().anyMatch(each -> overlap(each.address(), address));
        return tried.computeIfAbsent(isOwn ? address.withPort(0) : address, PortCheck::bind);
    }

    private static boolean overlap(HostPort one, HostPort other) {
        return one.port() == other.port()
                && (one.isWildcard()
                        || other.isWildcard()
                        || one.resolve().equals(other.resolve()));
    }

    private static String bind(HostPort address) {
        try (var socket = new ServerSocket()) {
            socket.bind(address.resolve());
            return "";
        } catch (IOException e) {
            return String.valueOf(e.getMessage()).toLowerCase(Locale.ROOT);
        }
    }
}
