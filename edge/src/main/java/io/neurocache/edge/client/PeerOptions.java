package io.neurocache.edge.client;

import io.neurocache.base.Check;
import io.neurocache.edge.client.OriginOptions.Pooling;
import java.time.Duration;
import java.util.List;

/**
 * The limits and timeouts of a {@code PeerPool}. Each limit applies separately to every event loop.
 *
 * @param pooling the limits for a single connection to a peer. Calls share that connection, so
 *     {@code maxConnections} limits the number of concurrent calls. A call waits for a handshake
 *     for at most {@code waitTimeout}, even if {@code connect} is longer.
 * @param maxPeers the maximum number of peer connections, including those still being opened; must
 *     be at least 1. At this limit, an idle connection is closed to make room for a new one. If no
 *     connection is idle, the call fails as {@code OVERLOADED}.
 * @param connect the timeout for connecting, including the DNS lookup and the handshake
 * @param head the timeout for the response headers. It must allow time for the peer to fetch the
 *     response from an origin.
 * @param stall the timeout for the next part of a response body
 * @param silence the timeout for receiving any packet while a call is in progress. A peer that does
 *     not even acknowledge packets is considered dead.
 * @param firstBackOff the period after a failed connection attempt during which calls fail
 *     immediately. It doubles with each further failure, up to {@code maxBackOff}.
 */
public record PeerOptions(
        Pooling pooling,
        int maxPeers,
        Duration connect,
        Duration head,
        Duration stall,
        Duration silence,
        Duration firstBackOff,
        Duration maxBackOff) {
    public PeerOptions {
        Check.argument(maxPeers >= 1, "maxPeers must be at least 1");
        for (Duration time : List.of(connect, head, stall, silence, firstBackOff)) {
            Check.argument(time.isPositive(), "all timeouts and backoff periods must be positive");
        }
        Check.argument(
                maxBackOff.compareTo(firstBackOff) >= 0,
                "maxBackOff must not be less than firstBackOff");
    }

    /**
     * Returns the default options, under which peer connections effectively have no maximum age.
     */
    public static PeerOptions defaults() {
        Duration never = Duration.ofDays(36_500);
        return new PeerOptions(
                new Pooling(100, 1, 1024, Duration.ofSeconds(1), Duration.ofSeconds(50), never),
                /* maxPeers= */ 64,
                /* connect= */ Duration.ofSeconds(5),
                /* head= */ Duration.ofSeconds(60),
                /* stall= */ Duration.ofSeconds(30),
                /* silence= */ Duration.ofSeconds(2),
                /* firstBackOff= */ Duration.ofMillis(500),
                /* maxBackOff= */ Duration.ofSeconds(15));
    }
}
