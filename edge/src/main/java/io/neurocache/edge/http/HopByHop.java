package io.neurocache.edge.http;

import java.util.List;
import java.util.Set;

/**
 * Separates connection-specific (hop-by-hop) fields from those of the message (RFC 9110 §7.6.1).
 * Stateless: safe from any thread.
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
        List<String> connectionOptions = Tokens.list(fields, "Connection");
        Fields.Builder kept = Fields.builder();
        for (int i = 0; i < fields.count(); i++) {
            String name = fields.name(i);
            if (!isHopByHop(name) && !containsIgnoreCase(connectionOptions, name)) {
                kept.add(name, fields.value(i));
            }
        }
        return kept.build();
    }

    /**
     * Returns whether the sender of a request accepts trailers in the response (RFC 9110 §10.1.4).
     */
    public static boolean acceptsTrailers(Fields request) {
        return request.contains("TE")
                && Tokens.list(request, "TE").stream().anyMatch("trailers"::equalsIgnoreCase);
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
        Fields.Builder kept = request.toBuilder();
        for (String option : Tokens.list(request, "Connection")) {
            if (!isHopByHop(option)
                    && !FRAMING.contains(Tokens.lower(option))
                    && !UpstreamFields.isProxyField(option)) {
                kept.remove(option);
            }
        }
        return kept.build();
    }

    private static boolean containsIgnoreCase(List<String> connectionOptions, String name) {
        return !name.equalsIgnoreCase("Host")
                && connectionOptions.stream().anyMatch(name::equalsIgnoreCase);
    }
}
