package io.neurocache.edge.cache.request;

import io.neurocache.edge.cache.fill.OriginAllowance;
import io.neurocache.edge.model.exchange.Exchange;
import io.neurocache.edge.model.insight.EdgeCounters;

/**
 * Enforces the {@link OriginAllowance} by slowing down clients that cause far more origin traffic
 * than they actually read. This class is thread-safe.
 */
public final class Throttle {
    /**
     * The maximum time that a request may be delayed. Requests that would have to wait longer are
     * rejected.
     */
    public static final long MAX_DELAY_NANOS = 10_000_000_000L;

    private final OriginAllowance allowance;
    private final EdgeCounters counters;

    /** Creates a throttle that enforces the given allowance. */
    public Throttle(OriginAllowance allowance, EdgeCounters counters) {
        this.allowance = allowance;
        this.counters = counters;
    }

    /**
     * Returns whether the request must be forwarded unchanged because its client has exceeded the
     * allowance, and increments a counter if so. Call this before any fetch that could download
     * more than the client reads. Requests from peers are exempt, because the peer has already
     * checked them.
     */
    public boolean deniesFill(Exchange exchange, CacheRequest request) {
        boolean isDenied = request.peer() == null && isOverAllowance(exchange);
        if (isDenied) {
            counters.overAllowance.increment();
        }
        return isDenied;
    }

    /** Returns how long a request must wait because its client has abandoned many downloads. */
    public long delayNanos(Exchange exchange, CacheRequest request) {
        return request.peer() == null ? allowance.delayNanos(exchange.visitor().address()) : 0;
    }

    /** Returns whether the client has exceeded its allowance, without updating any counter. */
    public boolean isOverAllowance(Exchange exchange) {
        return allowance.isExceeded(exchange.visitor().address());
    }

    /**
     * Records that a client disconnected during a pass-through response; see {@link
     * OriginAllowance#abandoned}.
     */
    public void abandoned(Exchange exchange, long receivedBytes, long length) {
        allowance.abandoned(exchange.visitor().address(), receivedBytes, length);
    }
}
