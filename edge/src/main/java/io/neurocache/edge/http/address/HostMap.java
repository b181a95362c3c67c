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
 * Values by host name. An exact name wins over a wildcard: {@code *.example.com} matches one label
 * before {@code example.com}, not for the bare domain. {@link #ANY} comes last.
 */
public record HostMap<T>(Map<String, T> byHost) {
    /** Matches every host. */
    public static final String ANY = "*";

    /** Takes hosts in any spelling that {@link #normalized} accepts. */
    public HostMap {
        Map<String, T> normalized = new LinkedHashMap<>();
        byHost.forEach((host, value) -> normalized.put(normalized(host), value));
        byHost = Collections.unmodifiableMap(normalized);
    }

    /**
     * Returns the value for a host, or null. Does not allocate for a host that is listed and
     * already normalized.
     *
     * @param authority a host with an optional port, in any case
     */
    public @Nullable T find(String authority) {
        T named = findNamed(authority);
        // Objects under /cache/ have no host, and belong to no site.
        return named != null || authority.isEmpty() ? named : byHost.get(ANY);
    }

    /** Like {@link #find}, but other hosts do not get the value of {@link #ANY}. */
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
     * Returns the one spelling under which a host is listed: in lower case, without a port and
     * without the dot at the end of a fully qualified name; an IPv6 address in brackets.
     */
    public static String normalized(String authority) {
        if (!authority.startsWith("[") && HostPort.isLiteralAddress(authority)) {
            return HostPort.bracketed(authority);
        }
        String host = Authority.canonical(authority);
        int colon = host.lastIndexOf(':');
        return colon > host.lastIndexOf(']') ? host.substring(0, colon) : host;
    }

    /** Returns whether a host is a name, which TLS clients can send, and not an address. */
    public static boolean isName(String host) {
        return !host.equals(ANY) && !host.startsWith("[") && !HostPort.isLiteralAddress(host);
    }

    /** Returns whether a text is a well-formed host name, and not an address. */
    public static boolean isValidName(String host) {
        return isName(host) && HostPort.hostError(host) == null;
    }

    /** Returns whether a list of names and wildcards, as in a certificate, covers a host. */
    public static boolean covers(List<String> names, String host) {
        Map<String, Boolean> covered = new LinkedHashMap<>();
        names.forEach(name -> covered.put(name, true));
        return new HostMap<>(covered).findNamed(host) != null;
    }

    public interface Converter<T, R, E extends Exception> {
        R convert(T value) throws E;
    }

    /** Returns a map with converted values. Each distinct value is converted once. */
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
}
