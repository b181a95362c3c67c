package io.neurocache.edge.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.neurocache.edge.http.address.AddressRange;
import io.neurocache.edge.http.address.HostMap;
import io.neurocache.edge.http.glob.Glob;
import io.neurocache.edge.http.rules.KeyFields;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.config.Rule;
import io.neurocache.edge.testing.Conversation;
import io.neurocache.edge.testing.EdgeRig;
import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.edge.testing.Rules;
import io.neurocache.edge.testing.VirtualEdge;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests cache keys that include proxy headers such as CF-IPCountry, which are accepted only from
 * trusted proxies.
 */
class ProxyKeyHeadersTest {
    private static final String COUNTRY = "CF-IPCountry";
    private static final String THIS_CLIENT = "127.0.0.1";

    @TempDir Path folder;

    private String headers = "Cache-Control: max-age=60";
    private final FakeOrigin origin = FakeOrigin.inMemory(FakeOrigin.each(this::respond));
    private VirtualEdge edge;

    private void respond(Conversation.Request request, Conversation with) throws IOException {
        String page = Objects.toString(request.field(COUNTRY), "nowhere");
        with.send(
                FakeOrigin.lines(
                        "HTTP/1.1 200 OK", headers, "Content-Length: " + page.length(), "", page));
    }

    private Routes routes(String trustedProxy, String keyHeader) {
        Rule all =
                Rules.of(Glob.of("**"), List.of(origin.address()))
                        .with(RouteKey.KEY_HEADERS, List.of(KeyFields.name(keyHeader)));
        return new Routes(
                new HostMap<>(Map.of()), List.of(all), List.of(AddressRange.parse(trustedProxy)));
    }

    @BeforeEach
    void start() throws IOException {
        edge = VirtualEdge.start(folder, routes(THIS_CLIENT, COUNTRY));
    }

    @AfterEach
    void stop() throws IOException {
        edge.close();
        origin.close();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Cache-Control: max-age=60",
                "Cache-Control: max-age=60\r\nVary: cf-ipcountry",
                "Last-Modified: Sat, 01 Jan 2000 00:00:00 GMT"
            })
    void eachCountryHasItsOwnCopy(String responseHeaders) throws IOException {
        headers = responseHeaders;
        assertThat(edge.get("/a").body()).isEqualTo("nowhere");
        for (String country : List.of("DE", "US", "DE", "US")) {
            assertThat(edge.get("/a", COUNTRY, country, "CF-Ray", "1", "Cookie", "_ga=1").body())
                    .isEqualTo(country);
        }
        assertThat(origin.requests())
                .hasSize(3)
                .allMatch(request -> request.field("CF-Ray") == null);

        edge.pass(Duration.ofMinutes(2));
        assertThat(edge.get("/a", COUNTRY, "DE").body()).isEqualTo("DE");
    }

    @Test
    void onePurgeRemovesTheCopiesForAllCountries() throws IOException {

        for (String country : List.of("DE", "US", "DE", "US")) {
            edge.get("/a", COUNTRY, country);
        }
        assertThat(origin.requests()).hasSize(2);

        assertThat(
                        edge.send("POST", "/purge", "{\"keys\":[\"http://127.0.0.1:8080/a\"]}")
                                .statusCode())
                .isEqualTo(200);

        edge.get("/a", COUNTRY, "DE");
        edge.get("/a", COUNTRY, "US");
        assertThat(origin.requests()).hasSize(4);
    }

    @Test
    void otherClientsCanNeitherReadNorFillTheCopyOfACountry() throws IOException {
        edge.get("/a", COUNTRY, "DE");
        edge.edge().activate(routes("192.0.2.1", COUNTRY));
        assertThat(edge.get("/a", COUNTRY, "US").body()).isEqualTo("nowhere");
        assertThat(edge.get("/a", COUNTRY, "DE").body()).isEqualTo("nowhere");

        edge.edge().activate(routes(THIS_CLIENT, COUNTRY));
        assertThat(edge.get("/a", COUNTRY, "US").body()).isEqualTo("US");
    }

    @Test
    void repeatedAndLookAlikeHeadersCannotPoisonACopy() throws IOException {
        assertThat(edge.get("/a", COUNTRY, "DE", COUNTRY, "US").body()).isEqualTo("DE, US");
        assertThat(edge.get("/a", COUNTRY, "DE", "CF_IPCountry", "US").body()).isEqualTo("DE");
        assertThat(origin.requests().getLast().field("CF_IPCountry")).isNull();
    }

    @Test
    void aPeersHeaderReachesTheOriginEvenWithoutAFill() throws IOException {
        edge.edge().activate(routes("192.0.2.1", COUNTRY));
        String peer = edge.expectPeer(edge.edge().routes().all().getFirst().route().identity());
        assertThat(
                        edge.ask(
                                "GET",
                                "example.com",
                                "/a",
                                peer,
                                COUNTRY + ": DE",
                                "Accept: text/event-stream"))
                .endsWith("DE");
    }

    @Test
    void aHeaderOutsideTheKeyIsRemoved() throws IOException {
        headers += "\r\nVary: " + COUNTRY;
        edge.edge().activate(routes(THIS_CLIENT, "CF-Device-Type"));
        assertThat(edge.get("/a", COUNTRY, "DE").body()).isEqualTo("nowhere");
        assertThat(EdgeRig.status(edge.get("/a", COUNTRY, "US"))).contains("hit");
    }

    @ParameterizedTest
    @ValueSource(strings = {"CF-Access-Jwt-Assertion", "CF_IPCountry", "X-Original-URL"})
    void otherProxyHeadersCannotBePartOfTheKey(String name) {
        assertThatThrownBy(() -> KeyFields.name(name)).isInstanceOf(IllegalArgumentException.class);
    }
}
