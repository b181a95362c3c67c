package io.neurocache.edge.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.neurocache.edge.http.glob.Glob;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.config.Rule;
import io.neurocache.edge.testing.Conversation;
import io.neurocache.edge.testing.EdgeRig;
import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.edge.testing.Http2Frames;
import io.neurocache.edge.testing.Rules;
import io.neurocache.testing.TestTimeouts;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sends random requests to an origin with random responses: directly, and through a route with
 * {@code cache: off} over HTTP/1.1, 2 and 3. Both ends may only see the differences that the table
 * in docs/reference/origin-requests.md lists, and each condition there must occur. {@code -Dseed}
 * and {@code -Dcases} select other cases.
 */
@Tag("long")
class PassThroughIT {
    private static final long SEED = Long.getLong("seed", 1);
    private static final int CASES = Integer.getInteger("cases", 120);
    private static final String HOST = "shop.example";
    private static final String TOKEN = "abcXYZ019-_.!#$%&'*+^`|~";

    /** The node removes this field from headers, so it must not forward it as a trailer either. */
    private static final String FORGED_TRAILER = "x-real-ip: 192.0.2.1";

    /** Header lines that must be forwarded unchanged. */
    private static final List<String> REQUEST_LINES =
            List.of(
                    "Accept-Encoding: identity",
                    "accept-encoding: zstd;q=1,  BR",
                    "Accept-Language: DE-de , en;q=0.5",
                    "Authorization: Bearer a.b",
                    "Authorization: AWS4-HMAC-SHA256 SignedHeaders=host, Signature=0",
                    "Cache-Control: only-if-cached",
                    "Content-Type: text/plain;x=\"y\"",
                    "Content-MD5: AAAA",
                    "Content-Encoding: gzip",
                    "Cookie: a=1;b=2",
                    "Cookie: c",
                    "Destination: https://other.example/a",
                    "If-Match: \"a\",\"b\"",
                    "If-None-Match: W/\"a\"",
                    "If-Range: \"a\"",
                    "Max-Forwards: 0",
                    "Priority: u=1",
                    "Range: bytes=5-,0-1",
                    "Via: 1.1 other",
                    "X-HTTP-Method-Override: PUT",
                    "api_key: 1");

    private static final List<String> RESPONSE_LINES =
            List.of(
                    "Accept-Ranges: bytes",
                    "Age: 7",
                    "Cache-Control: max-age=600",
                    "Cache-Tag: a,b",
                    "CDN-Cache-Control: no-store",
                    "Content-Type: text/html",
                    "content-type: image/png",
                    "ETag: \"a\"",
                    "Expires: 0",
                    "Link: </a.css>; rel=preload",
                    "Location: ../a?b#c",
                    "Location: https://other.example/",
                    "Server: app",
                    "Set-Cookie: a=1; Path=/;HttpOnly",
                    "set-cookie: b=2",
                    "Surrogate-Key: a b",
                    "Vary: *",
                    "Via: 1.1 other",
                    "WWW-Authenticate: Basic realm=\"a\"");

    /** Header lines that trigger one of the documented changes. */
    private static final List<String> CHANGED_REQUEST_LINES =
            List.of(
                    "CDN-Loop: other",
                    "Cookie: neurocache-session-1=a",
                    "Destination: https://shop.example/a",
                    "If: <https://shop.example/a> (<b>)",
                    "Expect: 100-continue",
                    "Forwarded: for=a",
                    "If-Match: \"a~br\"",
                    "If-None-Match: W/\"z~gzip\"",
                    "NeuroCache-Session: a",
                    "Proxy-Authorization: a",
                    "Remote-User: a",
                    "TE: trailers",
                    "Trailer: a",
                    "X-Forwarded-For: 192.0.2.1",
                    "X-Forwarded-User: a",
                    "X-Real-IP: 192.0.2.1");

    private static final List<String> CHANGED_RESPONSE_LINES =
            List.of(
                    "Content-Location: ORIGIN/a",
                    "Keep-Alive: timeout=9",
                    "Link: <ORIGIN/a>",
                    "Location: ORIGIN/a",
                    "NeuroCache-Peer: a",
                    "Proxy-Authenticate: a",
                    "Refresh: 1; url=ORIGIN/a",
                    "Set-Cookie: a=1; Domain=127.0.0.1",
                    "Surrogate-Control: max-age=60",
                    "Trailer: X-End",
                    "Upgrade: h2c");

