package io.neurocache.edge.http;

import java.util.HashSet;
import java.util.Set;

/**
 * Removes hop-by-hop headers, which apply to a single connection and must not be forwarded or
 * stored (RFC 9110 §7.6.1).
 */
public final class HopByHop {

    private HopByHop() {}

    /**
     * Returns the headers that may be forwarded or stored. This removes the standard hop-by-hop
     * headers and any header listed in Connection. Host is always kept, because removing it would
     * change the meaning of the request.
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
     * Removes the headers that a client has listed in Connection. This happens before any other
     * processing, so that the cache lookup and the origin see the same request.
     *
     * <p>Host, Content-Length and the standard hop-by-hop headers are kept. Proxy headers such as
     * X-Forwarded-For are also kept, because the node decides later whether to trust them.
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

    /**
     * Returns the header names listed in Connection, in lower case. The common value {@code
     * keep-alive} yields an empty set, because Keep-Alive is a hop-by-hop header anyway.
     */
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
