package io.neurocache.edge.model.exchange;

import io.netty.util.NetUtil;
import io.neurocache.base.Budget;
import io.neurocache.edge.http.FieldKind;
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
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The original client of a request. The node at which the request enters the cluster identifies the
 * client from the connection or from a trusted proxy's headers. This information is forwarded to
 * peers, so access rules, limits, logs and origins see the same client no matter which node handles
 * the request. Instances are immutable.
 *
 * @param proxies the trusted proxies that the request passed through, starting with the proxy
 *     nearest to the client
 * @param scheme the scheme that the client used, either {@code http} or {@code https}
 * @param version the HTTP version with which the request reached the cluster
 * @param id a random request ID, or 0 if the request did not come from a client
 * @param addressFields the {@linkplain FieldKind#ADDRESS address headers} that a trusted proxy sent
 * @param standing how this request shares an origin that has reached {@code max-requests}
 */
public record Visitor(
        InetAddress address,
        List<InetAddress> proxies,
        String scheme,
        HttpVersion version,
        ClientCertificate certificate,
        long id,
        Fields addressFields,
        Standing standing)
        implements RequestValues.Client {
    /**
     * The maximum number of proxies that are recorded. This bounds both the work per request and
     * the size of the header sent to peers and origins.
     */
    private static final int MAX_PROXIES = 16;

    /** Matches text that has the form of an IPv4 or IPv6 address, with or without a port. */
    private static final Pattern ADDRESS_TEXT =
            Pattern.compile(
                    "(\\d{1,3}(\\.\\d{1,3}){3}|\\[?(\\p{XDigit}{0,4}:){2,7}(\\p{XDigit}{0,4}|[\\d.]{7,15})]?)"
                        + "(:\\d{1,5})?");

    private static final InetAddress NO_ADDRESS = InetAddress.ofLiteral("0.0.0.0");

    /**
     * An address that belongs to no client, because it is the retired 6to4 relay address (RFC
     * 7526). Unlike 0.0.0.0 and the documentation ranges, it is not commonly classified as private.
     * An origin might trust a private address, or replace it with the node's own address.
     */
    public static final InetAddress STRANGER = InetAddress.ofLiteral("192.88.99.1");

    /** The only address header whose value always ends in a port. */
    private static final String WITH_PORT = "CloudFront-Viewer-Address";

    /**
     * The address headers that the node's own requests have even if no proxy has been seen to use
     * them. CF-Connecting-IP is not among them, because an origin that is hosted at Cloudflare
     * rejects it.
     */
    private static final Fields COMMON_ADDRESS_FIELDS =
            Fields.of("X-Real-IP", "", "True-Client-IP", "", "Fastly-Client-IP", "", WITH_PORT, "");

    public Visitor {
        proxies = List.copyOf(proxies);
    }

    /** Creates a visitor for whom no proxy has sent address headers. */
    public Visitor(
            InetAddress address,
            List<InetAddress> proxies,
            String scheme,
            HttpVersion version,
            ClientCertificate certificate,
            long id) {
        this(address, proxies, scheme, version, certificate, id, Fields.EMPTY, Standing.KNOWN);
    }

    /** Creates a visitor that has no request ID or client certificate. */
    public Visitor(
            InetAddress address, List<InetAddress> proxies, String scheme, HttpVersion version) {
        this(address, proxies, scheme, version, ClientCertificate.NONE, 0);
    }

    /** Returns a placeholder for requests that the node initiates itself, such as prefetches. */
    public static Visitor none(String scheme) {
        return new Visitor(NO_ADDRESS, List.of(), scheme, HttpVersion.HTTP_1_1);
    }

    /**
     * Returns a copy whose addresses are replaced with a reserved address that no origin should
     * have on its allow list. The number of proxies stays the same, because origins often find the
     * client by its position in X-Forwarded-For. The copy has no request ID or certificate.
     */
    public Visitor asStranger() {
        return new Visitor(
                STRANGER,
                Collections.nCopies(proxies.size(), STRANGER),
                scheme,
                version,
                ClientCertificate.NONE,
                0,
                addressFields.map((name, _) -> reservedValue(name)),
                Standing.KNOWN);
    }

    /** Returns a copy with another standing. */
    public Visitor withStanding(Standing other) {
        return new Visitor(
                address, proxies, scheme, version, certificate, id, addressFields, other);
    }

    /**
     * Returns a copy that also has the given stranger's proxies and address headers, as well as the
     * common address headers. An origin that missed its header would use the node's address, which
     * it may trust.
     */
    public Visitor withProxiesOf(Visitor stranger) {
        Fields all =
                stranger.addressFields.toBuilder()
                        .setAll(addressFields)
                        .setAll(COMMON_ADDRESS_FIELDS)
                        .build();
        return new Visitor(
                address,
                proxies.isEmpty() ? stranger.proxies : proxies,
                scheme,
                version,
                certificate,
                id,
                all,
                standing);
    }

    private static String reservedValue(String name) {
        return STRANGER.getHostAddress() + (name.equalsIgnoreCase(WITH_PORT) ? ":443" : "");
    }

    /** Returns whether this visitor represents the node itself rather than a client. */
    public boolean isEdge() {
        return address.equals(NO_ADDRESS) || address.equals(STRANGER);
    }

    /** Returns whether a trusted proxy has reported this visitor's address. */
    public boolean isProxied() {
        return !address.equals(NO_ADDRESS) && (!proxies.isEmpty() || addressFields.count() > 0);
    }

    /**
     * Returns the address headers to send to an origin or peer. A value that is not an address is
     * replaced with the reserved address, because a proxy may let a client's text through, and a
     * cached page could repeat that text.
     */
    public Fields checkedAddressFields() {
        Fields.Builder checked = Fields.builder();
        addressFields.forEach((name, value) ->
                checked.add(
                        Tokens.lower(name),
                        ADDRESS_TEXT.matcher(value).matches() ? value : reservedValue(name)));
        return checked.build();
    }

    /** Returns a request's address headers, except for spellings that a proxy would overlook. */
    private static Fields addressFieldsOf(Fields request) {
        return request.without(line -> !line.is(FieldKind.ADDRESS) || !line.is(FieldKind.PLAIN));
    }

    /**
     * Decodes the client information that a peer encoded with {@link #toPeer}.
     *
     * @param request the headers of a request that is known to come from a peer
     */
    public static Visitor fromPeer(Fields request) {
        Map<String, Item> members = StructuredDictionary.of(request, PeerRequestInfo.NAME);
        String scheme = text(members, "scheme").equals("https") ? "https" : "http";
        List<InetAddress> addresses = new ArrayList<>();
        for (String each : Tokens.list(text(members, "for"))) {
            InetAddress parsed = parse(each);
            if (parsed != null) {
                addresses.add(parsed);
            }
        }
        if (addresses.isEmpty()) {
            return none(scheme);
        }
        HttpVersion version = HttpVersion.HTTP_1_1;
        for (HttpVersion each : HttpVersion.values()) {
            if (each.number().equals(text(members, "version"))) {
                version = each;
            }
        }
        List<InetAddress> proxies = List.copyOf(addresses.subList(1, addresses.size()));
        String id = text(members, "id");
        return new Visitor(
                addresses.getFirst(),
                proxies,
                scheme,
                version,
                new ClientCertificate(text(members, "certified"), Map.of()),
                id.length() == 2 * Long.BYTES && id.chars().allMatch(HexFormat::isHexDigit)
                        ? HexFormat.fromHexDigitsToLong(id)
                        : 0,
                addressFieldsOf(request),
                Standing.fromPeer(members));
    }

    private static String text(Map<String, Item> members, String name) {
        return members.get(name) instanceof StringItem(String value) ? value : "";
    }

    /** Encodes this visitor as dictionary members for the {@code NeuroCache-Peer} header. */
    public String toPeer() {
        return "for=\"%s\", scheme=\"%s\", version=\"%s\", certified=\"%s\", id=\"%s\""
                        .formatted(
                                forwardedFor(),
                                scheme,
                                version.number(),
                                certificate.host(),
                                requestId())
                + standing.toPeer();
    }

    /**
     * Returns the request ID as 16 hex digits for error pages and the access log, or an empty
     * string if there is no ID.
     */
    @Override
    public String requestId() {
        return id == 0 ? "" : HexFormat.of().toHexDigits(id);
    }

    /**
     * Returns the real client behind a trusted proxy, or this visitor if it is not a trusted proxy.
     * Each proxy appends its caller's address to X-Forwarded-For, so the real client is the
     * rightmost address that is not a trusted proxy. Any earlier addresses are ignored, because the
     * client could have forged them.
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
        return new Visitor(
                client, passed, used, version, certificate, id, addressFieldsOf(request), standing);
    }

    /**
     * Parses an IP address, ignoring the port that some proxies append. Returns null if the address
     * is invalid.
     */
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
     * Returns the value for the X-Forwarded-For header. The value is never empty, because an origin
     * might treat a request without this header as local.
     */
    @Override
    public String forwardedFor() {
        StringBuilder text = new StringBuilder(NetUtil.toAddressString(address));
        proxies.forEach(proxy -> text.append(", ").append(NetUtil.toAddressString(proxy)));
        return text.toString();
    }

    /**
     * Returns whether a request is a prefetch started by a node. Sec-Purpose alone does not prove
     * this, because browsers send that header too.
     */
    public boolean isPrefetching(RequestHead request) {
        return address.equals(NO_ADDRESS) && request.fields().contains("Sec-Purpose");
    }

    /** Returns the key under which this client's resource usage is charged to a {@link Budget}. */
    public Object client() {
        return Budget.clientOf(address);
    }

    /**
     * Returns a number that identifies the client's IPv4 address or IPv6 /48 network, which is the
     * largest network that one subscriber commonly controls.
     */
    public long network() {
        ByteBuffer bytes = ByteBuffer.wrap(address.getAddress());
        return bytes.remaining() == Integer.BYTES ? bytes.getInt() : bytes.getLong() >>> 16;
    }

    /**
     * Returns whether the client presented a certificate that was verified for the given host. A
     * certificate that was verified for another host does not count, because that host may admit
     * different clients.
     */
    public boolean isCertifiedFor(String authority) {
        return !certificate.host().isEmpty()
                && certificate.host().equals(HostMap.normalized(authority));
    }

    /**
     * Returns the values of the header rule variables for a request from this client, including
     * personal data such as cookies and certificate details.
     */
    public RequestValues values(RequestHead sent) {
        return new RequestValues(
                new RequestHead(
                        sent.method(), scheme, sent.authority(), sent.target(), sent.fields()),
                this,
                isCertifiedFor(sent.authority()) ? certificate.values() : Map.of());
    }
}