    private enum Protocol {
        HTTP_1,
        HTTP_2,
        HTTP_3
    }

    /** A message without its framing. It starts with method and target, or with the status. */
    private record Message(String start, List<String> lines, String body, List<String> trailers) {
        List<String> values(String name) {
            return lines.stream()
                    .filter(line -> name(line).equals(name))
                    .map(PassThroughIT::value)
                    .toList();
        }
    }

    /**
     * A test case. Its conditions name the table rows that apply to it, such as "request cookie".
     */
    private record Case(
            Message request, Message response, boolean isChunked, Set<String> conditions) {}

    @TempDir Path folder;

    /**
     * Maps each row's name, such as "request cookie", to whether the row applies unconditionally.
     */
    private final Map<String, Boolean> table = new TreeMap<>();

    private final Set<String> seen = new TreeSet<>();
    private final AtomicReference<Case> current = new AtomicReference<>();

    @Test
    void changesMessagesOnlyAsDocumented() throws Exception {
        readTable();
        try (FakeOrigin origin = FakeOrigin.start(FakeOrigin.each(this::respond));
                EdgeRig rig = EdgeRig.start(folder, routes(origin));
                Http3RawClient http3 =
                        Http3RawClient.connect(
                                URI.create("https://127.0.0.1:" + rig.port()), "X25519")) {
            Random random = new Random(SEED);
            for (int number = 0; number < CASES; number++) {
                Case sent = newCase(random, "http://" + origin.address().authority());
                current.set(sent);
                Message direct = http1(origin.address().port(), sent);
                Message asSent = lastRequest(origin);
                for (Protocol protocol : Protocol.values()) {
                    Message passed =
                            switch (protocol) {
                                case HTTP_1 -> http1(rig.port(), sent);
                                case HTTP_2 -> http2(rig.port(), sent);
                                case HTTP_3 -> http3(http3, sent);
                            };
                    String where =
                            "seed %d, case %d, %s, %s"
                                    .formatted(SEED, number, protocol, asSent.start());
                    compare("response", direct, decoded(passed, sent), protocol, where);
                    compare("request", asSent, lastRequest(origin), protocol, where);
                    if (sent.request().trailers().isEmpty() && !asSent.body().isEmpty()) {
                        assertThat(lastRequest(origin).values("content-length"))
                                .as(where)
                                .containsExactly(Integer.toString(asSent.body().length()));
                    }
                }
                assertEquals(4 * (number + 1), origin.requests().size());
            }
        }
        table.entrySet().removeIf(row -> row.getValue() || seen.contains(row.getKey()));
        assertEquals(Set.of(), table.keySet(), "no case has met these conditions");
    }

    private static Routes routes(FakeOrigin origin) {
        Rule all = Rules.of(Glob.of("**"), List.of(origin.address()));
        return new Routes(List.of(all.with(RouteKey.CACHE, false).with(RouteKey.COMPRESS, true)));
    }

    private void readTable() throws IOException {
        String page = Files.readString(Path.of("../docs/reference/origin-requests.md"));
        page.substring(page.indexOf("| message | part |"))
                .lines()
                .skip(2)
                .takeWhile(row -> row.startsWith("|"))
                .forEach(row -> {
                    String[] cells = row.split("\\s*\\|\\s*", -1);
                    for (String side :
                            cells[1].equals("both")
                                    ? List.of("request", "response")
                                    : List.of(cells[1])) {
                        for (String part : cells[2].replace("`", "").split(", ", -1)) {
                            table.merge(
                                    side + " " + lower(part),
                                    cells[3].equals("always"),
                                    Boolean::logicalOr);
                        }
                    }
                });
    }

