package io.neurocache.edge.client;

import io.neurocache.base.Check;
import io.neurocache.edge.client.OriginOptions.Pooling;
import java.time.Duration;
import java.util.List;

/**
 * The options of a {@code PeerPool}. All numbers apply per event loop.
 *
 * @param pooling the limits for one peer. Its one connection counts once for each call
 * @param maxPeers maximum number of connected peers, including those being connected, at least 1.
 *     An idle connection is closed for a new one; if there is none, the call is {@code OVERLOADED}
 * @param connect the timeout for a connection, including DNS and handshake
 * @param head the timeout for the head of a response. The peer may have to wait for an origin
 * @param stall the timeout for further data of a body
 * @param silence the timeout for any packet while a call is in progress; a peer that does not even
 *     acknowledge is considered dead
 * @param firstBackOff how long calls fail at once after a connection has failed; doubles with each
 *     further failure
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
            Check.argument(time.isPositive(), "all times must be positive");
        }
        Check.argument(maxBackOff.compareTo(firstBackOff) >= 0, "maxBackOff is too short");
    }

    /** Returns the defaults. A connection to a peer is not replaced for its age. */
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
