package io.neurocache.edge.http;

/** Reads the {@code Retry-After} header (RFC 9110 §10.2.3). */
public final class RetryAfter {
    private static final String NAME = "Retry-After";

    private RetryAfter() {}

    /**
     * Returns how long a response asks its receiver to wait, or 0 if the header is missing or
     * invalid. A date is compared with the response's own {@code Date}, because the origin's clock
     * may be wrong.
     */
    public static long millis(Fields response, long wallMillis) {
        String value = response.first(NAME);
        if (value == null) {
            return 0;
        }
        long seconds = Tokens.digits(value, Integer.MAX_VALUE);
        if (seconds != Tokens.NOT_A_NUMBER) {
            return seconds * 1_000;
        }
        long until = HttpDate.parse(value, wallMillis);
        long date = HttpDate.parse(response, "Date", wallMillis);
        return until == HttpDate.INVALID
                ? 0
                : Math.max(0, until - (date == HttpDate.INVALID ? wallMillis : date));
    }
}
