package io.neurocache.edge.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class BrowserSessionsTest {
    private static final String TOKEN = "hash";

    private final MovedClock clock = new MovedClock();
    private final BrowserSessions browserSessions = new BrowserSessions(clock);

    private static RequestHead request(String... fields) {
        return new RequestHead("GET", "http", "h", "/wire", Fields.of(fields));
    }

    /** Returns the name and value of a cookie, as the browser sends them back. */
    private static String pair(String setCookie) {
        return setCookie.substring(0, setCookie.indexOf(';'));
    }

    private boolean has(String cookie) {
        return has(request("Cookie", cookie));
    }

    private boolean has(RequestHead request) {
        return TOKEN.equals(browserSessions.tokenOfCookie(request));
    }

    @Test
    void cookiesAreHttpOnlyAndSameSite() {
        String cookie = start(false);
        assertTrue(
                cookie.matches(
                        "neurocache-session-[0-9a-f]{8}=[0-9a-f]{32}; Path=/; Max-Age=43200;"
                                + " HttpOnly; SameSite=Strict"),
                cookie);
        assertTrue(start(true).endsWith("; SameSite=Strict; Secure"));
    }

    @Test
    void findsTheSessionCookieAmongOthers() {
        String pair = pair(start(false));
        assertTrue(has(pair));
        assertTrue(has("theme=dark; " + pair + "; x=y"));
        assertTrue(has("theme=dark;" + pair));
        assertTrue(has(request("Cookie", "a=b", "Cookie", pair)));
    }

    @Test
    void unknownCookiesAreNotSessions() {
        String pair = pair(start(false));
        assertFalse(has(request()));
        assertFalse(has(""));
        String name = pair.substring(0, pair.indexOf('='));
        assertFalse(has(name));
        assertFalse(has(name + "="));
        assertFalse(has(pair + "0"));
        assertFalse(has("x" + pair));
        assertFalse(has(pair.toUpperCase(java.util.Locale.ROOT)));
    }

    @Test
    void sessionsExpireAfterTwelveHours() {
        String pair = pair(start(false));
        clock.millis += 12 * 3_600_000L - 1;
        assertTrue(has(pair));
        clock.millis += 1;
        assertFalse(has(pair));
    }

    @Test
    void endingASessionDeletesItsCookie() {
        String one = pair(start(false));
        String other = pair(start(false));
        assertNotEquals(one, other);
        assertEquals(
                one.substring(0, one.indexOf('='))
                        + "=; Path=/; Max-Age=0; HttpOnly; SameSite=Strict",
                browserSessions.end(request("Cookie", one), false));
        assertFalse(has(one));
        assertTrue(has(other));
        browserSessions.end(request(), false);
        assertTrue(has(other));
    }

    @Test
    void nodesOnOneHostUseDifferentCookies() {
        BrowserSessions other = new BrowserSessions(clock);
        String here = pair(start(false));
        String there = pair(other.start(TOKEN, false).value(0));
        assertNotEquals(
                here.substring(0, here.indexOf('=')), there.substring(0, there.indexOf('=')));
        // A browser sends both cookies to both nodes.
        String both = there + "; " + here;
        assertTrue(has(both));
        assertTrue(TOKEN.equals(other.tokenOfCookie(request("Cookie", both))));
    }

    @Test
    void theOldestSessionIsDroppedAtTheLimit() {
        List<String> pairs = new ArrayList<>();
        for (int i = 0; i < BrowserSessions.MAX_SESSIONS + 1; i++) {
            pairs.add(pair(start(false)));
        }
        assertFalse(has(pairs.getFirst()));
        assertTrue(has(pairs.get(1)));
        assertTrue(has(pairs.getLast()));
    }

    private String start(boolean isSecure) {
        return browserSessions.start(TOKEN, isSecure).value(0);
    }
}
