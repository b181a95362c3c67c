package io.neurocache.edge.server.limits;

/** Why the server rejected or ended a request or a connection. */
public enum RejectReason {
    /** The connection limit was reached, and the address had most connections. */
    CONNECTION_LIMIT,
    /** The memory budget was used up, and the address held most of it. */
    MEMORY,
    /** The request violates the syntax or framing of its HTTP version. */
    MALFORMED,
    URI_TOO_LONG,
    HEADER_TOO_LARGE,
    /** The HTTP version, method or expectation is not supported. */
    NOT_SUPPORTED,
    /** A head, body or handshake arrived too slowly, or the client stopped reading. */
    TOO_SLOW,
    /** The TLS handshake failed. */
    TLS,
    /** A listener for the PROXY protocol got a connection from another address. */
    NOT_A_PROXY;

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
