package io.neurocache.cluster.client;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The address of a server's Raft port.
 *
 * @param host a host name or IP address, without brackets
 * @param port a port number from 1 to 65535
 */
public record Endpoint(String host, int port) {
    private static final int MAX_PORT = 65_535;

    public Endpoint {
        if (host.isEmpty() || port < 1 || port > MAX_PORT) {
            throw new IllegalArgumentException(
                    "an endpoint must be HOST:PORT, with a port between 1 and 65535");
        }
    }

    /**
     * Parses an endpoint of the form {@code host:port}. An IPv6 address must be enclosed in
     * brackets.
     *
     * @throws IllegalArgumentException if the text is invalid; the message describes the expected
     *     format
     */
    public static Endpoint parse(String text) {
        int colon = text.lastIndexOf(':');
        String host = colon < 0 ? "" : text.substring(0, colon);
        if (host.startsWith("[") && host.endsWith("]")) {
            host = host.substring(1, host.length() - 1);
        } else if (host.indexOf(':') >= 0) {
            throw invalidEndpoint(text);
        }
        if (host.contains("[") || host.contains("]")) {
            throw invalidEndpoint(text);
        }
        try {
            return new Endpoint(host, Integer.parseInt(text, colon + 1, text.length(), 10));
        } catch (IllegalArgumentException _) {
            throw invalidEndpoint(text);
        }
    }

    /**
     * Parses a comma-separated list of endpoints.
     *
     * @throws IllegalArgumentException if any of the endpoints is invalid
     */
    public static List<Endpoint> list(String text) {
        return Stream.of(text.split(",", -1)).map(String::strip).map(Endpoint::parse).toList();
    }

    // Linking the methods that a record would generate takes a tenth of the time of a neuroctl
    // command, and the AOT cache cannot save that work.
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Endpoint that && host.equals(that.host) && port == that.port;
    }

    @Override
    public int hashCode() {
        return 31 * host.hashCode() + port;
    }

    private static IllegalArgumentException invalidEndpoint(String text) {
        return new IllegalArgumentException(
                "invalid endpoint \""
                        + text
                        + "\": use HOST:PORT, with a port between 1 and 65535");
    }

    @Override
    public String toString() {
        return (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + port;
    }
}
