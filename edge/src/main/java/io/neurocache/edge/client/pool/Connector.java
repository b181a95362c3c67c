package io.neurocache.edge.client.pool;

import io.neurocache.edge.http.address.HostPort;
import org.jspecify.annotations.Nullable;

/** The way to one address. Calls with equal connectors share connections. Immutable. */
sealed interface Connector permits TcpConnector, QuicConnector {

    HostPort address();

    /** Returns whether the next connection is expected to serve many calls at once. */
    boolean isMultiplexed();

    /**
     * Returns whether all calls share one connection, which {@link ConnectionPool#connect} opens.
     * Otherwise a call opens a connection if it finds none.
     */
    default boolean hasOneConnection() {
        return false;
    }

    /** Creates an attempt whose connection goes first to a call, if one is given. */
    ConnectAttempt attempt(ConnectionPool owner, @Nullable PooledCall call, long timeoutNanos);
}
