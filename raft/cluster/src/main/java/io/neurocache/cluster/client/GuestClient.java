package io.neurocache.cluster.client;

import io.neurocache.raft.auth.AuthException;
import io.neurocache.raft.auth.ClusterTls;
import io.neurocache.raft.auth.GuestHandler;
import io.neurocache.raft.auth.PortSecurity;
import java.io.IOException;
import java.time.Duration;

/** Sends a request to a node's {@link GuestHandler}, without a certificate. */
public final class GuestClient {
    private GuestClient() {}

    /**
     * Sends one frame and returns the payload of the reply.
     *
     * @param authorityHash the hash of the cluster's authority, or at least its first 32 digits
     * @throws AuthException if the server is not a node of that cluster; nothing was sent
     * @throws IOException if the connection fails or takes too long
     */
    public static byte[] exchange(
            Endpoint endpoint, String authorityHash, byte[] request, Duration timeout)
            throws IOException {
        var security = new PortSecurity(null, ClusterTls.ofGuest(authorityHash));
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        try (Connection connection = Connection.open(endpoint, security, deadlineNanos)) {
            return connection.exchange(request, deadlineNanos);
        }
    }
}
