package io.neurocache.edge.http;

/**
 * The head of a response.
 *
 * @param status the status code, 100 to 999
 * @param fields the field lines
 */
public record ResponseHead(int status, Fields fields) {

    /** Requires a status with three digits. */
    public ResponseHead {
        if (status < 100 || status > 999) {
            throw new IllegalArgumentException("the status must have three digits");
        }
    }

    public ResponseHead withFields(Fields otherFields) {
        return new ResponseHead(status, otherFields);
    }
}
