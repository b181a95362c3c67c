package io.neurocache.edge.cache.standing;

import static io.neurocache.edge.cache.standing.Standings.field;

import io.neurocache.edge.cache.response.RefusalHandler;
import io.neurocache.edge.cache.standing.KnownClients.Level;
import io.neurocache.edge.client.OriginFailure;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.HttpVersion;
import io.neurocache.edge.http.PeerRequestInfo;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.rules.CacheStatus;
import io.neurocache.edge.model.config.FieldChanges;
import io.neurocache.edge.model.exchange.Exchange;
import io.neurocache.edge.model.exchange.Outcome;
import io.neurocache.edge.model.exchange.Standing;
import io.neurocache.edge.model.exchange.Standing.Kind;
import io.neurocache.edge.model.exchange.SyntheticResponses;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Handles the requests that the queue of {@code max-requests} has sent back from a crowded group,
 * and for which the cache has no stale response. A browser that navigates to a page is asked to
 * prove itself by loading a style sheet. Any other request is queued again, and then stays.
 *
 * <pre>
 * The navigation               is                         and without a proof, it is
 * ---------------------------  -------------------------  -----------------------------------
 * over HTTP/2 or HTTP/3        sent 103 Early Hints       treated as below, after a second
 * typed, or within the site    sent the interim page      queued as unproven when it returns
 * from another site, or again  queued as unproven         refused if it gets no slot in time
 * </pre>
 *
 * <p>The interim page reloads itself, which turns the navigation into one from the site itself. A
 * link from another site would gain {@code Sec-Fetch-Site: same-origin} and the {@code
 * SameSite=Strict} cookies that way, so such a link never gets the page.
 *
 * <p>All of this happens at the node to which the client is connected. A peer only reports that its
 * queue is crowded.
 */
public final class CrowdControl implements RefusalHandler {
    /** The path of the empty style sheet with which a browser proves itself. */
    static final String PROOF = "/.well-known/neurocache/proof.css";

    /** Matches the requests for the sheet. The query, if any, is the hash code of a user agent. */
    private static final Pattern PROOF_TARGET =
            Pattern.compile(Pattern.quote(PROOF) + "(?:\\?(\\p{XDigit}{8}))?");

    /**
     * How long a browser has to follow an early hint before the other ways are tried. It needs one
     * round trip, but Safari and many proxies ignore the hint.
     */
    private static final Duration HINT_TIMEOUT = Duration.ofSeconds(1);

    /** How long a request that has no other way left keeps waiting for a late proof. */
    private static final Duration LATE_PROOF_TIMEOUT = Duration.ofSeconds(8);

    private static final String RETRY_AFTER_SECONDS = "10";

    /**
     * The page needs no script unless the URL has a fragment. Chromium then treats the {@code
     * Refresh} header as a jump within the page.
     */
    private static final byte[] INTERIM_PAGE =
            """
            <!doctype html>
            <html lang="en">
            <meta name="viewport" content="width=device-width, initial-scale=1">
            <meta name="color-scheme" content="light dark">
            <title>One moment</title>
            <link rel="stylesheet" href="%s">
            <body onload="if (location.hash) location.reload()">
            <p>This site is busy. <a href="">Continue to the page</a></p>
            </html>
            """
                    .formatted(PROOF)
                    .getBytes(StandardCharsets.UTF_8);

    private final Standings standings;
    private final SyntheticResponses responses;
    private final AwaitedProofs awaited = new AwaitedProofs();

    /** Creates an instance that records the proofs in the given standings. */
    public CrowdControl(Standings standings, SyntheticResponses responses) {
        this.standings = standings;
        this.responses = responses;
    }

    /**
     * Responds if the request is for the style sheet, and returns whether it has done so. The
     * client's waiting navigations then continue.
     */
    public boolean servesProof(Exchange exchange) {
        RequestHead request = exchange.request();
        if (!standings.isOn() || !request.target().startsWith(PROOF) || !request.isRead()) {
            return false;
        }
        Matcher target = PROOF_TARGET.matcher(request.target());
        if (!target.matches()) {
            return false;
        }
        Client client =
                target.group(1) == null
                        ? Client.of(exchange)
                        : new Client(
                                exchange.visitor().client(),
                                HexFormat.fromHexDigits(target.group(1)));
        standings.record(client, Level.PROVED);
        awaited.arrived(client);
        responses.empty(
                exchange, 200, Fields.of("Content-Type", "text/css", "Cache-Control", "no-store"));
        return true;
    }

    @Override
    public boolean takesOver(Exchange exchange, OriginFailure failure, Runnable again) {
        Standing standing = exchange.visitor().standing();
        if (!failure.isRefusalOf(standing)
                || exchange.request().fields().contains(PeerRequestInfo.NAME)) {
            return false;
        }
        if (failure.kind() != OriginFailure.Kind.CROWDED || standing.isPatient()) {
            refuse(exchange);
        } else if (standing.kind() == Kind.BROWSER) {
            askForProof(exchange, again);
        } else if (standing.kind() == Kind.UNPROVEN) {
            awaitProof(exchange, LATE_PROOF_TIMEOUT, again, () -> refuse(exchange));
        } else {
            exchange.setStanding(standing.patient());
            again.run();
        }
        return true;
    }

