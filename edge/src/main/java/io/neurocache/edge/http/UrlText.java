package io.neurocache.edge.http;

import java.util.List;
import java.util.Set;

/**
 * Turns a URL, a request target or a cache key into text for people. Everything that logs, records
 * or lists one uses this.
 *
 * <p>It hides the user and password before a host, and the value of each parameter that has the
 * name of a secret, looks random, or contains such a parameter. Parameters may follow {@code ?},
 * {@code ;} or {@code #}. A secret in a path segment cannot be distinguished from a name, and
 * stays.
 */
public final class UrlText {
    private static final String HIDDEN = "REDACTED";

    /** What marks a secret anywhere in a name. */
    private static final List<String> PARTS =
            List.of(
                    "accesskey",
                    "apikey",
                    "credential",
                    "hmac",
                    "jwt",
                    "nonce",
                    "passw",
                    "saml",
                    "secret",
                    "sessid",
                    "session",
                    "signature",
                    "ticket",
                    "token");

    /** What marks a secret as a word of a name; as a part it would also match harmless words. */
    private static final Set<String> WORDS =
            Set.of(
                    "auth",
                    "authorization",
                    "code",
                    "key",
                    "otp",
                    "pass",
                    "pin",
                    "pwd",
                    "sid",
                    "sig");

    /** Names of parameters whose value is a hash of a file, which looks random but is public. */
    private static final Set<String> VERSIONS = Set.of("v", "ver", "version");

    private static final int MIN_RANDOM_CHARS = 16;

    /** The changes between letters and digits from which a text looks random. */
    private static final int MIN_RANDOM_CHANGES = 4;

    private UrlText() {}

    /**
     * Returns the text without secrets, in linear time. Returns the same instance if it has none.
     */
    public static String of(String url) {
        String text = withoutUser(url);
        int start = Tokens.indexOf(text, '?', 0, text.length());
        start = Tokens.indexOf(text, '#', 0, Tokens.indexOf(text, ';', 0, start));
        StringBuilder shown = null;
        int copied = 0;
        boolean isInPath = true;
        while (start < text.length()) {
            char mark = text.charAt(start++);
            isInPath &= mark == ';' || mark == '/';
            int end = start;
            while (end < text.length()
                    && (isInPath ? "/;?#" : "&#").indexOf(text.charAt(end)) < 0) {
                end++;
            }
            int equals = text.indexOf('=', start, end);
            int value = equals < 0 ? start : equals + 1;
            if (mark != '/'
                    && isSecret(
                            text.substring(start, Math.max(start, equals)),
                            text.substring(value, end))) {
                shown = shown == null ? new StringBuilder() : shown;
                shown.append(text, copied, value).append(HIDDEN);
                copied = end;
            }
            start = end;
        }
        return shown == null ? text : shown.append(text, copied, text.length()).toString();
    }

    private static String withoutUser(String url) {
        int slash = url.indexOf('/');
        if (slash < 1 || !url.startsWith("://", slash - 1)) {
            return url;
        }
        int host = slash + 2;
        int path = Tokens.indexOf(url, '/', host, url.length());
        int at = url.lastIndexOf('@', Tokens.indexOf(url, '?', host, path));
        return at < host ? url : url.substring(0, host) + HIDDEN + url.substring(at);
    }

    private static boolean isSecret(String name, String value) {
        String decoded = UrlPath.decoded(value);
        return !value.isEmpty()
                && (namesSecret(UrlPath.decoded(name))
                        || (!VERSIONS.contains(name) && looksRandom(decoded))
                        || (decoded.indexOf('=') >= 0 && namesSecret(decoded)));
    }

    /** Words end at anything but a letter, and before a capital that follows a small letter. */
    static boolean namesSecret(String text) {
        String lower = Tokens.lower(text);
        for (int i = 0; i < PARTS.size(); i++) {
            if (lower.contains(PARTS.get(i))) {
                return true;
            }
        }
        int start = 0;
        for (int at = 1; at <= text.length(); at++) {
            char before = text.charAt(at - 1);
            char next = at < text.length() ? text.charAt(at) : ' ';
            if (!Character.isLetter(before)) {
                start = at;
            } else if (!Character.isLetter(next)
                    || (Character.isLowerCase(before) && Character.isUpperCase(next))) {
                if (WORDS.contains(Tokens.lower(text.substring(start, at)))) {
                    return true;
                }
                start = at;
            }
        }
        return false;
    }

    /** Returns whether a text is long and mixes letters and digits, as generated secrets do. */
    static boolean looksRandom(String value) {
        int changes = 0;
        for (int at = 1; at < value.length(); at++) {
            char before = value.charAt(at - 1);
            char next = value.charAt(at);
            if (Character.isLetter(before)
                    ? Character.isDigit(next)
                    : Character.isDigit(before) && Character.isLetter(next)) {
                changes++;
            }
        }
        return value.length() >= MIN_RANDOM_CHARS && changes >= MIN_RANDOM_CHANGES;
    }
}
