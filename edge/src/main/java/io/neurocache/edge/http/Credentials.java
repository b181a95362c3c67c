package io.neurocache.edge.http;

import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/**
 * Identifies the credentials in a request. A credential is anything that the origin might use to
 * recognize a particular visitor, and a visitor who sends no credentials is called a guest.
 *
 * <p>Applications invent their own cookies and headers for signing in, so no list of credentials
 * can be complete. This class therefore works from lists of cookies and headers that are known to
 * be harmless.
 *
 * <p>Harmless cookies are {@linkplain #withoutHarmlessCookies(Fields) removed} from a request
 * before the cache sees it. Every remaining cookie reaches the origin and counts as a credential,
 * even a harmless cookie that the route explicitly lets through.
 */
public final class Credentials {
    /** Determines which parts of a request count as credentials. */
    public enum Scope {
        /**
         * The Authorization header, cookies, and unknown headers whose name or value looks like a
         * secret.
         */
        LIKELY,
        /**
         * Everything in {@link #LIKELY}, plus every other header that is not known to be harmless.
         */
        POSSIBLE
    }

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

    private Credentials() {}

    /**
     * Returns the name of the first header that is a {@linkplain Scope#POSSIBLE possible}
     * credential, or null if the request has no credentials.
     */
    public static @Nullable String find(Fields request) {
        return find(request, Scope.POSSIBLE);
    }

    /** Returns the name of the first header that is a credential, or null if there is none. */
    public static @Nullable String find(Fields request, Scope scope) {
        return request.findName(line -> isCredential(line, scope));
    }

    /**
     * Returns whether a request would carry credentials to the origin if it bypassed the cache.
     * Harmless cookies do not count. Secret headers such as {@code api_key} do count, even though
     * headers with an underscore in their name are removed from cacheable requests.
     */
    public static boolean areForwarded(Fields request) {
        return find(withoutHarmlessCookies(request)) != null
                || request.findName(line ->
                        line.is(FieldKind.SECRET)
                                && !line.is(FieldKind.PLAIN)
                                && UpstreamFields.isEndToEnd(line))
                        != null;
    }

    /**
     * Returns whether a header counts as a credential. Only headers that are forwarded to the
     * origin on cacheable requests are considered.
     */
    public static boolean isCredential(Field line, Scope scope) {
        if (line.is(FieldKind.HARMLESS) || !UpstreamFields.isShared(line)) {
            return false;
        }
        if (line.isNamed(COOKIE)) {
            return !line.value().isEmpty();
        }
        return scope == Scope.POSSIBLE || line.is(FieldKind.SECRET) || looksSecret(line.value());
    }

    /**
     * Returns the names of the credentials in a request. Header names are in lower case, such as
     * {@code authorization}, and each cookie is listed separately, such as {@code cookie:session}.
     * The caller may modify the returned list.
     */
    public static List<String> names(Fields request, Scope scope) {
        List<String> names = new ArrayList<>();
        for (int i = 0; i < request.count(); i++) {
            Field line = request.line(i);
            if (!isCredential(line, scope)) {
                continue;
            }
            if (line.isNamed(COOKIE)) {
                for (String cookie : line.value().split(";", -1)) {
                    int equals = Math.max(0, cookie.indexOf('='));
                    names.add("cookie:" + Tokens.trim(cookie.substring(0, equals)));
                }
            } else {
                names.add(Tokens.lower(line.name()));
            }
        }
        return names;
    }

    /** Returns whether the name of a header suggests that it carries a secret or an identity. */
    static boolean namesSecret(String name) {
        String lower = Tokens.lower(name);
        return UrlText.namesSecret(name) || IDENTITY_PARTS.stream().anyMatch(lower::contains);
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
