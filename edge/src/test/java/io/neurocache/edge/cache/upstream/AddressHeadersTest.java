package io.neurocache.edge.cache.upstream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.HttpVersion;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.UpstreamFields;
import io.neurocache.edge.http.address.AddressRange;
import io.neurocache.edge.http.address.HostMap;
import io.neurocache.edge.http.rules.VaryKey;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.exchange.ClientCertificate;
import io.neurocache.edge.model.exchange.Visitor;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which addresses an origin sees, on each path that a request can take. */
class AddressHeadersTest {
    private static final String VISITOR = "203.0.113.7";
    private static final String RESERVED = "192.88.99.1";
    private static final Routes TRUSTING =
            new Routes(
                    new HostMap<>(Map.of()), List.of(), List.of(AddressRange.parse("10.0.0.0/8")));

    private final UpstreamRequestBuilder requests = new UpstreamRequestBuilder(() -> "test");

    private static ClientRequest request(Fields fields, Visitor visitor) {
        var head = new RequestHead("GET", "http", "shop.example", "/", fields);
        return new ClientRequest(head, "http://shop.example/", "/", null, visitor);
    }

    private static ClientRequest from(String trust, String name, String value) {
        Fields fields = Fields.of(name, value, "X-Forwarded-For", VISITOR);
        var connected =
                new Visitor(
                        InetAddress.ofLiteral(trust),
                        List.of(),
                        "http",
                        HttpVersion.HTTP_1_1,
                        ClientCertificate.NONE,
                        7);
        return request(fields, connected.resolve(fields, TRUSTING));
    }

    /** Returns the headers that reach the origin in a fill, in a peer's fill and in passing. */
    private List<Fields> onEveryPath(ClientRequest client) {
        RequestHead fill = requests.shared(client);
        Fields atPeer = requests.toPeers(client, fill).fields();
        var peer = new UpstreamRequestBuilder(() -> "test");
        return List.of(
                fill.fields(),
                peer.shared(request(atPeer, Visitor.fromPeer(atPeer))).fields(),
                requests.forwarded(client, UpstreamFields.Trust.TRUSTED_PROXY, Fields.EMPTY)
                        .fields());
    }

    @ParameterizedTest
    @CsvSource({
        "10.0.0.1, X-Real-IP, 203.0.113.7, 203.0.113.7",
        "10.0.0.1, CF-Connecting-IP, 2001:db8::1, 2001:db8::1",
        "10.0.0.1, X-Client-IP, ::ffff:203.0.113.7, ::ffff:203.0.113.7",
        "10.0.0.1, CloudFront-Viewer-Address, 1:2:3:4:5:6:7:8:46532, 1:2:3:4:5:6:7:8:46532",
        "10.0.0.1, True-Client-IP, <script>, 192.88.99.1",
        "10.0.0.1, X_Real_IP, 10.0.0.2,",
        "192.0.2.1, X-Real-IP, 10.0.0.2,"
    })
    void onlyATrustedProxysAddressesReachTheOrigin(
            String trust, String name, String sent, @Nullable String received) {
        for (Fields fields : onEveryPath(from(trust, name, sent))) {
            assertEquals(received, fields.combined(name));
        }
    }

    @Test
    void ownRequestsHaveTheReservedAddressWhereverTheProxyPutsOne() {
        ClientRequest visit = from("10.0.0.1", "CF-Connecting-IP", VISITOR);
        requests.shared(visit);
        Visitor stranger = visit.visitor().asStranger();
        assertEquals("", stranger.requestId());
        for (Visitor own : List.of(stranger, Visitor.none("http"))) {
            for (Fields fields : onEveryPath(request(Fields.EMPTY, own))) {
                assertEquals(RESERVED + ", " + RESERVED, fields.combined("X-Forwarded-For"));
                assertEquals(RESERVED, fields.combined("X-Real-IP"));
                assertEquals(RESERVED, fields.combined("CF-Connecting-IP"));
            }
        }
    }

    @Test
    void aHeaderThatSlippedPastTheProxyIsNotKeptInOwnRequests() {
        requests.shared(from("10.0.0.1", "CF-Connecting-IP", VISITOR));
        requests.shared(from("10.0.0.1", "X-Real-IP", VISITOR));
        for (Fields fields : onEveryPath(request(Fields.EMPTY, Visitor.none("http")))) {
            assertNull(fields.first("CF-Connecting-IP"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"X-Real-IP", "CF-Connecting-IP"})
    void aResponseThatVariesByAnAddressCannotBeStored(String name) {
        assertFalse(VaryKey.isUsable(Fields.of("Vary", name)));
    }
}
