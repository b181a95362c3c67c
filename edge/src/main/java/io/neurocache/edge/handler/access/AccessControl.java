package io.neurocache.edge.handler.access;

import io.neurocache.edge.handler.access.AccessTokens.Scope;
import io.neurocache.edge.http.FieldKind;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.address.AddressRange;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.exchange.Visitor;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.time.InstantSource;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Decides which requests may change the cache or use the operator pages.
 *
 * <p>Rights come from a credential: a bearer token whose {@link Scope} allows the request, or a
 * {@linkplain BrowserSessions session} that was started with one. Pages of other sites cannot write
 * with a session. The node never tries to find out which user or program has sent a request.
 *
 * <p>If the node listens only on loopback, every client there also has the {@link LoopbackRight}s.
 * They are withheld if a proxy says that it forwarded the request ({@code Via}, {@code
 * X-Forwarded-For} and the like), if its host is not a loopback name (DNS rebinding), or if it is a
 * write from a page of another site ({@code Origin}).
 *
 * <p>A valid token that has crossed a network in clear text is rejected, so that its owner finds
 * out.
 *
 * <p>A browser has a session or the rights of loopback only under the {@link DashboardHosts}, and
 * pages of other sites may only link to the dashboard.
 */
public final class AccessControl {
    public static final String CHALLENGE = "Bearer realm=\"neurocache\"";
    private static final String BEARER = "bearer ";

    private static final String FETCH_SITE = "Sec-Fetch-Site";
    private static final String DASHBOARD_PATH = "/ui/";

    /** Has 127.a.b.c in decimal only; other notations are treated as not loopback. */
    private static final Pattern LOOPBACK =
            Pattern.compile("(?i)(([^:\\[]*\\.)?localhost|\\[::1]|127(\\.\\d{1,3}){3})(:.*)?");

    private final AccessTokens tokens;
    private final BrowserSessions browserSessions;
    private final SignInCodes codes;
    private final boolean isLoopbackOnly;
    private volatile DashboardHosts hosts = new DashboardHosts(Routes.NONE);

    /**
     * Why a request is not allowed, as a response.
     *
     * @param status 401 without a valid token, 403 if its scope is too small or another site has
     *     caused it, 421 if a browser must use another host
     */
    public record Denial(int status, String message, Fields fields) {
        private static final Denial UNAUTHORIZED =
                new Denial(
                        401,
                        "This request needs a token: Authorization: Bearer TOKEN.",
                        Fields.of("WWW-Authenticate", CHALLENGE));

        private static final Denial OTHER_SITE =
                new Denial(403, "Pages of other sites may not use this node.", Fields.EMPTY);

        private static final Denial CLEAR_TEXT =
                new Denial(
                        403,
                        "This token has crossed the network in clear text: revoke it, and send a"
                                + " new one over https.",
                        Fields.EMPTY);

        private static final Denial SHARED_HOST =
                new Denial(
                        421,
                        "This host also serves pages of an origin. Open the dashboard under a name"
                                + " that starts with \""
                                + DashboardHosts.PREFIX
                                + "\", or send a token.",
                        Fields.EMPTY);

        /** The scope that is missing (RFC 6750 §3.1). */
        private static Denial forbidden(Scope needed) {
            String scope = needed.name().toLowerCase(Locale.ROOT);
            String message = "This request needs a token with the scope " + scope + ".";
            String error = ", error=\"insufficient_scope\", scope=\"" + scope + "\"";
            return new Denial(403, message, Fields.of("WWW-Authenticate", CHALLENGE + error));
        }
    }

    /**
     * Creates the access control of a listener.
     *
     * @param isLoopbackOnly whether the node listens only on loopback, so that its clients have the
     *     {@link LoopbackRight}s
     */
    public AccessControl(AccessTokens tokens, boolean isLoopbackOnly, InstantSource clock) {
        this.tokens = tokens;
        this.browserSessions = new BrowserSessions(tokens, clock);
        this.codes = new SignInCodes(clock);
        this.isLoopbackOnly = isLoopbackOnly;
    }

    /**
     * Returns one with the same tokens but no sessions, for listeners where all clients need one.
     */
    public AccessControl withoutLoopback() {
        return new AccessControl(tokens, false, browserSessions.clock);
    }

