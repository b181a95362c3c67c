package io.neurocache.neurod;

import io.neurocache.edge.tls.ServerCertificates;
import io.neurocache.neurod.cluster.ClusterConfig;
import io.neurocache.neurod.config.Origins;
import io.neurocache.raft.auth.PortSecurity;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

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

    /** Returns whether certificate files have been written since the last call. */
    boolean hasNewCertificates();

    /** Returns whether an operator has requested a reload since the last call, over HTTP. */
    boolean hasReloadRequest();

    /**
     * Reports that a reload failed and the old configuration stays active.
     *
     * @param errors at least one
     */
    void reloadFailed(List<String> errors);

    /**
     * Returns the origins.yaml that the whole cluster uses if it is not the known version, else
     * null. Does not block.
     */
    ClusterConfig.@Nullable Version newClusterConfig(long knownVersion);

    /** Uses the current access tokens of the cluster. Does not block. */
    void refreshTokens();

    /**
     * Tells operators what this node did with a version.
     *
     * @param problem why it cannot use the version; empty if it does
     */
    void reportClusterConfig(long version, String problem);

    /** Saves state that speeds up the next start; called every few seconds. */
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
