package io.neurocache.edge.server.limits;

import io.neurocache.base.Check;
import io.neurocache.edge.model.config.Limit;
import io.neurocache.edge.model.config.Limits;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

/**
 * How long the server waits for a client, and at most for a handler.
 *
 * @param header for the first byte of a connection, the TLS handshake, the HTTP/2 preface, and a
 *     request head from its first byte to its last; 408
 * @param idle between requests
 * @param stalledWrite for any progress of a response with pending bytes
 * @param uploadGrace for a request body that pauses, or falls behind the minimum rate; 408
 * @param silence for any byte of an exchange in either direction, whatever its handler does; 504
 */
public record ServerTimeouts(
        Duration header,
        Duration idle,
        Duration stalledWrite,
        Duration uploadGrace,
        Duration silence) {
    public ServerTimeouts {
        Check.argument(header.isPositive(), "header must be positive");
        Check.argument(idle.isPositive(), "idle must be positive");
        Check.argument(stalledWrite.isPositive(), "stalledWrite must be positive");
        Check.argument(uploadGrace.isPositive(), "uploadGrace must be positive");
        Check.argument(silence.isPositive(), "silence must be positive");
    }

    /** Returns the configured timeouts, and others for a server on the public internet. */
    public static ServerTimeouts of(Limits limits) {
        return new ServerTimeouts(
                Duration.ofMillis(limits.get(Limit.HEADER_TIMEOUT)),
                Duration.ofMillis(limits.get(Limit.IDLE_TIMEOUT)),
                Duration.ofSeconds(60),
                Duration.ofSeconds(60),
                // Longer than any timeout for an origin, which gives the better error.
                Duration.ofMinutes(65));
    }

    /** Returns how often to check deadlines. */
    public Duration sweepPeriod() {
        Duration shortest =
                Collections.min(List.of(header, idle, stalledWrite, uploadGrace, silence));
        return Duration.ofMillis(Math.clamp(shortest.toMillis() / 8, 20, 1_000));
    }
}
