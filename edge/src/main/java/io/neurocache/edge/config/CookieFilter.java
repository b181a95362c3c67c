package io.neurocache.edge.config;

import io.neurocache.edge.glob.Glob;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.Tokens;
import java.util.List;
import java.util.StringJoiner;

/**
 * Removes all cookies but those with some names. Names count as they are written, so a cookie that
 * an application reads under another name never passes in its place.
 *
 * <p>Takes linear time.
 *
 * @param names the patterns of those that pass
 */
public record CookieFilter(List<Glob> names) {
    private static final String COOKIE = "Cookie";

    public CookieFilter {
        names = List.copyOf(names);
    }

    /** Returns the fields with one line of the cookies that pass, or without any. */
    public Fields apply(Fields request) {
        if (!request.contains(COOKIE)) {
            return request;
        }
        StringJoiner kept = new StringJoiner("; ");
        for (String line : request.all(COOKIE)) {
            for (String pair : line.split(";", -1)) {
                String cookie = Tokens.trim(pair);
                if (passes(cookie)) {
                    kept.add(cookie);
                }
            }
        }
        Fields.Builder fields = request.toBuilder().remove(COOKIE);
        return (kept.length() == 0 ? fields : fields.add(COOKIE, kept.toString())).build();
    }

    private boolean passes(String cookie) {
        int equals = cookie.indexOf('=');
        return equals > 0 && names.stream().anyMatch(name -> name.matches(cookie, 0, equals));
    }
}
