package io.neurocache.edge.model.config;

import io.neurocache.base.Check;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.Tokens;
import io.neurocache.edge.http.address.HostMap;
import io.neurocache.edge.http.glob.Glob;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a rule requires of a request besides its path. All must hold.
 *
 * @param host the only one that meets them, normalized; empty for any
 */
public record Conditions(String host, List<Condition> list) {
    public static final Conditions NONE = new Conditions("", List.of());

    /** A condition on the request. Its {@code toString} has no secrets. */
    public interface Condition {
        Match match(RequestHead request);
    }

    /** Requires a host, which has no port and may be in any case. */
    public static Conditions ofHost(String host) {
        return new Conditions(HostMap.normalized(host), List.of());
    }

    /** Requires any of some methods. GET includes HEAD. */
    public static Conditions ofMethods(List<String> methods) {
        return methods.isEmpty()
                ? NONE
                : new Conditions("", List.of(new Methods(List.copyOf(methods))));
    }

    /** Requires a header field, cookie or parameter: {@code NAME} or {@code NAME=VALUE}. */
    public static Conditions of(NamedPattern.Place place, String pattern) {
        return new Conditions("", List.of(NamedPattern.parse(place, pattern)));
    }

    public static String method(String text) {
        Check.argument(
                Tokens.isToken(text) && text.equals(text.toUpperCase(Locale.ROOT)),
                "must be a method in capital letters, such as POST");
        return text;
    }

    /** Returns these conditions and others. At most one of the two may require a host. */
    public Conditions and(Conditions more) {
        return new Conditions(
                host.isEmpty() ? more.host : host,
                Stream.concat(list.stream(), more.list.stream()).distinct().toList());
    }

    public boolean isEmpty() {
        return host.isEmpty() && list.isEmpty();
    }

    /** Returns whether a request with this method, in capital letters, can meet them. */
    public boolean allowMethod(String method) {
        return list.stream().allMatch(each -> !(each instanceof Methods only) || only.has(method));
    }

    /** Returns whether there are any besides the host. */
    boolean dependOnRequest() {
        return !list.isEmpty();
    }

    /** Returns whether a {@linkplain HostMap#normalized normalized} host meets them. */
    boolean allowHost(String other) {
        return host.isEmpty() || host.equals(other);
    }

    /**
     * Returns how surely a request meets all conditions.
     *
     * @param authority its normalized host; empty for an object under /cache/, which belongs to
     *     none. The restrictions for the host that the client named apply all the same
     */
    Match match(String authority, RequestHead request) {
        Match match =
                allowHost(authority)
                        ? Match.CERTAIN
                        : authority.isEmpty() && allowHost(HostMap.normalized(request.authority()))
                                ? Match.POSSIBLE
                                : Match.NONE;
        for (int index = 0; index < list.size() && match != Match.NONE; index++) {
            match = match.and(list.get(index).match(request));
        }
        return match;
    }

    /** Returns whether every request that meets other conditions surely meets these. */
    boolean covers(Conditions other) {
        return (host.isEmpty() || host.equals(other.host)) && other.list.containsAll(list);
    }

    /** Returns a text that distinguishes conditions, and so may have secrets. */
    String withValues() {
        return this
                + list.stream()
                        .map(each -> each instanceof NamedPattern named ? " " + named.value() : "")
                        .collect(Collectors.joining());
    }

    /** Returns the conditions without secrets, such as {@code host example.com, cookie beta}. */
    @Override
    public String toString() {
        return Stream.concat(
                        Stream.of("host " + host).filter(_ -> !host.isEmpty()),
                        list.stream().map(Object::toString))
                .collect(Collectors.joining(", "));
    }

    /** Many frameworks ignore the case of a method, or let a header field replace it. */
    private record Methods(List<String> names) implements Condition {
        private static final Glob OVERRIDES =
                Glob.ofName("X-{HTTP-Method-Override,HTTP-Method,Method-Override}");

        private static final NamedPattern PARAMETER =
                NamedPattern.parse(NamedPattern.Place.QUERY, "_method");

        @Override
        public Match match(RequestHead request) {
            String method = request.method();
            boolean mayBeAny = isOverridden(request);
            if (has(method)) {
                return mayBeAny ? Match.LITERAL : Match.CERTAIN;
            }
            return mayBeAny || has(method.toUpperCase(Locale.ROOT)) ? Match.POSSIBLE : Match.NONE;
        }

        private boolean has(String method) {
            return names.contains(method) || (method.equals("HEAD") && names.contains("GET"));
        }

        private static boolean isOverridden(RequestHead request) {
            Fields fields = request.fields();
            for (int index = 0; index < fields.count(); index++) {
                if (OVERRIDES.matchesLoosely(fields.name(index))) {
                    return true;
                }
            }
            return PARAMETER.match(request) != Match.NONE;
        }

        @Override
        public String toString() {
            return "method " + String.join(" ", names);
        }
    }
}
