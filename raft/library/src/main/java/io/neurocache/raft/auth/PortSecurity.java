package io.neurocache.raft.auth;

import org.jspecify.annotations.Nullable;

/**
 * The secret and certificates of one side of a connection. If both are present, both are required.
 *
 * @param secret the shared secret; null if none is required
 * @param tls the certificates; null for unencrypted connections
 */
public record PortSecurity(@Nullable SharedSecret secret, @Nullable ClusterTls tls) {
    /** No authentication; only for loopback. */
    public static final PortSecurity NONE = new PortSecurity(null, null);

    /** Returns whether there is no authentication. */
    public boolean isNone() {
        return secret == null && tls == null;
    }
}
