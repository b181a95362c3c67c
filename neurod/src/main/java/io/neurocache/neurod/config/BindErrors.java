package io.neurocache.neurod.config;

import io.neurocache.edge.http.address.HostPort;
import io.neurocache.edge.server.ListenException;
import java.io.IOException;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Turns a failure to bind a port into an error message and a hint for the operator. */
public final class BindErrors {
    private static final int MAX_CAUSES = 8;

    /** How to let an ordinary user listen on ports 80 and 443. */
    private static final String LOW_PORTS =
            "ports below 1024 require AmbientCapabilities=CAP_NET_BIND_SERVICE in the systemd unit,"
                    + " or sysctl net.ipv4.ip_unprivileged_port_start=80";

    private BindErrors() {}

    /** Explains why the node's own address, which {@code flag} configures, cannot be bound. */
    public static StartException of(HostPort configured, String flag, IOException e) {
        return explain(
                        configured.toString(),
                        configured.port(),
                        flag + " HOST:PORT selects a different address",
                        e)
                .orElseGet(() ->
                        StartException.of(
                                "cannot start",
                                "run neurod --check-config with the same options to rule out a"
                                        + " configuration error",
                                e));
    }

    /** Explains why a site's listener cannot be opened when the node starts. */
    public static StartException ofSite(ListenException e) {
        return ofSite(e, "to use other ports, set --listen, or \"listen\" in origins.yaml");
    }

    /**
     * Explains why a site's listener cannot be opened.
     *
     * @param other the advice on choosing another port
     */
    public static StartException ofSite(ListenException e, String other) {
        int port = e.address().getPort();
        String where =
                HostPort.format(e.address().getHostString(), port) + (e.isUdp() ? " (UDP)" : "");
        return ofSite(where, port, other, e);
    }

    static StartException ofSite(String where, int port, String other, IOException e) {
        String reason = Objects.requireNonNullElse(e.getCause(), e).getMessage();
        return explain(where, port, other, e)
                .orElseGet(() ->
                        new StartException("cannot listen on " + where + ": " + reason, other, e));
    }

    private static Optional<StartException> explain(
            String address, int port, String other, IOException e) {
        // Search the whole chain of causes, because each layer wraps the original exception.
        String detail =
                Stream.<Throwable>iterate(e, Objects::nonNull, Throwable::getCause)
                        .limit(MAX_CAUSES)
                        .toList()
                        .toString()
                        .toLowerCase(Locale.ROOT);
        String where = "cannot listen on " + address + ": ";
        if (detail.contains("in use")) {
            String who = "ss -ltunp \"sport = :" + port + "\" shows which process is using it; ";
            return Optional.of(
                    new StartException(where + "address already in use", who + other, e));
        }
        if (detail.contains("permission denied")) {
            return Optional.of(
                    new StartException(where + "permission denied", LOW_PORTS + "; " + other, e));
        }
        if (detail.contains("cannot assign") || detail.contains("unresolved")) {
            return Optional.of(
                    new StartException(
                            where + "not an address of this host",
                            "\"ip address\" lists this host's addresses; use 0.0.0.0 or [::] to"
                                    + " listen on all of them",
                            e));
        }
        return Optional.empty();
    }
}
