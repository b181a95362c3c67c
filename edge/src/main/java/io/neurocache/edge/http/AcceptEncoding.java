package io.neurocache.edge.http;

/**
 * Reads the weights (q-values) that a client gives to content codings in its Accept-Encoding header
 * (RFC 9110 §12.5.3). The parser does not allocate, because it runs on cache hits.
 */
public final class AcceptEncoding {
    /**
     * The value that {@link #weight(Fields, String)} returns if the header lists neither the coding
     * nor {@code *}.
     */
    public static final int NOT_LISTED = -1;

    public static final String NAME = "Accept-Encoding";

    /** The one content coding that the node requests for responses that it may store. */
    public static final String GZIP = "gzip";

    /** The value that rules out all content codings, in the form that browsers use for media. */
    public static final String UNENCODED = "identity;q=1, *;q=0";

    private static final int FULL = 1000;

    private AcceptEncoding() {}

    /**
     * Returns the value to send upstream if the response may be stored. It is {@link #GZIP} even if
     * the client does not list gzip, because the node can decode the response. Such a client gets
     * {@link #UNENCODED} only if it needs the origin's own bytes, which it shows by requesting a
     * range or by ruling out gzip explicitly. A peer that receives either value passes it on
     * unchanged.
     */
    public static String toOrigin(Fields request) {
        int weight = weight(request, GZIP);
        return weight == 0 || (weight == NOT_LISTED && request.contains("Range"))
                ? UNENCODED
                : GZIP;
    }

    /** Returns whether the node requests gzip for a client that has not listed it. */
    public static boolean addsGzip(Fields request) {
        return weight(request, GZIP) == NOT_LISTED && !request.contains("Range");
    }

    /**
     * Returns the weight of a content coding in thousandths, from 0 (not acceptable) to 1000. If
     * the coding is not listed, the weight of {@code *} is used, and if that is missing too, the
     * result is {@link #NOT_LISTED}. An invalid weight is treated as {@code q=1}.
     */
    public static int weight(Fields request, String coding) {
        int byStar = NOT_LISTED;
        for (int i = request.find(NAME, 0); i < request.count(); i = request.find(NAME, i + 1)) {
            String value = request.value(i);
            int end;
            for (int start = 0; start < value.length(); start = end + 1) {
                end = Tokens.indexOf(value, ',', start, value.length());
                int nameEnd = Tokens.indexOf(value, ';', start, end);
                if (isName(value, start, nameEnd, coding)) {
                    return weight(value, nameEnd, end);
                }
                if (isName(value, start, nameEnd, "*")) {
                    byStar = weight(value, nameEnd, end);
                }
            }
        }
        return byStar;
    }

    private static int skipBlanks(String text, int from, int end) {
        int at = from;
        while (at < end && Tokens.isBlank(text.charAt(at))) {
            at++;
        }
        return at;
    }

    private static boolean isName(String text, int from, int end, String name) {
        int start = skipBlanks(text, from, end);
        return text.regionMatches(true, start, name, 0, name.length())
                && start + name.length() <= end
                && skipBlanks(text, start + name.length(), end) == end;
    }

    /**
     * Parses the weight of a single entry, whose parameters (if any) start at the index {@code
     * semicolon}.
     */
    static int weight(String text, int semicolon, int end) {
        int at = skipBlanks(text, semicolon + 1, end);
        if (at + 2 >= end || !text.regionMatches(true, at, "q=0", 0, 3)) {
            return FULL;
        }
        int weight = 0;
        int digit = FULL / 10;
        // Read up to three decimal places, which follow the four characters "q=0.".
        for (int i = at + 4; i < end && digit > 0 && Tokens.isDigit(text.charAt(i)); i++) {
            weight += (text.charAt(i) - '0') * digit;
            digit /= 10;
        }
        return weight;
    }
}
