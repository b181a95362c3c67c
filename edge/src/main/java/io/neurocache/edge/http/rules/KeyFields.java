package io.neurocache.edge.http.rules;

import io.neurocache.base.Check;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.Tokens;
import io.neurocache.edge.http.UpstreamFields;
import io.neurocache.edge.http.glob.Glob;
import java.util.List;
import java.util.Set;

/**
 * The fields and cookies that the operator has made part of the cache key. They are added to Vary,
 * so their values select variants of one URL, for purges and peers as for clients.
 *
 * @param names of header fields
 * @param cookies patterns for names. The whole Cookie field selects, so the caller removes those
 *     that the origin does not need
 */
public record KeyFields(List<String> names, List<Glob> cookies) {
    public static final KeyFields NONE = new KeyFields(List.of(), List.of());

    private static final String COOKIE = "Cookie";

    public KeyFields {
        names = List.copyOf(names);
        cookies = List.copyOf(cookies);
    }

    /** Checks that a field can select a response, or throws {@link IllegalArgumentException}. */
    public static String name(String text) {
        Check.argument(!text.equalsIgnoreCase(COOKIE), "name the cookies in key-cookies");
        Check.argument(
                Tokens.isToken(text)
                        && UpstreamFields.isShared(text)
                        && !Set.of("*", "authorization", "via").contains(Tokens.lower(text)),
                "must be a field that the origin gets from the client, such as X-Device, but not"
                        + " Authorization");
        return text;
    }

    /** Returns the fields of a response with these in Vary. */
    public Fields addToVary(Fields response) {
        Fields fields = cookies.isEmpty() ? response : CompressionRules.withVary(response, COOKIE);
        for (String name : names) {
            fields = CompressionRules.withVary(fields, name);
        }
        return fields;
    }

    /** Returns whether a response changes one of the cookies, and so is of another variant. */
    boolean areChanged(Fields request, Fields response) {
        if (cookies.isEmpty()) {
            return false;
        }
        List<String> sent = Tokens.cookies(request);
        return response.all("Set-Cookie").stream()
                .map(line -> Tokens.trim(line.split(";", 2)[0]))
                .anyMatch(pair -> selects(pair) && !sent.contains(pair));
    }

    /**
     * Returns the fields of a request without these. Only the rest can be a credential whose
     * response reaches others.
     */
    public Fields removeFrom(Fields request) {
        if (names.isEmpty() && cookies.isEmpty()) {
            return request;
        }
        Fields.Builder rest = request.toBuilder().remove(COOKIE);
        names.forEach(rest::remove);
        Tokens.cookies(request).stream()
                .filter(pair -> !selects(pair))
                .forEach(pair -> rest.add(COOKIE, pair));
        return rest.build();
    }

    private boolean selects(String pair) {
        String name = Tokens.trim(pair.split("=", 2)[0]);
        return cookies.stream().anyMatch(cookie -> cookie.matches(name));
    }
}
