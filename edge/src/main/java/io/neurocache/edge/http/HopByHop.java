package io.neurocache.edge.http;

import java.util.HashSet;
import java.util.Set;

/**
 * Separates connection-specific (hop-by-hop) fields from those of the message (RFC 9110 §7.6.1).
 */
public final class HopByHop {

    private static final FieldNames NAMES =
            FieldNames.of(
                    """
                    Connection HTTP2-Settings Keep-Alive Proxy-Authenticate Proxy-Authentication-Info
                    Proxy-Authorization Proxy-Connection TE Trailer Transfer-Encoding Upgrade
                    """);

    /** Removing these would change the message, so Connection cannot list them. */
    private static final Set<String> FRAMING = Set.of("content-length", "host");

    private HopByHop() {}

    /** Returns whether a field is always hop-by-hop, whether or not Connection lists it. */
    public static boolean isHopByHop(String name) {
        return NAMES.contains(name);
    }

    /**
     * Returns the lines that may be forwarded or stored: without hop-by-hop fields and those that
     * Connection lists. Host stays, because the message would change without it.
     */
    public static Fields endToEnd(Fields fields) {
        Set<String> listed = connectionOptions(fields);
        return fields.map((name, value) -> {
            boolean isListed = !listed.isEmpty() && listed.contains(Tokens.lower(name));
            return isHopByHop(name) || (isListed && !name.equalsIgnoreCase("Host")) ? null : value;
        });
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
     * Hop-by-hop fields stay, and so do fields in which a proxy describes the client, because the
     * edge must see them to distrust them.
     */
    static Fields withoutConnectionOptions(Fields request) {
        String connection = request.combined("Connection");
        if (connection == null || connection.equalsIgnoreCase("keep-alive")) {
            return request;
        }
        Set<String> listed = connectionOptions(request);
        return request.map((name, value) -> {
            String lower = Tokens.lower(name);
            boolean isRemoved = listed.contains(lower) && !FRAMING.contains(lower);
            return isRemoved && !isHopByHop(lower) && !UpstreamFields.isProxyField(lower)
                    ? null
                    : value;
        });
    }

    /** Returns the names that Connection lists, in lower case. */
    private static Set<String> connectionOptions(Fields fields) {
        if (!fields.contains("Connection")) {
            return Set.of();
        }
        Set<String> listed = new HashSet<>();
        Tokens.list(fields, "Connection").forEach(name -> listed.add(Tokens.lower(name)));
        return listed;
    }
}
