package io.neurocache.edge.config;

import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.Tokens;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a route requires of a request besides its host and path. All conditions must hold.
 *
 * <p>Immutable; safe from any thread.
 */
public final class Conditions {
    /** No conditions. */
    public static final Conditions NONE = new Conditions(List.of(), null, null, null);

    private final List<String> methods;
    private final @Nullable Header header;
    private final @Nullable NamedPattern cookie;
    private final @Nullable NamedPattern query;
    private final String text;

    /**
     * Creates conditions.
     *
     * @param methods any of them; empty for all. GET includes HEAD
     * @param header null for any
     * @param cookie null for any
     * @param query a parameter; null for any
     */
    public Conditions(
            List<String> methods,
            @Nullable Header header,
            @Nullable NamedPattern cookie,
            @Nullable NamedPattern query) {
        this.methods = List.copyOf(methods);
        this.header = header;
        this.cookie = cookie;
        this.query = query;
        this.text =
                (methods.isEmpty() ? "" : ", method " + String.join(" ", methods))
                        + (header == null ? "" : ", header " + header)
                        + (cookie == null ? "" : ", cookie " + cookie)
                        + (query == null ? "" : ", query " + query);
    }

    /**
     * A header field of the request.
     *
     * @param name in any case
     * @param value a pattern for one of its lines; null for any
     */
    public record Header(String name, @Nullable Glob value) {
        /**
         * Parses {@code Name} or {@code Name=pattern}.
         *
         * @throws IllegalArgumentException when it is malformed
         */
        public static Header parse(String text) {
            int equals = text.indexOf('=');
            String name = equals < 0 ? text : text.substring(0, equals);
            if (!Tokens.isToken(name)) {
                throw new IllegalArgumentException(
                        "must be a field name, or NAME=PATTERN for its value");
            }
            return new Header(name, equals < 0 ? null : Glob.ofText(text.substring(equals + 1)));
        }

        private boolean matches(Fields fields) {
            for (int index = 0; index < fields.count(); index++) {
                if (fields.name(index).equalsIgnoreCase(name)
                        && (value == null || value.matches(fields.value(index)))) {
                    return true;
                }
            }
            return false;
        }

        @Override
        public String toString() {
            return value == null ? name : name + "=" + value.pattern();
        }
    }

    /** Returns whether a request meets all conditions. */
    boolean hold(RequestHead request) {
        return (methods.isEmpty() || hasMethod(request.method()))
                && (query == null || hasParameter(query, request.target()))
                && (header == null || header.matches(request.fields()))
                && (cookie == null || hasCookie(cookie, request.fields()));
    }

    private boolean hasMethod(String method) {
        return methods.contains(method) || (method.equals("HEAD") && methods.contains("GET"));
    }

    private static boolean hasParameter(NamedPattern pattern, String target) {
        int mark = target.indexOf('?');
        return mark >= 0 && pattern.isIn(target, mark + 1, '&');
    }

    private static boolean hasCookie(NamedPattern pattern, Fields fields) {
        for (String line : fields.all("Cookie")) {
            if (pattern.isIn(line, 0, ';')) {
                return true;
            }
        }
        return false;
    }

    /** Returns each condition with a comma before it, such as {@code , cookie beta}. */
    @Override
    public String toString() {
        return text;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Conditions conditions && conditions.text.equals(text);
    }

    @Override
    public int hashCode() {
        return text.hashCode();
    }
}