    private void compare(
            String side, Message direct, Message passed, Protocol protocol, String where) {
        Set<String> conditions = new HashSet<>(current.get().conditions());
        if (protocol != Protocol.HTTP_1) {
            conditions.addAll(List.of(side + " case of names", "request cookie"));
        }
        Set<String> parts = new TreeSet<>();
        Stream.concat(direct.lines().stream(), passed.lines().stream())
                .map(PassThroughIT::name)
                .filter(name -> !direct.values(name).equals(passed.values(name)))
                .forEach(parts::add);
        // The headers that may change may also be reordered.
        Set<String> free = new HashSet<>(parts);
        table.forEach((part, isAlways) -> {
            if (part.startsWith(side) && (isAlways || conditions.contains(part))) {
                free.add(part.substring(side.length() + 1));
            }
        });
        List<String> expected =
                direct.lines().stream().filter(line -> !free.contains(name(line))).toList();
        List<String> actual =
                passed.lines().stream().filter(line -> !free.contains(name(line))).toList();
        assertEquals(lowerNames(expected), lowerNames(actual), where);
        assertEquals(direct.body(), passed.body(), where);
        boolean losesTrailers =
                side.equals("response")
                        && protocol == Protocol.HTTP_3
                        && !current.get().request().lines().contains("TE: trailers");
        assertEquals(
                direct.trailers().stream()
                        .filter(line -> !losesTrailers && !line.equals(FORGED_TRAILER))
                        .toList(),
                passed.trailers(),
                where);
        if (!expected.equals(actual)) {
            parts.add("case of names");
        }
        if (!direct.start().equals(passed.start())) {
            assertEquals(direct.start().replace("/./", "/"), passed.start(), where);
            parts.add("path");
        }
        for (String part : parts) {
            String row = side + " " + part;
            assertTrue(
                    table.containsKey(row) && (table.get(row) || conditions.contains(row)),
                    () ->
                            where
                                    + ": "
                                    + row
                                    + " differs: "
                                    + direct.lines()
                                    + " "
                                    + passed.lines());
            seen.add(row);
        }
    }

    // ---- The cases.

    private static Case newCase(Random random, String origin) {
        Set<String> conditions = new HashSet<>();
        String method =
                pick(
                        random,
                        List.of(
                                "GET",
                                "GET",
                                "HEAD",
                                "POST",
                                "PUT",
                                "DELETE",
                                "OPTIONS",
                                "PROPFIND",
                                "query"));
        String path =
                "/x"
                        + pick(
                                random,
                                List.of("/", "//", "/%2f", "/%zz", "/;a=", "/./", "/\\", "/..a"))
                        + "a"
                        + bytes(random, 12, " #?./%\\");
        String target =
                path
                        + pick(random, List.of("", "?", "?b=2&a=1&utm_source=/../"))
                        + "a"
                        + bytes(random, 12, " #./%\\");
        if (path.contains("/./")) {
            conditions.add("request path");
        }
        List<String> asked = lines(random, REQUEST_LINES);
        asked.add(0, "Host: " + HOST);
        if (random.nextInt(8) == 0) {
            asked.set(0, "Host: Shop.Example:80");
            conditions.add("request host");
        }
        for (String line : some(random, CHANGED_REQUEST_LINES, 2)) {
            asked.add(line);
            conditions.add("request " + name(line));
        }
        List<String> returned = lines(random, RESPONSE_LINES);
        for (String line : some(random, CHANGED_RESPONSE_LINES, 2)) {
            returned.add(line.replace("ORIGIN", origin));
            conditions.add("response " + name(line));
        }
        if (random.nextBoolean()) {
            returned.add(0, "Date: Sat, 01 Jan 2000 00:00:00 GMT");
        } else {
            conditions.add("response date");
        }
        if (random.nextInt(3) == 0) {
            asked.add(1, "Accept-Encoding: gzip");
            returned.add(0, "Content-Type: text/html");
            returned.add("Accept-Ranges: none");
            Stream.of("accept-ranges", "content-encoding", "vary")
                    .forEach(name -> conditions.add("response " + name));
        }
        String status =
                pick(
                        random,
                        List.of(
                                "200", "200", "200", "200", "201", "204", "206", "302", "304",
                                "404", "500", "599"));
        boolean isChunked = random.nextBoolean();
        boolean hasBody = hasBody(method, status);
        List<String> trailers =
                hasBody && isChunked && random.nextBoolean() ? List.of("x-end: 1") : List.of();
        List<String> ending =
                isChunked
                        ? some(random, List.of("x-sum: 1", "x-sum: a,  b", FORGED_TRAILER), 3)
                        : List.of();
        return new Case(
                new Message(method + " " + target, asked, body(random), ending),
                new Message(status, returned, hasBody ? body(random) : "", trailers),
                isChunked,
                conditions);
    }

