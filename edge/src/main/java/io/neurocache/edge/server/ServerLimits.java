package io.neurocache.edge.server;

import io.neurocache.base.Check;
import io.neurocache.edge.http.RequestCheck;

/**
 * Limits on what a client may send or open.
 *
 * @param headerBytes maximum size of a request's fields (HTTP/1.1: including the request line); 431
 * @param uriBytes maximum length of a request target; 414
 * @param bodyBytes maximum size of a request body; 413
 * @param connections maximum number of open TCP connections, and separately of QUIC connections;
 *     further ones are closed at once
 * @param streams maximum number of concurrent requests on one HTTP/2 or HTTP/3 connection
 * @param uploadBytesPerSecond minimum rate of a request body that is being received, averaged over
 *     {@link ServerTimeouts#uploadGrace}
 */
public record ServerLimits(
        int headerBytes,
        int uriBytes,
        long bodyBytes,
        int connections,
        int streams,
        int uploadBytesPerSecond) {
    /** Checks the ranges. */
    public ServerLimits {
        Check.argument(headerBytes >= 1024, "headerBytes must be at least 1024");
        Check.argument(uriBytes >= 64, "uriBytes must be at least 64");
        Check.argument(bodyBytes >= 0, "bodyBytes must not be negative");
        Check.argument(connections >= 1, "connections must be at least 1");
        Check.argument(streams >= 1, "streams must be at least 1");
        Check.argument(uploadBytesPerSecond >= 0, "uploadBytesPerSecond must not be negative");
    }

    /** Returns the limits for parsing a request head. */
    RequestCheck.Limits toRequestLimits() {
        return new RequestCheck.Limits(uriBytes, headerBytes);
    }

    /** Returns limits for a server on the public internet. */
    public static ServerLimits defaults() {
        return new ServerLimits(32 << 10, 8 << 10, Long.MAX_VALUE, 20_000, 100, 500);
    }

    /** Returns a copy with another limit on request bodies. */
    public ServerLimits withBodyBytes(long bytes) {
        return new ServerLimits(
                headerBytes, uriBytes, bytes, connections, streams, uploadBytesPerSecond);
    }

    /** Returns a copy with another limit on connections. */
    public ServerLimits withConnections(int count) {
        return new ServerLimits(
                headerBytes, uriBytes, bodyBytes, count, streams, uploadBytesPerSecond);
    }

    /** Returns a copy with another limit on concurrent streams. */
    public ServerLimits withStreams(int count) {
        return new ServerLimits(
                headerBytes, uriBytes, bodyBytes, connections, count, uploadBytesPerSecond);
    }

    /** Returns a copy with another minimum upload rate; 0 disables it. */
    public ServerLimits withUploadBytesPerSecond(int rate) {
        return new ServerLimits(headerBytes, uriBytes, bodyBytes, connections, streams, rate);
    }
}
