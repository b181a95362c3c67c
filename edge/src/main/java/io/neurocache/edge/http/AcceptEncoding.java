package io.neurocache.edge.http;

/**
 * The weights of content codings in Accept-Encoding (RFC 9110 §12.5.3). Does not allocate, because
 * hits use it.
 */
public final class AcceptEncoding {
    /** The result for a coding that a request names neither itself nor by {@code *}. */
    public static final int NOT_LISTED = -1;

    private static final String NAME = "Accept-Encoding";
    private static final int FULL = 1000;

    private AcceptEncoding() {}

    /**
     * Returns the weight of a coding in thousandths, by its own entry or else by that of {@code *}.
     * 0 means that it is not acceptable. An invalid weight counts as 1.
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

    /** Returns the weight of an entry whose parameters, if any, begin at {@code semicolon}. */
    private static int weight(String text, int semicolon, int end) {
        int at = skipBlanks(text, semicolon + 1, end);
        if (at + 2 >= end || !text.regionMatches(true, at, "q=0", 0, 3)) {
            return FULL;
        }
        int weight = 0;
        int digit = FULL / 10;
        // After "q=0" and the point.
        for (int i = at + 4; i < end && digit > 0 && Tokens.isDigit(text.charAt(i)); i++) {
            weight += (text.charAt(i) - '0') * digit;
            digit /= 10;
        }
        return weight;
    }
}
