package io.neurocache.edge.model.config;

import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.Tokens;
import io.neurocache.edge.http.glob.Glob;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Removes all cookies from a request except those whose names match an allowlist. Names are matched
 * exactly as sent, so a cookie cannot get through under an encoded or differently capitalized name.
 *
 * <p>Filtering takes linear time, apart from the optional sorting.
 *
 * @param isSorted whether to sort the remaining cookies by name, so that different orders do not
 *     create separate cache entries
 */
public record CookieFilter(List<Glob> names, boolean isSorted) {
    private static final String COOKIE = "Cookie";

    public CookieFilter {
        names = List.copyOf(names);
    }

    /**
     * Returns the request headers with the allowed cookies combined into one Cookie header. The
     * header is omitted if no cookies remain.
     */
    public Fields apply(Fields request) {
        if (!request.contains(COOKIE)) {
            return request;
        }
        if (names.isEmpty()) {
            // Skip parsing if no cookies are allowed, which is the case for several presets.
            return request.toBuilder().remove(COOKIE).build();
        }
        List<String> kept = new ArrayList<>(Tokens.cookies(request));
        kept.removeIf(cookie -> !passes(cookie));
        if (isSorted) {
            // The sort must be stable, because applications use the order to choose between cookies
            // with the same name.
            kept.sort(Comparator.comparing(cookie -> cookie.substring(0, cookie.indexOf('='))));
        }
        Fields.Builder fields = request.toBuilder().remove(COOKIE);
        return (kept.isEmpty() ? fields : fields.add(COOKIE, String.join("; ", kept))).build();
    }

    private boolean passes(String cookie) {
        int equals = cookie.indexOf('=');
        return equals > 0 && names.stream().anyMatch(name -> name.matches(cookie, 0, equals));
    }
}
