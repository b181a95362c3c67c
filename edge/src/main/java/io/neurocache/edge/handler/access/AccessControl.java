package io.neurocache.edge.handler.access;

import io.neurocache.edge.handler.access.AccessTokens.Scope;
import io.neurocache.edge.http.FieldKind;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.rules.CacheKey;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.exchange.Visitor;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Decides which requests may modify the cache or use the operator endpoints.
 *
 * <p>A request is authorized by a bearer token with a sufficient {@link Scope}, or by a {@linkplain
 * BrowserSessions browser session} that was started with such a token. A session never authorizes a
 * cross-site write.
 *
 * <p>Every check rejects a token that is limited to a site, and such a token cannot start a
 * session. The few endpoints that accept it ask for its {@link #siteGrant} first.
 *
 * <p>If the node listens only on loopback, a request without a credential has the {@link
 * LoopbackRight}s, and may write uploads if its {@link SocketOwner} is trusted. A request with a
 * credential has only the rights of that credential, and therefore none if it is invalid. Loopback
 * rights are also withheld if a header such as {@code Via} or {@code X-Forwarded-For} shows that a
 * proxy forwarded the request, or if {@code Origin} indicates a cross-site write. To prevent DNS
 * rebinding, they are withheld if the requested host is not a loopback name.
 *
 * <p>For objects under {@code /cache/}, a token may also be sent as a Basic password, which is all
 * that many build tools support. Browsers are excluded from this, because they remember a password
 * and add it to the requests of any page.
 *
 * <p>A valid token is rejected if it was sent over the network in clear text, so that its owner
 * finds out that it has been exposed.
 *
 * <p>Browsers can use sessions and loopback rights only on the {@link DashboardHosts}. Other sites
 * may link to the dashboard but cannot call its API.
 *
 * <p>This class is thread-safe.
 */
public final class AccessControl {
    public static final String CHALLENGE = "Bearer realm=\"neurocache\"";
    private static final String BEARER = "bearer ";

    private static final String FETCH_SITE = "Sec-Fetch-Site";
    private static final String DASHBOARD_PATH = "/ui/";

    /**
     * Matches a loopback host with an optional port. IPv4 addresses are recognized only in dotted
     * decimal notation.
     */
    private static final Pattern LOOPBACK =
            Pattern.compile("(?i)(([^:\\[]*\\.)?localhost|\\[::1]|127(\\.\\d{1,3}){3})(:.*)?");

    private final AccessTokens tokens;
    private final BrowserSessions browserSessions;
    private final SignInCodes codes;
    private final boolean isLoopbackOnly;
    private volatile DashboardHosts hosts = new DashboardHosts(Routes.NONE);
    private volatile boolean isAwaitingConfiguration;

    /**
     * The error response for a request that is not allowed.
     *
     * @param status 401 if there is no valid token, 403 if the request is forbidden (for example,
     *     because the token's scope is insufficient or another site triggered it), 421 if the
     *     browser must use a different host, or 503 if the node cannot check the token yet
     */
    public record Denial(int status, String message, Fields fields) {
        private static final Denial UNAUTHORIZED =
                new Denial(
                        401,
                        "This request requires a token. Send it as Authorization: Bearer TOKEN.",
                        Fields.of("WWW-Authenticate", CHALLENGE));

        private static final Denial NO_TOKEN_OR_PASSWORD =
                new Denial(
                        401,
                        "This request requires a token. Send it as the password, with any user"
                                + " name, or as Authorization: Bearer TOKEN.",
                        Fields.of(
                                "WWW-Authenticate",
                                "Basic realm=\"neurocache\"",
                                "WWW-Authenticate",
                                CHALLENGE));

        private static final Denial OTHER_SITE =
                new Denial(403, "Cross-site requests to this node are not allowed.", Fields.EMPTY);

        private static final Denial CLEAR_TEXT =
                new Denial(
                        403,
                        "This token was sent over the network in clear text. Revoke it, create a"
                                + " new token, and use HTTPS.",
                        Fields.EMPTY);

        private static final Denial NOT_CONFIGURED =
                new Denial(
                        503,
                        "This node cannot check the token because it has not received the cluster's"
                                + " configuration yet. Try again, or use another node.",
                        Fields.of("Retry-After", "1"));

        private static final Denial SHARED_HOST =
                new Denial(
                        421,
                        "This host also serves an origin's pages. Open the dashboard using a host"
                                + " name that starts with \""
                                + DashboardHosts.PREFIX
                                + "\", or send a token.",
                        Fields.EMPTY);

        private static final Denial TOO_MANY_LOOKUPS =
                new Denial(
                        503,
                        "Too many local clients are waiting to be identified. Try again, or send a"
                                + " token.",
                        Fields.of("Retry-After", "1"));

        /** Returns a denial that explains why a local client needs a token to write an upload. */
        private static Denial notOwner(String reason, RequestHead request) {
            String message =
                    "Only the node's own user and root may write uploads without a token, "
                            + reason
                            + ". Create a token with \"neuroctl token create --scope upload\","
                            + " and send it as Authorization: Bearer TOKEN.";
            Denial challenge = isFromBrowser(request) ? UNAUTHORIZED : NO_TOKEN_OR_PASSWORD;
            return new Denial(401, message, challenge.fields());
        }

        private static Denial outside(ObjectGrant grant) {
            String message =
                    "This token can only %s objects whose path starts with /cache/%s."
                            .formatted(
                                    grant.mayWrite() ? "read and write" : "read", grant.prefix());
            return new Denial(403, message, Fields.EMPTY);
        }

        private static Denial outside(SiteGrant grant) {
            String message =
                    "This token can only %sread the figures and explanations of the site %s."
                            .formatted(
                                    grant.scope() == Scope.PURGE ? "purge the pages and " : "",
                                    grant.host());
            return new Denial(403, message, Fields.EMPTY);
        }

        private static Denial forbidden(Scope needed) {
            return forbidden(needed.name().toLowerCase(Locale.ROOT));
        }

        /** Returns a denial that tells the client which scope it needs (RFC 6750 §3.1). */
        private static Denial forbidden(String scope) {
            String message = "This request requires a token with the scope " + scope + ".";
            String error = ", error=\"insufficient_scope\", scope=\"" + scope + "\"";
            return new Denial(403, message, Fields.of("WWW-Authenticate", CHALLENGE + error));
        }
    }

    /**
     * Creates the access control for a listener.
     *
     * @param isLoopbackOnly whether the node listens only on loopback, in which case its clients
     *     have the {@link LoopbackRight}s
     */
    public AccessControl(AccessTokens tokens, boolean isLoopbackOnly, InstantSource clock) {
        this.tokens = tokens;
        this.browserSessions = new BrowserSessions(tokens, clock);
        this.codes = new SignInCodes(clock);
        this.isLoopbackOnly = isLoopbackOnly;
    }

    /**
     * Returns an instance for listeners on which every client needs a token. It accepts the same
     * tokens as this instance, but shares no sessions and grants no loopback rights.
     */
    public AccessControl withoutLoopback() {
        return new AccessControl(tokens, false, browserSessions.clock);
    }

    /** Replaces the routes, which determine the hosts on which browsers are trusted. */
    public void replaceRoutes(Routes routes) {
        hosts = new DashboardHosts(routes);
    }

    /**
     * Sets whether the node is still waiting for the cluster's configuration. Such a node knows
     * neither the cluster's tokens nor its trusted proxies, so it responds with 503 instead of
     * claiming that a token is invalid or has been exposed.
     */
    public void setAwaitingConfiguration(boolean isAwaiting) {
        isAwaitingConfiguration = isAwaiting;
    }

    public DashboardHosts hosts() {
        return hosts;
    }

    public AccessTokens tokens() {
        return tokens;
    }

    public BrowserSessions sessions() {
        return browserSessions;
    }

    /**
     * Checks whether a request may perform the given operation, either because it comes from a
     * loopback client or because it has a credential.
     *
     * @return null if the request is allowed, or else the reason for the denial
     */
    public @Nullable Denial check(LoopbackRight right, RequestHead request) {
        return hasLoopbackRights(request) ? null : check(right.scope, request);
    }

    /**
     * Checks whether a request may upload or delete an object under {@code /cache/}, or read an
     * object that is private. If the request {@link #dependsOnOwner}, use {@link #checkOwner}
     * instead.
     *
     * @return null if the request is allowed, or else the reason for the denial
     */
    public @Nullable Denial checkObject(RequestHead request, String key) {
        @Nullable String secret = objectSecret(request);
        @Nullable ObjectGrant grant = tokens.objectGrantOf(secret);
        if (grant != null) {
            return grant.permits(request, key) ? null : Denial.outside(grant);
        }
        RequestHead asBearer =
                secret == null
                        ? request
                        : request.withFields(
                                request.without("Authorization").fields().toBuilder()
                                        .add("Authorization", BEARER + secret)
                                        .build());
        @Nullable Denial denial =
                switch (request.method()) {
                    case "GET", "HEAD" -> check(Scope.READ, asBearer);
                    case "DELETE" ->
                            CacheKey.isPage(key)
                                    ? check(LoopbackRight.PURGE, asBearer)
                                    : check(Scope.PURGE, asBearer);
                    default -> checkUpload(asBearer);
                };
        return Denial.UNAUTHORIZED.equals(denial) && !isFromBrowser(request)
                ? Denial.NO_TOKEN_OR_PASSWORD
                : denial;
    }

    /** An admin token may upload too, but a denial asks for the narrowest scope that suffices. */
    private @Nullable Denial checkUpload(RequestHead request) {
        @Nullable Denial denial = check(Scope.ADMIN, request);
        boolean lacksScope =
                denial != null && !isFromOtherSite(request) && scopeOf(request) != null;
        return lacksScope ? Denial.forbidden("upload") : denial;
    }

    /**
     * Returns whether a PUT or DELETE under {@code /cache/} is allowed if the right user has sent
     * it. Deleting a site's page is a purge, which any local user may request.
     */
    public boolean dependsOnOwner(RequestHead request, String key) {
        return hasLoopbackRights(request) && !CacheKey.isPage(key);
    }

    /**
     * Checks a request that {@link #dependsOnOwner}.
     *
     * @return null if the request is allowed, or else the reason for the denial
     */
    public static @Nullable Denial checkOwner(SocketOwner owner, RequestHead request) {
        return switch (owner) {
            case TRUSTED -> null;
            case OTHER_USER -> Denial.notOwner("but another user sent this request", request);
            case CLOSED ->
                    Denial.notOwner(
                            "and only while they keep the connection open in both directions",
                            request);
            case UNKNOWN ->
                    Denial.notOwner(
                            "and the node can identify them only over HTTP/1.1 or HTTP/2, and only"
                                    + " if it can read /proc/net/tcp",
                            request);
            case BUSY -> Denial.TOO_MANY_LOOKUPS;
        };
    }

    /** Returns the token in a request for an object, or null if it has none that may be used. */
    private @Nullable String objectSecret(RequestHead request) {
        List<String> values = request.fields().all("Authorization");
        if (values.size() != 1 || isFromOtherSite(request)) {
            return null;
        }
        @Nullable String secret =
                isFromBrowser(request)
                        ? bearer(values.getFirst())
                        : bearerOrPassword(values.getFirst());
        return isToken(secret) ? secret : null;
    }

    private boolean hasLoopbackRights(RequestHead request) {
        return isLoopbackOnly
                && !request.fields().contains("Authorization")
                && !BrowserSessions.isPresented(request)
                && isDirect(request)
                && isLoopbackHost(request.authority())
                && isFromOwnPage(request)
                && !isFromOtherSite(request)
                && !(isFromBrowser(request) && hosts.isShared(request.authority()));
    }

    /**
     * Checks whether a request has a token or session with at least the given scope.
     *
     * @return null if the request is allowed, or else the reason for the denial
     */
    public @Nullable Denial check(Scope needed, RequestHead request) {
        if (isFromOtherSite(request) && !isForDashboard(request)) {
            return Denial.OTHER_SITE;
        }
        @Nullable Scope granted = scopeOf(request);
        if (granted == null) {
            @Nullable ObjectGrant grant = tokens.objectGrantOf(bearer(request));
            if (grant != null) {
                return Denial.outside(grant);
            }
            @Nullable SiteGrant siteGrant = tokens.siteGrantOf(bearer(request));
            if (siteGrant != null) {
                return Denial.outside(siteGrant);
            }
            if (isAwaitingConfiguration && hasToken(request)) {
                return Denial.NOT_CONFIGURED;
            }
            boolean isMisdirected =
                    (isFromBrowser(request) || isForDashboard(request))
                            && !hasForeignOrigin(request)
                            && hosts.isShared(request.authority());
            return isMisdirected ? Denial.SHARED_HOST : Denial.UNAUTHORIZED;
        }
        return granted.compareTo(needed) >= 0 ? null : Denial.forbidden(needed);
    }

    /**
     * Returns the rights of a request's token if it is limited to a site and has at least the given
     * scope there. The caller must then keep the request within that site. If the result is null,
     * the caller must {@link #check(Scope, RequestHead) check} the request as usual.
     */
    public @Nullable SiteGrant siteGrant(Scope needed, RequestHead request) {
        @Nullable SiteGrant grant = tokens.siteGrantOf(bearer(request));
        return grant == null || grant.scope().compareTo(needed) < 0 || isFromOtherSite(request)
                ? null
                : grant;
    }

    /**
     * Rejects a request whose token may have been exposed in transit. A token is considered safe if
     * it was sent over TLS to this node or a trusted proxy, or if the client runs on this host.
     *
     * @return null if the request has no exposed token, or else the reason for the denial
     */
    public @Nullable Denial checkTransport(RequestHead request, Visitor visitor) {
        // Read the flag first, because the configuration may arrive during the slow address lookup.
        boolean areProxiesUnknown = isAwaitingConfiguration;
        if (visitor.scheme().equals("https") || !hasToken(request) || isHere(visitor.address())) {
            return null;
        }
        return areProxiesUnknown && !isDirect(request) ? Denial.NOT_CONFIGURED : Denial.CLEAR_TEXT;
    }

    private static boolean isHere(InetAddress address) {
        try {
            return address.isLoopbackAddress()
                    || NetworkInterface.getByInetAddress(address) != null;
        } catch (SocketException _) {
            return false; // Require TLS if this host's addresses cannot be determined.
        }
    }

    /** Returns the scope granted to a request, or null if it has no valid token or session. */
    public @Nullable Scope scopeOf(RequestHead request) {
        @Nullable String token = identify(request);
        return token == null ? null : tokens.scopeOf(token);
    }

    /**
     * Starts a session for a browser that presents a token or a sign-in code as its bearer token.
     * The session has the token's rights for as long as the token remains valid. An existing
     * session cannot start a new session, because it could otherwise renew itself forever.
     *
     * @param isSecure whether to restrict the cookie to encrypted connections
     * @return the headers to add to the response, or null if the request has no valid token or code
     */
    public @Nullable Fields startSession(RequestHead request, boolean isSecure) {
        @Nullable String secret = bearer(request);
        if (secret == null || isFromOtherSite(request)) {
            return null;
        }
        @Nullable String token = tokens.find(secret);
        if (token == null) {
            token = codes.redeem(secret);
        }
        return token == null || tokens.scopeOf(token) == null
                ? null
                : browserSessions.start(request, token, isSecure);
    }

    /**
     * Creates a link that signs a browser in to this node's dashboard with the rights of the
     * request's token. The link can be used once and expires after 15 minutes. A session cannot
     * create a link, because it could otherwise renew itself forever.
     *
     * @return the path and fragment of the link, or null if the request has no valid token
     */
    public @Nullable String signInLink(RequestHead request) {
        @Nullable String token = tokens.find(bearer(request));
        return token == null ? null : signInLink(token);
    }

    /** Returns a sign-in link with the rights of the node's own token. */
    public String ownSignInLink() {
        return signInLink(tokens.own);
    }

    /**
     * Returns a sign-in link for a token hash. The code goes in the URL fragment, which browsers do
     * not send, so that the code stays out of proxies and logs.
     */
    private String signInLink(String token) {
        return DASHBOARD_PATH + "#code=" + codes.issue(token);
    }

    /**
     * Revokes the credentials that clients send without authenticating the server: the local token,
     * sessions over plain HTTP, and sign-in codes. Call this method before the node releases its
     * port. Once the port is free, another process could bind it and collect these credentials
     * while the node is still serving its open connections.
     */
    public void endLocalCredentials() {
        tokens.replaceLocal(null);
        browserSessions.endPlainSessions();
        codes.clear();
    }

    /** Returns the request's bearer token if other nodes may also accept it, or null otherwise. */
    public @Nullable String clusterToken(RequestHead request) {
        @Nullable String secret = bearer(request);
        @Nullable String token = tokens.find(secret);
        return token == null || token.equals(tokens.own) ? null : secret;
    }

    /**
     * Returns whether a request carries a token that is valid on this node or looks as if it could
     * be valid on another node.
     */
    public boolean hasToken(RequestHead request) {
        if (request.fields().contains("Authorization")) {
            for (String value : request.fields().all("Authorization")) {
                if (isToken(bearerOrPassword(value))) {
                    return true;
                }
            }
        }
        return false;
    }

    /**
     * Returns whether a request presents a NeuroCache token or a dashboard session, whether or not
     * it is valid. An application's own password does not count.
     */
    public boolean hasCredential(RequestHead request) {
        return hasToken(request) || BrowserSessions.isPresented(request);
    }

    /**
     * Returns the request without an application's own password, which a plugin may send with every
     * request to its site. A bearer token is kept, because it may be a mistyped token of the node.
     */
    public RequestHead withoutForeignPassword(RequestHead request) {
        boolean mayBeToken =
                hasToken(request)
                        || request.fields().all("Authorization").stream()
                                .anyMatch(value -> bearer(value) != null);
        return mayBeToken ? request : request.without("Authorization");
    }

    private boolean isToken(@Nullable String secret) {
        return secret != null
                && (AccessTokens.isGenerated(secret)
                        || tokens.find(secret) != null
                        || tokens.objectGrantOf(secret) != null
                        || tokens.siteGrantOf(secret) != null);
    }

    /**
     * Returns the hash of the token that authorizes a request, directly or through a session, or
     * null if there is no such token.
     */
    private @Nullable String identify(RequestHead request) {
        @Nullable String token = tokens.find(bearer(request));
        if (token != null || !isFromOwnPage(request) || hosts.isShared(request.authority())) {
            return token;
        }
        return isForDashboard(request)
                ? browserSessions.tokenOfCookie(request)
                : browserSessions.tokenOf(request);
    }

    /**
     * Returns whether a request is for the dashboard's static files, which contain no cluster data.
     */
    private static boolean isForDashboard(RequestHead request) {
        return request.isRead() && request.target().startsWith(DASHBOARD_PATH);
    }

    /**
     * Returns whether a request has a header that browsers add and scripts cannot remove. Browsers
     * send {@code Sec-Fetch-Site} with every request to a loopback host.
     */
    private static boolean isFromBrowser(RequestHead request) {
        return request.fields().contains(FETCH_SITE) || request.fields().contains("Origin");
    }

    /**
     * Returns whether a page from a different web origin triggered the request. The value {@code
     * same-site} also counts as a different origin, because it includes other ports on the same
     * host.
     */
    private static boolean isFromOtherSite(RequestHead request) {
        String site = request.fields().combined(FETCH_SITE);
        return site != null && !site.equals("same-origin") && !site.equals("none");
    }

    /**
     * Returns whether the client's address reliably identifies the sender of a request, so that
     * {@code purge-from} can apply. The result is false for a browser, because any web page can
     * make a browser send requests.
     *
     * @param connection the remote address of the connection
     * @param client the client's address, which differs from {@code connection} if a trusted proxy
     *     reported it
     */
    public static boolean isIdentifiedByAddress(
            RequestHead request, InetAddress connection, InetAddress client) {
        // If an untrusted proxy forwarded the request, the real client address is unknown.
        boolean isKnown = !client.equals(connection) || isDirect(request);
        return isKnown && !isFromBrowser(request);
    }

    /**
     * Returns true unless the request is a write that another site's page made the browser send.
     */
    private static boolean isFromOwnPage(RequestHead request) {
        return request.isRead() || !hasForeignOrigin(request);
    }

    /** Returns true unless a header shows that a proxy forwarded the request. */
    private static boolean isDirect(RequestHead request) {
        Fields fields = request.fields();
        return fields.findName(line -> line.is(FieldKind.CLAIM)) == null
                && !fields.contains("Via")
                && !fields.contains("CDN-Loop");
    }

    private static boolean hasForeignOrigin(RequestHead request) {
        String origin = request.fields().combined("Origin");
        if (origin == null) {
            return false;
        }
        int scheme = origin.indexOf("://");
        return scheme < 0 || !origin.substring(scheme + 3).equalsIgnoreCase(request.authority());
    }

    private static @Nullable String bearer(RequestHead request) {
        @Nullable String value = request.fields().first("Authorization");
        return value == null || request.fields().count("Authorization") > 1 ? null : bearer(value);
    }

    private static @Nullable String bearer(String value) {
        return value.regionMatches(true, 0, BEARER, 0, BEARER.length())
                ? value.substring(BEARER.length()).trim()
                : null;
    }

    private static @Nullable String bearerOrPassword(String value) {
        String credentials =
                new String(PasswordCheck.credentials(value), StandardCharsets.ISO_8859_1);
        int colon = credentials.indexOf(':');
        // A password that was read from a file often ends with a line break.
        return colon < 0 ? bearer(value) : credentials.substring(colon + 1).trim();
    }

    /**
     * Returns whether an authority (a host with an optional port) is {@code localhost}, a subdomain
     * of it, or a loopback IP address. No DNS lookup is performed.
     */
    public static boolean isLoopbackHost(String authority) {
        return LOOPBACK.matcher(authority).matches();
    }
}
