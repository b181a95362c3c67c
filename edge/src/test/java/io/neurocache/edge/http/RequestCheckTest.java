package io.neurocache.edge.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.neurocache.edge.http.RequestCheck.Accepted;
import io.neurocache.edge.http.RequestCheck.Rejected;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

@DisplayName("RFC 9112, RFC 9113, RFC 9114: valid requests")
class RequestCheckTest {

    private record Received(
            HttpVersion protocol,
            String scheme,
            String method,
            String target,
            String authority,
            Fields fields) {}

    private record Limits(int maxTargetChars, int maxFieldsBytes) {}

    private static RequestCheck.Result check(Received sent, Limits limits) {
        var head =
                new RequestHead(sent.method, sent.scheme, sent.authority, sent.target, sent.fields);
        return RequestCheck.check(
                sent.protocol, head, limits.maxTargetChars, limits.maxFieldsBytes);
    }

    private static RequestCheck.Result check(Received received) {
        return check(received, new Limits(8 << 10, 32 << 10));
    }

    private static Received h1(String method, String target, String... fields) {
        return new Received(HttpVersion.HTTP_1_1, "http", method, target, "", Fields.of(fields));
    }

    private static Received h2(String target, String authority, String... fields) {
        return new Received(
                HttpVersion.HTTP_2, "https", "GET", target, authority, Fields.of(fields));
    }

    /** Returns a GET request with a Host header and the given additional headers. */
    private static Received with(String... fields) {
        Fields all = Fields.builder().add("Host", "a").addAll(Fields.of(fields)).build();
        return new Received(HttpVersion.HTTP_1_1, "http", "GET", "/", "", all);
    }

    private static Accepted accepted(Received received) {
        return assertInstanceOf(Accepted.class, check(received));
    }

    private static void rejected(int status, Received received) {
        Rejected rejected = assertInstanceOf(Rejected.class, check(received), received.toString());
        assertEquals(status, rejected.status(), rejected.reason());
    }

    @Test
    @DisplayName("RFC 9112 §3.2.1: origin-form")
    void originForm() {
        Received received = h1("GET", "/a?b=%20", "Host", "example.com:8080");
        assertEquals(
                new RequestHead("GET", "http", "example.com:8080", "/a?b=%20", received.fields()),
                accepted(received).head());
    }

    @ParameterizedTest
    @DisplayName("RFC 9112 §3.2.2: absolute-form, whose authority wins over Host")
    @CsvSource({
        "http://a.example/x?y, a.example, /x?y",
        "HTTP://a.example:81, a.example:81, /",
        "http://a.example?q, a.example, /?q",
        "http://[::1]:8080/, [::1]:8080, /"
    })
    void absoluteForm(String target, String authority, String path) {
        RequestHead head = accepted(h1("GET", target, "Host", "other.example")).head();
        assertEquals(authority, head.authority());
        assertEquals(path, head.target());
        assertEquals(List.of(authority), head.fields().all("Host"));
    }

    @ParameterizedTest
    @DisplayName("RFC 9112 §3.2: everything else is not a request target")
    @ValueSource(
            strings = {
                "",
                "a",
                "a/b",
                "*",
                "?q",
                "/a b",
                "/a#b",
                "/\u007f",
                "/a\tb",
                "/a\u0000",
                "/a\r\n",
                "/\u007f",
                "https://a.example/",
                "ftp://a.example/",
                "http:///x",
                "http://",
                "http://user@a.example/",
                "http://a.example:99999/",
                "http://a.example:x/",
                "http://a b/"
            })
    void badTargets(String target) {
        rejected(400, h1("GET", target, "Host", "a.example"));
    }

    @Test
    @DisplayName("RFC 9112 §3.2.4: asterisk-form is for OPTIONS")
    void asteriskForm() {
        assertEquals("*", accepted(h1("OPTIONS", "*", "Host", "a")).head().target());
        assertEquals("*", accepted(h1("OPTIONS", "http://a", "Host", "a")).head().target());
        assertEquals("/", accepted(h1("OPTIONS", "http://a/", "Host", "a")).head().target());
    }

    @Test
    @DisplayName("RFC 9110 §9.3.6: CONNECT is not implemented")
    void connect() {
        rejected(501, h1("CONNECT", "a.example:443", "Host", "a.example:443"));
    }