    private static List<String> lines(Random random, List<String> known) {
        List<String> lines = some(random, known, 6);
        for (int left = random.nextInt(5); left > 0; left--) {
            String name = "X" + TOKEN.charAt(random.nextInt(TOKEN.length()));
            lines.add(name + ": " + (bytes(random, 20, "") + "\t" + bytes(random, 5, "")).trim());
        }
        Collections.shuffle(lines, random);
        return lines;
    }

    private static List<String> some(Random random, List<String> all, int max) {
        List<String> shuffled = new ArrayList<>(all);
        Collections.shuffle(shuffled, random);
        return new ArrayList<>(shuffled.subList(0, random.nextInt(max + 1)));
    }

    private static String pick(Random random, List<String> all) {
        return all.get(random.nextInt(all.size()));
    }

    /** Returns random bytes, excluding control characters and the given characters. */
    private static String bytes(Random random, int max, String excluded) {
        return random.ints(random.nextInt(max + 1), ' ', 256)
                .filter(c -> c != 0x7f && excluded.indexOf(c) < 0)
                .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
                .toString();
    }

    private static String body(Random random) {
        byte[] bytes = new byte[random.nextInt(3) * random.nextInt(8000)];
        random.nextBytes(bytes);
        return new String(bytes, ISO_8859_1);
    }

    // ---- The origin and the clients.

    private void respond(Conversation.Request request, Conversation with) throws IOException {
        Case sent = current.get();
        Message response = sent.response();
        String head = "HTTP/1.1 " + response.start() + " Fine\r\n" + joined(response.lines());
        boolean hasBody = hasBody(request.method(), response.start());
        boolean closes = "close".equals(request.field("Connection"));
        with.send(head + (hasBody ? framed(response, sent.isChunked()) : "\r\n"));
        if (closes) {
            with.socket().shutdownOutput();
        }
    }

    private static boolean hasBody(String method, String status) {
        return !method.equals("HEAD") && !List.of("204", "304").contains(status);
    }

    private static String framed(Message message, boolean isChunked) {
        String body = message.body();
        if (!isChunked) {
            return "Content-Length: " + body.length() + "\r\n\r\n" + body;
        }
        StringBuilder text = new StringBuilder("Transfer-Encoding: chunked\r\n\r\n");
        for (int at = 0; at < body.length(); at += 3000) {
            String chunk = body.substring(at, Math.min(at + 3000, body.length()));
            text.append(Integer.toHexString(chunk.length()))
                    .append("\r\n")
                    .append(chunk)
                    .append("\r\n");
        }
        return text + "0\r\n" + joined(message.trailers()) + "\r\n";
    }

    private static Message lastRequest(FakeOrigin origin) {
        Conversation.Request last = origin.requests().getLast();
        return new Message(
                last.method() + " " + last.target(), last.fields(), last.text(), last.trailers());
    }

