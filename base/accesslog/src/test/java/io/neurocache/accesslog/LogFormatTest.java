package io.neurocache.accesslog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.neurocache.accesslog.LogEntry.Kind;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests JSON and W3C logs, and formats from a server's configuration. */
class LogFormatTest {
    private static final long TIME = 1_760_104_536L;

    private static final String IIS =
            "#Software: Microsoft Internet Information Services 10.0\n"
                + "#Version: 1.0\n"
                + "#Date: 2025-10-10 13:55:00\n"
                + "#Fields: date time s-ip cs-method cs-uri-stem cs-uri-query s-port cs-username"
                + " c-ip cs(User-Agent) cs(Referer) sc-status sc-substatus sc-win32-status sc-bytes"
                + " time-taken\n";

    private static final String CLOUDFRONT =
            "#Version: 1.0\n"
                    + "#Fields: date time x-edge-location sc-bytes c-ip cs-method cs(Host)"
                    + " cs-uri-stem sc-status cs(Referer) cs(User-Agent) cs-uri-query cs(Cookie)"
                    + " x-edge-result-type x-edge-request-id x-host-header cs-protocol cs-bytes"
                    + " time-taken\n";

    @Test
    void aUrlOutranksARewrittenPath() {
        String line =
                """
                {"method":"GET","uri":"/index.php","url":"/post?page=2","status":200,"bytes":5}\
                """;
        assertEquals("/post?page=2", only(line).key());
    }

    @Test
    void caddyLogsNestTheRequest() {
        String start =
                "{\"level\":\"info\",\"ts\":1760104536.25,\"logger\":\"http.log.access\",\"msg\":\"handled"
                    + " request\",\"request\":{\"remote_ip\":\"192.0.2.1\","
                    + "\"client_ip\":\"192.0.2.7\",\"proto\":\"HTTP/2.0\",\"method\":\"GET\","
                    + "\"host\":\"example.com:8443\",\"uri\":\"/a?b=1\\u0026c\",\"headers\":"
                    + "{\"Accept\":[\"*/*\",\"x\"]},\"tls\":{\"resumed\":false}},\"bytes_read\":0,"
                    + "\"user_id\":\"\",\"duration\":0.0125,\"size\":2326,\"status\":200,"
                    + "\"resp_headers\":{\"Server\":[\"Caddy\"]";
        assertEquals(
                new LogEntry(
                        Kind.CACHEABLE,
                        200,
                        TIME,
                        "192.0.2.7",
                        "example.com/a?b=1&c",
                        2326,
                        12_500,
                        false,
                        "",
                        8443),
                only(start + "}}"));
        assertEquals(Kind.PRIVATE, only(start + ",\"Set-Cookie\":[\"REDACTED\"]}}").kind());
        assertEquals(
                Kind.PRIVATE, only(start + ",\"Cache-Control\":[\"private, max-age=5\"]}}").kind());
        LogFormat format = detect(List.of(start + "}}"));
        assertNull(format.parse(start), "torn");
        LogEntry message = format.parse("{\"level\":\"info\",\"ts\":1.7e9,\"msg\":\"started\"}");
        assertEquals(Kind.MESSAGE, message == null ? null : message.kind());
    }

    @Test
    void nodeLogIdentifiesUncacheableRequests() {
        String line =
                "{\"ts\":\"2025-10-10T13:55:36.023Z\",\"client_ip\":\"192.0.2.7\",\"method\":\"GET\","
                    + "\"host\":\"example.com\",\"uri\":\"/a\",\"status\":200,\"bytes\":23,"
                    + "\"duration\":0.004000,\"origin_time\":null,\"cache\":\"%s\"}";
        assertEquals(
                new LogEntry(
                        Kind.CACHEABLE,
                        200,
                        TIME,
                        "192.0.2.7",
                        "example.com/a",
                        23,
                        4_000,
                        false,
                        ""),
                only(line.formatted("miss")));
        assertEquals(-1, only(line.formatted("hit")).micros());
        assertEquals(Kind.PRIVATE, only(line.formatted("pass")).kind());
    }

    @Test
    void nginxJsonUsesVariableNames() {
        assertEquals(
                new LogEntry(Kind.CACHEABLE, 200, TIME, "192.0.2.7", "/a", 23, 7_000, false, ""),
                only(
                        "{\"time_iso8601\":\"2025-10-10T15:55:36+02:00\",\"remote_addr\":\"192.0.2.7\",\"remote_user\":\"\",\"request\":\"GET"
                            + " /a HTTP/1.1\","
                            + "\"status\":\"200\",\"body_bytes_sent\":\"23\",\"upstream_response_time\":\"0.100,"
                            + " 0.007\"}"));
    }

