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
 * The values that rules for fields can use, under nginx's names. None is decoded, so none has a
 * line break. A missing one is empty.
 *
 * @param request if the response may be shared, only what its key has
 * @param certificate the {@code ssl_client_} values by the rest of their names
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

    /** What the edge itself knows about the sender of a request. */
    public interface Client {
        /** Returns its address, followed by those of trusted proxies; empty for a prefetch. */
        String forwardedFor();

        /** Returns the ID of the request; empty for a prefetch. */
        String requestId();

        HttpVersion version();
    }

    /** Throws an IllegalArgumentException that lists the variables, unless this is one. */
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

    /** Returns whether a variable differs between requests, but no client can choose its text. */
    static boolean isOfClient(String name) {
        return OF_CLIENT.containsKey(name);
    }

    /** Returns whether a client chooses or owns a value, and the cache key does not have it. */
    static boolean isPersonal(String name) {
        return !OF_URL.containsKey(name) && !isOfClient(name) && !name.startsWith("arg_");
    }

    /** Returns whether the client has sent a value for any of some personal variables. */
    public boolean hasAny(List<String> names) {
        return names.stream()
                .anyMatch(name ->
                        name.startsWith("ssl_") ? !certificate.isEmpty() : !get(name).isEmpty());
    }

    /** Returns the value of a variable that has passed {@link #check}. */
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

    /** Returns the fields without the secrets of the dashboard and of peers. */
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
