package io.neurocache.edge.handler.write;

import static io.neurocache.edge.http.rules.PurgeDialects.TABLE;

import io.netty.util.NetUtil;
import io.neurocache.base.Pace;
import io.neurocache.edge.handler.access.AccessControl;
import io.neurocache.edge.handler.access.AccessTokens.Scope;
import io.neurocache.edge.handler.access.LoopbackRight;
import io.neurocache.edge.handler.access.SiteGrant;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.PeerRequestInfo;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.Tokens;
import io.neurocache.edge.http.address.AddressRange;
import io.neurocache.edge.http.address.Addresses;
import io.neurocache.edge.http.rules.CacheKey;
import io.neurocache.edge.http.rules.PurgeDialects.Role;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.exchange.Exchange;
import io.neurocache.edge.model.exchange.SyntheticResponses;
import io.neurocache.edge.model.insight.RefusedPurges;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Handles the purge requests that applications send to a site's URLs. It authorizes each request,
 * has {@link PurgeMethod} interpret it, and records refusals for the operator.
 *
 * <p>One instance is shared by all event loops. Call each method on the event loop of its exchange.
 */
public final class ApplicationPurges {
    private static final int MAX_SHOWN = 4;
    private static final int LOCAL_BURST = 500;
    private static final int CHARS_PER_LOCAL_PURGE = 1024;

    /** The private IPv6 addresses (RFC 4193). */
    private static final AddressRange UNIQUE_LOCAL = AddressRange.parse("fc00::/7");

    private final ObjectApi objectApi;
    private final AccessControl accessControl;
    private final SyntheticResponses responses;
    private final RefusedPurges refused;
    private final LongSupplier nanoTime;

    /**
     * The rate limiter for loopback purges, which are allowed without {@code purge-from}. It keeps
     * remote clients behind a local TCP proxy from flooding the Raft log. Guarded by {@code this}.
     */
    private final Pace localPurges;

    /** Creates a handler for the listeners that use the given access control. */
    public ApplicationPurges(
            ObjectApi objectApi,
            AccessControl accessControl,
            SyntheticResponses responses,
            RefusedPurges refused,
            LongSupplier nanoTime) {
        this.objectApi = objectApi;
        this.accessControl = accessControl;
        this.responses = responses;
        this.refused = refused;
        this.nanoTime = nanoTime;
        this.localPurges = new Pace(LOCAL_BURST, Duration.ofSeconds(1), nanoTime.getAsLong());
    }

    /** Performs the requested purge and sends the response. A status of 200 confirms the purge. */
    public void purge(Exchange exchange, Routes routes) {
        SiteGrant grant = accessControl.siteGrant(Scope.PURGE, exchange.sent());
        if (grant != null) {
            purgeOnSite(exchange, new SitePurges(grant, routes));
            return;
        }
        RequestHead request = exchange.request();
        InetAddress client = exchange.visitor().address();
        // Some dialects use headers, such as X-Host, that would otherwise indicate a proxy.
        Fields fields = request.fields().without(field -> TABLE.ofHeader(field.name()) != null);
        RequestHead plain = accessControl.withoutForeignPassword(request.withFields(fields));
        boolean isOperator = accessControl.check(LoopbackRight.PURGE, plain) == null;
        var scope = new PurgeScope(routes, request, client, isOperator);
        AccessControl.Denial denial = checkCredential(exchange);
        if (denial != null) {
            refuse(exchange, denial, mayBeApplication(client, routes));
        } else if (!isOperator && !isFromKnownAddress(exchange, plain)) {
            refuse(exchange, unknownSender(), scope.isPermitted());
        } else if (!scope.isPermitted() && !scope.isOneLocalPage()) {
            refuse(exchange, scope.notListed(), mayBeApplication(client, routes));
        } else if (hasBody(exchange)) {
            refuse(exchange, unwantedBody(), true);
        } else {
            try {
                PurgeBody purge = PurgeMethod.purge(request, scope);
                if (!scope.isPermitted()) {
                    chargeLocal(purge, scope);
                }
                String text = describe(purge, "all sites");
                objectApi.purge(exchange, purge, _ -> responses.text(exchange, 200, text));
            } catch (PurgeRefusedException e) {
                refuse(exchange, e, true);
            }
        }
    }

    /** Handles a request whose token is limited to a site. */
    private void purgeOnSite(Exchange exchange, SitePurges site) {
        var scope = new PurgeScope(site, exchange.request(), exchange.visitor().address());
        if (!scope.isPermitted()) {
            refuse(exchange, site.refusal(), false);
        } else if (hasBody(exchange)) {
            refuse(exchange, unwantedBody(), true);
        } else {
            try {
                PurgeBody asked = PurgeMethod.purge(exchange.request(), scope);
                String text = describe(asked, site.limit().host());
                objectApi.purge(
                        exchange, site.confine(asked), _ -> responses.text(exchange, 200, text));
            } catch (PurgeRefusedException e) {
                refuse(exchange, e, true);
            }
        }
    }

    /**
     * Returns why a request's credential may not purge, or null if it may or if there is none. Such
     * a request cannot fall back on the rights of its address.
     */
    private AccessControl.@Nullable Denial checkCredential(Exchange exchange) {
        // The token has been removed from a GET, which could have been meant for the origin.
        RequestHead sent = exchange.sent();
        return accessControl.hasCredential(sent) ? accessControl.check(Scope.PURGE, sent) : null;
    }

