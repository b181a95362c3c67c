package io.neurocache.edge.http;

import java.util.HexFormat;

/**
 * Validates and normalizes the authority of a request (RFC 9110 §4.2, RFC 3986 §3.2). Does not
 * resolve names. Never throws on input.
 */
public final class Authority {

    /** No name in DNS has others. Servers decode or cut at them, and find another site's host. */
    private static final String NAME_MARKS = "-._~*";

    private static final int MAX_CHARS = 259;
    private static final int MAX_PORT = 65_535;

    private Authority() {}

    /** Returns whether a text is a host with an optional port: no user name, no path. */
    public static boolean isValid(String authority) {
        if (authority.isEmpty() || authority.length() > MAX_CHARS) {
            return false;
        }
        int hostEnd = authority.charAt(0) == '[' ? bracketEnd(authority) : nameEnd(authority);
        return hostEnd > 0 && isPortOrEnd(authority, hostEnd);
    }

    /**
     * Normalizes an authority: lower case, without the dot at the end of a fully qualified name,
     * and without port 80 or 443. Accepts any text.
     */
    public static String canonical(String authority) {
        int colon = authority.lastIndexOf(':');
        boolean hasPort = colon > authority.lastIndexOf(']');
        int end = hasPort ? colon : authority.length();
        int nameEnd = end;
        while (nameEnd > 1 && authority.charAt(nameEnd - 1) == '.') {
            nameEnd--;
        }
        int port = end + 1;
        while (port < authority.length() && authority.charAt(port) == '0') {
            port++;
        }
        boolean keepsPort = hasPort && !isDefaultPort(authority, port);
        if (nameEnd == end && keepsPort == hasPort && port == end + 1) {
            return Tokens.lower(authority);
        }
        String host = Tokens.lower(authority.substring(0, nameEnd));
        return keepsPort ? host + ":" + authority.substring(port) : host;
    }

    /** Returns whether the port is absent, 80 or 443, which all refer to the same site. */
    private static boolean isDefaultPort(String authority, int from) {
        return switch (authority.length() - from) {
            case 0 -> true;
            case 2 -> authority.endsWith("80");
            case 3 -> authority.endsWith("443");
            default -> false;
        };
    }

    /** Returns the index after an address in brackets, or -1. */
    private static int bracketEnd(String authority) {
        int close = authority.indexOf(']');
        for (int i = 1; i < close; i++) {
            char c = authority.charAt(i);
            if (!HexFormat.isHexDigit(c) && c != ':' && c != '.') {
                return -1;
            }
        }
        return close > 2 ? close + 1 : -1;
    }

    private static int nameEnd(String authority) {
        int at = 0;
        while (at < authority.length()
                && Tokens.isAlphanumericOr(NAME_MARKS, authority.charAt(at))) {
            at++;
        }
        return at;
    }

    private static boolean isPortOrEnd(String authority, int hostEnd) {
        if (hostEnd == authority.length()) {
            return true;
        }
        if (authority.charAt(hostEnd) != ':') {
            return false;
        }
        String port = authority.substring(hostEnd + 1);
        // RFC 3986 §3.2.3 allows an empty port.
        long number = port.isEmpty() ? 1 : Tokens.digits(port, Integer.MAX_VALUE);
        return number > 0 && number <= MAX_PORT;
    }
}
