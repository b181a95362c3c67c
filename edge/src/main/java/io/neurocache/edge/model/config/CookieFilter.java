package io.neurocache.edge.model.config;

import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.Tokens;
import io.neurocache.edge.http.glob.Glob;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Removes all cookies but those with some names. Names count as they are written, so a cookie that
 * an application reads under another name never passes in its place.
 *
 * <p>Takes linear time, apart from sorting.
 *
 * @param isSorted whether to order them by name, so that their order does not split the cache
 */
public record CookieFilter(List<Glob> names, boolean isSorted) {
    private static final String COOKIE = "Cookie";

    public CookieFilter {
        names = List.copyOf(names);
    }

    /** Returns the fields with one line of the cookies that pass, or without any. */
    public Fields apply(Fields request) {
        if (!request.contains(COOKIE)) {
            return request;
        }
        List<String> kept = new ArrayList<>(Tokens.cookies(request));
        kept.removeIf(cookie -> !passes(cookie));
        if (isSorted) {
            // Stable: of two cookies with one name, applications take the first or the last.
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
