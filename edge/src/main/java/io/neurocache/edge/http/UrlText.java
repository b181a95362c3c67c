package io.neurocache.edge.http;

import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Redacts secrets from URLs, request targets and cache keys. All code that logs, records or
 * displays a URL passes it through this class first.
 *
 * <p>The user name and password before the host are hidden, even in a nested URL. A parameter's
 * value is hidden if its name suggests a secret, if the value looks random, or if the value
 * contains a nested secret parameter. Parameters are recognized after {@code ?}, {@code ;} and
 * {@code #}. Path segments are normally not redacted, because a secret there cannot be
 * distinguished from an ordinary name. The signature of a {@link FolderToken} is an exception.
 */
public final class UrlText {
    /** The text that is shown in place of a secret. */
    public static final String HIDDEN = "REDACTED";

    /** Substrings that indicate a secret wherever they appear in a parameter name. */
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

    /**
     * Terms that indicate a secret only when they appear as a whole word, because they are also
     * substrings of harmless words.
     */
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

    /**
     * The names of cache-busting parameters. Their values are often file hashes, which look random
     * but are not secret.
     */
    private static final Set<String> VERSIONS = Set.of("v", "ver", "version", "_rsc");

    private static final int MIN_RANDOM_CHARS = 16;

    /**
     * The number of times that a value must alternate between letters and digits to be considered
     * random.
     */
    static final int MIN_RANDOM_CHANGES = 4;

    /**
     * Matches an ordinary word in a path segment, together with the separators around it. A group
     * of hexadecimal digits is not a word, because it may be part of a UUID.
     */
    private static final Pattern SLUG_WORD =
            Pattern.compile(
                    "(?:\\G|[-_.+]|%20)(?![a-f]++(?![g-z]))[A-Za-z][a-z]{2,}+(?:[-_.+]|%20|$)");

    /**
     * Matches a path segment or a parameter value up to the end of an email address. The names of
     * high-resolution images, such as {@code logo@2x.png}, do not match.
     */
    private static final Pattern EMAIL =
            Pattern.compile(
                    "(?<=[/?&=])[^/?&=]{1,200}(?:@|%40)(?!\\dx\\.)[\\w.-]{1,100}\\.[A-Za-z]{2,}+");

    /** Matches a link's signature, even if a client has escaped or truncated the link. */
    private static final Pattern SIGNATURE =
            Pattern.compile("(signature(?:=|%3[dD]))\\p{XDigit}{32,}+");

    private UrlText() {}

    /**
     * Returns the URL with its secrets replaced by {@code REDACTED}, or the same string if it
     * contains no secrets. This takes linear time.
     */
    public static String of(String url) {
        String text = withoutSignatures(withoutUser(url));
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

    /**
     * Returns whether a path and query may contain a token, as links to invoices and invitations
     * do. Unlike {@link #of}, this method also treats random-looking path segments as secrets, and
     * it ignores tracking parameters.
     */
    public static boolean mayContainToken(String target) {
        String plain = TrackingParameters.removeFrom(target);
        String path = plain.substring(0, Tokens.indexOf(plain, '?', 0, plain.length()));
        return !of(plain).equals(plain)
                || Stream.of(UrlPath.decoded(path).split("/", -1)).anyMatch(UrlText::isToken);
    }

    /**
     * Works like {@link #of}, but also hides email addresses and the parts of the path that look
     * random. Ordinary words are kept, so that a page can still be recognized by its name.
     */
    public static String withoutTokens(String url) {
        String text = EMAIL.matcher(of(url)).replaceAll(HIDDEN);
        int query = Tokens.indexOf(text, '?', 0, text.length());
        String[] segments = text.substring(0, query).split("/", -1);
        // In an absolute URL, the path starts at the third slash.
        int first = segments[0].endsWith(":") ? 3 : 0;
        for (int i = first; i < segments.length; i++) {
            segments[i] =
                    Stream.of(SLUG_WORD.splitWithDelimiters(segments[i], -1))
                            .map(part -> looksRandom(UrlPath.decoded(part)) ? HIDDEN : part)
                            .collect(Collectors.joining());
        }
        return String.join("/", segments) + text.substring(query);
    }

    private static String withoutSignatures(String url) {
        return url.contains("/expires") ? SIGNATURE.matcher(url).replaceAll("$1" + HIDDEN) : url;
    }

    /** Hides the user name and password of a URL and of every URL that is nested in it. */
    private static String withoutUser(String url) {
        if (url.indexOf('@') < 0) {
            return url;
        }
        StringBuilder shown = null;
        int copied = 0;
        int firstSlash = url.indexOf('/');
        for (int colon = url.indexOf("://"); colon >= 0; colon = url.indexOf("://", colon + 1)) {
            int user = colon + 3;
            // A nested URL also ends where the enclosing parameter ends.
            int at = endOfUser(url, user, colon < firstSlash ? "/?" : "/?&#");
            if (at >= 0) {
                shown = shown == null ? new StringBuilder() : shown;
                shown.append(url, copied, user).append(HIDDEN);
                copied = at;
            }
        }
        return shown == null ? url : shown.append(url, copied, url.length()).toString();
    }

    /** Returns the index of the last at sign before the next delimiter, or -1 if there is none. */
    private static int endOfUser(String url, int start, String delimiters) {
        int at = -1;
        for (int i = start; i < url.length() && delimiters.indexOf(url.charAt(i)) < 0; i++) {
            if (url.charAt(i) == '@') {
                at = i;
            }
        }
        return at;
    }

    private static boolean isSecret(String name, String value) {
        String decoded = UrlPath.decoded(value);
        return !value.isEmpty()
                && (namesSecret(UrlPath.decoded(name))
                        || (!VERSIONS.contains(name) && isToken(decoded))
                        || !withoutUser(decoded).equals(decoded)
                        || (decoded.indexOf('=') >= 0 && namesSecret(decoded)));
    }

    /**
     * Returns whether a name suggests a secret. For whole-word matching, the name is split at
     * non-letters and at camel-case boundaries.
     */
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

    /**
     * Returns whether a value resembles a generated secret, meaning that it is long and mixes
     * letters with digits.
     */
    public static boolean looksRandom(String value) {
        return value.length() >= MIN_RANDOM_CHARS && countChanges(value) >= MIN_RANDOM_CHANGES;
    }

    private static boolean isToken(String value) {
        return looksRandom(value) && !Slugs.matches(value);
    }

    /** Returns how often a value alternates between letters and digits. */
    static int countChanges(String value) {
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
        return changes;
    }
}
