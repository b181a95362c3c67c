package io.neurocache.neurod.monitoring.accesslog;

import io.neurocache.edge.http.HttpVersion;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.UrlText;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.exchange.RequestRecord;
import io.neurocache.neurod.monitoring.accesslog.LineBuffer.Escaping;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Objects;

/**
 * The formats in which a response can be written to the access log. Every format redacts secrets
 * from URLs.
 */
enum LineFormat {
    /**
     * Writes one JSON object per line. All fields are always present and appear in the same order.
     */
    JSON {
        @Override
        void append(LineBuffer to, RequestRecord response, String client, long millis) {
            RequestHead request = response.request();
            Route route = response.route();
            to.add("{\"ts\":\"").addTime(millis, ISO).add(".").add(Math.floorMod(millis, 1000L), 3);
            to.add("Z\",\"client_ip\":\"").add(client);
            to.add("\",\"method\":\"").add(request.method(), Escaping.JSON);
            to.add("\",\"host\":\"").add(request.authority(), Escaping.JSON);
            to.add("\",\"uri\":\"").add(UrlText.of(request.target()), Escaping.JSON);
            to.add("\",\"proto\":\"").add(protocol(response.protocol()));
            to.add("\",\"status\":").add(response.status(), 1);
            to.add(",\"bytes\":").add(response.bodyBytes(), 1);
            addSeconds(to.add(",\"duration\":"), response.nanos());
            addSeconds(to.add(",\"origin_time\":"), response.upstreamNanos());
            to.add(",\"complete\":").add(response.isComplete() ? "true" : "false");
            to.add(",\"aborted\":\"").add(response.abortCause(), Escaping.JSON);
            to.add("\",\"cache\":\"").add(response.outcome().text());
            to.add("\",\"route\":\"").add(route == null ? "" : route.name(), Escaping.JSON);
            to.add("\",\"origin\":\"").add(response.upstream(), Escaping.JSON);
            to.add("\",\"referer\":\"").add(UrlText.of(field(request, "Referer")), Escaping.JSON);
            to.add("\",\"user_agent\":\"").add(field(request, "User-Agent"), Escaping.JSON);
            to.add("\",\"request_id\":\"").add(response.visitor().requestId()).add("\"}\n");
        }
    },
    COMBINED {
        @Override
        void append(LineBuffer to, RequestRecord response, String client, long millis) {
            RequestHead request = response.request();
            to.add(client).add(" - - [").addTime(millis, CLF);
            to.add("] \"").add(orDash(request.method()), Escaping.HEX);
            to.add(" ").add(UrlText.of(orDash(request.target())), Escaping.HEX);
            to.add(" ").add(protocol(response.protocol()));
            to.add("\" ").add(response.status(), 1).add(" ").add(response.bodyBytes(), 1);
            to.add(" \"").add(UrlText.of(orDash(field(request, "Referer"))), Escaping.HEX);
            to.add("\" \"").add(orDash(field(request, "User-Agent")), Escaping.HEX);
            to.add("\"\n");
        }
    },
    /** Puts the requested host and port in front of the combined format. */
    VHOST_COMBINED {
        @Override
        void append(LineBuffer to, RequestRecord response, String client, long millis) {
            String authority = response.request().authority();
            // The host is not quoted, so a space in a malformed one would shift the other fields.
            String host = authority.contains(" ") ? "-" : orDash(authority);
            to.add(host, Escaping.HEX);
            if (host.lastIndexOf(':') <= host.lastIndexOf(']')) {
                to.add(response.visitor().scheme().equals("https") ? ":443" : ":80");
            }
            COMBINED.append(to.add(" "), response, client, millis);
        }
    };

    private static final long MICROS = 1_000_000;
    private static final DateTimeFormatter ISO =
            DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss", Locale.ROOT);
    private static final DateTimeFormatter CLF =
            DateTimeFormatter.ofPattern("dd/MMM/uuuu:HH:mm:ss xx", Locale.ENGLISH);

    /**
     * Appends the log line for a response.
     *
     * @param client the visitor's address, in the form in which it may be logged
     * @param millis when the response ended, in milliseconds since the epoch
     */
    abstract void append(LineBuffer to, RequestRecord response, String client, long millis);

    /** Appends a time in seconds, or null if it is negative. */
    private static void addSeconds(LineBuffer to, long nanos) {
        if (nanos < 0) {
            to.add("null");
        } else {
            long micros = nanos / 1000;
            to.add(micros / MICROS, 1).add(".").add(micros % MICROS, 6);
        }
    }

    private static String protocol(HttpVersion version) {
        return switch (version) {
            case HTTP_1_0 -> "HTTP/1.0";
            case HTTP_1_1 -> "HTTP/1.1";
            case HTTP_2 -> "HTTP/2.0";
            case HTTP_3 -> "HTTP/3.0";
        };
    }

    private static String field(RequestHead request, String name) {
        return Objects.requireNonNullElse(request.fields().first(name), "");
    }

    private static String orDash(String value) {
        return value.isEmpty() ? "-" : value;
    }
}
