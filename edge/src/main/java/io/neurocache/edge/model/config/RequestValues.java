package io.neurocache.edge.model.config;

import static java.util.Map.entry;

import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.HttpVersion;
import io.neurocache.edge.http.PeerRequestInfo;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.SessionCookie;
import io.neurocache.edge.http.Tokens;
import io.neurocache.edge.http.address.HostMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * Provides the values of variables such as {@code $host} that can be used in header rules. The
 * variables have the same names as in nginx. Values are never percent-decoded, so they cannot
 * contain line breaks. A missing value expands to an empty string.
 *
 * @param request the request to read values from. If the response may be shared, it contains only
 *     the parts that are in the cache key.
 * @param certificate the values of the {@code ssl_client_} variables, keyed by their names without
 *     that prefix
 */
public record RequestValues(RequestHead request, Client client, Map<String, String> certificate) {
    private static final String OTHERS =
            "(arg|http|cookie)_\\w+|ssl_client_(s_dn|i_dn|serial|fingerprint|escaped_cert|verify)";

    private static final Map<String, Function<RequestValues, String>> OF_URL =
            Map.ofEntries(
                    entry("scheme", values -> values.request.scheme()),
                    entry("host", values -> HostMap.normalized(values.request.authority())),
                    entry("http_host", values -> values.request.authority()),
                    entry("server_port", RequestValues::port),
                    entry("request_method", values -> values.request.method()),
                    entry("request_uri", values -> values.request.target()),
                    entry("uri", values -> values.request.target().split("\\?", 2)[0]),
                    entry("args", RequestValues::query));

    private static final Map<String, Function<Client, String>> OF_CLIENT =
            Map.ofEntries(
                    entry("remote_addr", client -> client.forwardedFor().split(",", 2)[0]),
                    entry("proxy_add_x_forwarded_for", Client::forwardedFor),
                    entry("request_id", Client::requestId),
                    entry("server_protocol", client -> "HTTP/" + client.version().number()));

    /** Information about a request's client that the node determines itself. */
    public interface Client {
        /**
         * Returns the client's address followed by the addresses of any trusted proxies, separated
         * by commas.
         */
        String forwardedFor();

        /** Returns the request ID, or an empty string for the node's own request. */
        String requestId();

        HttpVersion version();
    }

    /**
     * Checks that a variable exists.
     *
     * @throws IllegalArgumentException if the name is unknown. The message lists the supported
     *     variables.
     */
    static void check(String name) {
        if (!OF_URL.containsKey(name) && !isOfClient(name) && !name.matches(OTHERS)) {
            TreeSet<String> known = new TreeSet<>(OF_URL.keySet());
            known.addAll(OF_CLIENT.keySet());
            throw new IllegalArgumentException(
                    "unknown variable; write $$ for a dollar sign, or use $"
                            + String.join(", $", known)
                            + ", $"
                            + OTHERS.replace("\\w+|", "NAME or $"));
        }
    }

    /**
     * Returns whether a variable differs between requests but cannot be set to arbitrary text by
     * the client, as with {@code $remote_addr}.
     */
    static boolean isOfClient(String name) {
        return OF_CLIENT.containsKey(name);
    }

    /**
     * Returns whether a variable is personal, meaning that it comes from the client's headers,
     * cookies or certificate and is not part of the cache key.
     */
    static boolean isPersonal(String name) {
        return !OF_URL.containsKey(name) && !isOfClient(name) && !name.startsWith("arg_");
    }

    /**
     * Returns whether the client has supplied a value for any of the given header, cookie or
     * certificate variables.
     */
    public boolean hasAny(List<String> names) {
        return names.stream()
                .anyMatch(name ->
                        name.startsWith("ssl_") ? !certificate.isEmpty() : !get(name).isEmpty());
    }

    /** Returns the value of a variable, whose name must have been validated with {@link #check}. */
    String get(String name) {
        Function<RequestValues, String> ofUrl = OF_URL.get(name);
        Function<Client, String> ofClient = OF_CLIENT.get(name);
        if (ofUrl != null) {
            return ofUrl.apply(this);
        }
        if (ofClient != null) {
            return ofClient.apply(client);
        }
        String[] parts = name.split("_", 2);
        return switch (parts[0]) {
            case "arg" -> find(query(), "&", parts[1]);
            case "cookie" -> find(String.join(";", fields().all("Cookie")), ";", parts[1]);
            case "http" ->
                    String.join(
                            parts[1].equalsIgnoreCase("cookie") ? "; " : ", ",
                            fields().all(parts[1].replace('_', '-')));
            default ->
                    certificate.getOrDefault(
                            name.substring("ssl_client_".length()),
                            name.endsWith("verify") ? "NONE" : "");
        };
    }

    /**
     * Returns the request headers with the dashboard's session secrets and the peer header removed.
     */
    private Fields fields() {
        return SessionCookie.removeFrom(request.fields()).toBuilder()
                .remove(SessionCookie.KEY_FIELD)
                .remove(PeerRequestInfo.NAME)
                .build();
    }

    private String port() {
        String port = request.authority().substring(request.authority().lastIndexOf(':') + 1);
        boolean isStated = request.authority().endsWith(":" + port) && !port.endsWith("]");
        return isStated ? port : request.scheme().equals("https") ? "443" : "80";
    }

    private String query() {
        int mark = request.target().indexOf('?');
        return mark < 0 ? "" : request.target().substring(mark + 1);
    }

    private static String find(String pairs, String separator, String name) {
        for (String pair : pairs.split(separator, -1)) {
            if (Tokens.trim(pair).startsWith(name + "=")) {
                return pair.substring(pair.indexOf('=') + 1);
            }
        }
        return "";
    }
}
