package io.neurocache.edge.client;

import io.neurocache.base.Check;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * The connection limits, health check settings and trusted certificate authorities of an {@code
 * OriginPool}.
 *
 * @param authorities the PEM files of certificate authorities to trust in addition to the JDK's
 *     defaults. The files are read when TLS is first needed for an origin.
 */
public record OriginOptions(Pooling pooling, Health health, List<Path> authorities) {
    public OriginOptions {
        authorities = List.copyOf(authorities);
    }

    public static OriginOptions defaults() {
        return new OriginOptions(Pooling.defaults(), Health.defaults(), List.of());
    }

    /** Returns a copy of these options with a different list of certificate authority files. */
    public OriginOptions withAuthorities(List<Path> others) {
        return new OriginOptions(pooling, health, others);
    }

    /**
     * The limits of a connection pool. Each limit applies separately to every combination of
     * address and event loop.
     *
     * @param maxConnections the maximum number of connections, including those still being opened;
     *     must be at least 1. Calls beyond this limit wait in a queue.
     * @param maxIdle the maximum number of idle connections; must be at least 1
     * @param maxWaiting the maximum number of queued calls; must be at least 1. When the queue
     *     overflows, the oldest call of the client with the most queued calls fails as {@code
     *     OVERLOADED}.
     * @param waitTimeout how long a call may wait in the queue before it fails as {@code
     *     OVERLOADED}
     * @param idleTimeout how long to keep an idle connection if the origin does not specify a
     *     timeout. Most servers close idle connections after 5 seconds or more. This timeout should
     *     be shorter so that the pool never sends a request on a connection that the server is
     *     closing.
     * @param maxAge the age at which a connection stops accepting new requests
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
         * Returns the default limits. They allow 256 connections, each with a maximum age of 25
         * seconds and an idle timeout of 4 seconds, and let up to 1,024 calls wait for 10 seconds.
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
     * The settings for detecting and avoiding unhealthy addresses.
     *
     * @param firstPenalty how long an address stays at the end of the failover order after its
     *     first failure. This backoff doubles with each further failure, up to {@code maxPenalty}.
     * @param probeInterval the interval between health checks of an address
     * @param probeWhileUsedWithin how long health checks continue after an address was last used. A
     *     configured address that is failing or has a health path is checked beyond this time.
     * @param pingAfter how long an HTTP/2 connection with active requests may be silent before a
     *     PING is sent. The origin then has the same amount of time to respond.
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
         * Returns the default settings. The backoff grows from 1 to 30 seconds, health checks run
         * every 5 seconds, an address counts as unused after a minute, and a PING is sent after 10
         * seconds of silence.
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
