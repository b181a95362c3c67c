package io.neurocache.edge.client;

import io.neurocache.base.Check;
import io.neurocache.edge.client.OriginOptions.Pooling;
import java.time.Duration;
import java.util.List;

/**
 * The limits and timeouts of a {@code PeerPool}. Each limit applies separately to every event loop.
 *
 * @param transport how requests are sent
 * @param pooling the limits for the calls to one peer, where {@code maxConnections} is the number
 *     of concurrent calls. Over HTTP/3, a call waits for a handshake for at most {@code
 *     waitTimeout}, even if {@code connect} is longer.
 * @param maxPeers the maximum number of HTTP/3 connections, including those still being opened;
 *     must be at least 1. At this limit, an idle connection is closed to make room for a new one.
 *     If no connection is idle, the call fails as {@code OVERLOADED}.
 * @param connect the timeout for connecting, including the DNS lookup and the handshake
 * @param head the timeout for the response headers. It must allow time for the peer to fetch the
 *     response from an origin.
 * @param stall the timeout for the next part of a response body
 * @param silence how long a peer may take to react to a probe before it is considered dead. A peer
 *     is probed if calls are in progress and it has sent nothing for half of this time.
 * @param firstBackOff the period after a failed connection attempt during which calls fail
 *     immediately. It doubles with each further failure, up to {@code maxBackOff}.
 */
public record PeerOptions(
        PeerTransport transport,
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
                PeerTransport.HTTP3,
                new Pooling(100, 100, 1024, Duration.ofSeconds(1), Duration.ofSeconds(50), never),
                /* maxPeers= */ 64,
                /* connect= */ Duration.ofSeconds(5),
                /* head= */ Duration.ofSeconds(60),
                /* stall= */ Duration.ofSeconds(30),
                /* silence= */ Duration.ofSeconds(2),
                /* firstBackOff= */ Duration.ofMillis(500),
                /* maxBackOff= */ Duration.ofSeconds(15));
    }

    /** Returns a copy of these options with a different transport. */
    public PeerOptions withTransport(PeerTransport other) {
        return new PeerOptions(
                other, pooling, maxPeers, connect, head, stall, silence, firstBackOff, maxBackOff);
    }
}
