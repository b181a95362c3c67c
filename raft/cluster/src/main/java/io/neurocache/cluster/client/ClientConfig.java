package io.neurocache.cluster.client;

import io.neurocache.base.Check;
import io.neurocache.raft.auth.PortSecurity;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of a {@link RaftClient}.
 *
 * @param endpoints the addresses of 1 to {@link #MAX_ENDPOINTS} servers in the cluster; the client
 *     uses the first server that responds
 * @param timeout the time limit for each call, including redirects and retries, from 1 ms to one
 *     hour
 * @param security the secret and certificates to authenticate with
 * @param relay the relay through which all requests are sent, or null to connect directly to the
 *     Raft ports
 * @param fallback the relay to use when a Raft port rejects a request for lack of credentials, or
 *     null to let such requests fail
 */
public record ClientConfig(
        List<Endpoint> endpoints,
        Duration timeout,
        PortSecurity security,
        @Nullable Relay relay,
        @Nullable Relay fallback) {
    /** The maximum number of endpoints that a client can be configured with. */
    public static final int MAX_ENDPOINTS = 64;

    private static final long MAX_TIMEOUT_MILLIS = 3_600_000;

    /** Creates a configuration that connects directly to the Raft ports, without credentials. */
    public ClientConfig(List<Endpoint> endpoints, Duration timeout) {
        this(endpoints, timeout, PortSecurity.NONE);
    }

    /**
     * Creates a configuration that connects directly to the Raft ports with the given credentials.
     */
    public ClientConfig(List<Endpoint> endpoints, Duration timeout, PortSecurity security) {
        this(endpoints, timeout, security, null, null);
    }

    public ClientConfig {
        endpoints = List.copyOf(endpoints);
        Check.argument(
                !endpoints.isEmpty() && endpoints.size() <= MAX_ENDPOINTS,
                "there must be between 1 and 64 endpoints",
                endpoints.size());
        Check.argument(
                timeout.compareTo(Duration.ofMillis(1)) >= 0
                        && timeout.compareTo(Duration.ofMillis(MAX_TIMEOUT_MILLIS)) <= 0,
                "the timeout must be between 1 ms and one hour");
    }

    /** Returns a copy of this configuration that connects to different endpoints. */
    public ClientConfig withEndpoints(List<Endpoint> others) {
        return new ClientConfig(others, timeout, security, relay, fallback);
    }
}