    /**
     * Returns whether a GET is an application's request to purge or refresh a page. The same
     * request from an address outside {@code purge-from}, or from a peer, is an ordinary visit.
     * This method does not allocate for ordinary requests.
     */
    public static boolean isPurgeByGet(Exchange exchange, Route route) {
        RequestHead request = exchange.request();
        List<AddressRange> permitted = route.get(RouteKey.PURGE_FROM);
        return !permitted.isEmpty()
                && request.method().equals("GET")
                && route.isCached()
                && (TABLE.ofRequestLine(request) != null || isRefresh(request))
                && Addresses.anyContains(permitted, exchange.visitor().address())
                && !request.fields().contains(PeerRequestInfo.NAME)
                && !request.authority().isEmpty()
                && !request.authority().startsWith("*")
                && Tokens.isAscii(request.target())
                && isFromKnownAddress(exchange, request);
    }

    /**
     * Returns whether a request is an application's refresh request. Reloads from a browser or
     * fetch() look similar, but include a Pragma header.
     */
    private static boolean isRefresh(RequestHead request) {
        return TABLE.hasValue(request, Role.REFRESH) && !request.fields().contains("Pragma");
    }

    /**
     * Handles a request for which {@link #isPurgeByGet} returned true.
     *
     * @param serve sends the page if the request is a refresh. It runs on the exchange's event loop
     *     after the purge, even if the purge fails or the client's token may not purge, because the
     *     client may be a health check or a renderer that only wants the page.
     */
    public void purgeByGet(Exchange exchange, Routes routes, Runnable serve) {
        RequestHead request = exchange.request();
        if (TABLE.ofRequestLine(request) != null) {
            purge(exchange, routes);
        } else if (checkCredential(exchange) != null) {
            serve.run();
        } else {
            objectApi.purgeThen(exchange, PurgeScope.ofOwnUrl(request), serve);
        }
    }

    private synchronized void chargeLocal(PurgeBody purge, PurgeScope scope)
            throws PurgeRefusedException {
        long now = nanoTime.getAsLong();
        if (localPurges.delayNanos(now) > 0) {
            throw new PurgeRefusedException(
                    429, "This address has sent too many purges.", scope.notListed().hint);
        }
        int chars = purge.names().stream().mapToInt(String::length).sum();
        localPurges.take(Math.ceilDiv(chars, CHARS_PER_LOCAL_PURGE), now);
    }

    private static PurgeRefusedException unwantedBody() {
        return PurgeRefusedException.unsupported("A purge request must not have a body.");
    }

    private static PurgeRefusedException unknownSender() {
        return new PurgeRefusedException(
                405,
                "The request appears to come from a browser or proxy, so purge-from does not"
                        + " apply.",
                "Send it directly and without headers such as X-Forwarded-Proto, or list the proxy"
                        + " in trusted-proxies and have it send X-Forwarded-For.");
    }

    private static boolean isFromKnownAddress(Exchange exchange, RequestHead request) {
        return AccessControl.isIdentifiedByAddress(
                request, exchange.remoteAddress().getAddress(), exchange.visitor().address());
    }

    /**
     * Returns whether a request has a body. A chunked request without a Content-Type does not
     * count, because some libraries send empty bodies that way.
     */
    private static boolean hasBody(Exchange exchange) {
        long length = exchange.requestBodyLength();
        return length > 0 || (length != 0 && exchange.request().fields().contains("Content-Type"));
    }

    /**
     * Returns whether an address is private or belongs to an origin. Refused purges are reported
     * only for these addresses, so that an attacker cannot get the node to recommend adding the
     * attacker's address to {@code purge-from}.
     */
    private static boolean mayBeApplication(InetAddress client, Routes routes) {
        return client.isLoopbackAddress()
                || client.isSiteLocalAddress()
                || UNIQUE_LOCAL.contains(client)
                || routes.all().stream()
                        .flatMap(each -> each.route().origins().stream())
                        .anyMatch(origin ->
                                client.equals(
                                        NetUtil.createInetAddressFromIpAddressString(
                                                origin.host())));
    }

    private void refuse(Exchange exchange, AccessControl.Denial denial, boolean isReported) {
        String hint = "To get a token that may purge, run \"neuroctl token create --scope purge\".";
        var refusal = new PurgeRefusedException(denial.status(), denial.message(), hint);
        refuse(exchange, refusal, denial.fields(), isReported);
    }

    private void refuse(Exchange exchange, PurgeRefusedException refusal, boolean isReported) {
        refuse(exchange, refusal, Fields.EMPTY, isReported);
    }

    private void refuse(
            Exchange exchange, PurgeRefusedException refusal, Fields fields, boolean isReported) {
        String reason = String.valueOf(refusal.getMessage());
        if (isReported) {
            String client = NetUtil.toAddressString(exchange.visitor().address());
            refused.add(new RefusedPurges.Refusal(client, reason, refusal.hint));
        }
        responses.text(exchange, refusal.status, refusal.text(), fields);
    }

    /**
     * Describes what was purged, so that the sender can see how its request was interpreted.
     *
     * @param sites names the sites that a purge of all pages reaches
     */
    private static String describe(PurgeBody purge, String sites) {
        String kind =
                switch (purge.target()) {
                    case KEYS -> "pages";
                    case PREFIX, ALL -> "prefixes";
                    case TAGS -> "tags";
                };
        List<String> names = purge.names();
        String shown =
                names.equals(List.of(CacheKey.ALL_PAGES))
                        ? "all pages of " + sites
                        : String.join(" ", names.subList(0, Math.min(names.size(), MAX_SHOWN)));
        return (purge.isSoft() ? "Marked as stale, " : "Purged ")
                + kind
                + ": "
                + shown
                + (names.size() > MAX_SHOWN ? " and more" : "");
    }
}
