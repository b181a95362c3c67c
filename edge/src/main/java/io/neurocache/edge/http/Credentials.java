package io.neurocache.edge.http;

import java.util.List;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Identifies the credentials in a request, which are the Authorization header, headers whose name
 * or value looks like a secret, and cookies. A visitor who sends any is <i>signed in</i>, and any
 * other visitor is <i>anonymous</i>.
 *
 * <p>Every cookie counts here, so callers must first remove the cookies that the route ignores or
 * has in its key.
 */
public final class Credentials {

    private static final String COOKIE = "Cookie";

    /**
     * Substrings that often appear in the names of headers that identify a user. They are checked
     * in addition to the words that {@link UrlText} uses to detect secrets.
     */
    private static final List<String> IDENTITY_PARTS =
            List.of(
                    "access",
                    "account",
                    "auth",
                    "bearer",
                    "client-id",
                    "cookie",
                    "csrf",
                    "customer",
                    "email",
                    "identity",
                    "licens",
                    "login",
                    "member",
                    "principal",
                    "role",
                    "sess",
                    "sso",
                    "tenant",
                    "uid",
                    "user",
                    "xsrf");

    private static final Pattern DIAGNOSTIC_ENDING =
            Pattern.compile(
                    "(?i)(^|-)((request|trace|span|correlation)-?id|traceparent|user-?agent"
                            + "|(app|client|sdk|os)-(version|build))$");

    private Credentials() {}

    /**
     * Returns the name of the first header that is a credential, or null if the visitor is
     * anonymous.
     */
    public static @Nullable String find(Fields request) {
        return request.findName(Credentials::isCredential);
    }

    /**
     * Returns whether a header is a credential. Headers that never reach the origin do not count.
     */
    public static boolean isCredential(Field line) {
        if (line.is(FieldKind.HARMLESS)
                || KeyedFields.isKeyed(line)
                || line.is(FieldKind.NOT_SHARED)
                || !UpstreamFields.isEndToEnd(line)) {
            return false;
        }
        if (line.isNamed(COOKIE)) {
            return !line.value().isEmpty();
        }
        // The routing state that frameworks send in their own headers often looks random.
        return line.is(FieldKind.SECRET)
                || (!line.is(FieldKind.SELECTOR) && looksSecret(line.value()));
    }

    /** Returns whether the name of a header suggests that it carries a secret or an identity. */
    static boolean namesSecret(String name) {
        String lower = Tokens.lower(name);
        return UrlText.namesSecret(name) || IDENTITY_PARTS.stream().anyMatch(lower::contains);
    }

    /** Returns whether a name is that of a request ID, a trace ID or a program's version. */
    static boolean namesDiagnostic(String name) {
        Matcher ending = DIAGNOSTIC_ENDING.matcher(name);
        return ending.find() && !namesSecret(name.substring(0, ending.start()));
    }

    private static boolean looksSecret(String value) {
        return value.regionMatches(true, 0, "Bearer ", 0, "Bearer ".length())
                || value.regionMatches(true, 0, "Basic ", 0, "Basic ".length())
                || (value.indexOf(' ') < 0 && UrlText.looksRandom(value));
    }

    /** Returns a request's headers without the cookies that are known to be harmless. */
    public static Fields withoutHarmlessCookies(Fields request) {
        if (!request.contains(COOKIE)) {
            return request;
        }
        return request.map((name, value) -> {
            if (!name.equalsIgnoreCase(COOKIE)) {
                return value;
            }
            String others = withoutHarmlessCookies(value);
            return others.isEmpty() ? null : others;
        });
    }

    /**
     * Returns the value of a Cookie header without the cookies that are known to be harmless. The
     * result is empty if no other cookie is left.
     */
    public static String withoutHarmlessCookies(String cookies) {
        StringJoiner others = new StringJoiner(";");
        for (String cookie : cookies.split(";", -1)) {
            if (!isHarmless(Tokens.trim(cookie))) {
                others.add(cookie);
            }
        }
        return Tokens.trim(others.toString());
    }

    private static boolean isHarmless(String cookie) {
        return cookie.isEmpty()
                || (Cookies.isHarmless(Cookies.name(cookie)) && !Cookies.isMalformed(cookie));
    }
}
