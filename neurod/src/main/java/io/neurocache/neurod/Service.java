package io.neurocache.neurod;

import io.neurocache.edge.tls.ServerCertificates;
import io.neurocache.neurod.cluster.ClusterConfig;
import io.neurocache.neurod.cluster.ConfigGate;
import io.neurocache.neurod.config.Origins;
import io.neurocache.raft.auth.PortSecurity;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;

/**
 * The slab, edge and Raft server that the daemon runs. The daemon decides when to start, reload and
 * stop them; the service does it.
 *
 * <p>Called only by the daemon's main thread.
 */
public interface Service extends AutoCloseable {

    /** Returns the listen address, with the actual port if port 0 was configured. */
    InetSocketAddress address();

    /**
     * Applies new sites and routes, new certificates and new Raft port security to future requests
     * and connections. If it throws, nothing has changed.
     */
    void reload(Origins origins, ServerCertificates certificates, PortSecurity raft)
            throws IOException;

    /** Returns whether the listeners of the sites are open, and are others than these. */
    boolean needsRestart(Origins origins);

    /** Returns whether an earlier process has had the cluster's configuration and certificates. */
    boolean wasConfigured();

    /**
     * Starts to serve the sites, and makes {@code /health} return 200.
     *
     * @throws IOException if a listener cannot be bound
     */
    void open(Origins origins, ServerCertificates certificates) throws IOException;

    /**
     * Sets what runs when there may be a {@link #pendingChange} or a request to reload. It is
     * called on any thread and must not block.
     */
    void watch(Runnable listener);

    /** See {@link ConfigGate#pending}. No new lease counts until it is {@link #enforced}. */
    long pendingChange();

    /** See {@link ConfigGate#enforced}. */
    void enforced(long change);

    /**
     * Writes the cluster's certificates for these sites to files. Returns whether one has changed.
     */
    boolean copyCertificates(Origins origins) throws IOException, InterruptedException;

    /** Returns whether an operator has requested a reload since the last call, over HTTP. */
    boolean hasReloadRequest();

    /**
     * Reports that a reload failed and the old configuration stays active.
     *
     * @param errors at least one
     */
    void reloadFailed(List<String> errors);

    /**
     * Returns the origins.yaml that the whole cluster uses, as far as this node has applied the
     * log.
     */
    ClusterConfig.Version clusterConfig() throws IOException, InterruptedException;

    /**
     * Tells operators what this node did with a version.
     *
     * @param problem why it cannot use the version; empty if it does
     */
    void reportClusterConfig(long version, String problem);

    /**
     * Saves state that speeds up the next start, and repeats lost reports; called every few
     * seconds.
     */
    void checkpoint();

    /** Makes {@code /health} return 503 from now on. Everything else keeps working. */
    void announceStop();

    /**
     * Stops accepting HTTP connections and waits for requests in flight.
     *
     * @return whether all requests finished in time
     */
    boolean drain(Duration atMost) throws InterruptedException;

    /**
     * Stops what uses the cache, then aborts the remaining requests and closes the slab cleanly.
     */
    @Override
    void close() throws IOException;
}
