package io.neurocache.edge.http;

import java.util.Objects;

/**
 * Lets an HTTP/1.1 response to a peer have both a length and a trailer. The peer needs the length
 * to store the body and to serve ranges, and the trailer has the checksum of a body that is still
 * arriving. Only a chunked body can have trailers, and it must not have {@code Content-Length} (RFC
 * 9112 §6.2), so the length travels in a hop-by-hop header.
 */
public final class PeerFraming {
    /** The name of the header, which the sender must also list in {@code Connection}. */
    public static final String LENGTH = "NeuroCache-Length";

    private PeerFraming() {}

    /**
     * Returns the headers for sending a body in chunks. They must include {@code Content-Length}.
     */
    public static Fields forChunks(Fields response) {
        String length = Objects.requireNonNull(response.first("Content-Length"));
        return response.toBuilder().remove("Content-Length").set(LENGTH, length).build();
    }

    /**
     * Returns the headers of a peer's HTTP/1.1 response with their original {@code Content-Length},
     * and without the headers that describe the connection.
     */
    public static Fields restore(Fields received) {
        // An origin could send a header of the same name, but its Connection header is never
        // forwarded.
        String length = Tokens.has(received, "Connection", LENGTH) ? received.first(LENGTH) : null;
        Fields kept = received.without(line -> line.is(FieldKind.CONNECTION));
        return length == null
                ? kept
                : kept.toBuilder().remove(LENGTH).add("Content-Length", length).build();
    }
}
