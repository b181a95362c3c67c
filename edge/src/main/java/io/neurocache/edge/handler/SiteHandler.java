package io.neurocache.edge.handler;

import io.neurocache.edge.handler.write.PurgeMethod;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.FolderToken;
import io.neurocache.edge.http.PeerRequestInfo;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.UrlPath;
import io.neurocache.edge.http.address.HostMap;
import io.neurocache.edge.model.config.Site;
import io.neurocache.edge.model.exchange.Exchange;
import io.neurocache.edge.model.exchange.ExchangeHandler;
import io.neurocache.edge.model.exchange.Visitor;
import io.neurocache.edge.model.tls.ChallengeSource;
import java.nio.charset.StandardCharsets;

/**
 * Handles requests on a site's public listener. Unlike the node's own port, this listener serves
 * only configured hosts, reserves no paths for the node, and redirects HTTP to HTTPS.
 *
 * @param httpsPort the port to redirect to, or 0 to keep the port that the client used
 */
public record SiteHandler(EdgeHandler pages, int httpsPort, ChallengeSource challenges)
        implements ExchangeHandler {
    /**
     * The path prefix at which certificate authorities request ACME challenge responses over HTTP
     * (RFC 8555 §8.3).
     */
    private static final String CHALLENGES = "/.well-known/acme-challenge/";

    public static final int HTTPS_PORT = 443;

    private static final String DEFAULT_HOST = "localhost";

    /**
     * Strips the header that identifies a peer, because real peers connect only to the node's own
     * port. Also strips NeuroCache access tokens and folder tokens from requests that may reach an
     * origin.
     */
    @Override
    public RequestHead received(RequestHead sent) {
        RequestHead request =
                withoutFolderToken(sent.authority().isEmpty() ? withDefaultHost(sent) : sent);
        RequestHead known =
                request.fields().contains(PeerRequestInfo.NAME)
                        ? request.without(PeerRequestInfo.NAME)
                        : request;
        return hasUnusedToken(known)
                        && !EdgeHandler.isReserved(UrlPath.of(known.target()).literal())
                ? known.without("Authorization")
                : known;
    }

    /**
     * Supplies a host for an HTTP/1.0 request that has no Host header, so that the default site
     * handles it (RFC 9112 §3.3). Load balancers send such requests as health checks. A purge is
     * left unchanged, because its host determines which sites it applies to.
     */
    private RequestHead withDefaultHost(RequestHead request) {
        if (PurgeMethod.matches(request)
                || pages.routes.get().sites().findNamed(DEFAULT_HOST) != null) {
            return request;
        }
        return new RequestHead(
                request.method(),
                request.scheme(),
                DEFAULT_HOST,
                request.target(),
                request.fields());
    }

    private RequestHead withoutFolderToken(RequestHead request) {
        FolderToken token = FolderToken.find(request.target());
        return token == null
                ? request
                : pages.routes
                        .get()
                        .withoutToken(
                                request.authority(), UrlPath.of(token.unsigned()), request, token);
    }

    private boolean hasUnusedToken(RequestHead request) {
        return pages.hasToken(request) && !PurgeMethod.matches(request);
    }

    @Override
    public Visitor identify(RequestHead request, Visitor connected) {
        return connected.resolve(request.fields(), pages.routes.get());
    }

    @Override
    public void handle(Exchange exchange) {
        RequestHead request = exchange.request();
        Site site = pages.routes.get().sites().find(request.authority());
        if (PurgeMethod.matches(request)) {
            // Applications often send a purge to the node's address, and do not follow redirects.
            handlePage(exchange);
        } else if (site == null) {
            respond(exchange, 421, Fields.EMPTY, "No site is configured for this host.\n");
        } else if (hasUnusedToken(request)) {
            // An operator has probably omitted the port. Do not forward the request, because its
            // body may contain secrets.
            String text =
                    "This port only serves sites. Send admin requests to the --edge-listen port,"
                            + " 8080 by default.\n";
            respond(exchange, 421, Fields.EMPTY, text);
        } else if (request.target().startsWith(CHALLENGES)) {
            handleChallenge(exchange);
        } else if (mustRedirect(exchange, site)) {
            String location = "https://" + authority(request) + exchange.sent().target();
            Fields fields = Fields.of("Location", location);
            pages.purgeBeforeRedirect(
                    exchange, () -> respond(exchange, 308, fields, "Use " + location + "\n"));
        } else {
            handlePage(exchange);
        }
    }

    private void handlePage(Exchange exchange) {
        pages.handlePage(exchange, UrlPath.of(exchange.request().target()));
    }

    /**
     * Responds to an ACME challenge if this node has the response for it. Unknown challenges go to
     * the origin, which may run its own ACME client.
     */
    private void handleChallenge(Exchange exchange) {
        RequestHead request = exchange.request();
        String token = request.target().substring(CHALLENGES.length());
        String answer = challenges.find(HostMap.normalized(request.authority()));
        if (answer.startsWith(token + ".")) {
            respond(exchange, 200, Fields.EMPTY, answer);
        } else {
            handlePage(exchange);
        }
    }

    private static boolean mustRedirect(Exchange exchange, Site site) {
        RequestHead request = exchange.request();
        return !site.servesHttp()
                && !exchange.secure()
                && request.target().startsWith("/")
                && exchange.visitor().scheme().equals("http");
    }

    private String authority(RequestHead request) {
        if (httpsPort == 0) {
            return request.authority();
        }
        String host = HostMap.normalized(request.authority());
        return httpsPort == HTTPS_PORT ? host : host + ":" + httpsPort;
    }

    private void respond(Exchange exchange, int status, Fields more, String text) {
        byte[] body = text.getBytes(StandardCharsets.ISO_8859_1);
        Fields.Builder fields = pages.responses.dated();
        exchange.send(status, fields.add("Content-Type", "text/plain").addAll(more), body);
    }
}