    /** Replaces the routes that decide under which hosts browsers are trusted. */
    public void replaceRoutes(Routes routes) {
        hosts = new DashboardHosts(routes);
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
     * Decides whether a request may use a right that loopback clients have without a token.
     *
     * @return null if it may
     */
    public @Nullable Denial check(LoopbackRight right, RequestHead request) {
        return hasLoopbackRights(request) ? null : check(right.scope, request);
    }

    private boolean hasLoopbackRights(RequestHead request) {
        return isLoopbackOnly
                && isDirect(request)
                && isLoopbackHost(request.authority())
                && isFromOwnPage(request)
                && !isFromOtherSite(request)
                && !(isFromBrowser(request) && hosts.isShared(request.authority()));
    }

    /**
     * Decides whether a request has a token or a session with this scope.
     *
     * @return null if it has one, and otherwise the reason for the denial
     */
    public @Nullable Denial check(Scope needed, RequestHead request) {
        if (isFromOtherSite(request) && !isForDashboard(request)) {
            return Denial.OTHER_SITE;
        }
        @Nullable Scope granted = scopeOf(request);
        if (granted == null) {
            boolean isMisdirected =
                    (isFromBrowser(request) || isForDashboard(request))
                            && !hasForeignOrigin(request)
                            && hosts.isShared(request.authority());
            return isMisdirected ? Denial.SHARED_HOST : Denial.UNAUTHORIZED;
        }
        return granted.compareTo(needed) >= 0 ? null : Denial.forbidden(needed);
    }

    /**
     * Rejects a valid token that others may have read. It is protected by TLS to this node or to a
     * trusted proxy, or if the client is on this host.
     *
     * @return null if the request has no such token
     */
    public @Nullable Denial checkTransport(RequestHead request, Visitor visitor) {
        return visitor.scheme().equals("https") || !hasToken(request) || isHere(visitor.address())
                ? null
                : Denial.CLEAR_TEXT;
    }

    private static boolean isHere(InetAddress address) {
        try {
            return address.isLoopbackAddress()
                    || NetworkInterface.getByInetAddress(address) != null;
        } catch (SocketException _) {
            return false; // Without the list of this host's addresses, TLS is required.
        }
    }

    /** Returns what a request may do; null if it has no valid token or session. */
    public @Nullable Scope scopeOf(RequestHead request) {
        @Nullable String token = identify(request);
        return token == null ? null : tokens.scopeOf(token);
    }

    /**
     * Starts a session for a browser that presents a token or a sign-in code as its bearer token.
     * The session may do what the token allows, as long as that is valid.
     *
     * @param isSecure whether the browser may send the cookie over encrypted connections only
     * @return the fields of the response; null without a valid token or code, because a session
     *     must not prolong itself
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
     * Returns the path and fragment of a link that signs in to this node's dashboard with the
     * rights of a request's token. The link works once, within 15 minutes.
     *
     * @return null without a valid token, because a session must not prolong itself
     */
    public @Nullable String signInLink(RequestHead request) {
        @Nullable String token = tokens.find(bearer(request));
        return token == null ? null : signInLink(token);
    }

    /** Returns a sign-in link with the rights of the node's own token. */
    public String ownSignInLink() {
        return signInLink(tokens.own);
    }

    /** Browsers send a fragment to no server, so the code reaches neither proxies nor logs. */
    private String signInLink(String token) {
        return DASHBOARD_PATH + "#code=" + codes.issue(token);
    }

    /**
     * Ends the credentials that clients send without knowing who listens on the port: the local
     * token, the sessions over plain HTTP, and the sign-in codes. Call it before the node releases
     * its port, because it keeps serving its open connections for a while after that.
     */
    public void endLocalCredentials() {
        tokens.replaceLocal(null);
        browserSessions.endPlainSessions();
        codes.clear();
    }

    /** Returns the token of a request, unless it has none that other nodes may accept. */
    public @Nullable String clusterToken(RequestHead request) {
        @Nullable String secret = bearer(request);
        @Nullable String token = tokens.find(secret);
        return token == null || token.equals(tokens.own) ? null : secret;
    }

    /** Returns whether a request has a token that is valid here, or may be on another node. */
    public boolean hasToken(RequestHead request) {
        if (request.fields().contains("Authorization")) {
            for (String value : request.fields().all("Authorization")) {
                @Nullable String secret = bearer(value);
                if (secret != null
                        && (AccessTokens.isGenerated(secret) || tokens.find(secret) != null)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Returns the hash of the token that authorizes a request. */
    private @Nullable String identify(RequestHead request) {
        @Nullable String token = tokens.find(bearer(request));
        if (token != null || !isFromOwnPage(request) || hosts.isShared(request.authority())) {
            return token;
        }
        return isForDashboard(request)
                ? browserSessions.tokenOfCookie(request)
                : browserSessions.tokenOf(request);
    }

    /** Returns whether a request is for the files of the dashboard, which have no data. */
    private static boolean isForDashboard(RequestHead request) {
        return request.isRead() && request.target().startsWith(DASHBOARD_PATH);
    }

    /**
     * Scripts cannot remove these fields. Browsers send the first with each request to loopback.
     */
    private static boolean isFromBrowser(RequestHead request) {
        return request.fields().contains(FETCH_SITE) || request.fields().contains("Origin");
    }

    /** Another port of the same host is {@code same-site}. */
    private static boolean isFromOtherSite(RequestHead request) {
        String site = request.fields().combined(FETCH_SITE);
        return site != null && !site.equals("same-origin") && !site.equals("none");
    }

    /**
     * Returns whether a request may purge pages of a site with the method PURGE or BAN.
     *
     * @param connection the remote address of the connection
     * @param client the address of the client; another one if a trusted proxy reported it
     * @param permitted client addresses that need no token for this
     */
    public boolean mayPurge(
            RequestHead request,
            InetAddress connection,
            InetAddress client,
            List<AddressRange> permitted) {
        // The client of a proxy that is not trusted is unknown.
        boolean isKnown = !client.equals(connection) || isDirect(request);
        boolean isPermitted =
                isKnown && AddressRange.anyContains(permitted, client) && !isFromBrowser(request);
        return isPermitted || check(LoopbackRight.PURGE, request) == null;
    }

    /** Returns false for a write that a page of another site has made a browser send. */
    private static boolean isFromOwnPage(RequestHead request) {
        return request.isRead() || !hasForeignOrigin(request);
    }

    /** Returns whether no header shows that a proxy forwarded the request. */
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

    public static boolean isLoopbackHost(String authority) {
        return LOOPBACK.matcher(authority).matches();
    }
}
