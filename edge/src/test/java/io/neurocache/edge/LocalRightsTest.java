package io.neurocache.edge;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.base.Sha256;
import io.neurocache.edge.handler.EdgeHandler;
import io.neurocache.edge.handler.access.AccessControl;
import io.neurocache.edge.handler.access.AccessTokens;
import io.neurocache.edge.handler.access.AccessTokens.Scope;
import io.neurocache.edge.handler.access.KnownOwners;
import io.neurocache.edge.handler.access.ObjectGrant;
import io.neurocache.edge.handler.access.SocketOwner;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.SessionCookie;
import io.neurocache.edge.http.address.AddressRange;
import io.neurocache.edge.http.address.HostMap;
import io.neurocache.edge.http.glob.Glob;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.config.Rule;
import io.neurocache.edge.model.config.Site;
import io.neurocache.edge.model.exchange.Exchange;
import io.neurocache.edge.model.exchange.ExchangeHandler;
import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.edge.testing.Rules;
import io.neurocache.edge.testing.VirtualEdge;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests what local users may change on a node that listens only on loopback. */
final class LocalRightsTest {
    private static final String UPLOAD = "/cache/app.js";
    private static final String PAGE = "/post";
    private static final String AUTHORIZATION = "Authorization";
    private static final String READER = AccessTokens.generate();
    private static final String UPLOADER = AccessTokens.generate();

    @TempDir Path folder;

    private volatile String version = "old";
    private final FakeOrigin origin =
            FakeOrigin.inMemory(
                    FakeOrigin.each((_, with) ->
                            with.send(
                                    FakeOrigin.lines(
                                            "HTTP/1.1 200 OK",
                                            "Cache-Control: max-age=600",
                                            "Content-Length: 3",
                                            "",
                                            version))));
    private SocketOwner owner = SocketOwner.TRUSTED;
    private VirtualEdge rig;

    /** Starts an edge that has an upload, and an outdated copy of a page. */
    @BeforeEach
    void start() throws IOException {
        rig = VirtualEdge.start(folder, site(Rules.of(Glob.of("**"), List.of(origin.address()))));
        AccessControl access = rig.edge().accessControl();
        access.tokens().replaceShared(Map.of(Sha256.hex(READER), Scope.READ));
        access.tokens()
                .replaceObjectGrants(Map.of(Sha256.hex(UPLOADER), new ObjectGrant("", true)));
        EdgeHandler handler =
                rig.edge().handler(access, exchange -> exchange.abort("unexpected request"));
        rig.serveWith(
                new ExchangeHandler() {
                    @Override
                    public RequestHead received(RequestHead request) {
                        return handler.received(request);
                    }

                    @Override
                    public void handle(Exchange exchange) {
                        KnownOwners.set(exchange.connection(), owner);
                        handler.handle(exchange);
                    }
                });
        assertThat(rig.send("PUT", UPLOAD, "old").statusCode()).isEqualTo(201);
        rig.get(PAGE);
        version = "new";
    }

    @AfterEach
    void stop() throws IOException {
        try (origin) {
            rig.close();
        }
    }

    private static Routes site(Rule rule) {
        Site site = new Site(List.of("127.0.0.1"), true, false, List.of(rule));
        return new Routes(new HostMap<>(Map.of("127.0.0.1", site)), List.of(), List.of());
    }

    private static String basic(String password) {
        return "Basic " + Base64.getEncoder().encodeToString(("ci:" + password).getBytes(UTF_8));
    }

    private String[] credential(String kind) {
        return switch (kind) {
            case "read token" -> new String[] {AUTHORIZATION, "Bearer " + READER};
            case "read password" -> new String[] {AUTHORIZATION, basic(READER)};
            case "revoked token" ->
                    new String[] {AUTHORIZATION, "Bearer " + AccessTokens.generate()};
            case "wrong token" -> new String[] {AUTHORIZATION, "Bearer wrong"};
            case "wrong password" -> new String[] {AUTHORIZATION, basic("wrong")};
            case "read session" -> session();
            case "session cookie" -> new String[] {"Cookie", session()[1]};
            case "ended session" -> new String[] {SessionCookie.KEY_FIELD, session()[3]};
            default -> throw new AssertionError(kind);
        };
    }

    /** Returns a session, which counts as invalid here because the host also serves a site. */
    private String[] session() {
        Fields token = Fields.of(AUTHORIZATION, "Bearer " + READER);
        var signIn = new RequestHead("POST", "http", "127.0.0.1:" + rig.port(), "/", token);
        Fields started = rig.edge().accessControl().startSession(signIn, false);
        String cookie = started.value(0).substring(0, started.value(0).indexOf(';'));
        return new String[] {"Cookie", cookie, SessionCookie.KEY_FIELD, started.value(1)};
    }

