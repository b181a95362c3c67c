package io.neurocache.neurod.process;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.neurocache.edge.testing.TestCertificates;
import io.neurocache.testing.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import javax.net.ssl.SSLContext;

/**
 * Runs Pebble, the ACME test server from Let's Encrypt, and a DNS server that resolves every name
 * to this machine. {@link #close} stops both. Confined to one thread.
 */
final class Pebble implements AutoCloseable {
    private static final Duration DEADLINE = Duration.ofSeconds(20);

    private final Path folder;
    private final int port;
    private final int managementPort;
    private final int dnsManagementPort;
    private final List<Process> processes = new ArrayList<>();

    /** Skips the test if the program is not installed. Continuous integration installs it. */
    static void assumeInstalled() {
        boolean isInstalled =
                List.of(System.getenv().getOrDefault("PATH", "").split(":", -1)).stream()
                        .anyMatch(directory -> Files.isExecutable(Path.of(directory, "pebble")));
        assumeTrue(isInstalled, "no ACME server: install pebble");
    }

    /**
     * Starts the servers.
     *
     * @param httpPort the port that challenges use instead of 80
     * @param httpsPort the port that challenges use instead of 443
     */
    Pebble(Path folder, int httpPort, int httpsPort) throws IOException {
        this(folder, httpPort, httpsPort, "");
    }

    /**
     * Starts the servers and, unless the given key is empty, requires an external account binding
     * with the key ID k1.
     */
    Pebble(Path folder, int httpPort, int httpsPort, String hmac) throws IOException {
        this.folder = folder;
        TestCertificates.in(folder).ofEdge();
        port = FreePorts.next();
        managementPort = FreePorts.next();
        dnsManagementPort = FreePorts.next();
        String dns = "127.0.0.1:" + FreePorts.next();
        Files.writeString(
                folder.resolve("pebble.json"),
                """
                {"pebble": {
                  "listenAddress": "127.0.0.1:%d", "managementListenAddress": "127.0.0.1:%d",
                  "certificate": "%s", "privateKey": "%s",
                  "externalAccountBindingRequired": %b, "externalAccountMACKeys": { %s },
                  "httpPort": %d, "tlsPort": %d }}
                """
                        .formatted(
                                port,
                                managementPort,
                                folder.resolve("cert.pem"),
                                folder.resolve("key.pem"),
                                !hmac.isEmpty(),
                                hmac.isEmpty() ? "" : "\"k1\": \"" + hmac + "\"",
                                httpPort,
                                httpsPort));
        start(
                "pebble-challtestsrv",
                "-defaultIPv6",
                "",
                "-dns01",
                dns,
                "-http01",
                "",
                "-https01",
                "",
                "-tlsalpn01",
                "",
                "-management",
                "127.0.0.1:" + dnsManagementPort);
        start("pebble", "-config", folder.resolve("pebble.json").toString(), "-dnsserver", dns);
        awaitPort(port);
        awaitPort(managementPort);
        awaitPort(dnsManagementPort);
    }

    private void start(String... command) throws IOException {
        ProcessBuilder builder =
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(folder.resolve(command[0] + ".log").toFile());
        builder.environment().put("PEBBLE_VA_NOSLEEP", "1");
        processes.add(builder.start());
    }

    private void awaitPort(int awaited) throws IOException {
        long end = System.nanoTime() + DEADLINE.toNanos();
        while (true) {
            try (Socket _ = new Socket(InetAddress.getLoopbackAddress(), awaited)) {
                return;
            } catch (IOException e) {
                if (System.nanoTime() - end > 0) {
                    close();
                    throw new IOException("pebble did not start:\n" + log(), e);
                }
                LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
            }
        }
    }

    /** Returns what the ACME server has logged. */
    String log() throws IOException {
        return Files.readString(folder.resolve("pebble.log"));
    }

    /** Returns the URL to which a POST sets a TXT record. */
    URI setTxt() {
        return URI.create("http://127.0.0.1:" + dnsManagementPort + "/set-txt");
    }

    /** Returns the URL of the directory. */
    URI directory() {
        return URI.create("https://localhost:" + port + "/dir");
    }

    /** Returns the file with the CA certificate that signed the ACME server's own certificate. */
    Path authority() {
        return folder.resolve("ca.pem");
    }

    /** Fetches a URL from this server and returns the body. */
    String get(URI uri) throws IOException, InterruptedException {
        try (HttpClient client =
                HttpClient.newBuilder().sslContext(SitesIT.trusting(authority())).build()) {
            return client.send(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString()).body();
        } catch (GeneralSecurityException e) {
            throw new IOException(e);
        }
    }

    /** Returns a context that trusts the issued certificates and no others. */
    SSLContext trustingIssued() throws Exception {
        URI root = URI.create("https://localhost:" + managementPort + "/roots/0");
        return SitesIT.trusting(Files.writeString(folder.resolve("root.pem"), get(root)));
    }

    @Override
    public void close() {
        processes.forEach(Process::destroyForcibly);
    }
}
