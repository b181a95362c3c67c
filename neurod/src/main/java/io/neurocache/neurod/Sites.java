package io.neurocache.neurod;

import io.neurocache.edge.Edge;
import io.neurocache.edge.config.Listener;
import io.neurocache.edge.config.Routes;
import io.neurocache.edge.tls.ServerCertificates;
import io.neurocache.neurod.acme.CertificateManager;
import io.neurocache.neurod.config.Origins;
import io.neurocache.raft.auth.SharedSecret;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The sites of a node. A node without the cluster's configuration serves none, because its own
 * origins.yaml may lack a rule such as {@code deny}. Main thread only.
 */
final class Sites {
    private static final Logger LOG = LoggerFactory.getLogger(Sites.class);

    private final Edge edge;
    private final CertificateManager certificateManager;

    /** Exists once the node has had the configuration. It is lost together with the Raft data. */
    private final Path marker;

    private final boolean wasConfigured;

    /** The bound listeners; null until {@link #open}. */
    private @Nullable List<Listener> listeners;

    Sites(Edge edge, CertificateManager certificateManager, DataDirectory data) {
        this.edge = edge;
        this.certificateManager = certificateManager;
        this.marker = data.raft().resolve("configured");
        this.wasConfigured = Files.exists(marker);
    }

    /** See {@link Service#wasConfigured}. */
    boolean wasConfigured() {
        return wasConfigured;
    }

    /** Returns the routes that the edge may use now. */
    Routes routesOf(Origins origins) {
        return wasConfigured || listeners != null ? origins.routes() : Routes.PENDING;
    }

    /** Binds the listeners, and serves these sites from now on. */
    void open(Origins origins, ServerCertificates certificates, @Nullable SharedSecret secret)
            throws IOException {
        listeners = origins.listeners();
        edge.replace(origins.routes(), certificates);
        if (!origins.listeners().isEmpty()) {
            List<String> bound =
                    edge.listenForSites(origins.listeners(), certificates, certificateManager);
            LOG.info("sites are served on {}", String.join(", ", bound));
        }
        certificateManager.configure(origins.acme(), secret);
        try {
            Files.write(marker, new byte[0]);
        } catch (IOException e) {
            LOG.warn("the next start may need a leader: {}", DataDirectory.reason(e));
        }
    }

    /** Replaces routes and certificates. If it throws, nothing has changed. */
    void replace(Origins origins, ServerCertificates certificates, @Nullable SharedSecret secret)
            throws IOException {
        edge.replace(routesOf(origins), certificates);
        if (listeners != null) {
            certificateManager.configure(origins.acme(), secret);
        }
    }

    /** See {@link Service#needsRestart}. */
    boolean needsRestart(Origins origins) {
        return listeners != null && !listeners.equals(origins.listeners());
    }
}