    private void assertNothingChanged() throws IOException {
        assertThat(List.of(rig.get(UPLOAD).body(), rig.get(PAGE).body())).containsOnly("old");
    }

    @ParameterizedTest
    @CsvSource({
        "OTHER_USER, 401, neuroctl token create --scope upload",
        "CLOSED, 401, keep the connection open",
        "UNKNOWN, 401, HTTP/1.1 or HTTP/2",
        "BUSY, 503, Try again"
    })
    void onlyATrustedUserWritesUploadsWithoutAToken(SocketOwner client, int status, String advice)
            throws IOException {
        owner = client;
        for (String method : List.of("PUT", "DELETE")) {
            HttpResponse<String> response = rig.send(method, UPLOAD, "");
            assertThat(response.statusCode()).as(method).isEqualTo(status);
            assertThat(response.body()).contains(advice);
        }
        assertNothingChanged();

        assertThat(rig.send("PUT", UPLOAD, "new", AUTHORIZATION, basic(UPLOADER)).statusCode())
                .isEqualTo(204);
        owner = SocketOwner.TRUSTED;
        assertThat(rig.send("DELETE", UPLOAD, "").statusCode()).isEqualTo(204);
    }

    @Test
    void aBuildToolIsAskedForItsPassword() throws IOException {
        owner = SocketOwner.OTHER_USER;
        assertThat(rig.send("PUT", UPLOAD, "new").headers().allValues("WWW-Authenticate"))
                .contains("Basic realm=\"neurocache\"");
    }

    @ParameterizedTest
    @CsvSource({
        "PURGE, /post, ''",
        "DELETE, /cache/http://127.0.0.1:8080/post, ''",
        "POST, /purge, '{\"prefix\":\"https://*\"}'"
    })
    void anyLocalUserMayPurge(String method, String path, String body) throws IOException {
        owner = SocketOwner.OTHER_USER;
        assertThat(rig.send(method, path, body).statusCode()).isIn(200, 204);
        assertThat(rig.get(PAGE).body()).isEqualTo("new");
        assertThat(rig.get(UPLOAD).body()).isEqualTo("old");
    }

    @ParameterizedTest
    @CsvSource({
        "read token, 403",
        "read password, 403",
        "read session, 401",
        "revoked token, 401",
        "wrong token, 401",
        "wrong password, 401",
        "session cookie, 401",
        "ended session, 401"
    })
    void aCredentialReplacesTheRightsOfTheUser(String kind, int status) throws IOException {
        String[] fields = credential(kind);
        assertThat(rig.send("PUT", UPLOAD, "new", fields).statusCode()).isEqualTo(status);
        assertThat(rig.send("DELETE", UPLOAD, "", fields).statusCode()).isEqualTo(status);
        assertThat(rig.send("POST", "/purge", "{\"all\":true}", fields).statusCode())
                .isIn(401, 403);
        assertNothingChanged();
    }

    @ParameterizedTest
    @CsvSource({"read token, 403", "read session, 401", "revoked token, 401"})
    void aCredentialReplacesTheRightsOfAListedAddress(String kind, int status) throws IOException {
        Rule rule = Rules.of(Glob.of("**"), List.of(origin.address()));
        rig.edge()
                .activate(
                        site(
                                rule.with(
                                        RouteKey.PURGE_FROM,
                                        List.of(AddressRange.parse("127.0.0.1")))));
        String[] fields = credential(kind);

        HttpResponse<String> response = rig.send("PURGE", PAGE, "", fields);
        assertThat(response.statusCode()).isEqualTo(status);
        assertThat(response.body()).contains("Nothing was purged", "--scope purge");
        rig.get(
                PAGE,
                Stream.concat(Stream.of(fields), Stream.of("X-Refresh", "1"))
                        .toArray(String[]::new));
        assertNothingChanged();
    }

    @Test
    void anApplicationsOwnPasswordIsNotACredentialButAWrongTokenIs() throws IOException {
        assertThat(rig.send("PURGE", PAGE, "", credential("wrong token")).statusCode())
                .isEqualTo(405);
        assertNothingChanged();
        assertThat(rig.send("PURGE", PAGE, "", credential("wrong password")).statusCode())
                .isEqualTo(200);
        assertThat(rig.get(PAGE).body()).isEqualTo("new");
    }
}
