package io.neurocache.edge.http;

import java.util.StringJoiner;

/**
 * The cookie of a dashboard's session. Browsers send it to all paths and ports of a host, so it may
 * be in any request.
 */
public final class SessionCookie {
    /** The start of its name, which ends with the port. */
    public static final String PREFIX = "neurocache-session-";

    /** The field with the key of a session, in requests and in the response that starts it. */
    public static final String KEY_FIELD = "NeuroCache-Session";

    private SessionCookie() {}

    /** Returns the fields of a request without the cookies of any node. */
    public static Fields removeFrom(Fields request) {
        if (request.all("Cookie").stream().noneMatch(line -> line.contains(PREFIX))) {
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
