package io.neurocache.edge.access;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.SessionCookie;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/**
 * Sessions of browsers that logged in with a token. A session has two secrets. Its cookie alone
 * only opens the files of the dashboard, because a browser sends it to every server on the same
 * host. Everything else also needs its key, which the dashboard keeps in its storage and sends in
 * the field {@value SessionCookie#KEY_FIELD}.
 *
 * <p>Keeps at most {@value #MAX_SESSIONS} sessions and drops the oldest first. A session expires
 * after 12 hours, ends when its token is revoked, and does not survive a restart.
 */
public final class BrowserSessions {
    static final int MAX_SESSIONS = 64;
    private static final Duration MAX_AGE = Duration.ofHours(12);
    private static final int ID_BYTES = 16;
    private static final int NAME_BYTES = 4;

    private final InstantSource clock;
    private final SecureRandom random = new SecureRandom();

    /**
     * Unique to this node: browsers send cookies to all ports of a host, where several nodes may
     * run.
     */
    private final String cookie;

    /**
     * A session.
     *
     * @param token as {@link AccessTokens#find} returned it
     * @param end in milliseconds since the epoch
     */
    private record Session(String token, String key, long end) {}

    /** By id, the oldest first. Guarded by this. */
    private final SequencedMap<String, Session> sessions = new LinkedHashMap<>();

    public BrowserSessions(InstantSource clock) {
        this.clock = clock;
        this.cookie = SessionCookie.PREFIX + random(NAME_BYTES);
    }

    InstantSource clock() {
        return clock;
    }

    private String random(int bytes) {
        byte[] value = new byte[bytes];
        random.nextBytes(value);
        return HexFormat.of().formatHex(value);
    }

    /**
     * Starts a session.
     *
     * @param token as {@link AccessTokens#find} returned it
     * @param isSecure whether the browser may send the cookie over encrypted connections only
     * @return the fields of the response, with the cookie and the key
     */
    synchronized Fields start(String token, boolean isSecure) {
        String id = random(ID_BYTES);
        String key = random(ID_BYTES);
        sessions.put(id, new Session(token, key, clock.millis() + MAX_AGE.toMillis()));
        if (sessions.size() > MAX_SESSIONS) {
            sessions.pollFirstEntry();
        }
        return Fields.of(
                "Set-Cookie",
                cookie(id, MAX_AGE.toSeconds(), isSecure),
                SessionCookie.KEY_FIELD,
                key);
    }

    /** Ends the session of a request, if it has one. Returns the value of {@code Set-Cookie}. */
    public synchronized String end(RequestHead request, boolean isSecure) {
        sessions.remove(idOf(request.fields()));
        return cookie("", 0, isSecure);
    }

    private String cookie(String value, long seconds, boolean isSecure) {
        return cookie
                + "="
                + value
                + "; Path=/; Max-Age="
                + seconds
                + "; HttpOnly; SameSite=Strict"
                + (isSecure ? "; Secure" : "");
    }

    /** Returns the token that a request's session began with; null without its cookie and key. */
    @Nullable String tokenOf(RequestHead request) {
        Session session = find(request);
        String key = request.fields().first(SessionCookie.KEY_FIELD);
        return session != null
                        && key != null
                        && MessageDigest.isEqual(
                                key.getBytes(ISO_8859_1), session.key().getBytes(ISO_8859_1))
                ? session.token()
                : null;
    }

    /** Returns the token that a request's session began with; null without its cookie. */
    @Nullable String tokenOfCookie(RequestHead request) {
        Session session = find(request);
        return session == null ? null : session.token();
    }

    private synchronized @Nullable Session find(RequestHead request) {
        Session session = sessions.get(idOf(request.fields()));
        return session != null && clock.millis() < session.end() ? session : null;
    }

    /** Returns the value of the cookie; empty without one. */
    private String idOf(Fields fields) {
        for (String line : fields.all("Cookie")) {
            for (String pair : line.split(";", -1)) {
                int equals = pair.indexOf('=');
                if (equals > 0 && pair.substring(0, equals).trim().equals(cookie)) {
                    return pair.substring(equals + 1).trim();
                }
            }
        }
        return "";
    }
}