    @Test
    void cloudFrontSeparatesFieldsByTabs() {
        assertEquals(
                new LogEntry(
                        Kind.CACHEABLE,
                        200,
                        TIME,
                        "192.0.2.7",
                        "www.example.com/a?b",
                        2326,
                        80_000,
                        false,
                        ""),
                only(
                        CLOUDFRONT
                                + "2025-10-10\t13:55:36\tFRA2-C1\t2326\t192.0.2.7\tGET"
                                + "\td1.cloudfront.net\t/a\t200\t-\tMozilla/5.0%20(X)\tb\t-\tMiss"
                                + "\tid==\twww.example.com\thttps\t77\t0.080"));
    }

    @Test
    void iisCountsMilliseconds() {
        assertEquals(
                new LogEntry(
                        Kind.CACHEABLE, 200, TIME, "192.0.2.7", "/a?b=1", 2326, 80_000, false, ""),
                only(
                        IIS
                                + "2025-10-10 13:55:36 192.0.2.1 GET /a b=1 80 - 192.0.2.7"
                                + " Mozilla/5.0+(X) - 200 0 0 2326 80"));
        LogFormat format = detect(IIS.lines().toList());
        IIS.lines().forEach(format::readComment);
        assertNull(format.parse("2025-10-10 13:55:36 192.0.2.1 GET /a"), "torn");
    }

    @Test
    void reportsMissingFields() {
        LogFormat w3c = detect(List.of("#Fields: date time c-ip"));
        IllegalArgumentException e =
                assertThrows(
                        IllegalArgumentException.class,
                        () -> w3c.readComment("#Fields: date time c-ip sc-status"));
        assertThat(e.toString()).contains("add cs-uri-stem");
        e =
                assertThrows(
                        IllegalArgumentException.class, () -> LogFormat.of("$remote_addr $status"));
        assertThat(e.toString()).contains("add $request (nginx)");
        e = assertThrows(IllegalArgumentException.class, () -> LogFormat.of("%h \"%r\" %b"));
        assertThat(e.toString()).contains("or %s (Apache, Varnish)");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "$host $remote_addr [$time_local] \"$request\" $status $body_bytes_sent"
                    + " ${request_time}; example.com 192.0.2.7 [10/Oct/2025:13:55:36 +0000] \"GET"
                    + " /a HTTP/1.1\" 200 23 0.007",
                "$remote_addr|$msec|$request_method|$host|$request_uri|$status|$bytes_sent|$request_time|;"
                    + " 192.0.2.7|1760104536.120|GET|example.com|/a|200|23|0.007|",
                "%V %a %t %m %U%q %>s %O %D;"
                        + " example.com 192.0.2.7 [10/Oct/2025:13:55:36 +0000] GET /a 200 23 7000",
                "%a %{sec}t \\\"%r\\\" %>s %b %{Varnish:hitmiss}x %{Host}i"
                    + " %{Varnish:time_firstbyte}x; 192.0.2.7 1760104536 \"GET http://example.com/a"
                    + " HTTP/1.1\" 200 23 miss example.com 0.007",
            })
    void parsesServerFormatStrings(String notation, String line) {
        assertEquals(
                new LogEntry(
                        Kind.CACHEABLE,
                        200,
                        TIME,
                        "192.0.2.7",
                        "example.com/a",
                        23,
                        7_000,
                        false,
                        ""),
                LogFormat.of(notation).parse(line));
    }

    @Test
    void aFormatOfNginxMayHaveSeveralLines() {
        LogFormat format = LogFormat.of("$remote_addr '\n   '\"$request\" $status");
        assertEquals("/a", key(format.parse("192.0.2.7 \"GET /a HTTP/1.1\" 200")));
    }

    private static @Nullable String key(@Nullable LogEntry entry) {
        return entry == null ? null : entry.key();
    }

    private static LogFormat detect(List<String> lines) {
        return assertDoesNotThrow(() -> FormatDetector.detect("log", lines));
    }

    /** Parses the last line of a log. */
    private static LogEntry only(String log) {
        List<String> lines = log.lines().toList();
        LogFormat format = detect(lines);
        lines.stream().filter(line -> line.startsWith("#")).forEach(format::readComment);
        LogEntry entry = format.parse(lines.getLast());
        if (entry == null) {
            throw new AssertionError("invalid: " + lines.getLast());
        }
        return entry;
    }
}
