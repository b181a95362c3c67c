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
 * Sessions of browsers that logged in with a token. A session has two secrets. Its cookie alone
 * only opens the files of the dashboard, because a browser sends it to every server on the same
 * host. Everything else also needs its key, which the dashboard keeps in its storage and sends in
 * the field {@value SessionCookie#KEY_FIELD}.
 *
 * <p>Both are signatures of the session's id and its token's hash. A session that began over HTTPS
 * is valid for 12 hours on every node that has the signing key and accepts the token. A session
 * over plain HTTP is only valid at this instance, and so ends with a restart. While the node is
 * down, any user of the host can listen on its port, and an open dashboard would send them the
 * session.
 *
 * <p>For each token, nodes keep the ids of the last {@value #MAX_ENDED} sessions that logged out.
 * Once there are that many, all older sessions of that token end, too. Logouts never affect the
 * sessions of another token.
 */
public final class BrowserSessions {
    /** The ids of all tokens of a cluster must fit into one value of the key-value store. */
    static final int MAX_ENDED = 32;

    private static final Duration MAX_AGE = Duration.ofHours(12);

    /** An id is the session's end in milliseconds since the epoch, and then these bits. */
    private static final int SERIAL_BITS = 20;

    /** The start of the token's hash, the id, and the signature. */
    private static final Pattern COOKIE =
            Pattern.compile("(\\w{16})-([0-7]\\p{XDigit}{15})-(\\w+)");

    /** The start of a token's hash, and the ids of its sessions that have ended. */
    private static final Pattern ENDED =
            Pattern.compile("\\w{16}( [0-8]?\\d{1,18}){1," + MAX_ENDED + "}");

    private static final SecureRandom RANDOM = new SecureRandom();

    private final AccessTokens tokens;
    final InstantSource clock;

    /** The first one signs. */
    private volatile List<byte[]> keys;

    /** Signs the sessions over plain HTTP. It never leaves this process. */
    private volatile byte[] ownKey = newKey();

    private volatile Runnable onEnd = () -> {};

    // Guarded by this.
    private final Map<String, NavigableSet<Long>> ended = new TreeMap<>();
    private int serial;

    private record Session(String token, long id) {
        String tokenPrefix() {
            return token.substring(0, 16);
        }
    }

    /** Creates sessions that no other instance accepts, until {@link #replaceKeys}. */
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

    /** Ends all sessions that began over plain HTTP. */
    void endPlainSessions() {
        ownKey = newKey();
    }

    /** Replaces the keys. The first one signs new sessions, and all are accepted. */
    public void replaceKeys(List<byte[]> next) {
        keys = List.copyOf(next);
    }

    /** Sets what runs after a session has logged out at this node. It must not block. */
    public void watch(Runnable action) {
        onEnd = action;
    }

    /**
     * Starts a session.
     *
     * @param token the hash of a valid token
     * @param isSecure whether the browser may send the cookie over encrypted connections only
     * @return the fields of the response, with the cookie and the key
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

    /** Ends the session of a request, if it has one. Returns the value of {@code Set-Cookie}. */
    public String end(RequestHead request, boolean isSecure) {
        Session session = find(request);
        if (session != null) {
            var _ = mergeEnded(session.tokenPrefix() + " " + session.id());
            onEnd.run();
        }
        return cookie(request, "", 0, isSecure);
    }

    /**
     * Ends the sessions that another node has reported, and returns all ended ones in the same
     * form. Each line has the start of a token's hash and the ids of its sessions, separated by
     * spaces. Other lines are ignored.
     */
    public synchronized String mergeEnded(String lines) {
        lines.lines().filter(ENDED.asMatchPredicate()).forEach(this::addEnded);
        // Measured from the latest logout, so that nodes whose clocks differ keep the same lines.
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

    /** Returns the token that a request's session began with; null without its cookie and key. */
    @Nullable String tokenOf(RequestHead request) {
        Session session = find(request);
        String key = request.fields().first(SessionCookie.KEY_FIELD);
        return session != null && key != null && isSigned(key, "key", session)
                ? session.token()
                : null;
    }

    /** Returns the token that a request's session began with; null without its cookie. */
    @Nullable String tokenOfCookie(RequestHead request) {
        Session session = find(request);
        return session == null ? null : session.token();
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

    /** Has the port: browsers send cookies to all ports of a host, where several nodes may run. */
    private static String nameOf(RequestHead request) {
        String port = request.authority().substring(request.authority().lastIndexOf(':') + 1);
        return SessionCookie.PREFIX + (port.matches("\\d{1,5}") ? port : "0") + "=";
    }

    /** Returns the value of the cookie; empty without one. */
    private static String cookieOf(RequestHead request) {
        String name = nameOf(request);
        return Tokens.cookies(request.fields()).stream()
                .filter(pair -> pair.startsWith(name))
                .map(pair -> pair.substring(name.length()))
                .findFirst()
                .orElse("");
    }
}
