package io.neurocache.neuroctl.command;

import static org.junit.jupiter.api.Assertions.assertThrows;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.neurocache.neuroctl.EdgeClientIT;
import java.lang.invoke.MethodHandles;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.URI;
import java.util.Map;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLHandshakeException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class EdgeTlsIT {
    @Test
    void anEdgeOnAnotherHostNeedsATrustedCertificate() throws Exception {
        // Initialize EdgeClient first. It sets system properties that the JDK reads only once and
        // that other tests rely on.
        MethodHandles.lookup().ensureInitialized(EdgeClient.class);
        HttpsServer edge =
                HttpsServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
        edge.setHttpsConfigurator(new HttpsConfigurator(EdgeClientIT.selfSigned()));
        edge.start();
        try {
            URI uri = URI.create("https://127.0.0.1:" + edge.getAddress().getPort());
            var connection = (HttpsURLConnection) uri.toURL().openConnection(Proxy.NO_PROXY);
            Settings none = new Settings(new GlobalOptions(), Map.of(), "5s");
            EdgeTls.configure(connection, "edge", EdgeTls.trust(none, "a-token", false));
            assertThrows(SSLHandshakeException.class, connection::connect);
        } finally {
            edge.stop(0);
        }
    }
}
