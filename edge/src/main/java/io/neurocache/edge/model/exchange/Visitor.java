package io.neurocache.edge.model.exchange;

import io.netty.util.NetUtil;
import io.neurocache.base.Budget;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.HttpVersion;
import io.neurocache.edge.http.PeerRequestInfo;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.StructuredDictionary;
import io.neurocache.edge.http.StructuredDictionary.Item;
import io.neurocache.edge.http.StructuredDictionary.StringItem;
import io.neurocache.edge.http.Tokens;
import io.neurocache.edge.http.address.HostMap;
import io.neurocache.edge.model.config.RequestValues;
import io.neurocache.edge.model.config.Routes;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The client of a request, as known where the request enters the cluster: from its connection, or
 * from a trusted proxy. It travels to peers with the request. So access rules, limits, records and
 * origins see the same visitor on every edge. Immutable; safe from any thread.
 *
 * @param proxies the trusted proxies between the client and the cluster, the client's first
 * @param scheme that the client used: {@code http} or {@code https}
 * @param version the HTTP version in which the request reached the cluster
 * @param id a random number that identifies the request; 0 if no client has sent it
 */
public record Visitor(
        InetAddress address,
        List<InetAddress> proxies,
        String scheme,
        HttpVersion version,
        ClientCertificate certificate,
        long id)
        implements RequestValues.Client {
    /** Limits the work for a request, and the field that it sends to peers and origins. */
    private static final int MAX_PROXIES = 16;

    private static final InetAddress NO_ADDRESS = InetAddress.ofLiteral("0.0.0.0");

    public Visitor {
        proxies = List.copyOf(proxies);
    }

    /** Creates the visitor of a request without an ID or a certificate. */
    public Visitor(
            InetAddress address, List<InetAddress> proxies, String scheme, HttpVersion version) {
        this(address, proxies, scheme, version, ClientCertificate.NONE, 0);
    }

    /** Returns the visitor of a request that no client has sent, such as a prefetch. */
    public static Visitor none(String scheme) {
        return new Visitor(NO_ADDRESS, List.of(), scheme, HttpVersion.HTTP_1_1);
    }

    /**
     * Returns the visitor that a peer has sent with {@link #toPeer}.
     *
     * @param request the fields of a request that is known to come from a peer
     */
    public static Visitor fromPeer(Fields request) {
        Map<String, Item> members = StructuredDictionary.of(request, PeerRequestInfo.NAME);
        String scheme = text(members, "scheme").equals("https") ? "https" : "http";
        List<InetAddress> addresses =
                Tokens.list(text(members, "for")).stream()
                        .map(Visitor::parse)
                        .filter(Objects::nonNull)
                        .toList();
        if (addresses.isEmpty()) {
            return none(scheme);
        }
        HttpVersion version = HttpVersion.HTTP_1_1;
        for (HttpVersion each : HttpVersion.values()) {
            if (each.number().equals(text(members, "version"))) {
                version = each;
            }
        }
        List<InetAddress> proxies = addresses.subList(1, addresses.size());
        String id = text(members, "id");
        return new Visitor(
                addresses.getFirst(),
                proxies,
                scheme,
                version,
                new ClientCertificate(text(members, "certified"), Map.of()),
                id.length() == 2 * Long.BYTES && id.chars().allMatch(HexFormat::isHexDigit)
                        ? HexFormat.fromHexDigitsToLong(id)
                        : 0);
    }

    private static String text(Map<String, Item> members, String name) {
        return members.get(name) instanceof StringItem(String value) ? value : "";
    }

    /** Returns the members of {@code NeuroCache-Peer} that describe this visitor. */
    public String toPeer() {
        return "for=\"%s\", scheme=\"%s\", version=\"%s\", certified=\"%s\", id=\"%s\""
                .formatted(
                        forwardedFor(), scheme, version.number(), certificate.host(), requestId());
    }

    /** Returns the ID in error pages and the access log: 16 hex digits, or empty without one. */
    @Override
    public String requestId() {
        return id == 0 ? "" : HexFormat.of().toHexDigits(id);
    }

    /**
     * Returns the visitor that this one reports if it is a trusted proxy, and otherwise this one.
     * Each proxy appends the address that it was called from to X-Forwarded-For. The visitor is the
     * last one that is no trusted proxy; it may have made up those before it.
     */
    public Visitor resolve(Fields request, Routes routes) {
        if (!routes.trusts(address)) {
            return this;
        }
        List<String> reported = Tokens.list(request, "X-Forwarded-For");
        List<InetAddress> passed = new ArrayList<>(2);
        InetAddress client = address;
        while (!reported.isEmpty() && passed.size() < MAX_PROXIES && routes.trusts(client)) {
            InetAddress before = parse(reported.removeLast());
            if (before == null) {
                break;
            }
            passed.addFirst(client);
            client = before;
        }
        List<String> schemes = Tokens.list(request, "X-Forwarded-Proto");
        String last = schemes.isEmpty() ? "" : Tokens.lower(schemes.getLast());
        String used = last.equals("https") || last.equals("http") ? last : scheme;
        return new Visitor(client, passed, used, version, certificate, id);
    }

    /** Parses an address with an optional port, which some proxies add; null if it is neither. */
    private static @Nullable InetAddress parse(String text) {
        int bracket = text.indexOf(']');
        int colon = text.indexOf(':');
        boolean isIpv4WithPort = colon >= 0 && colon == text.lastIndexOf(':');
        String address =
                bracket > 0
                        ? text.substring(1, bracket)
                        : isIpv4WithPort ? text.substring(0, colon) : text;
        return NetUtil.createInetAddressFromIpAddressString(address);
    }

    /**
     * Returns the value of X-Forwarded-For. Without one, origins take a request for a local one.
     */
    @Override
    public String forwardedFor() {
        StringBuilder text = new StringBuilder(NetUtil.toAddressString(address));
        proxies.forEach(proxy -> text.append(", ").append(NetUtil.toAddressString(proxy)));
        return text.toString();
    }

    /** Returns whether a request is an edge's own prefetch. Browsers send the same field. */
    public boolean isPrefetching(RequestHead request) {
        return address.equals(NO_ADDRESS) && request.fields().contains("Sec-Purpose");
    }

    /** Returns the client that is charged for its requests: its key in a {@link Budget}. */
    public Object client() {
        return Budget.clientOf(address);
    }

    /**
     * Returns whether the client has shown a certificate for the host of a request. The
     * certificates of another host may be for other clients.
     */
    public boolean isCertifiedFor(String authority) {
        return !certificate.host().isEmpty()
                && certificate.host().equals(HostMap.normalized(authority));
    }

    /** Returns the values of one of its requests, including those that are personal. */
    public RequestValues values(RequestHead sent) {
        return new RequestValues(
                new RequestHead(
                        sent.method(), scheme, sent.authority(), sent.target(), sent.fields()),
                this,
                isCertifiedFor(sent.authority()) ? certificate.values() : Map.of());
    }
}
