package io.neurocache.neurod.common.config;

import io.neurocache.edge.http.address.HostPort;
import io.neurocache.edge.model.config.Listener;
import io.neurocache.edge.model.config.Site;
import java.io.IOException;
import java.net.ServerSocket;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Keeps a change from moving a site to ports that cannot be opened, which would take the site down.
 * Only a node without peers can know that in advance. The check comes before the change is stored,
 * so that the change cannot hold back later ones.
 */
public final class PortCheck {
    private final Set<Integer> ownPorts;

    /** Why each address that has been tried cannot be opened, or an empty string if it can. */
    private final Map<HostPort, String> tried = new HashMap<>();

    private PortCheck(Origins active) {
        ownPorts =
                active.listeners().stream()
                        .map(listener -> listener.address().port())
                        .collect(Collectors.toSet());
    }

    /**
     * Checks that each site whose listeners change gets at least one that can be opened.
     *
     * @throws ConfigException if it does not, with a message that names the port
     */
    public static void check(Origins active, Origins next) throws ConfigException {
        var ports = new PortCheck(active);
        var errors = new ConfigErrors();
        for (Site site : next.routes().sites().values()) {
            Site old = active.routes().sites().byHost().get(site.hosts().getFirst());
            List<Listener> listeners = site.listeners();
            if (old != null
                    && !listeners.isEmpty()
                    && !old.listeners().equals(listeners)
                    && listeners.stream().noneMatch(each -> ports.failure(each).isEmpty())) {
                errors.add(
                        "cannot listen on " + listeners.getFirst().address(),
                        ports.failure(listeners.getFirst())
                                + "; the site "
                                + site.hosts().getFirst()
                                + " would have no open port, so free the port or choose another");
            }
        }
        errors.throwIfAny();
    }

    private String failure(Listener listener) {
        HostPort address = listener.address();
        // The node itself may hold the port until the change, so only the address can be tried.
        return tried.computeIfAbsent(
                ownPorts.contains(address.port()) ? address.withPort(0) : address, PortCheck::bind);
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