    @ParameterizedTest
    @DisplayName("RFC 9110 §9.1: a method is a token")
    @ValueSource(strings = {"", "G T", "GET\r", "G\u00c9T", "(GET)", "GET:", "GET\u0000"})
    void badMethods(String method) {
        rejected(400, h1(method, "/", "Host", "a"));
    }

    @Test
    void acceptsUnknownMethodsButNotOverlongOnes() {
        assertEquals("M-SEARCH", accepted(h1("M-SEARCH", "/", "Host", "a")).head().method());
        rejected(400, h1("M".repeat(33), "/", "Host", "a"));
    }

    @Test
    @DisplayName("RFC 9112 §3.2: exactly one Host in HTTP/1.1")
    void hostCount() {
        rejected(400, h1("GET", "/"));
        rejected(400, h1("GET", "/", "Host", "a", "host", "a"));
        rejected(400, h1("GET", "http://a/", "Host", "a", "Host", "b"));
        rejected(400, h1("GET", "http://a/"));
    }

    @Test
    void hostIsOptionalInHttp10() {
        Received old = new Received(HttpVersion.HTTP_1_0, "http", "GET", "/", "", Fields.EMPTY);
        assertEquals("", accepted(old).head().authority());
    }

    @ParameterizedTest
    @DisplayName("RFC 9112 §3.2: an invalid Host is rejected")
    @ValueSource(
            strings = {
                "", " ", "a b", "a/b", "a@b", "a,b", "a, b", "a:b", "a:0", "a:65536", "a:1:2",
                "[::1", "[]", "[::g]", "[::1]x", "a#b", "a?b", "\u00e9", "a\\b", ":80", "a%2eb",
                        "a;b"
            })
    void badHosts(String host) {
        rejected(400, h1("GET", "/", "Host", host));
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "127.0.0.1:81", "[::ffff:1.2.3.4]:1", "a_b", "xn--a"})
    void goodHosts(String host) {
        assertEquals(host, accepted(h1("GET", "/", "Host", host)).head().authority());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"A.Example", "a.example.", "a.example:", "a.example:80", "A.example.:443"})
    void normalizesTheHost(String host) {
        assertEquals("a.example", accepted(h1("GET", "/", "Host", host)).head().authority());
    }

    @Test
    @DisplayName("RFC 9110 §7.6.1: fields listed in Connection are removed")
    void removesFieldsListedInConnection() {
        Fields kept =
                accepted(
                                h1(
                                        "GET",
                                        "/",
                                        "Host",
                                        "a",
                                        "Accept-Language",
                                        "de",
                                        "X-Forwarded-For",
                                        "192.0.2.1",
                                        "Connection",
                                        "close, accept-language, host, x-forwarded-for"))
                        .head()
                        .fields();
        assertEquals(List.of(), kept.all("Accept-Language"));
        assertEquals(1, kept.count("Host"));
        assertEquals(1, kept.count("X-Forwarded-For"), "needed to distrust the client address");
    }

    @ParameterizedTest
    @DisplayName("RFC 9110 §5.1: a field name is a token")
    @ValueSource(
            strings = {"", "A ", " A", "A:", "A B", "A\t", "\u00c4", ":path", "A\r\nB", "A\u0000"})
    void badFieldNames(String name) {
        rejected(400, with(name, "x"));
    }

    @ParameterizedTest
    @DisplayName("RFC 9110 §5.5: no CR, LF, NUL or other control character in a value")
    @ValueSource(strings = {"a\rb", "a\nb", "a\u0000b", "a\u001fb", "\u007f", "\u0100", "a\r\n b"})
    void badFieldValues(String value) {
        rejected(400, with("A", value));
    }

    @Test
    @DisplayName("RFC 9110 §5.5: tabs and bytes above ASCII are allowed")
    void goodFieldValues() {
        accepted(with("A", "a\tb \u0080\u00ff", "B", ""));
    }

    @ParameterizedTest
    @DisplayName("RFC 9110 §8.6: Content-Length is one number")
    @ValueSource(
            strings = {
                "",
                "-1",
                "+1",
                "1.0",
                "0x1",
                "1 1",
                "1,1",
                "1, 2",
                "a",
                "9999999999999999999",
                "1;",
                "\u0661"
            })
    void badLengths(String length) {
        rejected(400, with("Content-Length", length));
    }

    @Test
    @DisplayName("RFC 9112 §6.3: two Content-Length lines are rejected")
    void twoLengths() {
        rejected(400, with("Content-Length", "1", "Content-Length", "2"));
        rejected(400, with("Content-Length", "1", "content-length", "1"));
    }

    @Test
    @DisplayName("RFC 9112 §6.1: Content-Length and Transfer-Encoding together are rejected")
    void lengthAndCoding() {
        rejected(400, with("Content-Length", "5", "Transfer-Encoding", "chunked"));
    }

    @Test
    @DisplayName("RFC 9112 §6.1: only chunked, only in HTTP/1.1")
    void transferCodings() {
        assertEquals(
                RequestCheck.UNTIL_END,
                accepted(with("Transfer-Encoding", "Chunked")).contentLength());
        rejected(501, with("Transfer-Encoding", "gzip, chunked"));
        for (String coding :
                List.of(
                        "",
                        ",",
                        "gzip",
                        "chunked, gzip",
                        "chunked, chunked",
                        "xchunked",
                        "chunked;a")) {
            rejected(400, with("Transfer-Encoding", coding));
        }
        rejected(400, with("Transfer-Encoding", "chunked", "Transfer-Encoding", "chunked"));
        rejected(400, with("Transfer-Encoding", "chunked", "Transfer-Encoding", "identity"));
        Received old =
                new Received(
                        HttpVersion.HTTP_1_0,
                        "http",
                        "POST",
                        "/",
                        "",
                        Fields.of("Transfer-Encoding", "chunked"));
        rejected(400, old);
    }

    @Test
    @DisplayName("RFC 9112 §6.3: without either there is no content")
    void contentLengths() {
        assertEquals(0, accepted(with()).contentLength());
        assertEquals(42, accepted(with("Content-Length", "0042")).contentLength());
        assertEquals(RequestCheck.UNTIL_END, accepted(h2("/", "a")).contentLength());
        assertEquals(7, accepted(h2("/", "a", "content-length", "7")).contentLength());
    }

    @ParameterizedTest
    @DisplayName("RFC 9113 §8.2.2: connection-specific fields make a message malformed")
    @ValueSource(
            strings = {
                "connection",
                "keep-alive",
                "proxy-connection",
                "transfer-encoding",
                "upgrade"
            })
    void connectionFieldsInHttp2(String name) {
        rejected(400, h2("/", "a", name, "x"));
        accepted(with(name.equals("transfer-encoding") ? "te" : name, "x"));
    }

    @Test
    @DisplayName("RFC 9113 §8.2.1, §8.2.2: lower-case names, no outer white space, TE: trailers")
    void fieldsInHttp2() {
        rejected(400, h2("/", "a", "Accept", "x"));
        rejected(400, h2("/", "a", "a", " x"));
        rejected(400, h2("/", "a", "a", "x\t"));
        rejected(400, h2("/", "a", "te", "gzip"));
        accepted(h2("/", "a", "te", "trailers", "b", ""));
        rejected(400, h2("a", "a"));
        rejected(400, h2("https://a/", "a"));
    }

    @Test
    @DisplayName("RFC 9113 §8.3.1: :authority and Host agree")
    void authorityInHttp2() {
        assertEquals("a.example", accepted(h2("/", "a.example")).head().authority());
        assertEquals("b", accepted(h2("/", "", "host", "b")).head().authority());
        accepted(h2("/", "A", "host", "a"));
        rejected(400, h2("/", "a", "host", "b"));
        rejected(400, h2("/", ""));
        rejected(400, h2("/", "a@b"));
    }

    @Test
    void limitsTheSizeOfAHead() {
        Limits small = new Limits(10, 30);
        assertEquals(414, status(h1("GET", "/0123456789", "Host", "a"), small));
        String[] lines = new String[2 * (RequestCheck.MAX_FIELD_LINES + 1)];
        Arrays.fill(lines, "a");
        assertEquals(431, status(h1("GET", "/", lines), new Limits(10, 32 << 10)));
        assertEquals(431, status(h1("GET", "/", "Host", "a", "B", "c".repeat(30)), small));
        assertInstanceOf(Accepted.class, check(h1("GET", "/", "Host", "a"), small));
    }

    private static int status(Received received, Limits limits) {
        return assertInstanceOf(Rejected.class, check(received, limits)).status();
    }

    @ParameterizedTest
    @EnumSource(HttpVersion.class)
    void onlyTheBinaryVersionsAreMultiplexed(HttpVersion httpVersion) {
        assertEquals(httpVersion.name().compareTo("HTTP_2") >= 0, httpVersion.isMultiplexed());
        assertThat(httpVersion.name()).startsWith("HTTP_");
    }
}