    private void askForProof(Exchange exchange, Runnable again) {
        boolean takesHints =
                isNavigation(exchange.request())
                        && (exchange.protocol() == HttpVersion.HTTP_2
                                || exchange.protocol() == HttpVersion.HTTP_3);
        if (hasProved(exchange)) {
            continueProved(exchange, again);
        } else if (takesHints) {
            exchange.interim(new ResponseHead(103, preload(exchange)));
            // The request stays impatient, so that a late proof can still help it.
            awaitProof(
                    exchange,
                    HINT_TIMEOUT,
                    again,
                    () -> continueUnproven(exchange, unproven(exchange), again));
        } else {
            continueUnproven(exchange, unproven(exchange).patient(), again);
        }
    }

    /**
     * Returns the header that makes a browser load the sheet. The URL names the navigation's user
     * agent, because Chromium follows a hint with its real one even if the tab emulates another.
     */
    private static Fields preload(Exchange exchange) {
        String agent = HexFormat.of().toHexDigits(Client.of(exchange).agentHash());
        return Fields.of("Link", "<" + PROOF + "?" + agent + ">; rel=preload; as=style");
    }

    private void awaitProof(Exchange exchange, Duration timeout, Runnable again, Runnable orElse) {
        awaited.await(
                exchange,
                timeout,
                () -> hasProved(exchange),
                () -> continueProved(exchange, again),
                orElse);
    }

    private boolean hasProved(Exchange exchange) {
        return standings.levelOf(Client.of(exchange)).isAtLeast(Level.PROVED);
    }

    private void continueProved(Exchange exchange, Runnable again) {
        Standing standing = standings.standingOf(exchange);
        // The table may have forgotten the client already. It must not be asked again and again.
        exchange.setStanding(standing.kind() == Kind.BROWSER ? standing.patient() : standing);
        again.run();
    }

    private void continueUnproven(Exchange exchange, Standing standing, Runnable again) {
        if (mayGetInterimPage(exchange)) {
            sendInterimPage(exchange);
        } else {
            exchange.setStanding(standing);
            again.run();
        }
    }

    /**
     * Returns the standing of a navigation without a proof. Links from other sites and repeated
     * requests have separate groups, so that scrapers that imitate one do not crowd the other.
     */
    private static Standing unproven(Exchange exchange) {
        RequestHead request = exchange.request();
        String source =
                refersToItself(request) ? "repeated" : field(request.fields(), "Sec-Fetch-Site");
        return new Standing(Kind.UNPROVEN, exchange.visitor().standing().hasCookies(), source);
    }

    private static boolean isNavigation(RequestHead request) {
        return request.method().equals("GET")
                && field(request.fields(), "Sec-Fetch-Mode").equals("navigate");
    }

    /**
     * Returns whether the interim page is safe for a request, and cannot be its second one. This
     * node remembers whom it has asked. Other nodes recognize the reload by its headers.
     */
    private boolean mayGetInterimPage(Exchange exchange) {
        RequestHead request = exchange.request();
        String site = request.fields().combined("Sec-Fetch-Site");
        return isNavigation(request)
                && ("none".equals(site) || "same-origin".equals(site))
                && !refersToItself(request)
                && !request.fields().contains("Cache-Control")
                && standings.levelOf(Client.of(exchange)) == Level.UNKNOWN;
    }

    private static boolean refersToItself(RequestHead request) {
        String referrer = field(request.fields(), "Referer");
        int path = referrer.indexOf('/', "https://".length());
        return path >= 0 && referrer.substring(path).equals(request.target());
    }

    private void sendInterimPage(Exchange exchange) {
        standings.record(Client.of(exchange), Level.ASKED);
        exchange.describe(Outcome.INTERIM, "");
        // The route's headers could make the page cacheable, or block its style sheet.
        exchange.changeResponse(_ -> FieldChanges.NONE);
        Fields.Builder fields =
                responses
                        .dated()
                        .addAll(busyFields())
                        .add("Content-Type", "text/html; charset=utf-8")
                        .add("Cache-Control", "no-store")
                        .add("X-Robots-Tag", "noindex")
                        .add("Referrer-Policy", "same-origin")
                        .add("Refresh", "0");
        exchange.send(503, fields, INTERIM_PAGE);
    }

    /** Sends 503. A browser loads the style sheet with that page, so reloading it helps. */
    private void refuse(Exchange exchange) {
        Fields.Builder fields = busyFields().toBuilder();
        if (exchange.visitor().standing().kind() == Kind.UNPROVEN
                && isNavigation(exchange.request())) {
            fields.addAll(preload(exchange));
        }
        exchange.describe(Outcome.REFUSED, "");
        responses.text(
                exchange, 503, "This site is too busy to respond right now.", fields.build());
    }

    private static Fields busyFields() {
        var status =
                new CacheStatus.Forwarded(
                        CacheStatus.Reason.MISS, CacheStatus.NO_STATUS, CacheStatus.OVERLOADED);
        return Fields.of(CacheStatus.NAME, status.fieldValue(), "Retry-After", RETRY_AFTER_SECONDS);
    }
}
