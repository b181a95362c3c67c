package io.neurocache.raft.auth;

import java.time.InstantSource;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The secret and certificates of one side of a connection. Only the certificates authenticate it.
 *
 * @param secret the cluster's secret, for sealing and signing; null if this side does not have it
 * @param tls the certificates, from the secret or from files; null for unencrypted connections
 */
public record PortSecurity(@Nullable SharedSecret secret, @Nullable ClusterTls tls) {
    /** No authentication; only for loopback. */
    public static final PortSecurity NONE = new PortSecurity(null, null);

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
