package io.neurocache.edge;

import io.neurocache.edge.config.Listener;
import io.neurocache.edge.config.Listener.Scheme;
import io.neurocache.edge.exchange.ExchangeHandler;
import io.neurocache.edge.server.HttpServer;
import io.neurocache.edge.server.ServerOptions;
import io.neurocache.edge.tls.ServerCertificates;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.IntFunction;

/**
 * The public listeners of the sites. Thread-safe, but {@link #awaitDrained} and {@link #close} must
 * not be called from an event loop.
 */
final class SiteServers implements AutoCloseable {
    private static final int HTTPS_PORT = 443;

    private final List<Running> all = new ArrayList<>();

    private record Running(Listener listener, HttpServer server) {
        boolean isHttps() {
            return listener.scheme() == Scheme.HTTPS;
        }

        int visiblePort() {
            int port = listener.publicPort();
            return port == 0 ? server.address().getPort() : port;
        }
    }

    private SiteServers() {}

    /**
     * Binds all listeners.
     *
     * @param first the server whose event loops and counters they share
     * @param options limits and timeouts
     * @param handlers creates the handler of a listener from the port that it redirects to; 0 for
     *     the one that the client used
     * @throws IOException when a port cannot be bound; then none stays bound
     */
    static SiteServers start(
            List<Listener> listeners,
            ServerCertificates certificates,
            HttpServer first,
            ServerOptions options,
            IntFunction<ExchangeHandler> handlers)
            throws IOException {
        SiteServers servers = new SiteServers();
        try {
            // HTTPS comes first, because the others redirect to its port.
            List<Listener> sorted =
                    listeners.stream()
                            .sorted(Comparator.comparing(Listener::scheme).reversed())
                            .toList();
            for (Listener listener : sorted) {
                boolean isHttps = listener.scheme() == Scheme.HTTPS;
                ServerOptions own = options.at(listener);
                HttpServer server =
                        first.startAnother(
                                isHttps ? own.withCertificates(certificates) : own,
                                handlers.apply(isHttps ? 0 : servers.httpsPort()));
                servers.all.add(new Running(listener, server));
            }
            return servers;
        } catch (IOException | RuntimeException failed) {
            servers.close();
            throw failed;
        }
    }

    private int httpsPort() {
        return all.stream()
                .filter(Running::isHttps)
                .findFirst()
                .map(Running::visiblePort)
                .orElse(HTTPS_PORT);
    }

    /** Returns the ports that visitors use. */
    List<Integer> visiblePorts() {
        return all.stream().map(Running::visiblePort).toList();
    }

    /** Returns the bound addresses, such as {@code https://0.0.0.0:443}. */
    List<String> addresses() {
        return all.stream()
                .map(each ->
                        each.listener().scheme().name().toLowerCase(Locale.ROOT)
                                + "://"
                                + each.listener()
                                        .address()
                                        .withPort(each.server().address().getPort()))
                .toList();
    }

    /**
     * Replaces the certificates for new connections.
     *
     * @throws IOException when one cannot be used; the old ones stay
     */
    void replaceCertificates(ServerCertificates certificates) throws IOException {
        for (Running each : all) {
            if (each.isHttps()) {
                each.server().replaceCertificates(certificates);
            }
        }
    }

    /** Stops accepting connections and requests, without waiting for those in progress. */
    void startDraining() {
        all.forEach(each -> each.server().startDraining());
    }

    /** Waits for the requests in progress. Returns whether they finished before the deadline. */
    boolean awaitDrained(Duration deadline) {
        long endNanos = System.nanoTime() + deadline.toNanos();
        boolean isDrained = true;
        for (Running each : all) {
            Duration left = Duration.ofNanos(Math.max(0, endNanos - System.nanoTime()));
            isDrained &= each.server().awaitDrained(left);
        }
        return isDrained;
    }

    @Override
    public void close() {
        all.forEach(each -> each.server().close());
    }
}
