package io.neurocache.base;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;

/**
 * Divides the process's file descriptor limit among the different kinds of sockets, so that remote
 * hosts cannot exhaust it.
 *
 * <p>Part of the limit is reserved for this node's own files and its connections to other cluster
 * members, because the node shuts down if it cannot open a Raft log file. Every kind of socket gets
 * at least one descriptor.
 *
 * @param limit the number of files and sockets that the process may have open
 */
public record OpenFiles(long limit) {
    private static final int MAX_OWN_FILES = 750;
    private static final int MAX_RAFT_HANDSHAKES = 512;
    private static final int MAX_RAFT_CLIENTS = 12_000;
    private static final int MAX_FILL_SOCKETS = 250;

    /**
     * Returns an instance based on this process's file descriptor limit. If the platform does not
     * report a limit, {@link Integer#MAX_VALUE} is assumed.
     */
    public static OpenFiles ofProcess() {
        return new OpenFiles(
                ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean os
                        ? os.getMaxFileDescriptorCount()
                        : Integer.MAX_VALUE);
    }

    /** Returns the maximum number of unauthenticated connections to the Raft port. */
    public int raftHandshakes() {
        return Math.clamp(limit / 16, 1, MAX_RAFT_HANDSHAKES);
    }

    /**
     * Returns the default limit on client connections to the Raft port, not counting cluster
     * members.
     */
    public int raftClients() {
        return Math.clamp(limit / 8, 1, MAX_RAFT_CLIENTS);
    }

    /**
     * Returns the limit on client connections to the Raft port. If HTTP clients are limited to less
     * than their share of the descriptors, the rest of that share is added to the {@linkplain
     * #raftClients() default limit}, up to a fixed maximum. The share for origins is not reduced,
     * because a single HTTP/2 client may need many origin connections.
     *
     * @param maxHttpClients the configured limit on HTTP clients, or 0 if there is none
     */
    public int raftClients(int maxHttpClients) {
        int unused = maxHttpClients == 0 ? 0 : Math.max(0, httpClients() - maxHttpClients);
        return Math.min(raftClients() + unused, MAX_RAFT_CLIENTS);
    }

    /**
     * Returns the maximum number of HTTP client connections, which is also the limit on concurrent
     * pass-through requests to origins.
     */
    public int httpClients() {
        return Math.clamp((edgeSockets() - fillSockets()) / 2, 1, Integer.MAX_VALUE / 2);
    }

    /**
     * Returns the maximum number of origin connections. The limit allows one connection per HTTP
     * client, plus extra connections for fetches that fill the cache.
     */
    public int originSockets() {
        return httpClients() + fillSockets();
    }

    private int fillSockets() {
        return Math.clamp(edgeSockets() / 5, 0, MAX_FILL_SOCKETS);
    }

    private long edgeSockets() {
        long ownFiles = Math.min(limit / 3, MAX_OWN_FILES);
        return limit - ownFiles - raftHandshakes() - raftClients();
    }
}
