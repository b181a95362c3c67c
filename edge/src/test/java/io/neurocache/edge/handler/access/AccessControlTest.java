package io.neurocache.edge.handler.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.edge.handler.access.AccessTokens.Scope;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.HttpVersion;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.SessionCookie;
import io.neurocache.edge.http.address.OriginAddress;
import io.neurocache.edge.model.exchange.Visitor;
import io.neurocache.edge.testing.EdgeRig;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AccessControlTest {
    private static final String TOKEN = "s3cret-token-of-22-chars";
    private static final String SHARED = "nc_secret";
    private static final String SHA256_OF_SHARED =
            "92165e0d780f4f6385c9c3e7c2c7d4144e1a4fd15e63a6ac638beec85d606ace";
    private static final int ALLOWED = 200;
    private static final int UNAUTHORIZED = 401;

    private final MovedClock clock = new MovedClock();
    private final AccessTokens tokens = new AccessTokens(AccessToken.of(TOKEN));
    private final AccessControl accessControl = new AccessControl(tokens, true, clock);

    private String key = "";

    /** Checks a request. A remote client implies that the node listens on more than loopback. */
    private static int check(
            AccessControl accessControl, Scope scope, RequestHead request, InetAddress remote) {
        AccessControl.Denial denial =
                remote.isLoopbackAddress()
                        ? checkOwnUser(accessControl, scope, request)
                        : accessControl.check(scope, request);
        return denial == null ? ALLOWED : denial.status();
    }

    private static AccessControl.@Nullable Denial checkOwnUser(
            AccessControl accessControl, Scope scope, RequestHead request) {
        return switch (scope) {
            case READ -> accessControl.check(LoopbackRight.METRICS, request);
            case PURGE -> accessControl.check(LoopbackRight.PURGE, request);
            case ADMIN ->
                    accessControl.dependsOnOwner(request, "a")
                            ? AccessControl.checkOwner(SocketOwner.TRUSTED, request)
                            : accessControl.check(scope, request);
        };
    }

    private int mayWrite(RequestHead request, InetAddress remote) {
        return check(accessControl, Scope.ADMIN, request, remote);
    }

    private int mayRead(RequestHead request, InetAddress remote) {
        RequestHead get =
                new RequestHead(
                        "GET",
                        request.scheme(),
                        request.authority(),
                        request.target(),
                        request.fields());
        return check(accessControl, Scope.READ, get, remote);
    }

    @Test
    void recognizesOtherNodesTokensAndTokensInRepeatedHeaders() {
        String field = "Authorization";
        assertTrue(accessControl.hasToken(request("a", field, "Bearer nc_" + "a".repeat(43))));
        assertTrue(
                accessControl.hasToken(
                        request("a", field, "Basic YTpi", field, "Bearer " + TOKEN)));
        assertFalse(accessControl.hasToken(request("a", field, "Bearer nc_of-an-application")));
    }

    private static RequestHead request(String authority, String... fields) {
        return new RequestHead("PUT", "http", authority, "/cache/a", Fields.of(fields));
    }

    private static InetAddress address(String literal) throws UnknownHostException {
        return InetAddress.getByName(literal);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"localhost", "localhost:8080", "a.localhost", "127.0.0.1:1", "[::1]:8080"})
    void localRequestsForALoopbackHostNeedNoToken(String host) throws Exception {
        assertEquals(ALLOWED, mayWrite(request(host), address("127.0.0.1")));
        assertEquals(ALLOWED, mayRead(request(host), address("::1")));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "example.com",
                "localhost.example.com",
                "127.0.0.1.example.com",
                "127.0.0.evil",
                "",
                "[::2]",
                "0x7f.0.0.1"
            })
    void localRequestsForAnotherHostNeedAToken(String host) throws Exception {
        assertEquals(UNAUTHORIZED, mayWrite(request(host), address("127.0.0.1")));
        assertEquals(UNAUTHORIZED, mayRead(request(host), address("127.0.0.1")));
    }

    @ParameterizedTest
    @CsvSource({
        "Forwarded,for=10.0.0.1",
        "X-Forwarded-For,10.0.0.1",
        "X-Forwarded-Proto,https",
        "X-Real-IP,10.0.0.1",
        "Via,1.1 balancer"
    })
    void forwardedRequestsNeedAToken(String name, String value) throws Exception {
        RequestHead request = request("localhost", name, value);

        assertEquals(UNAUTHORIZED, mayWrite(request, address("127.0.0.1")));
    }

    @Test
    void aWrongCredentialLosesTheMetricsButAnOldCookieAloneDoesNot() throws Exception {
        InetAddress local = address("127.0.0.1");
        RequestHead wrong = request("localhost", "Authorization", "Bearer wrong");
        assertEquals(UNAUTHORIZED, mayRead(wrong, local));
        RequestHead ended = request("localhost", SessionCookie.KEY_FIELD, "old");
        assertEquals(UNAUTHORIZED, mayRead(ended, local));
        RequestHead typed = request("localhost:1", "Cookie", SessionCookie.PREFIX + "1=old");
        assertEquals(ALLOWED, mayRead(typed, local));
    }

    @Test
    void aLocalSessionHasOnlyTheRightsOfItsToken() throws Exception {
        String cookie = cookieOf(accessControl.startSession(withCodeOf(linkOfReader()), false));
        RequestHead request = request("localhost", "Cookie", cookie, SessionCookie.KEY_FIELD, key);
        InetAddress local = address("127.0.0.1");
        assertEquals(ALLOWED, mayRead(request, local));
        assertEquals(403, check(accessControl, Scope.PURGE, request, local));
        assertEquals(403, mayWrite(request, local));
    }

    @Test
    void localRequestsNeedATokenIfTheEdgeIsReachableRemotely() throws Exception {
        AccessControl reachable = new AccessControl(tokens, false, clock);
        RequestHead request = request("localhost:8080");
        assertEquals(UNAUTHORIZED, check(reachable, Scope.ADMIN, request, address("127.0.0.1")));
        assertEquals(UNAUTHORIZED, check(reachable, Scope.READ, request, address("127.0.0.1")));
        RequestHead bearer = request("localhost:8080", "Authorization", "Bearer " + TOKEN);
        assertEquals(ALLOWED, check(reachable, Scope.ADMIN, bearer, address("127.0.0.1")));
    }

    @Test
    void anAddressCountsOnlyIfItIsKnownAndNeverAllowsWrites() throws Exception {
        RequestHead request = request("shop.example.com");
        InetAddress balancer = address("10.9.9.9");
        InetAddress inside = address("10.1.2.3");
        assertTrue(AccessControl.isIdentifiedByAddress(request, inside, inside));
        assertEquals(UNAUTHORIZED, mayWrite(request, inside));
        RequestHead proxied = request("shop.example.com", "X-Forwarded-For", "192.0.2.1");
        assertFalse(AccessControl.isIdentifiedByAddress(proxied, inside, inside));
        assertTrue(AccessControl.isIdentifiedByAddress(proxied, balancer, inside));
    }

    @ParameterizedTest
    @CsvSource({
        "https://evil.example, 401",
        "null, 401",
        "http://localhost:9999, 401",
        "http://localhost:8080, 200"
    })
    void crossSiteRequestsAreReadOnly(String origin, int expected) throws Exception {
        RequestHead request = request("localhost:8080", "Origin", origin);

        assertEquals(expected, mayWrite(request, address("127.0.0.1")));
        assertEquals(ALLOWED, mayRead(request, address("127.0.0.1")));
    }

    @ParameterizedTest
    @CsvSource({
        "Bearer s3cret-token-of-22-chars, 200",
        "bearer s3cret-token-of-22-chars, 200",
        "Bearer other, 401",
        "Bearer, 401",
        "Basic s3cret-token-of-22-chars, 401"
    })
    void remoteRequestsNeedTheToken(String authorization, int expected) throws Exception {
        RequestHead request = request("cache.example.com", "Authorization", authorization);

        assertEquals(expected, mayWrite(request, address("192.0.2.1")));
    }

    @Test
    void repeatedAuthorizationFieldsAreRejected() throws Exception {
        RequestHead request =
                request("h", "Authorization", "Bearer " + TOKEN, "Authorization", "Bearer x");

        assertEquals(UNAUTHORIZED, mayWrite(request, address("192.0.2.1")));
    }

    /** Returns the cookie of a browser that logged in with the token, and remembers the key. */
    private String cookie() {
        return cookieOf(accessControl.sessions().start(request("a"), tokens.own, false));
    }

    private String cookieOf(Fields started) {
        key = started.value(1);
        return started.value(0).substring(0, started.value(0).indexOf(';'));
    }

    private RequestHead fromDashboard(String... fields) {
        RequestHead request = request("cache.example.com", fields);
        return request.withFields(
                request.fields().toBuilder().add(SessionCookie.KEY_FIELD, key).build());
    }

    private int read(String... fields) throws UnknownHostException {
        return mayRead(fromDashboard(fields), address("192.0.2.1"));
    }

    private int write(String... fields) throws UnknownHostException {
        return mayWrite(fromDashboard(fields), address("192.0.2.1"));
    }

    @Test
    void sameOriginSessionMayReadAndWrite() throws Exception {
        String cookie = cookie();
        assertEquals(ALLOWED, read("Cookie", cookie));
        assertEquals(ALLOWED, write("Cookie", cookie, "Origin", "http://cache.example.com"));
        assertEquals(ALLOWED, write("Cookie", cookie));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "https://evil.example",
                "null",
                "http://cache.example.com:81",
                "http://cache.example.com.evil.example"
            })
    void rejectsCrossSiteWritesWithASession(String origin) throws Exception {
        assertEquals(UNAUTHORIZED, write("Cookie", cookie(), "Origin", origin));
    }

    @Test
    void cookieAloneAllowsOnlyDashboardAssets() throws Exception {
        Fields stolen = Fields.of("Cookie", cookie(), SessionCookie.KEY_FIELD, "0".repeat(32));
        InetAddress remote = address("192.0.2.1");
        assertEquals(
                UNAUTHORIZED,
                mayRead(new RequestHead("GET", "http", "a", "/wire", stolen), remote));
        assertEquals(UNAUTHORIZED, mayRead(request("a", "Cookie", cookie()), remote));
        assertEquals(UNAUTHORIZED, mayWrite(request("a", "Cookie", cookie()), remote));
        assertEquals(ALLOWED, mayRead(new RequestHead("GET", "http", "a", "/ui/", stolen), remote));
    }

    @Test
    void distrustsBrowsersOnAProxiedHost() throws Exception {
        accessControl.replaceRoutes(EdgeRig.routes(OriginAddress.parse("http://localhost")));
        InetAddress local = address("127.0.0.1");
        String[] page = {"Sec-Fetch-Site", "same-origin"};
        assertEquals(421, mayRead(request("localhost", page), local));
        assertEquals(421, mayWrite(request("localhost", "Origin", "http://localhost"), local));
        assertEquals(UNAUTHORIZED, read("Cookie", cookie()));
        assertEquals(ALLOWED, mayWrite(request("neurocache-ui.localhost", page), local));
        assertEquals(ALLOWED, mayWrite(request("localhost"), local), "a program");
    }

    @ParameterizedTest
    @ValueSource(strings = {"cross-site", "same-site"})
    void pagesOfOtherSitesMayOnlyLinkToTheDashboard(String site) throws Exception {
        Fields fields = Fields.of("Sec-Fetch-Site", site);
        InetAddress local = address("127.0.0.1");
        assertEquals(
                403,
                mayRead(
                        new RequestHead("GET", "http", "localhost", "/admin/profile", fields),
                        local));
        Fields signedIn = fields.toBuilder().add("Cookie", cookie()).build();
        assertEquals(
                ALLOWED,
                mayRead(new RequestHead("GET", "http", "localhost", "/ui/", signedIn), local));
    }

    @Test
    void unknownSessionsAreRejected() throws Exception {
        String known = cookie();
        String cookie = known.substring(0, known.indexOf('=') + 1) + "0".repeat(32);
        assertEquals(UNAUTHORIZED, read("Cookie", cookie));
        assertEquals(UNAUTHORIZED, write("Cookie", cookie));
    }

    @Test
    void expiredSessionsAreRejected() throws Exception {
        String ended = cookie();
        accessControl.sessions().end(request("cache.example.com", "Cookie", ended), false);
        assertEquals(UNAUTHORIZED, read("Cookie", ended));

        String old = cookie();
        clock.millis += 12 * 3_600_000L;
        assertEquals(UNAUTHORIZED, read("Cookie", old));
        assertEquals(UNAUTHORIZED, write("Cookie", old));
    }

    @ParameterizedTest
    @CsvSource({
        "READ, READ, 200",
        "READ, PURGE, 403",
        "READ, ADMIN, 403",
        "PURGE, READ, 200",
        "PURGE, PURGE, 200",
        "PURGE, ADMIN, 403",
        "ADMIN, ADMIN, 200"
    })
    void enforcesTokenScopes(Scope granted, Scope needed, int expected) throws Exception {
        tokens.replaceShared(Map.of(SHA256_OF_SHARED, granted));
        RequestHead bearer = request("cache.example.com", "Authorization", "Bearer " + SHARED);
        assertEquals(expected, check(accessControl, needed, bearer, address("192.0.2.1")));

        RequestHead browser =
                fromDashboard("Cookie", cookieOf(accessControl.startSession(bearer, false)));
        assertEquals(expected, check(accessControl, needed, browser, address("192.0.2.1")));

        tokens.replaceShared(Map.of());
        assertEquals(UNAUTHORIZED, check(accessControl, needed, bearer, address("192.0.2.1")));
        assertEquals(UNAUTHORIZED, check(accessControl, needed, browser, address("192.0.2.1")));
    }

    @Test
    void aSessionCannotStartAnother() {
        assertNull(accessControl.startSession(fromDashboard("Cookie", cookie()), false));
    }

    @Test
    void aTokenDerivedFromTheSecretMayDoEverything() throws Exception {
        RequestHead bearer = request("cache.example.com", "Authorization", "Bearer " + SHARED);
        tokens.replaceDerived(List.of("another", SHARED));
        assertEquals(ALLOWED, mayWrite(bearer, address("192.0.2.1")));
        assertEquals(SHARED, accessControl.clusterToken(bearer));
        assertNull(accessControl.clusterToken(request("a", "Authorization", "Bearer " + TOKEN)));
        tokens.replaceDerived(List.of("another"));
        assertEquals(UNAUTHORIZED, mayWrite(bearer, address("192.0.2.1")));
    }

    /** The visitor's address and scheme are those that a trusted proxy has reported, if any. */
    @ParameterizedTest
    @CsvSource({
        "192.0.2.1, http, " + TOKEN + ", true",
        "192.0.2.1, https, " + TOKEN + ", false",
        "127.0.0.1, http, " + TOKEN + ", false",
        "192.0.2.1, http, of-an-application, false"
    })
    void rejectsARemoteTokenSentInCleartext(
            String from, String scheme, String token, boolean isRejected) throws Exception {
        Visitor visitor = new Visitor(address(from), List.of(), scheme, HttpVersion.HTTP_1_1);
        RequestHead request = request("a", "Authorization", "Bearer " + token);
        AccessControl.Denial denial = accessControl.checkTransport(request, visitor);
        assertEquals(isRejected, denial != null && denial.message().contains("Revoke it"));
    }

    @Test
    void aNewNodeDoesNotReportAProxiedTokenAsExposed() throws Exception {
        Visitor remote = new Visitor(address("192.0.2.1"), List.of(), "http", HttpVersion.HTTP_1_1);
        RequestHead direct = request("a", "Authorization", "Bearer " + TOKEN);
        RequestHead proxied =
                request("a", "Authorization", "Bearer " + TOKEN, "X-Forwarded-Proto", "https");

        accessControl.setAwaitingConfiguration(true);
        assertEquals(503, accessControl.checkTransport(proxied, remote).status());
        assertEquals(403, accessControl.checkTransport(direct, remote).status());

        accessControl.setAwaitingConfiguration(false);
        assertEquals(403, accessControl.checkTransport(proxied, remote).status());
    }

    @Test
    void aNewNodeDoesNotReportAnUnknownTokenAsInvalid() {
        RequestHead unknown = request("a", "Authorization", "Bearer " + AccessTokens.generate());

        accessControl.setAwaitingConfiguration(true);
        assertEquals(503, accessControl.check(Scope.PURGE, unknown).status());
        assertEquals(401, accessControl.check(Scope.PURGE, request("a")).status());
        assertNull(
                accessControl.check(Scope.PURGE, request("a", "Authorization", "Bearer " + TOKEN)));

        accessControl.setAwaitingConfiguration(false);
        assertEquals(401, accessControl.check(Scope.PURGE, unknown).status());
    }

    @Test
    void aDenialNamesTheMissingScope() throws Exception {
        tokens.replaceShared(Map.of(SHA256_OF_SHARED, Scope.READ));
        RequestHead bearer = request("cache.example.com", "Authorization", "Bearer " + SHARED);
        AccessControl.Denial denial = accessControl.check(Scope.PURGE, bearer);
        assertEquals("This request requires a token with the scope purge.", denial.message());
        assertEquals(
                "Bearer realm=\"neurocache\", error=\"insufficient_scope\", scope=\"purge\"",
                denial.fields().first("WWW-Authenticate"));
    }

    @Test
    void loopbackClientGetsNoScopeSessionOrLink() {
        RequestHead local = request("localhost:8080");
        for (Scope scope : Scope.values()) {
            assertEquals(UNAUTHORIZED, accessControl.check(scope, local).status());
        }
        assertNull(accessControl.startSession(local, false));
        assertNull(accessControl.signInLink(local));
    }

    private static RequestHead withCodeOf(String link) {
        return request("a", "Authorization", "Bearer " + link.replace("/ui/#code=", ""));
    }

    private String linkOfReader() {
        tokens.replaceShared(Map.of(SHA256_OF_SHARED, Scope.READ));
        return accessControl.signInLink(request("a", "Authorization", "Bearer " + SHARED));
    }

    @Test
    void signInCodeOnlyStartsOneScopedSession() throws Exception {
        RequestHead withCode = withCodeOf(linkOfReader());
        assertNull(accessControl.scopeOf(withCode));
        assertNull(accessControl.signInLink(withCode));
        assertTrue(accessControl.hasToken(withCode), "no origin gets it");

        String cookie = cookieOf(accessControl.startSession(withCode, false));

        assertEquals(Scope.READ, accessControl.scopeOf(fromDashboard("Cookie", cookie)));
        assertNull(accessControl.startSession(withCode, false));
        assertNull(accessControl.signInLink(fromDashboard("Cookie", cookie)));
    }

    @Test
    void signInCodeExpiresOrEndsWithItsToken() {
        RequestHead late = withCodeOf(accessControl.ownSignInLink());
        clock.millis += SignInCodes.LIFETIME.toMillis();
        assertNull(accessControl.startSession(late, false));

        RequestHead revoked = withCodeOf(linkOfReader());
        tokens.replaceShared(Map.of());
        assertNull(accessControl.startSession(revoked, false));
    }

    @Test
    void revokesLocalSessionsAndSignInCodes() {
        RequestHead unused = withCodeOf(accessControl.ownSignInLink());
        String cookie =
                cookieOf(
                        accessControl.startSession(
                                withCodeOf(accessControl.ownSignInLink()), false));
        assertEquals(Scope.ADMIN, accessControl.scopeOf(fromDashboard("Cookie", cookie)));

        accessControl.endLocalCredentials();

        assertNull(accessControl.scopeOf(fromDashboard("Cookie", cookie)));
        assertNull(accessControl.startSession(unused, false));
    }

    @Test
    void readTokenEvictsOnlyItsOwnSignInCodes() {
        RequestHead ofAdministrator = withCodeOf(accessControl.ownSignInLink());
        RequestHead first = withCodeOf(linkOfReader());
        for (int i = 0; i < SignInCodes.MAX_PER_TOKEN; i++) {
            linkOfReader();
        }
        assertNull(accessControl.startSession(first, false));
        assertNotNull(accessControl.startSession(ofAdministrator, false));
    }

    private static RequestHead withPassword(String method, String password, String... fields) {
        String basic =
                Base64.getEncoder()
                        .encodeToString(("ci:" + password).getBytes(StandardCharsets.UTF_8));
        Fields all = Fields.of(fields).toBuilder().add("Authorization", "Basic " + basic).build();
        return new RequestHead(method, "https", "node", "/cache/a", all);
    }

    @ParameterizedTest
    @CsvSource({
        "a/, true, PUT, a/b, 200",
        "a/, true, DELETE, a/b, 200",
        "a/, true, PUT, ab, 403",
        "a/, true, GET, b/a/, 403",
        "a/, false, HEAD, a/b, 200",
        "a/, false, PUT, a/b, 403",
        "a/, false, DELETE, a/b, 403",
        "h, true, DELETE, https://shop.example/, 403"
    })
    void aTokenForAPrefixReachesOnlyItsObjects(
            String prefix, boolean mayWrite, String method, String key, int status) {
        tokens.replaceObjectGrants(Map.of(SHA256_OF_SHARED, new ObjectGrant(prefix, mayWrite)));
        AccessControl.Denial denial = accessControl.checkObject(withPassword(method, SHARED), key);
        assertEquals(status, denial == null ? ALLOWED : denial.status());

        RequestHead bearer = request("node", "Authorization", "Bearer " + SHARED);
        assertEquals(403, accessControl.check(Scope.READ, bearer).status());
        assertNull(accessControl.startSession(bearer, true));
        assertNull(accessControl.signInLink(bearer));
    }

    @Test
    void aRefusedUploadNamesTheScopeUpload() {
        for (Scope scope : List.of(Scope.READ, Scope.PURGE)) {
            tokens.replaceShared(Map.of(SHA256_OF_SHARED, scope));
            AccessControl.Denial denial =
                    accessControl.checkObject(withPassword("PUT", SHARED), "a");
            assertEquals(403, denial.status());
            assertEquals("This request requires a token with the scope upload.", denial.message());
            assertThat(denial.fields().first("WWW-Authenticate")).endsWith("scope=\"upload\"");
        }
    }

    @Test
    void aTokenIsAPasswordOnlyForObjects() {
        assertNull(accessControl.checkObject(withPassword("PUT", TOKEN), "a"));
        assertEquals(
                UNAUTHORIZED, accessControl.check(Scope.READ, withPassword("GET", TOKEN)).status());
        assertTrue(accessControl.hasToken(withPassword("GET", TOKEN)), "no origin gets it");
        assertThat(
                        accessControl
                                .checkObject(withPassword("PUT", "wr\nong"), "a")
                                .fields()
                                .all("WWW-Authenticate"))
                .containsExactly("Basic realm=\"neurocache\"", AccessControl.CHALLENGE);
    }

    @ParameterizedTest
    @CsvSource({
        "Sec-Fetch-Site, same-origin",
        "Sec-Fetch-Site, none",
        "Origin, https://other.example"
    })
    void aBrowserCannotUseAPasswordAndIsNotAskedForOne(String name, String value) {
        tokens.replaceObjectGrants(Map.of(SHA256_OF_SHARED, new ObjectGrant("", true)));
        for (String token : List.of(TOKEN, SHARED)) {
            AccessControl.Denial denial =
                    accessControl.checkObject(withPassword("PUT", token, name, value), "a");
            assertThat(denial.fields().all("WWW-Authenticate"))
                    .containsExactly(AccessControl.CHALLENGE);
        }
    }
}
