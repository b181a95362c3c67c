package io.neurocache.base;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;

/**
 * Divides a limit on open files among the kinds of sockets that other hosts can make a node open.
 *
 * <p>A node stops if it cannot open a file of its Raft log. So the shares leave part of the limit
 * for the node's own files and for its connections to other members. Each share is at least 1.
 *
 * @param limit the number of files and sockets that the process may have open
 */
public record OpenFiles(long limit) {
    private static final int MAX_OWN_FILES = 750;
    private static final int MAX_RAFT_HANDSHAKES = 512;
    private static final int MAX_RAFT_CLIENTS = 12_000;
    private static final int MAX_FILL_SOCKETS = 250;

    /** Returns the shares for this process. A system without such a limit gets the largest. */
    public static OpenFiles ofProcess() {
        return new OpenFiles(
                ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean os
                        ? os.getMaxFileDescriptorCount()
                        : Integer.MAX_VALUE);
    }

    /** Returns how many connections to the Raft port may be unauthenticated at a time. */
    public int raftHandshakes() {
        return Math.clamp(limit / 16, 1, MAX_RAFT_HANDSHAKES);
    }

    /** Returns how many clients may be connected to the Raft port, not counting members. */
    public int raftClients() {
        return Math.clamp(limit / 8, 1, MAX_RAFT_CLIENTS);
    }

    /**
     * Returns how many HTTP clients may be connected. The same number of requests may be relayed to
     * origins.
     */
    public int httpClients() {
        return Math.clamp((edgeSockets() - fillSockets()) / 2, 1, Integer.MAX_VALUE / 2);
    }

    /** Returns how many sockets may lead to origins: one for each client, and more for fills. */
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
