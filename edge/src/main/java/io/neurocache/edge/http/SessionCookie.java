package io.neurocache.edge.http;

import java.util.StringJoiner;

/**
 * Defines the dashboard's session cookie and removes it from requests. Browsers send a cookie to
 * every port of a host, so the session cookie can also appear in requests that are meant for an
 * origin.
 */
public final class SessionCookie {
    /** The prefix of the cookie's name. The rest of the name is the node's port number. */
    public static final String PREFIX = "neurocache-session-";

    /**
     * The header that carries the session key. It appears in the response that starts a session and
     * in subsequent requests.
     */
    public static final String KEY_FIELD = "NeuroCache-Session";

    private SessionCookie() {}

    /**
     * Returns the request headers with all dashboard session cookies removed, whichever node set
     * them.
     */
    public static Fields removeFrom(Fields request) {
        String cookies = request.combined("Cookie");
        if (cookies == null || !cookies.contains(PREFIX)) {
            return request;
        }
        return request.map((name, value) -> {
            String others = name.equalsIgnoreCase("Cookie") ? others(value) : value;
            return others.isEmpty() && !value.isEmpty() ? null : others;
        });
    }

    private static String others(String line) {
        StringJoiner others = new StringJoiner(";");
        for (String pair : line.split(";", -1)) {
            if (!Tokens.trim(pair).startsWith(PREFIX)) {
                others.add(pair);
            }
        }
        return Tokens.trim(others.toString());
    }
}
