package io.neurocache.edge.handler.access;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.neurocache.base.Sha256;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.SessionCookie;
import io.neurocache.edge.http.Tokens;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Manages the dashboard sessions of browsers that have signed in with a token.
 *
 * <p>A session has two secrets, a cookie and a key. The cookie alone grants access only to the
 * dashboard's static files, because browsers send the cookie to every server on the same host. All
 * other requests also need the key, which the dashboard keeps in browser storage and sends in the
 * {@value SessionCookie#KEY_FIELD} header. Both secrets are signatures over the session ID and the
 * token's hash.
 *
 * <p>A session started over HTTPS is valid for 12 hours on every node that has the signing key and
 * accepts the token. A session started over plain HTTP is valid only in this process and does not
 * survive a restart. This restriction is necessary because any user on the host can bind the port
 * while the node is down, and an open dashboard would send that user the session's secrets.
 *
 * <p>For each token, the nodes remember the IDs of up to {@value #MAX_ENDED} logged-out sessions.
 * Once that list is full, any of the token's sessions that are older than those on the list are
 * invalid as well. A logout never affects the sessions of another token.
 *
 * <p>This class is thread-safe.
 */
public final class BrowserSessions {
    /**
     * The maximum number of logged-out sessions remembered per token. The limit is low because the
     * IDs for all tokens must fit in a single value in the cluster's key-value store.
     */
    static final int MAX_ENDED = 32;

    private static final Duration MAX_AGE = Duration.ofHours(12);

    /**
     * The number of low bits in a session ID that hold a serial number. The remaining bits hold the
     * expiration time in milliseconds since the epoch.
     */
    private static final int SERIAL_BITS = 20;

    /**
     * Matches a cookie value, which consists of a prefix of the token's hash, the session ID and
     * the signature.
     */
    private static final Pattern COOKIE =
            Pattern.compile("(\\w{16})-([0-7]\\p{XDigit}{15})-(\\w+)");

    /**
     * Matches a line of the logout list, which consists of a prefix of a token's hash followed by
     * the IDs of its logged-out sessions.
     */
    private static final Pattern ENDED =
            Pattern.compile("\\w{16}( [0-8]?\\d{1,18}){1," + MAX_ENDED + "}");

    private static final SecureRandom RANDOM = new SecureRandom();

    private final AccessTokens tokens;
    final InstantSource clock;

    /** The keys accepted for HTTPS sessions. New sessions are signed with the first key. */
    private volatile List<byte[]> keys;

    /** The key that signs plain HTTP sessions. It never leaves this process. */
    private volatile byte[] ownKey = newKey();

    private volatile Runnable onEnd = () -> {};

    // The following fields are guarded by this object's lock.
    private final Map<String, NavigableSet<Long>> ended = new TreeMap<>();
    private int serial;

    /** A session, identified by its ID and the hash of the token that started the session. */
    private record Session(String token, long id) {
        String tokenPrefix() {
            return token.substring(0, 16);
        }
    }

    /**
     * Creates an instance with a random signing key, so other nodes do not accept its sessions
     * until {@link #replaceKeys} is called.
     */
    BrowserSessions(AccessTokens tokens, InstantSource clock) {
        this.tokens = tokens;
        this.clock = clock;
        this.keys = List.of(newKey());
        this.serial = RANDOM.nextInt();
    }

    private static byte[] newKey() {
        byte[] key = new byte[32];
        RANDOM.nextBytes(key);
        return key;
    }

    /** Invalidates all sessions that were started over plain HTTP. */
    void endPlainSessions() {
        ownKey = newKey();
    }

    /**
     * Replaces the signing keys. New sessions are signed with the first key, and signatures made
     * with any of the keys are accepted.
     */
    public void replaceKeys(List<byte[]> next) {
        keys = List.copyOf(next);
    }

    /** Sets the action to run after each logout on this node. The action must not block. */
    public void watch(Runnable action) {
        onEnd = action;
    }

    /**
     * Starts a session.
     *
     * @param token the hash of a valid token
     * @param isSecure whether to restrict the cookie to encrypted connections
     * @return the response headers that carry the cookie and the session key
     */
    synchronized Fields start(RequestHead request, String token, boolean isSecure) {
        long end = clock.millis() + MAX_AGE.toMillis();
        long id = (end << SERIAL_BITS) + Math.floorMod(serial++, 1 << SERIAL_BITS);
        Session session = new Session(token, id);
        byte[] key = isSecure ? keys.getFirst() : ownKey;
        String value =
                "%s-%016x-%s".formatted(session.tokenPrefix(), id, sign(key, "cookie", session));
        return Fields.of(
                "Set-Cookie",
                cookie(request, value, MAX_AGE.toSeconds(), isSecure),
                SessionCookie.KEY_FIELD,
                sign(key, "key", session));
    }

    /**
     * Logs out the request's session, if any, and returns a {@code Set-Cookie} value that deletes
     * the cookie.
     */
    public String end(RequestHead request, boolean isSecure) {
        Session session = find(request);
        if (session != null) {
            var _ = mergeEnded(session.tokenPrefix() + " " + session.id());
            onEnd.run();
        }
        return cookie(request, "", 0, isSecure);
    }

    /**
     * Merges a list of logged-out sessions into this node's list, and returns the combined list in
     * the same format. Each line contains a prefix of a token's hash followed by session IDs,
     * separated by spaces. Malformed lines are ignored.
     */
    public synchronized String mergeEnded(String lines) {
        lines.lines().filter(ENDED.asMatchPredicate()).forEach(this::addEnded);
        // Expire entries relative to the latest logout, so that nodes keep the same list even if
        // their clocks differ.
        long latest = ended.values().stream().mapToLong(NavigableSet::last).max().orElse(0);
        long expiredMillis = Math.min(clock.millis(), endMillis(latest) - MAX_AGE.toMillis());
        ended.values().removeIf(ids -> endMillis(ids.last()) <= expiredMillis);

        StringJoiner text = new StringJoiner("\n");
        ended.forEach((token, ids) ->
                text.add(token + ids.stream().map(id -> " " + id).collect(Collectors.joining())));
        return text.toString();
    }

    private void addEnded(String line) {
        String[] words = line.split(" ", -1);
        NavigableSet<Long> ids = ended.computeIfAbsent(words[0], _ -> new TreeSet<>());
        for (int i = 1; i < words.length; i++) {
            ids.add(Long.parseLong(words[i]));
        }
        while (ids.size() > MAX_ENDED) {
            ids.removeFirst();
        }
    }

    /**
     * Returns the hash of the token that started the request's session, or null unless both the
     * cookie and the session key are valid.
     */
    @Nullable String tokenOf(RequestHead request) {
        Session session = find(request);
        String key = request.fields().first(SessionCookie.KEY_FIELD);
        return session != null && key != null && isSigned(key, "key", session)
                ? session.token()
                : null;
    }

    /**
     * Returns the hash of the token that started the request's session, or null if there is no
     * valid cookie. The session key is not checked.
     */
    @Nullable String tokenOfCookie(RequestHead request) {
        Session session = find(request);
        return session == null ? null : session.token();
    }

    /**
     * Returns whether a request presents a session, whether or not it is valid. The cookie alone
     * does not count in a read, because a browser also sends it when its user opens {@code
     * /metrics}.
     */
    static boolean isPresented(RequestHead request) {
        return request.fields().contains(SessionCookie.KEY_FIELD)
                || (!request.isRead() && !cookieOf(request).isEmpty());
    }

    private @Nullable Session find(RequestHead request) {
        Matcher cookie = COOKIE.matcher(cookieOf(request));
        if (!cookie.matches()) {
            return null;
        }
        long id = Long.parseLong(cookie.group(2), 16);
        return tokens.all()
                .filter(token -> token.startsWith(cookie.group(1)))
                .map(token -> new Session(token, id))
                .filter(session -> isSigned(cookie.group(3), "cookie", session))
                .filter(session -> !hasEnded(session))
                .findFirst()
                .orElse(null);
    }

    private synchronized boolean hasEnded(Session session) {
        NavigableSet<Long> ids =
                ended.getOrDefault(session.tokenPrefix(), Collections.emptyNavigableSet());
        return clock.millis() >= endMillis(session.id())
                || ids.contains(session.id())
                || (ids.size() == MAX_ENDED && session.id() < ids.first());
    }

    private static long endMillis(long id) {
        return id >> SERIAL_BITS;
    }

    private boolean isSigned(String signature, String purpose, Session session) {
        byte[] shown = signature.getBytes(ISO_8859_1);
        return Stream.concat(keys.stream(), Stream.of(ownKey))
                .map(key -> sign(key, purpose, session).getBytes(ISO_8859_1))
                .anyMatch(expected -> MessageDigest.isEqual(expected, shown));
    }

    private static String sign(byte[] key, String purpose, Session session) {
        String text = purpose + " " + session.token() + " " + session.id();
        return HexFormat.of().formatHex(Sha256.newMac(key).doFinal(text.getBytes(ISO_8859_1)));
    }

    private static String cookie(
            RequestHead request, String value, long seconds, boolean isSecure) {
        return "%s%s; Path=/; Max-Age=%s; HttpOnly; SameSite=Strict%s"
                .formatted(nameOf(request), value, seconds, isSecure ? "; Secure" : "");
    }

    /**
     * Returns the cookie name followed by "=". The name includes the port, because several nodes
     * may run on one host and browsers send cookies to all of its ports.
     */
    private static String nameOf(RequestHead request) {
        String port = request.authority().substring(request.authority().lastIndexOf(':') + 1);
        return SessionCookie.PREFIX + (port.matches("\\d{1,5}") ? port : "0") + "=";
    }

    /**
     * Returns the value of the session cookie, or an empty string if the request has no such
     * cookie.
     */
    private static String cookieOf(RequestHead request) {
        String name = nameOf(request);
        return Tokens.cookies(request.fields()).stream()
                .filter(pair -> pair.startsWith(name))
                .map(pair -> pair.substring(name.length()))
                .findFirst()
                .orElse("");
    }
}
