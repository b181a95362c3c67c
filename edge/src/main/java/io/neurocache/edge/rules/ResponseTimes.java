package io.neurocache.edge.rules;

import io.neurocache.base.Check;

/**
 * The two times from which RFC 9111 §4.2.3 computes the age of a response.
 *
 * @param requestTimeMillis when the request was sent, in milliseconds since the epoch
 * @param responseTimeMillis when the head of the response arrived; never before the request
 */
public record ResponseTimes(long requestTimeMillis, long responseTimeMillis) {

    public ResponseTimes {
        Check.argument(
                responseTimeMillis >= requestTimeMillis,
                "the response must not precede its request");
    }
}
