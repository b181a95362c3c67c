package io.neurocache.edge.http;

import java.util.HashSet;
import java.util.Set;

/**
 * Separates connection-specific (hop-by-hop) fields from those of the message (RFC 9110 §7.6.1).
 */
public final class HopByHop {

    private HopByHop() {}

    /**
     * Returns the lines that may be forwarded or stored: without hop-by-hop fields and those that
     * Connection lists. Host stays, because the message would change without it.
     */
    public static Fields endToEnd(Fields fields) {
        Set<String> listed = connectionOptions(fields);
        return fields.without(line ->
                line.is(FieldKind.HOP_BY_HOP) || (isListed(line, listed) && !line.isNamed("Host")));
    }

    /**
     * Returns whether the sender of a request accepts trailers in the response (RFC 9110 §10.1.4).
     */
    public static boolean acceptsTrailers(Fields request) {
        return Tokens.has(request, "TE", "trailers");
    }

    /**
     * Returns the lines of a client request without those that Connection lists. Called first, so
     * that the request that selects a stored response equals the one that the origin receives.
     * Host, Content-Length and hop-by-hop fields stay, and so do fields in which a proxy describes
     * the client, because the edge must see them to distrust them.
     */
    static Fields withoutConnectionOptions(Fields request) {
        Set<String> listed = connectionOptions(request);
        return listed.isEmpty()
                ? request
                : request.without(line ->
                        isListed(line, listed)
                                && !line.is(FieldKind.FRAMING)
                                && UpstreamFields.isEndToEnd(line));
    }

    private static boolean isListed(Field line, Set<String> listed) {
        return !listed.isEmpty() && listed.contains(Tokens.lower(line.name()));
    }

    /** Returns the names that Connection lists, in lower case. Keep-Alive need not be listed. */
    private static Set<String> connectionOptions(Fields fields) {
        String connection = fields.combined("Connection");
        if (connection == null || connection.equalsIgnoreCase("keep-alive")) {
            return Set.of();
        }
        Set<String> listed = new HashSet<>();
        Tokens.list(fields, "Connection").forEach(name -> listed.add(Tokens.lower(name)));
        return listed;
    }
}
