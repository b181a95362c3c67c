package io.neurocache.edge.client;

import io.neurocache.base.Check;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * The options of an {@code OriginPool}.
 *
 * @param authorities PEM files of certificate authorities to trust in addition to those of the JDK;
 *     read when the first origin with TLS is used
 */
public record OriginOptions(Pooling pooling, Health health, List<Path> authorities) {
    public OriginOptions {
        authorities = List.copyOf(authorities);
    }

    public static OriginOptions defaults() {
        return new OriginOptions(Pooling.defaults(), Health.defaults(), List.of());
    }

    public OriginOptions withAuthorities(List<Path> others) {
        return new OriginOptions(pooling, health, others);
    }

    /**
     * Limits on connections. All numbers apply per address and event loop.
     *
     * @param maxConnections maximum number of connections, including those being opened, at least
     *     1; further calls wait
     * @param maxIdle maximum number of idle connections, at least 1
     * @param maxWaiting maximum number of waiting calls, at least 1; above it the oldest of the
     *     client that has most is {@code OVERLOADED}
     * @param waitTimeout how long a call waits before it is {@code OVERLOADED}
     * @param idleTimeout how long an idle connection is kept if the origin states no time. Most
     *     servers close after 5 s or more. This side should close first, so that no request is sent
     *     to a closing connection
     * @param maxAge how long a connection accepts new requests
     */
    public record Pooling(
            int maxConnections,
            int maxIdle,
            int maxWaiting,
            Duration waitTimeout,
            Duration idleTimeout,
            Duration maxAge) {
        public Pooling {
            Check.argument(maxConnections >= 1, "maxConnections must be at least 1");
            Check.argument(maxIdle >= 1, "maxIdle must be at least 1");
            Check.argument(maxWaiting >= 1, "maxWaiting must be at least 1");
            Check.argument(waitTimeout.isPositive(), "waitTimeout must be positive");
            Check.argument(idleTimeout.isPositive(), "idleTimeout must be positive");
            Check.argument(maxAge.isPositive(), "maxAge must be positive");
        }

        /**
         * Returns the defaults: 256 connections for 25 s, idle ones for 4 s, 1024 calls waiting up
         * to 10 s.
         */
        public static Pooling defaults() {
            return new Pooling(
                    256,
                    256,
                    1024,
                    Duration.ofSeconds(10),
                    Duration.ofSeconds(4),
                    Duration.ofSeconds(25));
        }
    }

    /**
     * When to avoid an address.
     *
     * @param firstPenalty how long an address is tried last after a failure; doubles with each
     *     further one
     * @param probeInterval the time between two health checks of an address
     * @param probeWhileUsedWithin health checks stop when an address was not used for this long,
     *     unless it fails
     * @param pingAfter how long an HTTP/2 connection with requests may be silent until the origin
     *     must answer a PING, for which it has the same time again
     */
    public record Health(
            Duration firstPenalty,
            Duration maxPenalty,
            Duration probeInterval,
            Duration probeWhileUsedWithin,
            Duration pingAfter) {
        public Health {
            Check.argument(firstPenalty.isPositive(), "firstPenalty must be positive");
            Check.argument(
                    maxPenalty.compareTo(firstPenalty) >= 0,
                    "maxPenalty must not be less than firstPenalty");
            Check.argument(probeInterval.isPositive(), "probeInterval must be positive");
            Check.argument(
                    probeWhileUsedWithin.isPositive(), "probeWhileUsedWithin must be positive");
            Check.argument(pingAfter.isPositive(), "pingAfter must be positive");
        }

        /**
         * Returns the defaults: penalties from 1 s to 30 s, checks every 5 s up to a minute after
         * use, and a PING after 10 s.
         */
        public static Health defaults() {
            return new Health(
                    Duration.ofSeconds(1),
                    Duration.ofSeconds(30),
                    Duration.ofSeconds(5),
                    Duration.ofSeconds(60),
                    Duration.ofSeconds(10));
        }
    }
}
