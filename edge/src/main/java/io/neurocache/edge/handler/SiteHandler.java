package io.neurocache.edge.handler;

import io.neurocache.edge.handler.write.PurgeMethod;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.FolderToken;
import io.neurocache.edge.http.PeerRequestInfo;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.UrlPath;
import io.neurocache.edge.http.address.HostMap;
import io.neurocache.edge.model.config.Listener;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.config.Site;
import io.neurocache.edge.model.config.SitePorts;
import io.neurocache.edge.model.exchange.Exchange;
import io.neurocache.edge.model.exchange.ExchangeHandler;
import io.neurocache.edge.model.exchange.Visitor;
import io.neurocache.edge.model.tls.ChallengeSource;
import java.nio.charset.StandardCharsets;
import java.util.function.Supplier;

/**
 * Handles requests on a site's public listener. Unlike the node's own port, this listener serves
 * only the sites that name it, reserves no paths for the node, and redirects HTTP to HTTPS.
 *
 * <p>A host always belongs to the same site, whichever listener a request arrives at. A host whose
 * site is served elsewhere therefore never falls to a wildcard or to the default site.
 *
 * @param ports supplies the ports to redirect to
 */
public record SiteHandler(
        EdgeHandler pages, Listener listener, Supplier<SitePorts> ports, ChallengeSource challenges)
        implements ExchangeHandler {
    /**
     * The path prefix at which certificate authorities request ACME challenge responses over HTTP
     * (RFC 8555 §8.3).
     */
    private static final String CHALLENGES = "/.well-known/acme-challenge/";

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
        Routes routes = pages.routes.get();
        Site site = routes.sites().find(request.authority());
        if (site == null || !site.isServedAt(listener)) {
            handleOtherHost(exchange, routes);
        } else if (PurgeMethod.matches(request)) {
            // Applications do not follow redirects.
            handlePage(exchange, routes);
        } else if (hasUnusedToken(request)) {
            // An operator has probably omitted the port. Do not forward the request, because its
            // body may contain secrets.
            String text =
                    "This port only serves sites. Send admin requests to the --edge-listen port,"
                            + " 8080 by default.\n";
            respond(exchange, 421, Fields.EMPTY, text);
        } else if (request.target().startsWith(CHALLENGES)) {
            // The origin may run its own ACME client.
            if (!answersChallenge(exchange)) {
                handlePage(exchange, routes);
            }
        } else if (mustRedirect(exchange, site)) {
            String location = "https://" + authority(request, site) + exchange.sent().target();
            Fields fields = Fields.of("Location", location);
            pages.purgeBeforeRedirect(
                    exchange, () -> respond(exchange, 308, fields, "Use " + location + "\n"));
        } else {
            handlePage(exchange, routes);
        }
    }

    /** Handles a request for a host that this listener does not serve. */
    private void handleOtherHost(Exchange exchange, Routes routes) {
        RequestHead request = exchange.request();
        if (PurgeMethod.matches(request) && routes.sites().findNamed(request.authority()) == null) {
            // Applications often send a purge to the node's address.
            handlePage(exchange, routes);
        } else if (!answersChallenge(exchange)) {
            respond(exchange, 421, Fields.EMPTY, "No site is configured for this host.\n");
        }
    }

    /** Passes on the routes that admitted the request, because a reload may have replaced them. */
    private void handlePage(Exchange exchange, Routes routes) {
        pages.handlePage(exchange, UrlPath.of(exchange.request().target()), routes);
    }

    /**
     * Responds to a pending ACME challenge, and returns whether the request was for one. Every
     * listener does so, because an authority connects to port 80 wherever the site is served.
     */
    private boolean answersChallenge(Exchange exchange) {
        RequestHead request = exchange.request();
        if (!request.target().startsWith(CHALLENGES)) {
            return false;
        }
        String token = request.target().substring(CHALLENGES.length());
        String answer = challenges.find(HostMap.normalized(request.authority()));
        boolean isPending = answer.startsWith(token + ".");
        if (isPending) {
            respond(exchange, 200, Fields.EMPTY, answer);
        }
        return isPending;
    }

    private static boolean mustRedirect(Exchange exchange, Site site) {
        RequestHead request = exchange.request();
        return !site.servesHttp()
                && !exchange.secure()
                && request.target().startsWith("/")
                && exchange.visitor().scheme().equals("http");
    }

    private String authority(RequestHead request, Site site) {
        return listener.isHttps()
                ? request.authority()
                : ports.get()
                        .httpsAuthority(HostMap.normalized(request.authority()), site.listeners());
    }

    private void respond(Exchange exchange, int status, Fields more, String text) {
        byte[] body = text.getBytes(StandardCharsets.ISO_8859_1);
        Fields.Builder fields = pages.responses.dated();
        exchange.send(status, fields.add("Content-Type", "text/plain").addAll(more), body);
    }
}
