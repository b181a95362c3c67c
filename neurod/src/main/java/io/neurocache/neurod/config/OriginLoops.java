package io.neurocache.neurod.config;

import io.neurocache.edge.http.address.HostPort;
import io.neurocache.edge.http.address.OriginAddress;
import io.neurocache.edge.model.config.Listener;
import java.util.List;
import java.util.stream.Stream;

/** Finds origins that lead back to the node itself, whose visitors would only get a 508. */
public final class OriginLoops {
    private OriginLoops() {}

    /**
     * Returns an error for each loop that a change introduces.
     *
     * @param own the address of the node's own HTTP port
     */
    public static List<String> between(Origins old, Origins next, HostPort own) {
        List<OriginAddress> known = loops(old, own);
        return loops(next, own).stream()
                .filter(origin -> !known.contains(origin))
                .map(origin ->
                        "origin \"%s\": the node itself listens on port %d, so requests would loop back to the node; the application needs a port of its own"
                                .formatted(origin, origin.port()))
                .toList();
    }

    /** An origin with a base path does not count, because it may lead to the node's uploads. */
    private static List<OriginAddress> loops(Origins origins, HostPort own) {
        List<HostPort> ports =
                Stream.concat(Stream.of(own), origins.listeners().stream().map(Listener::address))
                        .toList();
        return origins.routes().origins().stream()
                .filter(origin -> !origin.isDirectory() && !origin.isSocket())
                .filter(origin -> origin.path().isEmpty())
                .filter(origin -> ports.stream().anyMatch(port -> reaches(origin, port)))
                .distinct()
                .toList();
    }

    private static boolean reaches(OriginAddress origin, HostPort listener) {
        var target = new HostPort(origin.host(), origin.port());
        return target.port() == listener.port()
                && (literal(target).equals(literal(listener))
                        || (listener.isWildcard() && target.isLoopback()));
    }

    private static String literal(HostPort address) {
        return address.host().equals("localhost") ? "127.0.0.1" : address.host();
    }
}
