package io.neurocache.neurod.monitoring.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.edge.http.address.HostPort;
import io.neurocache.neurod.cluster.Probe;
import io.neurocache.raft.auth.SharedSecret;
import java.io.DataInputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** This class runs alone, because a probe gives up after three seconds. */
@Isolated
class HttpProbesIT {
    /** A supported_versions extension that lists only TLS 1.3 (RFC 8446 §4.2.1). */
    private static final String ONLY_TLS_13 = "002b0003020304";

    @Test
    @SuppressWarnings("NullAway") // The edge is needed only for pooled probes.
    void doesNotOfferTls12() throws Exception {
        var secret = SharedSecret.of(List.of("0123456789abcdef".repeat(2)));
        var probes = new HttpProbes(null, () -> secret, _ -> false);
        try (var server = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"))) {
            var address =
                    new Probe.Destination(
                            new HostPort("127.0.0.1", server.getLocalPort()), Set.of());
            probes.send(Probe.Transport.TCP, address, new Probe(1, 0, 0, 2, 0, 0), _ -> {});

            try (Socket client = server.accept()) {
                var in = new DataInputStream(client.getInputStream());
                in.skipNBytes(3); // The record's type and version.
                byte[] hello = in.readNBytes(in.readUnsignedShort());
                assertThat(HexFormat.of().formatHex(hello)).contains(ONLY_TLS_13);
            }
        }
    }
}
