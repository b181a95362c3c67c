package io.neurocache.edge.client;

import io.neurocache.base.Check;
import java.time.Duration;

/**
 * The options of a {@code PeerPool}.
 *
 * @param limits limits on calls and connections
 * @param times timeouts
 * @param backOff the back-off after a peer failed
 */
public record PeerOptions(Limits limits, Times times, BackOff backOff) {
    public static PeerOptions defaults() {
        return new PeerOptions(Limits.defaults(), Times.defaults(), BackOff.defaults());
    }

    /**
     * Limits on calls and connections. All numbers apply per event loop.
     *
     * @param maxStreams maximum number of concurrent calls to one peer, at least 1; the peer may
     *     allow fewer
     * @param maxWaiting maximum number of calls that wait for a peer; further ones are {@code
     *     OVERLOADED}
     * @param maxConnections maximum number of connected peers, including those being connected, at
     *     least 1. An idle connection is closed for a new one; if there is none, the call is {@code
     *     OVERLOADED}
     */
    public record Limits(int maxStreams, int maxWaiting, int maxConnections) {
        public Limits {
            Check.argument(maxStreams >= 1, "maxStreams must be at least 1");
            Check.argument(maxWaiting >= 1, "maxWaiting must be at least 1");
            Check.argument(maxConnections >= 1, "maxConnections must be at least 1");
        }

        /** Returns the defaults: 100 streams, 1024 waiting calls, 64 peers. */
        public static Limits defaults() {
            return new Limits(100, 1024, 64);
        }
    }

    /**
     * Timeouts.
     *
     * @param connect for a connection, including DNS and handshake; a call waits for it at most for
     *     {@code waiting}
     * @param waiting for a free stream
     * @param head for the head of a response
     * @param stall for further data of a body
     * @param silence for any packet while a call is in progress; a peer that does not even
     *     acknowledge is considered dead
     * @param idle how long an idle connection is kept
     */
    public record Times(
            Duration connect,
            Duration waiting,
            Duration head,
            Duration stall,
            Duration silence,
            Duration idle) {
        public Times {
            Check.argument(connect.isPositive(), "connect must be positive");
            Check.argument(waiting.isPositive(), "waiting must be positive");
            Check.argument(head.isPositive(), "head must be positive");
            Check.argument(stall.isPositive(), "stall must be positive");
            Check.argument(silence.isPositive(), "silence must be positive");
            Check.argument(idle.isPositive(), "idle must be positive");
        }

        /**
         * Returns the defaults: 5 s to connect, of which a call waits 1 s; 60 s for the head and 30
         * s for further data, because the peer may have to wait for an origin; 2 s of silence; 50 s
         * idle.
         */
        public static Times defaults() {
            return new Times(
                    Duration.ofSeconds(5),
                    Duration.ofSeconds(1),
                    Duration.ofSeconds(60),
                    Duration.ofSeconds(30),
                    Duration.ofSeconds(2),
                    Duration.ofSeconds(50));
        }
    }

    /**
     * The back-off after a connection to a peer failed. Calls to the peer fail at once during this
     * time.
     *
     * @param first the back-off after the first failure; doubles with each further one
     * @param max the maximum back-off
     */
    public record BackOff(Duration first, Duration max) {
        public BackOff {
            Check.argument(first.isPositive(), "first must be positive");
            Check.argument(max.compareTo(first) >= 0, "max must not be less than first");
        }

        /** Returns the defaults: 500 ms to 15 s. */
        public static BackOff defaults() {
            return new BackOff(Duration.ofMillis(500), Duration.ofSeconds(15));
        }
    }
}
