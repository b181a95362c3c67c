package io.neurocache.raft.auth;

import java.time.InstantSource;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The secret and certificates of one side of a connection. Only the certificates authenticate it.
 *
 * @param secret the cluster's secret, for sealing and signing; null if this side does not have it
 * @param tls the certificates, from the secret or from files; null for unencrypted connections
 * @param admitsAnonymous whether a port with certificates also accepts connections without TLS.
 *     Their clients are anonymous: they can never act as a server, and the application decides what
 *     else they may do
 */
public record PortSecurity(
        @Nullable SharedSecret secret, @Nullable ClusterTls tls, boolean admitsAnonymous) {
    /**
     * No authentication. A client that uses it is anonymous. A server that uses it trusts every
     * connection completely, which is only safe on a simulated network.
     */
    public static final PortSecurity NONE = new PortSecurity(null, null);

    /** Creates the security of a side that admits no anonymous clients. */
    public PortSecurity(@Nullable SharedSecret secret, @Nullable ClusterTls tls) {
        this(secret, tls, false);
    }

    /** Returns the same security for a port that also accepts connections without TLS. */
    public PortSecurity admittingAnonymous() {
        return new PortSecurity(secret, tls, true);
    }

    /** Returns the secret of a side that is known to have one, as every node does. */
    public SharedSecret requireSecret() {
        return Objects.requireNonNull(secret, "this side has no secret");
    }

    /** Returns the security of a node that issues its own certificates. */
    public static PortSecurity ofNode(SharedSecret secret) {
        return new PortSecurity(secret, ClusterTls.ofNode(secret, InstantSource.system()));
    }

    /** Returns the security of a client that issues its own certificates. */
    public static PortSecurity ofOperator(SharedSecret secret) {
        return new PortSecurity(secret, ClusterTls.ofOperator(secret, InstantSource.system()));
    }
}
