package io.neurocache.edge.http.address;

import io.neurocache.edge.http.Authority;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * An immutable map from host names to values, with support for wildcards. A lookup tries the exact
 * name first, then a wildcard, and finally {@link #ANY}. A wildcard stands for exactly one label,
 * so {@code *.example.com} matches {@code www.example.com} but not {@code example.com}.
 */
public record HostMap<T>(Map<String, T> byHost) {
    /** The catch-all key, which matches every host. */
    public static final String ANY = "*";

    /** Copies the map and {@linkplain #normalized normalizes} its host names. */
    public HostMap {
        Map<String, T> normalized = new LinkedHashMap<>();
        byHost.forEach((host, value) -> normalized.put(normalized(host), value));
        byHost = Collections.unmodifiableMap(normalized);
    }

    /**
     * Returns the value for a host, or null if no entry matches. An exact match on an already
     * normalized host does not allocate.
     *
     * @param authority a case-insensitive host name with an optional port
     */
    public @Nullable T find(String authority) {
        T named = findNamed(authority);
        // An empty authority does not match the catch-all entry, because objects under /cache/ do
        // not belong to a site.
        return named != null || authority.isEmpty() ? named : byHost.get(ANY);
    }

    /** Works like {@link #find}, but does not fall back to the {@link #ANY} entry. */
    public @Nullable T findNamed(String authority) {
        T exact = byHost.get(authority);
        if (exact != null || byHost.isEmpty()) {
            return exact;
        }
        String host = normalized(authority);
        T named = byHost.get(host);
        int dot = host.indexOf('.');
        return named != null || dot <= 0 ? named : byHost.get("*" + host.substring(dot));
    }

    /**
     * Converts a host to the form used for map keys: lowercase, with no port or trailing dot. IPv6
     * addresses are enclosed in brackets.
     */
    public static String normalized(String authority) {
        if (!authority.startsWith("[") && HostPort.isLiteralAddress(authority)) {
            return HostPort.bracketed(authority);
        }
        String host = Authority.canonical(authority);
        int colon = host.lastIndexOf(':');
        return colon > host.lastIndexOf(']') ? host.substring(0, colon) : host;
    }

    /**
     * Returns whether a host is a DNS name, as required for SNI, rather than an IP address or
     * {@link #ANY}.
     */
    public static boolean isName(String host) {
        return !host.equals(ANY) && !host.startsWith("[") && !HostPort.isLiteralAddress(host);
    }

    /**
     * Returns whether a string is a well-formed host name. IP addresses are not considered names.
     */
    public static boolean isValidName(String host) {
        return isName(host) && HostPort.hostError(host) == null;
    }

    /**
     * Returns whether a host matches any of the given names or wildcards, such as those listed in a
     * certificate.
     */
    public static boolean covers(List<String> names, String host) {
        Map<String, Boolean> covered = new LinkedHashMap<>();
        names.forEach(name -> covered.put(name, true));
        return new HostMap<>(covered).findNamed(host) != null;
    }

    /** A conversion function for {@link HostMap#map} that may throw a checked exception. */
    public interface Converter<T, R, E extends Exception> {
        /**
         * Converts a single map value.
         *
         * @throws E if the value cannot be converted
         */
        R convert(T value) throws E;
    }

    /**
     * Returns a map with the same hosts and converted values. A value that is shared by several
     * hosts is converted only once.
     *
     * @throws E if the converter fails
     */
    public <R, E extends Exception> HostMap<R> map(Converter<T, R, E> converter) throws E {
        IdentityHashMap<T, R> converted = new IdentityHashMap<>();
        Map<String, R> results = new LinkedHashMap<>();
        for (Map.Entry<String, T> entry : byHost.entrySet()) {
            R result = converted.get(entry.getValue());
            if (result == null) {
                result = converter.convert(entry.getValue());
                converted.put(entry.getValue(), result);
            }
            results.put(entry.getKey(), result);
        }
        return new HostMap<>(results);
    }

    /** Returns the hosts and wildcards, in the order in which they were added. */
    public Set<String> hosts() {
        return byHost.keySet();
    }

    /** Returns the distinct values, in the order in which they were added. */
    public Collection<T> values() {
        return new LinkedHashSet<>(byHost.values());
    }

    /** Returns the name of a site for use in a sentence. */
    public static String inWords(String host) {
        return host.equals(ANY) ? "the default site" : host;
    }
}
