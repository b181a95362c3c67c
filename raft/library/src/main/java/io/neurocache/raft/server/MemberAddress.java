package io.neurocache.raft.server;

import io.neurocache.base.Check;

/**
 * A server of the cluster and its addresses.
 *
 * @param id the server's id, from 1
 * @param host a host name or IP address
 * @param port the Raft port, 1 to 65535; 0 for a single server that takes any free port
 * @param service the address of the application as host:port, or empty. The library carries it but
 *     does not use it
 * @param kind whether it votes
 */
public record MemberAddress(int id, String host, int port, String service, Kind kind) {

    /** The role of an initial member. */
    public enum Kind {
        VOTER,
        /** Receives the log but does not vote. */
        LEARNER
    }

    /** Creates a voting member. */
    public MemberAddress(int id, String host, int port, String service) {
        this(id, host, port, service, Kind.VOTER);
    }

    public MemberAddress {
        Check.argument(id >= 1, "a member's id must be at least 1", id);
        Check.argument(!host.isEmpty(), "a member needs a host");
        Check.argument(port >= 0 && port <= 65_535, "a port must be from 0 to 65535", port);
    }

    /** Returns the Raft address as host:port, with brackets around an IPv6 address. */
    public String raft() {
        return (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + port;
    }
}
