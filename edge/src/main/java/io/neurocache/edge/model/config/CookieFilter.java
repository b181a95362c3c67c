package io.neurocache.edge.model.config;

import io.neurocache.edge.http.Cookies;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.Tokens;
import io.neurocache.edge.http.glob.Glob;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/**
 * Decides which cookies of a cacheable request the cache sees. It keeps the cookies in the key and
 * the cookies that <i>count</i>, which make a visitor signed in. The first rule that fits applies:
 *
 * <ol>
 *   <li>Cookies that the route names are kept.
 *   <li>Cookies that are known to be harmless are removed.
 *   <li>{@link Others} decides about the rest.
 * </ol>
 *
 * <p>The origin does not see a removed cookie in any request whose response may be stored. A cookie
 * that is wrongly removed can therefore cause its owner to get the page for anonymous visitors, but
 * cannot cause anyone else to get the owner's page.
 *
 * <p>Filtering takes linear time, apart from sorting the cookies that remain.
 *
 * @param keyed the cookies in the cache key
 * @param passed cookies that count. Their names must match exactly as sent.
 * @param logins cookies that count, even if their names differ in case or in separators
 * @param harmless the cookies that are harmless on this route, besides those that always are
 */
public record CookieFilter(
        List<Glob> keyed,
        List<Glob> passed,
        List<Glob> logins,
        List<Glob> harmless,
        Others others) {
    private static final String COOKIE = "Cookie";

    private static final Glob LIKE_SESSION =
            Glob.ofName(
                    "{*{sess,auth,token,jwt,login,logged,member,passw,identity}*,*sid,uid,user{,id,_id,name}}");

    /** Determines which of the cookies count that are neither named nor harmless. */
    public enum Others {
        ALL,
        /** Those that look like a session, that the origin has set, or that are malformed. */
        LIKELY_LOGINS,
        NONE
    }

    public CookieFilter {
        keyed = List.copyOf(keyed);
        passed = List.copyOf(passed);
        logins = List.copyOf(logins);
        harmless = List.copyOf(harmless);
    }

    /**
     * Returns the request headers with the remaining cookies combined into one Cookie header. The
     * header is omitted if no cookies remain.
     *
     * @param isSetByOrigin tests whether the origin may have set the cookie with a given name
     */
    public Fields apply(Fields request, Predicate<String> isSetByOrigin) {
        if (!request.contains(COOKIE)) {
            return request;
        }
        List<String> kept = Tokens.cookies(request);
        kept.removeIf(cookie -> cookie.isEmpty() || !keeps(cookie, isSetByOrigin));
        if (!keyed.isEmpty()) {
            // Different orders must not create separate cache entries. The sort must be stable,
            // because applications use the order to choose between cookies with the same name.
            kept.sort(Comparator.comparing(Cookies::name));
        }
        Fields.Builder fields = request.toBuilder().remove(COOKIE);
        return (kept.isEmpty() ? fields : fields.add(COOKIE, String.join("; ", kept))).build();
    }

    private boolean keeps(String cookie, Predicate<String> isSetByOrigin) {
        String name = Cookies.name(cookie);
        if (isNamed(name)) {
            return true;
        }
        return switch (others) {
            case ALL -> !isHarmless(name) || Cookies.isMalformed(cookie);
            case LIKELY_LOGINS ->
                    Cookies.isMalformed(cookie)
                            || (!isHarmless(name)
                                    && (LIKE_SESSION.matchesLoosely(name)
                                            || isSetByOrigin.test(name)));
            case NONE -> false;
        };
    }

    /** Returns whether the operator has listed the cookies that matter, and this one is not. */
    public boolean isDeclaredHarmless(String name) {
        return others == Others.NONE && !isNamed(name);
    }

    /** Returns whether a cookie's name alone does not show whether it is likely to be a login. */
    boolean isUnknown(String name) {
        return !isNamed(name) && !isHarmless(name) && !LIKE_SESSION.matchesLoosely(name);
    }

    private boolean isNamed(String name) {
        for (int index = 0; index < logins.size(); index++) {
            if (logins.get(index).matchesLoosely(name)) {
                return true;
            }
        }
        return !name.isEmpty() && (Glob.anyMatches(keyed, name) || Glob.anyMatches(passed, name));
    }

    private boolean isHarmless(String name) {
        return Cookies.isHarmless(name) || Glob.anyMatches(harmless, name);
    }
}
