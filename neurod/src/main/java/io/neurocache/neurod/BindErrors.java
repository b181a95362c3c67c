package io.neurocache.neurod;

import io.neurocache.edge.http.address.HostPort;
import io.neurocache.edge.server.ListenException;
import io.neurocache.neurod.common.config.StartException;
import java.io.IOException;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;

/** Explains why a port could not be bound. */
final class BindErrors {
    private static final int MAX_CAUSES = 8;

    private BindErrors() {}

    /** Explains a failure at the address of a flag, or else at a listener for sites. */
    static StartException of(HostPort configured, String flag, IOException e) {
        // Each layer wraps the exception with the reason.
        String detail =
                Stream.<Throwable>iterate(e, Objects::nonNull, Throwable::getCause)
                        .limit(MAX_CAUSES)
                        .toList()
                        .toString()
                        .toLowerCase(Locale.ROOT);
        HostPort address = address(configured, e);
        String where = "cannot listen on " + address + ": ";
        String other =
                address.equals(configured)
                        ? flag + " HOST:PORT selects another address"
                        : "--listen, or \"listen\" in origins.yaml, selects other ports";
        if (detail.contains("in use")) {
            String who =
                    "ss -ltunp \"sport = :"
                            + address.port()
                            + "\" shows the process that uses it; ";
            return new StartException(where + "address already in use", who + other, e);
        }
        if (detail.contains("permission denied")) {
            return new StartException(
                    where + "permission denied",
                    "ports below 1024 need AmbientCapabilities=CAP_NET_BIND_SERVICE in the systemd"
                            + " unit, or sysctl net.ipv4.ip_unprivileged_port_start=80; "
                            + other,
                    e);
        }
        if (detail.contains("cannot assign") || detail.contains("unresolved")) {
            return new StartException(
                    where + "not an address of this host",
                    "\"ip address\" lists the addresses; 0.0.0.0 and [::] mean all of them",
                    e);
        }
        return StartException.of(
                "cannot start",
                "neurod --check-config with the same options shows whether the configuration is the"
                        + " cause",
                e);
    }

    private static HostPort address(HostPort configured, IOException e) {
        return e instanceof ListenException failed
                        && failed.address().getPort() != configured.port()
                ? new HostPort(failed.address().getHostString(), failed.address().getPort())
                : configured;
    }
}
