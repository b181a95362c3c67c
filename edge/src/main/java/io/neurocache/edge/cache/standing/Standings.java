package io.neurocache.edge.cache.standing;

import io.neurocache.base.Crawlers;
import io.neurocache.edge.cache.standing.KnownClients.Level;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.PeerRequestInfo;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.environment.SteadyClock;
import io.neurocache.edge.model.exchange.Exchange;
import io.neurocache.edge.model.exchange.Outcome;
import io.neurocache.edge.model.exchange.RequestRecord;
import io.neurocache.edge.model.exchange.Standing;
import io.neurocache.edge.model.exchange.Standing.Kind;
import java.util.Objects;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Gives requests their {@link Standing}, and learns from responses which clients are browsers.
 * Scrapers can copy every header of a browser, but they rarely load a page's style sheets and
 * images.
 *
 * <p>This class does nothing, and has no table, unless a route has {@code max-requests}.
 */
public final class Standings {
    private static final Pattern DIGITS = Pattern.compile("\\d+");

    private final SteadyClock clock;
    private final LongSupplier seeds;

    /** The table of clients, or null if no route has a limit. */
    private volatile @Nullable KnownClients clients;

    /**
     * Creates an instance that is off until {@link #routesReplaced} finds a limit.
     *
     * @param seeds supplies the random key for hashing clients
     */
    public Standings(SteadyClock clock, LongSupplier seeds) {
        this.clock = clock;
        this.seeds = seeds;
    }

    /** Turns this feature on or off. Clients stay known across a reload that keeps any limit. */
    public synchronized void routesReplaced(Routes routes) {
        if (routes.originGroups().stream().allMatch(group -> group.rules().maxRequests() == 0)) {
            clients = null;
        } else if (clients == null) {
            clients = new KnownClients(clock::nanoTime, seeds.getAsLong());
        }
    }

    boolean isOn() {
        return clients != null;
    }

    /**
     * Sets the standing of a request whose route has a limit. A request from a peer keeps the
     * standing that the peer has given it.
     */
    public void assign(Exchange exchange, @Nullable Route route) {
        if (isOn()
                && route != null
                && !route.origins().isEmpty()
                && route.originGroup().rules().maxRequests() > 0
                && !exchange.request().fields().contains(PeerRequestInfo.NAME)) {
            exchange.setStanding(standingOf(exchange));
        }
    }

    /** Returns the standing that a request has according to what is known about its client now. */
    Standing standingOf(Exchange exchange) {
        RequestHead request = exchange.request();
        Fields fields = request.fields();
        String userAgent = field(fields, "User-Agent");
        // Search engines load style sheets too, from so many addresses that each must not count.
        Level level = Crawlers.matches(userAgent) ? Level.UNKNOWN : levelOf(Client.of(exchange));
        boolean hasCookies = fields.contains("Cookie");
        if (level == Level.KNOWN) {
            return new Standing(Kind.KNOWN, hasCookies, "");
        }
        if (!request.isRead()
                || fields.contains("Authorization")
                || exchange.requestBodyLength() != 0
                || !exchange.upgrade().isEmpty()) {
            return new Standing(Kind.WRITER, hasCookies, "");
        }
        if (!Crawlers.isBrowser(userAgent)) {
            return new Standing(Kind.TOOL, hasCookies, toolName(userAgent));
        }
        if (level == Level.PROVED) {
            return new Standing(Kind.NEWCOMER, hasCookies, "");
        }
        String type = field(fields, "Accept").split("[,;]", 2)[0];
        String mode = field(fields, "Sec-Fetch-Mode");
        return type.equals("text/html") && (mode.isEmpty() || mode.equals("navigate"))
                ? new Standing(Kind.BROWSER, hasCookies, "")
                : new Standing(
                        Kind.RESOURCE, hasCookies, field(fields, "Sec-Fetch-Dest") + " " + type);
    }

    /**
     * Returns a tool's name without its version, so that a scraper cannot form many groups by
     * varying that. A crawler that starts like a browser names itself further back.
     */
    private static String toolName(String userAgent) {
        return userAgent.startsWith("Mozilla/")
                ? DIGITS.matcher(userAgent).replaceAll("")
                : userAgent.split("[/ ]", 2)[0];
    }

    /**
     * Learns from a response that has just started. A client becomes known when it asks for a style
     * sheet or an image and gets something other than a page, or when it gets any content after its
     * proof. Asking is not enough, because a scraper can send any {@code Accept} header with its
     * requests for pages.
     */
    public void responseStarted(RequestRecord response) {
        if (!isOn()
                || response.status() >= 400
                || !response.source().isFromEndClient()
                || response.source() == Outcome.LOCAL) {
            return;
        }
        RequestHead request = response.request();
        String accepted = field(request.fields(), "Accept");
        boolean isFile =
                (accepted.startsWith("text/css") || accepted.startsWith("image/"))
                        && (response.status() == 200 || response.status() == 304)
                        && !response.isHtml();
        Client client = Client.of(response.visitor(), request);
        if (isFile || levelOf(client).isAtLeast(Level.PROVED)) {
            record(client, Level.KNOWN);
        }
    }

    Level levelOf(Client client) {
        KnownClients table = clients;
        return table == null
                ? Level.UNKNOWN
                : table.levelOf(table.keyOf(client.address(), client.agentHash()));
    }

    void record(Client client, Level level) {
        KnownClients table = clients;
        if (table != null) {
            table.record(table.keyOf(client.address(), client.agentHash()), level);
        }
    }

    /** Returns the first value of a header, or an empty string if the header is missing. */
    static String field(Fields fields, String name) {
        return Objects.requireNonNullElse(fields.first(name), "");
    }
}
