package io.neurocache.edge.model.config;

import io.neurocache.base.Check;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.Tokens;
import io.neurocache.edge.http.address.AddressRange;
import io.neurocache.edge.http.address.Addresses;
import io.neurocache.edge.http.address.HostMap;
import io.neurocache.edge.http.glob.Glob;
import java.net.InetAddress;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The conditions, other than the path, that a request must meet to match a rule. All of the
 * conditions must hold.
 *
 * @param host the required host in normalized form, or an empty string to allow any host
 */
public record Conditions(String host, List<Condition> list) {
    public static final Conditions NONE = new Conditions("", List.of());

    /**
     * A single condition on a request. Implementations must not reveal secrets in {@code toString}.
     */
    public interface Condition {
        /** Returns the degree of certainty with which the request meets this condition. */
        Match match(RequestHead request, @Nullable InetAddress client);
    }

    /** Returns a condition that requires the given host, ignoring case and port. */
    public static Conditions ofHost(String host) {
        return new Conditions(HostMap.normalized(host), List.of());
    }

    /**
     * Returns a condition that requires one of the given methods. Listing GET also allows HEAD, and
     * an empty list allows every method.
     */
    public static Conditions ofMethods(List<String> methods) {
        return methods.isEmpty()
                ? NONE
                : new Conditions("", List.of(new Methods(List.copyOf(methods))));
    }

    /**
     * Returns a condition that requires a header, cookie or query parameter. The pattern has the
     * form {@code NAME} or {@code NAME=VALUE}.
     */
    public static Conditions of(NamedPattern.Place place, String pattern) {
        return new Conditions("", List.of(NamedPattern.parse(place, pattern)));
    }

    /** Returns a condition that requires a client in one of the ranges, unless there are none. */
    public static Conditions ofClients(List<AddressRange> ranges) {
        return ranges.isEmpty()
                ? NONE
                : new Conditions("", List.of(new Clients(List.copyOf(ranges))));
    }

    /**
     * Validates and returns a method name from the configuration.
     *
     * @throws IllegalArgumentException if the name is not an upper-case token
     */
    public static String method(String text) {
        Check.argument(
                Tokens.isToken(text) && text.equals(text.toUpperCase(Locale.ROOT)),
                "must be an uppercase HTTP method, such as POST");
        return text;
    }

    /**
     * Combines these conditions with additional conditions. At most one of the two sets may require
     * a host.
     */
    public Conditions and(Conditions more) {
        return new Conditions(
                host.isEmpty() ? more.host : host,
                Stream.concat(list.stream(), more.list.stream()).distinct().toList());
    }

    public boolean isEmpty() {
        return host.isEmpty() && list.isEmpty();
    }

    /** Returns whether a request with the given upper-case method could meet these conditions. */
    public boolean allowMethod(String method) {
        return list.stream().allMatch(each -> !(each instanceof Methods only) || only.has(method));
    }

    /** Returns whether there are any conditions other than the host. */
    boolean dependOnRequest() {
        return !list.isEmpty();
    }

    /**
     * Returns whether the given {@linkplain HostMap#normalized normalized} host satisfies the host
     * condition.
     */
    boolean allowHost(String other) {
        return host.isEmpty() || host.equals(other);
    }

    /**
     * Returns the degree of certainty with which a request meets all of the conditions.
     *
     * @param authority the request's normalized host, or an empty string for an object under
     *     /cache/. Such objects do not belong to a host, but they are still subject to the
     *     restrictions of the host that the request names.
     */
    Match match(String authority, RequestHead request, @Nullable InetAddress client) {
        Match match =
                allowHost(authority)
                        ? Match.CERTAIN
                        : authority.isEmpty() && allowHost(HostMap.normalized(request.authority()))
                                ? Match.POSSIBLE
                                : Match.NONE;
        for (int index = 0; index < list.size() && match != Match.NONE; index++) {
            match = match.and(list.get(index).match(request, client));
        }
        return match;
    }

    /**
     * Returns whether every request that meets the other conditions is guaranteed to meet these
     * conditions too.
     */
    boolean covers(Conditions other) {
        return (host.isEmpty() || host.equals(other.host)) && other.list.containsAll(list);
    }

    /**
     * Returns a description that includes the required values, so that different conditions produce
     * different strings. The result may contain secrets.
     */
    public String withValues() {
        return this
                + list.stream()
                        .map(each -> each instanceof NamedPattern named ? " " + named.value() : "")
                        .collect(Collectors.joining());
    }

    /**
     * Describes the conditions without revealing secrets, as in {@code host example.com, cookie
     * beta}.
     */
    @Override
    public String toString() {
        return Stream.concat(
                        Stream.of("host " + host).filter(_ -> !host.isEmpty()),
                        list.stream().map(Object::toString))
                .collect(Collectors.joining(", "));
    }

    /** A condition on the client's address, which a request without a client never meets. */
    private record Clients(List<AddressRange> ranges) implements Condition {
        @Override
        public Match match(RequestHead request, @Nullable InetAddress client) {
            return client != null && Addresses.anyContains(ranges, client)
                    ? Match.CERTAIN
                    : Match.NONE;
        }

        @Override
        public String toString() {
            return ranges.stream()
                    .map(Object::toString)
                    .collect(Collectors.joining(" ", "client ", ""));
        }
    }

    /**
     * A condition on the request method. It takes into account that many frameworks ignore the
     * method's case, or let a header or query parameter override the method.
     */
    private record Methods(List<String> names) implements Condition {
        private static final Glob OVERRIDES =
                Glob.ofName("X-{HTTP-Method-Override,HTTP-Method,Method-Override}");

        private static final NamedPattern PARAMETER =
                NamedPattern.parse(NamedPattern.Place.QUERY, "_method");

        @Override
        public Match match(RequestHead request, @Nullable InetAddress client) {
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
