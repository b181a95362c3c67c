package io.neurocache.neuroctl;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsExchange;
import com.sun.net.httpserver.HttpsServer;
import io.neurocache.base.x509.CertificateIssuer;
import io.neurocache.neuroctl.command.Io;
import io.neurocache.testing.TestTimeouts;
import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyStore;
import java.security.SecureRandom;
import java.security.cert.Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.ExtendedSSLSession;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks what the commands rely on in the JDK's HTTP client. */
@Tag("long")
public class EdgeClientIT {
    @TempDir Path folder;

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    private int run(String... args) {
        return TestNeuroctl.create(
                        InputStream.nullInputStream(),
                        out,
                        new PrintStream(err, true),
                        Io.Terminals.NONE,
                        Map.of())
                .run(List.of(args));
    }

    /** Runs a command against a server that sends these bytes after the head of the request. */
    private int against(String response, String line) throws Exception {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            FutureTask<Void> serving =
                    new FutureTask<>(() -> {
                        try (Socket socket = server.accept()) {
                            new BufferedReader(
                                            new InputStreamReader(socket.getInputStream(), UTF_8))
                                    .lines()
                                    .takeWhile(each -> !each.isEmpty())
                                    .forEach(_ -> {});
                            socket.getOutputStream().write(response.getBytes(UTF_8));
                            socket.shutdownOutput();
                            socket.getInputStream()
                                    .readAllBytes(); // Unread bytes would cause a reset.
                        }
                        return null;
                    });
            Thread.ofVirtual().start(serving);
            int code = run((line + " --edge 127.0.0.1:" + server.getLocalPort()).split(" "));
            serving.get(TestTimeouts.SECONDS, TimeUnit.SECONDS);
            return code;
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Content-Length: 9\r\n\r\nabc",
                "Transfer-Encoding: chunked\r\n\r\n3\r\nabc\r\n"
            })
    void aTruncatedDownloadWritesNoFile(String rest) throws Exception {
        Path file = folder.resolve("object");
        assertEquals(1, against("HTTP/1.1 200 OK\r\n" + rest, "cache get a --out " + file));
        assertFalse(Files.exists(file));
    }

    @ParameterizedTest
    @CsvSource({"401, 5", "403, 5", "413, 1"})
    void rejectedUploadShowsTheEdgesMessage(int status, int exitCode) throws Exception {
        String response =
                "HTTP/1.1 "
                        + status
                        + " No\r\n"
                        + "WWW-Authenticate: Bearer\r\n"
                        + "Content-Type: text/plain\r\n"
                        + "Content-Length: 7\r\n\r\n"
                        + "Not so.";
        assertEquals(exitCode, against(response, "cache put a value"), err::toString);
        assertThat(err.toString(UTF_8)).as(err::toString).contains("Not so.");

        Path large = Files.write(folder.resolve("large"), new byte[2 << 20]);
        assertEquals(exitCode, against(response, "cache put a @" + large), err::toString);
    }

    @Test
    void aRedirectIsNotFollowed() throws Exception {
        assertEquals(
                1,
                against(
                        "HTTP/1.1 302 Found\r\nLocation: /b\r\nContent-Length: 0\r\n\r\n",
                        "cache get a"));
        assertThat(err.toString(UTF_8)).as(err::toString).contains("status 302");
    }

    @Test
    void aSilentEdgeIsATemporaryFailure() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String edge = "127.0.0.1:" + silent.getLocalPort();
            assertEquals(4, run("cache", "get", "a", "--timeout", "100ms", "--edge", edge));
            assertThat(err.toString(UTF_8)).as(err::toString).contains("no response from the node");
        }
    }

    @Test
    void aPageIsRequestedWithItsOwnHostAndWithoutTheToken() throws Exception {
        HttpsServer edge =
                HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        edge.setHttpsConfigurator(new HttpsConfigurator(selfSigned()));
        edge.createContext(
                "/",
                exchange -> {
                    var session = (ExtendedSSLSession) ((HttpsExchange) exchange).getSSLSession();
                    String seen =
                            String.join(
                                    " ",
                                    ((SNIHostName) session.getRequestedServerNames().getFirst())
                                            .getAsciiName(),
                                    exchange.getRequestHeaders().getFirst("Host"),
                                    exchange.getRequestHeaders().getFirst("Authorization"));
                    exchange.sendResponseHeaders(200, 0);
                    exchange.getResponseBody().write(seen.getBytes(UTF_8));
                    exchange.close();
                });
        edge.start();
        try {
            String token = Files.writeString(folder.resolve("token"), "nc_secret").toString();
            String address = "127.0.0.1:" + edge.getAddress().getPort();
            assertEquals(
                    0,
                    run(
                            "cache",
                            "get",
                            "https://shop.example/a",
                            "--edge",
                            address,
                            "--token-file",
                            token),
                    err::toString);
            assertEquals("shop.example shop.example null", out.toString(UTF_8));
        } finally {
            edge.stop(0);
        }
    }

    /** Returns a context for a server that no client trusts. */
    public static SSLContext selfSigned() throws Exception {
        CertificateIssuer issuer = new CertificateIssuer(new SecureRandom());
        KeyPair keys = issuer.newKeys();
        var validity =
                new CertificateIssuer.Validity(Instant.EPOCH, Instant.now().plusSeconds(600));
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        store.setKeyEntry(
                "edge",
                keys.getPrivate(),
                new char[0],
                new Certificate[] {issuer.authority("edge", keys, validity)});
        KeyManagerFactory managers = KeyManagerFactory.getInstance("PKIX");
        managers.init(store, new char[0]);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(managers.getKeyManagers(), null, null);
        return context;
    }
}
