package io.neurocache.edge;

import io.neurocache.edge.model.config.Listener;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.config.SitePorts;
import io.neurocache.edge.model.tls.ServerCertificates;
import io.neurocache.edge.server.HttpServer;
import io.neurocache.edge.server.ListenException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The servers behind the sites' listeners, which come and go with the configuration.
 *
 * <p>A change takes two steps, so that it can be abandoned in between. {@link #bind} opens the new
 * ports, where connections wait in the kernel's queue. Once the new routes are active, {@link
 * #start} accepts those connections and closes the ports that no site needs. The requests in
 * progress on a closed port have {@link #MAX_DRAIN_TIME} to finish.
 *
 * <p>This class is thread-safe, but must not be used from an event loop.
 */
final class SiteServers {
    static final Duration MAX_DRAIN_TIME = Duration.ofMinutes(10);

    private final Binder binder;
    private final LongSupplier nanoTime;
    private final Map<Listener, HttpServer> open = new LinkedHashMap<>();
    private final List<Draining> draining = new ArrayList<>();

    /** Creates the server for a listener. */
    @FunctionalInterface
    interface Binder {
        /**
         * Binds a listener's port, as {@link HttpServer#bindAnother} does.
         *
         * @throws IOException if the port cannot be bound or a certificate cannot be used
         */
        HttpServer bind(
                Listener listener, @Nullable ServerCertificates tls, List<HttpServer> overlapping)
                throws IOException;
    }

    /** The sites to serve, together with their certificates. */
    record Plan(Routes routes, ServerCertificates certificates, List<Listener> listeners) {
        Plan(Routes routes, ServerCertificates certificates) {
            this(routes, certificates, Listener.ofAll(routes.sites().values()));
        }

        /** Returns the certificates of those sites that a listener serves. */
        ServerCertificates certificatesAt(Listener listener) {
            return certificates.only(host -> {
                var site = routes.sites().find(host);
                return site != null && site.isServedAt(listener);
            });
        }
    }

    /** A server whose port is closed, and whose requests may finish until a deadline. */
    private record Draining(Listener listener, HttpServer server, long deadlineNanos) {}

    SiteServers(Binder binder, LongSupplier nanoTime) {
        this.binder = binder;
        this.nanoTime = nanoTime;
    }

    /**
     * Binds the ports that a plan needs and that are not open yet. An open port is closed now only
     * if it is in the way, which is the case if its address or its settings have changed.
     *
     * @return the listeners that could not be opened, or whose UDP port could not be opened
     * @throws IOException if a certificate cannot be used
     */
    synchronized Map<Listener, ListenException> bind(Plan plan) throws IOException {
        List<Listener> wanted = plan.listeners();
        drain(old ->
                !wanted.contains(old)
                        && wanted.stream()
                                .anyMatch(each -> !open.containsKey(each) && each.overlaps(old)));
        closeDrained();
        Map<Listener, ListenException> failures = new LinkedHashMap<>();
        for (Listener listener : wanted) {
            try {
                bind(listener, plan);
            } catch (ListenException e) {
                failures.put(listener, e);
            }
        }
        return failures;
    }

    private void bind(Listener listener, Plan plan) throws IOException {
        HttpServer server = open.get(listener);
        if (server == null) {
            List<HttpServer> overlapping =
                    open.entrySet().stream()
                            .filter(each -> listener.overlaps(each.getKey()))
                            .map(Map.Entry::getValue)
                            .toList();
            ServerCertificates tls = listener.isHttps() ? plan.certificatesAt(listener) : null;
            server = binder.bind(listener, tls, overlapping);
            open.put(listener, server);
        }
        // The kernel would spread the packets of the old connections over both sets of sockets.
        boolean mustWait =
                draining.stream()
                        .anyMatch(old -> old.listener.overlaps(listener) && old.server.hasUdp());
        if (!mustWait) {
            server.bindUdp();
        }
    }

    /**
     * Gives each open listener of a plan its certificates.
     *
     * @throws IOException if a certificate cannot be used
     */
    synchronized void replaceCertificates(Plan plan) throws IOException {
        for (Listener listener : plan.listeners()) {
            HttpServer server = open.get(listener);
            if (server != null && listener.isHttps()) {
                server.replaceCertificates(plan.certificatesAt(listener));
            }
        }
    }

    /** Accepts connections on the ports of a plan, and closes all other ports. */
    synchronized void start(Plan plan) {
        drain(old -> !plan.listeners().contains(old));
        open.values().forEach(HttpServer::startAccepting);
        closeDrained();
    }

    private void drain(Predicate<Listener> isRemoved) {
        for (Listener listener : open.keySet().stream().filter(isRemoved).toList()) {
            HttpServer server = open.remove(listener);
            if (server != null) {
                server.startDraining();
                server.endEventStreams();
                long deadlineNanos = nanoTime.getAsLong() + MAX_DRAIN_TIME.toNanos();
                draining.add(new Draining(listener, server, deadlineNanos));
            }
        }
    }

    private void closeDrained() {
        for (Draining each : List.copyOf(draining)) {
            if (each.server.isIdle() || nanoTime.getAsLong() - each.deadlineNanos >= 0) {
                each.server.close();
                draining.remove(each);
            } else {
                each.server.closeUdpIfIdle();
            }
        }
    }

    synchronized SitePorts ports() {
        Map<Listener, Integer> bound = new LinkedHashMap<>();
        open.forEach((listener, server) -> bound.put(listener, server.address().getPort()));
        return new SitePorts(bound);
    }

    /** Returns the open addresses, such as {@code https://0.0.0.0:443}, with HTTPS first. */
    synchronized List<String> urls() {
        return open.entrySet().stream()
                .sorted(Comparator.comparing(each -> !each.getKey().isHttps()))
                .map(each ->
                        (each.getKey().isHttps() ? "https://" : "http://")
                                + each.getKey()
                                        .address()
                                        .withPort(each.getValue().address().getPort()))
                .toList();
    }

    /** Returns all servers, including those that are only finishing their requests. */
    synchronized List<HttpServer> all() {
        return Stream.concat(open.values().stream(), draining.stream().map(Draining::server))
                .toList();
    }
}
