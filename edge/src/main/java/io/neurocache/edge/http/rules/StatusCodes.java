package io.neurocache.edge.http.rules;

/** Classifies status codes for caching. */
final class StatusCodes {

    static final int OK = 200;
    static final int PARTIAL_CONTENT = 206;
    static final int NOT_MODIFIED = 304;
    static final int FIRST_ERROR = 400;

    private StatusCodes() {}

    /**
     * Returns whether a status is cacheable by default according to RFC 9110 §15.1. Status 206 is
     * excluded because this cache does not store partial responses.
     */
    static boolean isHeuristicallyCacheable(int status) {
        return switch (status) {
            case 200, 203, 204, 300, 301, 308, 404, 405, 410, 414, 501 -> true;
            default -> false;
        };
    }

    /**
     * Returns whether this cache understands a status code in the sense of the {@code
     * must-understand} directive (RFC 9111 §5.2.2.3).
     */
    static boolean isUnderstood(int status) {
        return switch (status) {
            case 200, 201, 202, 203, 204, 205, 207, 208, 226 -> true;
            case 300, 301, 302, 303, 307, 308 -> true;
            case 400, 401, 402, 403, 404, 405, 406, 407, 408, 409, 410, 411, 413, 414, 415 -> true;
            case 417, 421, 422, 423, 424, 425, 426, 428, 429, 431, 451 -> true;
            case 500, 501, 502, 503, 504, 505, 506, 507, 508, 511 -> true;
            default -> false;
        };
    }

    /**
     * Returns whether a status results from a precondition, a range, a request for a delta or a
     * limit on the client, so that the response is valid only for the request that produced it.
     */
    static boolean answersOneRequest(int status) {
        return switch (status) {
            case 226, NOT_MODIFIED, 412, 416 -> true;
            // RFC 6585 forbids caches to store these responses, whatever their headers say.
            case 428, 429, 431, 511 -> true;
            default -> false;
        };
    }

    /**
     * Returns whether a status is an error that may result from a client's headers or address
     * rather than from the URL. Examples are 400 for an oversized header, 403 for a blocked crawler
     * and 503 for a rate limit.
     */
    static boolean mayBeCausedByClient(int status) {
        return status >= FIRST_ERROR && !isHeuristicallyCacheable(status);
    }

    static boolean isSuccess(int status) {
        return status >= 200 && status < 300;
    }
}
