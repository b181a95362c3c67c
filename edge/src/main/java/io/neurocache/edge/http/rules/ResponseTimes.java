package io.neurocache.edge.http.rules;

import io.neurocache.base.Check;

/**
 * The timestamps needed to compute the age of a response (RFC 9111 §4.2.3).
 *
 * @param requestTimeMillis when the request was sent, according to the node's monotonic {@code
 *     SteadyClock}
 * @param responseTimeMillis when the response headers arrived. This must not be earlier than the
 *     request time.
 * @param wallMillis the wall-clock arrival time in milliseconds since the epoch, used if the
 *     response has no Date header
 */
public record ResponseTimes(long requestTimeMillis, long responseTimeMillis, long wallMillis) {

    public ResponseTimes {
        Check.argument(
                responseTimeMillis >= requestTimeMillis,
                "the response time must not be earlier than the request time");
    }

    /** Creates an instance from request and response times that were read from the wall clock. */
    public ResponseTimes(long requestTimeMillis, long responseTimeMillis) {
        this(requestTimeMillis, responseTimeMillis, responseTimeMillis);
    }
}
