package io.neurocache.cluster.client;

import io.neurocache.base.Check;
import io.neurocache.raft.auth.PortSecurity;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of a client.
 *
 * @param endpoints servers of the cluster, 1 to {@link #MAX_ENDPOINTS}; the first one that responds
 *     is used
 * @param timeout the timeout of a call including redirects and retries; 1 ms to an hour
 * @param security the secret and certificates to authenticate with
 * @param relay carries all requests; null to connect to the Raft ports
 * @param fallback carries the requests that a Raft port rejects for lack of a credential; null to
 *     let them fail
 */
public record ClientConfig(
        List<Endpoint> endpoints,
        Duration timeout,
        PortSecurity security,
        @Nullable Relay relay,
        @Nullable Relay fallback) {
    /** The maximum number of endpoints; no Raft cluster has more servers. */
    public static final int MAX_ENDPOINTS = 64;

    private static final long MAX_TIMEOUT_MILLIS = 3_600_000;

    public ClientConfig(List<Endpoint> endpoints, Duration timeout) {
        this(endpoints, timeout, PortSecurity.NONE);
    }

    public ClientConfig(List<Endpoint> endpoints, Duration timeout, PortSecurity security) {
        this(endpoints, timeout, security, null, null);
    }

    public ClientConfig {
        endpoints = List.copyOf(endpoints);
        Check.argument(
                !endpoints.isEmpty() && endpoints.size() <= MAX_ENDPOINTS,
                "there must be 1 to 64 endpoints",
                endpoints.size());
        Check.argument(
                timeout.compareTo(Duration.ofMillis(1)) >= 0
                        && timeout.compareTo(Duration.ofMillis(MAX_TIMEOUT_MILLIS)) <= 0,
                "timeout must be from 1 ms to an hour");
    }
}