    private static Message http1(int port, Case sent) throws IOException {
        Message request = sent.request();
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(TestTimeouts.MILLIS);
            String head =
                    request.start()
                            + " HTTP/1.1\r\n"
                            + joined(request.lines())
                            + "Connection: close\r\n";
            socket.getOutputStream()
                    .write((head + framed(request, sent.isChunked())).getBytes(ISO_8859_1));
            return parsed(
                    new String(socket.getInputStream().readAllBytes(), ISO_8859_1)
                            .replaceFirst("^HTTP/1.1 100 Continue\r\n\r\n", ""));
        }
    }

    private static Message parsed(String response) {
        int at = response.indexOf("\r\n\r\n") + 4;
        List<String> lines = response.substring(0, at - 2).lines().skip(1).toList();
        String status = response.substring("HTTP/1.1 ".length()).substring(0, 3);
        if (!lines.contains("Transfer-Encoding: chunked")) {
            return new Message(status, lines, response.substring(at), List.of());
        }
        StringBuilder body = new StringBuilder();
        while (!response.startsWith("0\r\n", at)) {
            int start = response.indexOf("\r\n", at) + 2;
            int end = start + Integer.parseInt(response, at, start - 2, 16);
            body.append(response, start, end);
            at = end + 2;
        }
        return new Message(
                status,
                lines,
                body.toString(),
                response.substring(at + 3, response.length() - 2).lines().toList());
    }

    private static Message http2(int port, Case sent) throws Exception {
        try (Http2Frames client =
                Http2Frames.connect(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), port))) {
            String[] trailers = trailers(sent);
            client.headers(1, false, section(sent, "http"))
                    .data(1, trailers.length == 0, sent.request().body());
            if (trailers.length > 0) {
                client.headers(1, true, trailers);
            }
            DefaultHttp2HeadersDecoder decoder = new DefaultHttp2HeadersDecoder(false);
            List<List<String>> sections = new ArrayList<>();
            StringBuilder body = new StringBuilder();
            Http2Frames.Frame frame;
            do {
                frame = client.await(Http2Frames.HEADERS, Http2Frames.DATA, Http2Frames.RST_STREAM);
                if (frame.type() == Http2Frames.RST_STREAM) {
                    fail(
                            "%s: error %d after %s"
                                    .formatted(
                                            sent.request().start(),
                                            frame.payload().getInt(0),
                                            sections));
                }
                if (frame.type() == Http2Frames.DATA) {
                    body.append(frame.text());
                } else {
                    sections.add(
                            Http3RawClient.lines(
                                    decoder.decodeHeaders(
                                            1, Unpooled.wrappedBuffer(frame.payload()))));
                }
            } while (!frame.endsStream());
            return message(sections, body.toString());
        }
    }

    private static Message http3(Http3RawClient client, Case sent) throws Exception {
        List<List<String>> sections = new ArrayList<>();
        String body =
                client.send(
                        section(sent, "https"),
                        sent.request().body(),
                        trailers(sent),
                        sections::add);
        return message(sections, body);
    }

    private static String[] trailers(Case sent) {
        return sent.request().trailers().stream()
                .flatMap(line -> Stream.of(name(line), value(line)))
                .toArray(String[]::new);
    }

    /** Returns the names and values of a request over HTTP/2 or 3. */
    private static String[] section(Case sent, String scheme) {
        Message request = sent.request();
        String[] start = request.start().split(" ", 2);
        List<String> section =
                new ArrayList<>(
                        List.of(
                                ":method",
                                start[0],
                                ":scheme",
                                scheme,
                                ":path",
                                start[1],
                                ":authority",
                                value(request.lines().getFirst())));
        request.lines().stream()
                .skip(1)
                .forEach(line -> section.addAll(List.of(name(line), value(line))));
        if (!sent.isChunked()) {
            section.addAll(List.of("content-length", Integer.toString(request.body().length())));
        }
        return section.toArray(String[]::new);
    }

    private static Message message(List<List<String>> sections, String body) {
        sections.removeIf(section -> section.contains(":status: 100"));
        List<String> head = sections.getFirst();
        return new Message(
                value(head.getFirst()),
                head.subList(1, head.size()),
                body,
                sections.size() > 1 ? sections.getLast() : List.of());
    }

    private static Message decoded(Message response, Case sent) throws IOException {
        if (response.values("content-encoding").isEmpty()) {
            return response;
        }
        assertEquals(List.of(), sent.response().values("etag"), "a strong tag names the bytes");
        try (var input =
                new GZIPInputStream(
                        new ByteArrayInputStream(response.body().getBytes(ISO_8859_1)))) {
            return new Message(
                    response.start(),
                    response.lines(),
                    new String(input.readAllBytes(), ISO_8859_1),
                    response.trailers());
        }
    }

    private static String joined(List<String> lines) {
        return lines.isEmpty() ? "" : String.join("\r\n", lines) + "\r\n";
    }

    private static List<String> lowerNames(List<String> lines) {
        return lines.stream().map(line -> name(line) + ": " + value(line)).toList();
    }

    private static String name(String line) {
        return lower(line.substring(0, line.indexOf(": ")));
    }

    private static String value(String line) {
        return line.substring(line.indexOf(": ") + 2);
    }

    private static String lower(String text) {
        return text.toLowerCase(Locale.ROOT);
    }
}
