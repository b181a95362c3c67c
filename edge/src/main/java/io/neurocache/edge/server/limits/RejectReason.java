package io.neurocache.edge.server.limits;

/**
 * The reasons why the server can reject or terminate a request or connection. Each reason is
 * counted separately in {@link ServerCounters}.
 */
public enum RejectReason {
    /** The connection limit was reached, and this client's address had the most connections. */
    CONNECTION_LIMIT,
    /** The memory budget was exhausted, and this client's address was using the most memory. */
    MEMORY,
    /** The request violates the syntax or framing of its HTTP version. */
    MALFORMED,
    URI_TOO_LONG,
    HEADER_TOO_LARGE,
    /** The HTTP version, the method or the {@code Expect} header is not supported. */
    NOT_SUPPORTED,
    /**
     * The request headers, request body or handshake arrived too slowly, or the client stopped
     * reading the response.
     */
    TOO_SLOW,
    /** The TLS handshake failed, or an HTTP/1 client sent an invalid TLS record. */
    TLS,
    /**
     * A listener that uses the PROXY protocol received a connection from an address that is not a
     * trusted proxy.
     */
    NOT_A_PROXY;

    /**
     * Returns the reason that corresponds to an HTTP error status, or {@link #MALFORMED} if there
     * is no more specific reason.
     */
    public static RejectReason of(int status) {
        return switch (status) {
            case 408, 504 -> TOO_SLOW;
            case 414 -> URI_TOO_LONG;
            case 431 -> HEADER_TOO_LARGE;
            case 417, 501, 505 -> NOT_SUPPORTED;
            default -> MALFORMED;
        };
    }
}
