package io.neurocache.edge.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.edge.cache.request.CacheRequest;
import io.neurocache.edge.cache.upstream.ClientRequest;
import io.neurocache.edge.cache.upstream.UpstreamRequestBuilder;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.UrlPath;
import io.neurocache.edge.http.glob.Glob;
import io.neurocache.edge.model.config.FieldChanges.Target;
import io.neurocache.edge.model.config.KeyNormalizer.Parameters;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.config.Rule;
import io.neurocache.edge.model.exchange.Visitor;
import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.edge.testing.Rules;
import io.neurocache.edge.testing.VirtualEdge;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests request variables in {@code headers} and {@code request-headers}. */
class FieldRulesTest {
    @TempDir Path folder;
    private VirtualEdge rig;

    /** Responds with the value of X-A. */
    private final FakeOrigin origin =
            FakeOrigin.inMemory(
                    FakeOrigin.each((request, with) -> {
                        String body = String.valueOf(request.field("X-A"));
                        with.send(
                                "HTTP/1.1 "
                                        + (request.target().equals("/missing") ? 404 : 200)
                                        + " X\r\nCache-Control: max-age=60\r\nLink: </o>\r\n"
                                        + (request.target().equals("/varies")
                                                ? "Vary: x-a\r\n"
                                                : "")
                                        + "Content-Length: "
                                        + body.length()
                                        + "\r\n\r\n"
                                        + body);
                    }));

    private void start(RouteKey<Map<Target, List<String>>> key, Map<String, String> fields)
            throws Exception {
        Rule rule =
                Rules.of(Glob.of("**"), List.of(origin.address()))
                        .with(RouteKey.IGNORE_QUERY, List.of(Parameters.parse("utm")))
                        .with(key, Rules.fields(fields));
        rig = VirtualEdge.start(folder, new Routes(List.of(rule)));
    }

    @AfterEach
    void stop() throws IOException {
        rig.close();
        origin.close();
    }

    private String body(String method, String target, String... fields) throws Exception {
        String response = rig.ask(method, "a:81", target, fields);
        return response.substring(response.indexOf("\r\n\r\n") + 4);
    }

    @Test
    void aSharedRequestHasTheUrlOfItsKey() throws Exception {
        start(
                RouteKey.REQUEST_HEADERS,
                Map.of(
                        "X-A",
                        "$request_method $scheme://$http_host$request_uri $host $server_port $uri"
                                + " $args $arg_utm|$arg_b $$host"));

        assertThat(body("GET", "/%0d%0a?utm=first&b=$uri")).contains(" first|");
        assertEquals(
                "GET http://a:81/%0d%0a?b=$uri a 81 /%0d%0a b=$uri |$uri $host",
                body("GET", "/%0d%0a?utm=x&b=$uri"));
        assertEquals("POST http://a:81/p?utm=x a 81 /p utm=x x| $host", body("POST", "/p?utm=x"));
    }

    @Test
    void perClientHeaderValueBypassesTheCache() throws Exception {
        start(RouteKey.REQUEST_HEADERS, Map.of("X-A", "$http_x_user$cookie_id", "X-User", ""));

        assertEquals("eve", body("GET", "/p", "X-User: eve"));
        assertEquals("null", body("GET", "/p", "X_User: eve"));
        assertEquals("null", body("GET", "/p", "Cookie: _ga=1"));
        assertEquals("null", body("GET", "/p", "Cookie: _ga=2"));
        assertEquals("7", body("GET", "/p", "Cookie: uid=1; id=7"));
        assertEquals("null", body("GET", "/p"));
        assertEquals(5, origin.requests().size());
        assertNull(origin.requests().getFirst().field("X-User"));
        assertEquals("null", body("GET", "/cache/p", "X-User: eve"));
    }

    @Test
    void aResponseThatVariesByTheAddressIsNotShared() throws Exception {
        start(RouteKey.REQUEST_HEADERS, Map.of("X-A", "$remote_addr $server_protocol"));

        for (String target : List.of("/p", "/p", "/varies", "/varies")) {
            assertEquals("127.0.0.1 HTTP/1.1", body("GET", target, "X-A: forged"));
        }
        assertEquals(3, origin.requests().size());
    }

    @Test
    void removesAResponseThatStartsVaryingByAddress() throws Exception {
        FakeOrigin.Script script =
                FakeOrigin.each((request, with) ->
                        with.send(
                                (request.field("If-None-Match") == null
                                                ? "HTTP/1.1 200 OK\r\nCache-Control: max-age=0"
                                                : "HTTP/1.1 304 X\r\nCache-Control: max-age=60"
                                                        + "\r\nVary: X-A")
                                        + "\r\nETag: \"e\"\r\nContent-Length: 0\r\n\r\n"));
        try (FakeOrigin changing = FakeOrigin.inMemory(script)) {
            Rule rule =
                    Rules.of(Glob.of("**"), List.of(changing.address()))
                            .with(
                                    RouteKey.REQUEST_HEADERS,
                                    Rules.fields(Map.of("X-A", "$remote_addr")));
            rig = VirtualEdge.start(folder, new Routes(List.of(rule)));
            rig.visitTwice("/p");
            rig.get("/p");
            assertEquals(4, changing.requests().size());
        }
    }

    @Test
    void appendsToTheClientsHeaderValue() throws Exception {
        start(RouteKey.REQUEST_HEADERS, Map.of("+X-A", "edge", "+Cookie", "b=2"));

        assertEquals("own, edge", body("GET", "/varies", "X-A: own", "Cookie: a=1"));
        assertEquals("edge", body("GET", "/varies"));
        assertEquals("a=1; b=2", origin.requests().getFirst().field("Cookie"));
    }

    @Test
    void addedHeaderValuesAreNotSentToPeers() throws Exception {
        start(RouteKey.REQUEST_HEADERS, Map.of("+X-A", "edge", "+X-B", "edge"));
        RequestHead head = new RequestHead("GET", "http", "a", "/p", Fields.of("X-A", "own"));
        ClientRequest client =
                CacheRequest.ofPage(
                                rig.edge().routes(), head, null, "http", UrlPath.of("/p"), 0, null)
                        .client(Visitor.none("http"));
        UpstreamRequestBuilder requests = new UpstreamRequestBuilder(() -> "cluster");

        Fields sent =
                Objects.requireNonNull(requests.toPeers(client, requests.shared(client))).fields();
        assertEquals(List.of("own"), sent.all("X-A"));
        assertEquals(List.of(), sent.all("X-B"));
    }

    @Test
    void responseHeadersUsePerRequestValues() throws Exception {
        start(
                RouteKey.HEADERS,
                Map.of(
                        "+Link",
                        "<$http_referer>",
                        "X-Id",
                        "$request_id",
                        "Cache-Control",
                        "max-age=999"));

        for (String from : List.of("first", "second")) {
            String response = rig.ask("GET", "a", "/p", "Referer: " + from);
            assertThat(response).contains("Link: </o>\r\n");
            assertThat(response).contains("Link: <" + from + ">\r\n");
            assertTrue(response.matches("(?s).*X-Id: \\p{XDigit}{16}\r\n.*"), response);
            assertThat(response).contains("max-age=999");
            assertThat(response).contains("Vary: referer\r\n");
        }
        assertEquals(1, origin.requests().size());
        String missing = rig.ask("GET", "a", "/missing");
        assertThat(missing).contains("max-age=60").contains("X-Id");
        assertThat(missing).doesNotContain("max-age=999");
    }
}
