package io.neurocache.edge.http;

import io.neurocache.base.Check;

/** The head of a response, whose status is 100 to 999. */
public record ResponseHead(int status, Fields fields) {

    public ResponseHead {
        Check.argument(status >= 100 && status <= 999, "the status must have three digits");
    }

    public ResponseHead withFields(Fields otherFields) {
        return new ResponseHead(status, otherFields);
    }
}
