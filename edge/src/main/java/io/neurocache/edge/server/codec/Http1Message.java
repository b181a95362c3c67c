package io.neurocache.edge.server.codec;

import io.neurocache.edge.http.RequestHead;

/** The result of decoding a request head. */
public sealed interface Http1Message {
    /**
     * A valid request.
     *
     * @param version11 true for HTTP/1.1, false for 1.0
     * @param bodyLength 0 without a body, -1 if it is chunked
     * @param keepAlive whether the client wants to keep the connection open
     * @param expectContinue whether the client waits for a 100 response before it sends the body
     * @param upgrade the protocols to which the client may switch; empty for none
     */
    record Request(
            RequestHead head,
            boolean version11,
            long bodyLength,
            boolean keepAlive,
            boolean expectContinue,
            String upgrade)
            implements Http1Message {}

    /** A rejected request. Its handler is not called, and further input is discarded. */
    record Rejected(int status, String reason) implements Http1Message {}
}
