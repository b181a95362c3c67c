package io.neurocache.edge.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.neurocache.edge.http.address.AddressRange;
import io.neurocache.edge.server.limits.RejectReason;
import io.neurocache.edge.testing.TestOptions;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests connections through a TCP proxy that passes on the client's address. */
@ExtendWith(Leaks.class)
final class ProxyProtocolIT {
    private static final String REQUEST =
            "GET /remote HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n";
    private static final byte[] SIGNATURE = HexFormat.of().parseHex("0d0a0d0a000d0a515549540a");

    private static TestServer start(String proxies) throws IOException {
        return start(proxies, Duration.ofMinutes(1));
    }

    private static TestServer start(String proxies, Duration headerTimeout) throws IOException {
        return new TestServer(options ->
                options.withIdentity(TestIdentity.shared().certificate())
                        .at(TestServer.tcpOnly(AddressRange.parse(proxies)))
                        .withTimeouts(TestOptions.headerWithin(headerTimeout)));
    }

    private static String remote(TestServer server, byte[]... parts) throws IOException {
        try (RawClient client = server.connect()) {
            for (byte[] part : parts) {
                client.send(part);
            }
            String response = client.readToEnd();
            return response.substring(response.lastIndexOf('\n') + 1);
        }
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    @ParameterizedTest
    @CsvSource({
        "PROXY TCP4 203.0.113.7 192.0.2.1 50000 443, 203.0.113.7:50000",
        "PROXY TCP6 2001:db8::7 2001:db8::1 50000 443, 2001:db8:0:0:0:0:0:7:50000",
    })
    void readsTheAddressOfVersion1(String header, String address) throws IOException {
        try (TestServer server = start("127.0.0.0/8")) {
            assertEquals(address, remote(server, ascii(header + "\r\n" + REQUEST)));
            assertEquals(address, remote(server, ascii(header), ascii("\r\n"), ascii(REQUEST)));
        }
    }

    @Test
    void readsTheAddressOfVersion2() throws IOException {
        byte[] addresses = HexFormat.of().parseHex("cb007107" + "c0000201" + "c350" + "01bb");
        byte[] option = HexFormat.of().parseHex("04" + "0001" + "00");
        try (TestServer server = start("127.0.0.1")) {
            byte[] header = version2(0x21, 0x11, addresses, option);
            assertEquals("203.0.113.7:50000", remote(server, header, ascii(REQUEST)));
        }
    }

    private static byte[] version2(int command, int family, byte[]... content) {
        ByteArrayOutputStream header = new ByteArrayOutputStream();
        header.writeBytes(SIGNATURE);
        header.write(command);
        header.write(family);
        int length = 0;
        for (byte[] part : content) {
            length += part.length;
        }
        header.write(length >> 8);
        header.write(length);
        for (byte[] part : content) {
            header.writeBytes(part);
        }
        return header.toByteArray();
    }

    @Test
    void aHealthCheckOfTheProxyHasTheProxysAddress() throws IOException {
        byte[] addresses = HexFormat.of().parseHex("cb007107" + "c0000201" + "c350" + "01bb");
        try (TestServer server = start("127.0.0.1")) {
            String local = remote(server, version2(0x20, 0x11, addresses), ascii(REQUEST));
            assertThat(local).startsWith("127.0.0.1:");
            String unknown = remote(server, ascii("PROXY UNKNOWN\r\n" + REQUEST));
            assertThat(unknown).startsWith("127.0.0.1:");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "GET /remote HTTP/1.1\r\nHost: a\r\n\r\n",
                "PROXY TCP4 203.0.113.7 192.0.2.1 50000\r\n",
                "PROXY TCP4 a.example 192.0.2.1 50000 443\r\n",
            })
    void aConnectionWithoutAValidHeaderIsClosed(String start) throws IOException {
        try (TestServer server = start("127.0.0.1");
                RawClient client = server.connect()) {
            assertEquals("", client.send(start).readToEnd().replace("<reset>", ""));
        }
    }

    @Test
    void closesAConnectionWithAStalledHeader() throws IOException {
        try (TestServer server = start("127.0.0.1", Duration.ofMillis(500));
                RawClient client = server.connect()) {
            assertEquals("", client.send("PROXY TCP4 ").readToEnd().replace("<reset>", ""));
        }
    }

    @Test
    void onlyTheListedProxiesMayConnect() throws IOException {
        try (TestServer server = start("10.0.0.0/8");
                RawClient client = server.connect()) {
            assertEquals("", client.readToEnd().replace("<reset>", ""));
            assertEquals(1, server.server.counters().rejected.of(RejectReason.NOT_A_PROXY));
        }
    }
}
