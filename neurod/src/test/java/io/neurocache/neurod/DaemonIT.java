package io.neurocache.neurod;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.neurocache.base.Check;
import io.neurocache.base.FetchCost;
import io.neurocache.base.x509.ClusterTrust;
import io.neurocache.cluster.client.ClientConfig;
import io.neurocache.cluster.client.Endpoint;
import io.neurocache.cluster.client.RaftClient;
import io.neurocache.cluster.sim.QuietLogs;
import io.neurocache.edge.handler.access.AccessToken;
import io.neurocache.edge.model.config.LearnedCookies;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.eviction.EvictionPolicy;
import io.neurocache.edge.model.tls.AcmeCertificates;
import io.neurocache.edge.model.tls.PemFiles;
import io.neurocache.edge.model.tls.ServerCertificate;
import io.neurocache.edge.server.ListenException;
import io.neurocache.edge.testing.Await;
import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.edge.testing.TestCertificates;
import io.neurocache.neurod.cluster.ClusterConfig;
import io.neurocache.neurod.cluster.ConfigGate;
import io.neurocache.neurod.config.Acme;
import io.neurocache.neurod.config.BindErrors;
import io.neurocache.neurod.config.ConfigException;
import io.neurocache.neurod.config.Origins;
import io.neurocache.neurod.config.Settings;
import io.neurocache.neurod.config.StartException;
import io.neurocache.neurod.config.TestSettings;
import io.neurocache.neurod.monitoring.health.Fallback;
import io.neurocache.neurod.monitoring.health.HealthMonitor;
import io.neurocache.neurod.monitoring.health.Problem;
import io.neurocache.neurod.prediction.eviction.MapWords;
import io.neurocache.raft.auth.PortSecurity;
import io.neurocache.raft.auth.SharedSecret;
import io.neurocache.testing.FreePorts;
import io.neurocache.testing.MayLogError;
import io.neurocache.testing.TestTimeouts;
import java.io.IOException;
import java.io.InputStream;
import java.net.BindException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.zip.GZIPInputStream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.function.ThrowingSupplier;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

/**
 * Tests the lifecycle of an in-process node, including startup, reloads, shared configuration and
 * shutdown.
 */
@Order(1)
@ResourceLock(DaemonIT.NODES_IN_THIS_JVM)
@Timeout(TestTimeouts.TEST_SECONDS)
@Tag("long")
final class DaemonIT {
    /**
     * Classes that start nodes in this JVM take turns, because they inspect its log and its
     * threads.
     */
    static final String NODES_IN_THIS_JVM = QuietLogs.LOCK;

    private static final String ONE_ROUTE = "origins: [{ pattern: '**', origin: 'http://a' }]";
    private static final String TWO_ROUTES =
            "origins: [{ pattern: a, origin: 'http://a' }, { pattern: b, origin: 'http://b' }]";

    @TempDir Path directory;

    private final Map<String, List<String>> options = new LinkedHashMap<>();
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();
    private final Logger logger = (Logger) LoggerFactory.getLogger(Daemon.class.getPackageName());
    private Systemd systemd = new Systemd("");

    @BeforeEach
    void captureLog() throws Exception {
        writeOrigins(ONE_ROUTE);
        set("--data-dir", directory.resolve("data"));
        set("--origins", directory.resolve("origins.yaml"));
        set("--slab-size", "8m");
        set("--edge-listen", "127.0.0.1:0");
        set("--raft-listen", "127.0.0.1:0");
        log.list = new CopyOnWriteArrayList<>();
        log.start();
        logger.addAppender(log);
    }

    @AfterEach
    void releaseLog() {
        logger.detachAppender(log);
    }

    private void writeOrigins(String text) throws IOException {
        Files.writeString(directory.resolve("origins.yaml"), text);
    }

    private void set(String option, Object value) {
        options.put(option, List.of(value.toString()));
    }

    private Settings settings() throws ConfigException {
        return TestSettings.read(options, Map.of());
    }

    /** Makes the next nodes members of a cluster of this size. */
    private void writeNodes(int count) throws IOException {
        StringBuilder text = new StringBuilder("nodes:\n");
        for (int id = 1; id <= count; id++) {
            text.append("- { id: %d, raft: '127.0.0.1:%d' }\n".formatted(id, FreePorts.next()));
        }
        set("--config", Files.writeString(directory.resolve("nodes.yaml"), text));
        options.remove("--raft-listen");
    }

    private Running start(int id) throws Exception {
        set("--id", id);
        set("--data-dir", directory.resolve("data" + id));
        return start();
    }

    private Running start() throws Exception {
        return new Running(Node::start, Clock.systemUTC());
    }

    /**
     * Starts a new node, and commits a cluster configuration before the daemon first checks for
     * one.
     */
    private Running startWithClusterConfig(String text) throws Exception {
        options.remove("--origins");
        Daemon.Starter starter =
                (settings, config, certificates, data, onFailure) -> {
                    Node node = Node.start(settings, config, certificates, data, onFailure);
                    apply(node, text);
                    return node;
                };
        return new Running(starter, Clock.systemUTC());
    }

    private static void apply(Node node, String text) {
        assertDoesNotThrow(() ->
                node.clusterConfig
                        .apply(text, node.clusterConfig.current().number())
                        .orElseThrow());
    }

    /** A daemon that is running on its own thread. */
    private final class Running implements AutoCloseable {
        final Daemon daemon;
        final Node node;
        private final FutureTask<Boolean> daemonTask;

        Running(Daemon.Starter starter, Clock clock) throws Exception {
            CompletableFuture<Node> started = new CompletableFuture<>();
            Daemon.Starter watched =
                    (settings, config, certificates, data, onFailure) -> {
                        Node next = starter.start(settings, config, certificates, data, onFailure);
                        started.complete(next);
                        return next;
                    };
            daemon = new Daemon(settings(), watched, clock, systemd);
            daemonTask =
                    new FutureTask<>(() -> {
                        daemon.run();
                        return true;
                    });
            Thread.ofPlatform().name("daemon").start(daemonTask);
            Await.until(() -> daemon.hasStarted() || daemonTask.isDone(), log.list::toString);
            if (daemonTask.isDone()) {
                daemonTask.get();
            }
            node = started.join();
        }

        int routes() {
            return node.edge.routes().list().size();
        }

        int health() {
            return assertDoesNotThrow(() -> get(node.edge.address().getPort(), "/health"));
        }

        X509Certificate certificateOf(String host) {
            var sites = Objects.requireNonNull(node.edge.certificates().sites());
            return Objects.requireNonNull(sites.find(host)).leaf();
        }

        /** Calls the admin API, and returns the status followed by the body. */
        String send(String method, String path, String body) throws Exception {
            String token = node.raft.security().requireSecret().adminTokens().getFirst();
            HttpRequest request =
                    HttpRequest.newBuilder(
                                    URI.create(
                                            "http://127.0.0.1:"
                                                    + node.edge.address().getPort()
                                                    + path))
                            .version(HttpClient.Version.HTTP_1_1)
                            .header("Authorization", "Bearer " + token)
                            .header(
                                    "If-Match",
                                    Long.toString(node.clusterConfig.current().number()))
                            .method(method, HttpRequest.BodyPublishers.ofString(body))
                            .build();
            try (HttpClient client = HttpClient.newHttpClient()) {
                var response = client.send(request, HttpResponse.BodyHandlers.ofString());
                return response.statusCode() + " " + response.body();
            }
        }

        boolean servesSites() {
            return !node.edge.routes().equals(Routes.PENDING);
        }

        List<String> problems() {
            return node.metrics.health().problems().stream().map(Problem::id).toList();
        }

        void awaitProblem(String id) {
            Await.until(() -> problems().contains(id), () -> id + " is not in " + problems());
        }

        String awaitReloadError() {
            Await.until(
                    () -> !node.metrics.health().reload().error().isEmpty(), log.list::toString);
            return node.metrics.health().reload().error();
        }

        /** Waits until node 1 has reported the result of applying a configuration version. */
        void awaitReport(long version, String problem) {
            Await.until(
                    () -> Map.of(1, problem).equals(reports(version)),
                    () -> reports(version).toString());
        }

        private Map<Integer, String> reports(long version) {
            return assertDoesNotThrow(() ->
                    node.clusterConfig.awaitNodes(
                            version, new TreeSet<>(List.of(1)), Duration.ZERO));
        }

        @Override
        public void close() {
            daemon.requestStop();
            assertDoesNotThrow(() -> daemonTask.get(60, TimeUnit.SECONDS));
        }
    }

    private Daemon daemon(Daemon.Starter starter) throws ConfigException {
        return new Daemon(settings(), starter, Clock.systemUTC());
    }

    private boolean logged(String part) {
        return log.list.stream().anyMatch(e -> e.getFormattedMessage().contains(part));
    }

    @Test
    void usesAndStoresTheOriginsOfTheCluster() throws Exception {
        options.remove("--origins");
        try (Running running = start()) {
            apply(running.node, TWO_ROUTES);
            running.awaitReport(1, "");
            assertThat(running.reports(2).get(1)).startsWith("not confirmed; a busy or");
            assertEquals(2, running.routes());
            assertEquals(
                    2, settings().origins().routes().list().size(), "the next start uses them");

            apply(running.node, "origins: 5");
            running.awaitReport(
                    2,
                    "origins.yaml:1:10: \"origins\" must be a list of routes, not the number"
                            + " \"5\"");
            assertEquals(2, running.routes());
            assertEquals(2, settings().origins().routes().list().size());
        }
    }

    @Test
    void aNodeThatRejectsItsFirstConfigurationSaysSo() throws Exception {
        try (Running running = startWithClusterConfig("origins: 5")) {
            running.awaitProblem("reload-failed");
            assertThat(running.send("GET", "/health", ""))
                    .startsWith("503")
                    .contains("this node cannot use its configuration", "n1 cannot serve its sites")
                    .doesNotContain("waiting for", "which node");
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void systemdLearnsThatANodeHasRejectedItsFirstConfiguration() throws Exception {
        systemd = new Systemd(directory.resolve("notify").toString());
        String status = "READY=1\nSTATUS=this node cannot use its configuration";
        try (var socket = new NotifySocket(systemd.socket());
                Running _ = startWithClusterConfig("origins: 5")) {
            Await.until(
                    () -> assertDoesNotThrow(socket::messages).contains(status),
                    log.list::toString);
        }
    }

    @Test
    void configActivatedByReloadIsKeptForTheNextStart() throws Exception {
        options.remove("--origins");
        try (Running running = start()) {
            Path obstacle = Files.createDirectories(settings().clusterOrigins());
            apply(running.node, TWO_ROUTES);
            running.awaitReloadError();
            assertEquals(0, running.routes(), "a version that cannot be stored is not used");
            Files.delete(obstacle);

            running.daemon.requestReload();

            running.awaitReport(1, "");
            assertEquals(2, settings().origins().routes().list().size());
        }
    }

    @Test
    void tooManyLearnedCookiesAreAProblemUntilTheOperatorClearsThem() throws Exception {
        options.remove("--origins");
        StringBuilder response = new StringBuilder("HTTP/1.1 204 No Content\r\n");
        for (int number = 0; number <= LearnedCookies.MAX_NAMES; number++) {
            response.append("Set-Cookie: seen_" + number + "=1\r\n");
        }

        try (FakeOrigin application = FakeOrigin.start(FakeOrigin.always(response + "\r\n"));
                Running running = start()) {
            int port = FreePorts.next();
            apply(
                    running.node,
                    ("{ sites: { '*': { origin: '%s', http: serve, preset: ghost } }, listen: [{"
                                    + " http: '127.0.0.1:%d' }] }")
                            .formatted(application.address(), port));
            running.awaitReport(1, "");
            assertEquals(204, get(port, "/ghost/"));
            LearnedCookies cookies = running.node.edge.learnedCookies();
            Await.until(
                    () -> cookies.of("*").replicated().size() > LearnedCookies.MAX_NAMES,
                    () -> "the names are replicated");
            assertThat(running.send("GET", "/admin/cookies", ""))
                    .contains("seen_7", "\"overflowed\":true");
            Await.until(
                    () ->
                            running.node
                                    .metrics
                                    .health()
                                    .problems()
                                    .toString()
                                    .contains("cookies --clear '*'"),
                    () -> "the overflow is a problem");

            assertThat(running.send("POST", "/admin/cookies/clear?site=a", "")).startsWith("404");
            assertThat(running.send("POST", "/admin/cookies/clear?site=*", "")).startsWith("200");
            assertThat(running.send("POST", "/admin/cookies/clear", "")).startsWith("200");
            Await.until(() -> cookies.of("*").all().isEmpty(), () -> "the names are cleared");
        }
    }

    @Test
    void aNodeWithoutPeersDoesNotMoveItsSiteToAPortThatIsTaken() throws Exception {
        options.remove("--origins");
        String site =
                "{ sites: { '*': { respond: 204, http: serve } }, listen: [{ http: '127.0.0.1:%d'"
                        + " }] }";
        try (Running running = start();
                ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            int port = FreePorts.next();
            apply(running.node, site.formatted(port));
            running.awaitReport(1, "");
            assertTrue(logged("sites are served on"));
            get(port, "/first");
            Path accessLog = directory.resolve("data/access.log");
            Await.until(
                    () -> assertDoesNotThrow(() -> read(accessLog)).contains("/first"),
                    () -> "the access log begins with the first site");

            assertThat(running.send("PUT", "/admin/config", site.formatted(taken.getLocalPort())))
                    .startsWith("400")
                    .contains(taken.getLocalPort() + ": address already in use");
            String withAlias =
                    site.replace("{ '*': {", "[{ hosts: [a.test, '*'],").replace("} },", "}],");
            assertThat(
                            running.send(
                                    "PUT",
                                    "/admin/config",
                                    withAlias.formatted(taken.getLocalPort())))
                    .contains("would have no open port");
            assertThat(
                            running.send(
                                    "PUT",
                                    "/admin/config?dry-run=true",
                                    site.formatted(taken.getLocalPort())))
                    .startsWith("200")
                    .contains("address already in use");
            assertEquals(1, running.node.clusterConfig.current().number());
            assertEquals(204, statusAt(port));
        }
    }

    @Test
    void aClusterNodeThatCannotOpenAPortAppliesTheRestAndKeepsTrying() throws Exception {
        writeNodes(2);
        options.remove("--origins");
        String sites =
                """
                listen: [{ http: '127.0.0.1:%d' }]
                sites:
                  '*': { respond: 204, http: serve, deny: %s }
                  a.test: { respond: 204, listen: [{ http: '127.0.0.1:%d' }] }
                """;
        int kept = FreePorts.next();
        int closed = FreePorts.next();
        int wanted = FreePorts.next();
        try (Running running = start(1)) {
            // Both nodes are on this machine, so only one of them can use the shared listeners.
            writeOrigins(ONE_ROUTE);
            options.put("--origins", List.of(directory.resolve("origins.yaml").toString()));
            Supplier<String> problems = () -> running.node.metrics.health().problems().toString();
            try (Running _ = start(2)) {
                Await.until(() -> running.health() == 200, log.list::toString);
                apply(running.node, sites.formatted(kept, "192.0.2.1", closed));
                running.awaitReport(1, "");
                assertEquals(204, statusAt(kept));
                try (var _ = new ServerSocket(wanted, 1, InetAddress.getLoopbackAddress())) {
                    apply(running.node, sites.formatted(kept, "127.0.0.1", wanted));

                    Await.until(
                            () -> problems.get().contains(wanted + ": address already in use"),
                            problems);
                    assertEquals(403, statusAt(kept));
                    assertThrows(ConnectException.class, () -> statusAt(closed));
                    assertEquals(200, running.health());

                    // The port is not the fault of a later change to another site.
                    apply(running.node, sites.formatted(kept, "192.0.2.2", wanted));
                    running.awaitReport(3, "");
                }
                Await.until(() -> !problems.get().contains("address already in use"), problems);
                assertEquals(421, statusAt(wanted));
            }
        }
    }

    @Test
    void aMissingFileIsAnErrorThatBlocksNeitherChangesNorAStart() throws Exception {
        options.remove("--origins");
        set("--file-dirs", directory);
        Path page = Files.writeString(directory.resolve("500.html"), "Sorry");
        String text = "origins: [{ pattern: a, origin: %d, error-page: " + page + " }]";
        try (Running running = start()) {
            apply(running.node, text.formatted(3000));
            running.awaitReport(1, "");
            Files.delete(page);
            apply(running.node, text.formatted(3001));
            running.awaitReport(2, "");
        }
        try (Running running = start()) {
            running.awaitProblem("file-unusable");
            assertEquals(1, running.routes());
            assertThat(running.node.metrics.health().problems())
                    .filteredOn(problem -> problem.id().equals("file-unusable"))
                    .allMatch(problem -> problem.severity() == Problem.Severity.ERROR);

            Files.writeString(page, "Sorry");
            Await.until(() -> !running.problems().contains("file-unusable"), log.list::toString);
        }
    }

    @Test
    void aListOfBansStaysCurrentWhileTheConfigurationIsBroken() throws Exception {
        Path bans = Files.writeString(directory.resolve("bans"), "");
        int port = FreePorts.next();
        writeOrigins(
                "{ sites: { '*': { respond: 204, http: serve, deny: ./bans } }, listen: [{ http: '127.0.0.1:%d' }] }"
                        .formatted(port));
        try (Running running = start()) {
            assertEquals(204, statusAt(port));
            writeOrigins("sites: 5");
            Files.writeString(bans, "127.0.0.1");
            running.daemon.requestReload();

            running.awaitReloadError();
            Await.until(() -> assertDoesNotThrow(() -> statusAt(port)) == 403, log.list::toString);
        }
    }

    private void awaitPortInUse(Running running) {
        Supplier<String> problems = () -> running.node.metrics.health().problems().toString();
        Await.until(() -> problems.get().contains("address already in use"), problems);
    }

    private static int statusAt(int port) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(TestTimeouts.MILLIS);
            socket.getOutputStream()
                    .write("GET / HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            String start =
                    new String(socket.getInputStream().readNBytes(12), StandardCharsets.US_ASCII);
            return Integer.parseInt(start.substring(9));
        }
    }

    @Test
    void errorsForVisitorsNameTheLatestChange() throws Exception {
        options.remove("--origins");
        int port = FreePorts.next();
        String site =
                "{ sites: { '*': { origin: '%s', http: serve, cache: off, restart-timeout: 0s } },"
                        + " listen: [{ http: '127.0.0.1:%d' }] }";
        try (FakeOrigin origin = FakeOrigin.start(FakeOrigin.ok("page"));
                Running running = start()) {
            Supplier<String> problems = () -> running.node.metrics.health().problems().toString();
            String working = site.formatted(origin.address(), port);
            apply(running.node, working);
            running.awaitReport(1, "");
            assertThat(get(port, "/contact")).isEqualTo(200);

            apply(running.node, site.formatted("127.0.0.1:1", port));
            running.awaitReport(2, "");
            for (int i = 0; i < 5; i++) {
                assertThat(get(port, "/contact")).isEqualTo(502);
            }
            Await.until(() -> problems.get().contains("visitor-errors"), problems);
            assertThat(problems.get())
                    .contains("The configuration last changed at", "config rollback");
        }
    }

    private static int get(int port, String path) throws Exception {
        try (HttpClient client = HttpClient.newHttpClient()) {
            URI uri = URI.create("http://127.0.0.1:" + port + path);
            var request = HttpRequest.newBuilder(uri).version(HttpClient.Version.HTTP_1_1).build();
            return client.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
        }
    }

    @Test
    void startsEvenIfAClusterConfigPortIsInUse() throws Exception {
        ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        String site =
                "{ sites: { localhost: 'http://a' }, listen: [{ http: '127.0.0.1:%d' }] }"
                        .formatted(taken.getLocalPort());
        try {
            try (Running first = startWithClusterConfig(site)) {
                awaitPortInUse(first);
            }
            try (Running again = start()) {
                awaitPortInUse(again);
                assertEquals(503, again.health());

                taken.close();

                Await.until(() -> again.health() == 200, log.list::toString);
                again.awaitReport(1, "");
                assertEquals("", again.node.metrics.health().reload().error());
            }
        } finally {
            taken.close();
        }
    }

    @Test
    void startsEvenIfTheClusterConfigCannotBeUsed() throws Exception {
        options.remove("--origins");
        Path list = Files.writeString(directory.resolve("denied.txt"), "192.0.2.0/24");
        set("--file-dirs", directory);
        String site =
                ("{ sites: { localhost: 'http://a' }, defaults: { deny: '%s' },"
                                + " listen: [{ https: '127.0.0.1:%d' }] }")
                        .formatted(list, FreePorts.next());
        try (Running running = start()) {
            apply(running.node, site);
            running.awaitReport(1, "");
        }
        options.remove("--file-dirs");

        try (Running running = start()) {
            assertThat(running.awaitReloadError()).contains("denied.txt");
            assertFalse(running.servesSites());
            assertEquals(503, running.health());

            apply(running.node, TWO_ROUTES);

            Await.until(() -> running.health() == 200, log.list::toString);
            assertEquals(2, running.routes());
        }
    }

    @Test
    void newNodeServesSitesFromTheClusterConfig() throws Exception {
        try (Running running = startWithClusterConfig(TWO_ROUTES)) {
            assertEquals(2, running.routes());
            ConfigGate gate = running.node.cluster.configGate();
            Await.until(() -> gate.pending() == ConfigGate.NONE, () -> "not enforced");
        }
    }

    @Test
    void aNewNodeOpensNoSitesIfItCannotUseTheConfiguration() throws Exception {
        try (Running running = startWithClusterConfig("origins: 5")) {
            running.daemon.requestReload();
            Await.until(() -> logged("reload failed"), log.list::toString);
            assertFalse(running.servesSites());
        }
    }

    @Test
    void aNewNodeOpensNoSitesWithoutALease() throws Exception {
        writeNodes(2);
        try (Running running = start(1)) {
            running.daemon.requestReload();
            Await.until(() -> logged("active configuration"), log.list::toString);
            assertFalse(running.servesSites());
        }
    }

    @Test
    void restartWithoutALeaseIgnoresOlderLoggedConfig() throws Exception {
        options.remove("--origins");
        writeNodes(2);
        try (Running _ = start(2);
                Running first = start(1)) {
            Await.until(first::servesSites, log.list::toString);
            apply(first.node, TWO_ROUTES);
            first.awaitReport(1, "");
        }
        ClusterConfig.Version later = new ClusterConfig.Version(2, Instant.EPOCH, ONE_ROUTE);
        Files.writeString(settings().clusterOrigins(), later.stored());

        try (Running alone = start(1)) {
            assertEquals(1, alone.routes());
        }
    }

    @Test
    void reloadReportsIgnoredChanges() throws Exception {
        try (Running running = startWithClusterConfig(ONE_ROUTE)) {
            Path copy = settings().clusterOrigins();
            Files.writeString(copy, Files.readString(copy).replace(ONE_ROUTE, TWO_ROUTES));

            assertThat(running.send("POST", "/admin/reload", ""))
                    .startsWith("400 the node is ignoring the changes in " + copy);
            assertEquals(1, running.routes());
        }
    }

    @Test
    void aFileWithARuleThatCannotMatchStartsButCannotGetAnother() throws Exception {
        String mistyped = ONE_ROUTE.replace(" }", ", pass-cookies: 'a, b' }");
        writeOrigins(mistyped);
        try (Running running = start()) {
            running.awaitProblem("rule-cannot-match");
            assertThat(running.node.metrics.health().problems())
                    .filteredOn(problem -> problem.severity() == Problem.Severity.ERROR)
                    .extracting(Problem::message)
                    .anyMatch(text -> text.matches(".*origins.yaml:1:.*pass-cookies \"a, b\".*"));
            assertThat(running.routes()).isEqualTo(1);
            assertThat(running.send("POST", "/admin/reload", "")).startsWith("200");

            String worse = mistyped.replace(" }", ", ignore-query: 'c, d' }");
            assertThat(running.send("PUT", "/admin/config?dry-run=true", worse))
                    .startsWith("400")
                    .contains("[c, d]");
            writeOrigins(worse);
            assertThat(running.send("POST", "/admin/reload", ""))
                    .startsWith("400")
                    .contains("[c, d]")
                    .doesNotContain("[a, b]");

            writeOrigins(ONE_ROUTE);
            assertThat(running.send("POST", "/admin/reload", "")).startsWith("200");
            Await.until(
                    () -> !running.problems().contains("rule-cannot-match"),
                    running.problems()::toString);
        }
    }

    @Test
    void storedRulesThatCannotMatchAreRepairedOneAtATime() throws Exception {
        String one = ONE_ROUTE.replace(" }", ", pass-cookies: 'a, b' }");
        String two = one.replace(" }", ", method: 'GET|POST' }");
        try (Running running = startWithClusterConfig(two)) {
            running.awaitProblem("rule-cannot-match");
            assertThat(running.routes()).isEqualTo(1);

            assertThat(running.send("PUT", "/admin/config?dry-run=true", one))
                    .startsWith("200")
                    .contains("a cookie's name cannot contain");
            assertThat(running.send("PUT", "/admin/config", one)).startsWith("200");
            assertThat(running.send("PUT", "/admin/config", two))
                    .startsWith("400")
                    .contains("[GET, POST]");
            assertThat(running.send("PUT", "/admin/config", ONE_ROUTE)).startsWith("200");
            Await.until(
                    () -> !running.problems().contains("rule-cannot-match"),
                    running.problems()::toString);
        }
    }

    @Test
    void aNodeWithAFileKeepsFollowingIt() throws Exception {
        try (Running running = start()) {
            assertThat(running.send("PUT", "/admin/config", TWO_ROUTES))
                    .startsWith("409 Node n1 reads its configuration from");

            apply(running.node, "sites: {}");
            running.awaitReport(0, "");
            writeOrigins(TWO_ROUTES);

            assertThat(running.send("POST", "/admin/reload", "")).startsWith("200");
            assertThat(running.routes()).isEqualTo(2);
            assertThat(running.send("GET", "/admin/config", "")).isEqualTo("200 " + TWO_ROUTES);
            assertThat(settings().origins().text()).as("the next start").isEqualTo(TWO_ROUTES);
        }
    }

    @Test
    void aPatchKeepsLocalPathsButCannotProbeOtherFiles() throws Exception {
        Files.writeString(directory.resolve("down.html"), "down");
        String file = "origins:\n- pattern: a\n  origin: 3000\n  error-page: down.html\n";
        writeOrigins(file);
        try (Running running = start()) {
            String preview = "/admin/config?dry-run=true";
            assertThat(running.send("PUT", preview, "# edited\n" + file + "  ttl: 1h\n"))
                    .startsWith("200")
                    .contains("+++ b/origins.yaml");
            assertThat(running.send("PUT", preview, file + "  ttl: soon\n")).startsWith("400");
            assertThat(
                            running.send(
                                    "PUT",
                                    preview,
                                    file.replace("down.html", directory + "/down.html")))
                    .startsWith("400");
        }
    }

    @Test
    void reloadFailsIfNodesYamlNeedsARestart() throws Exception {
        writeNodes(1);
        try (Running running = start(1)) {
            Path nodes = directory.resolve("nodes.yaml");
            Files.writeString(nodes, Files.readString(nodes) + "timing: { lease: 30s }\n");
            assertThat(running.send("POST", "/admin/reload", ""))
                    .startsWith("400 restart the node to use the new limits and timing");
        }
    }

    @Test
    void explainUsesThePortOfTheSiteBeforeTheFirstRequest() throws Exception {
        int port = FreePorts.next();
        writeOrigins(
                "{ sites: { '*': { origin: 3000, http: serve } }, listen: [{ http: '127.0.0.1:%d' }] }"
                        .formatted(port));
        try (Running running = start()) {
            Await.until(() -> running.health() == 200, log.list::toString);
            assertThat(running.send("GET", "/admin/explain?url=/a", ""))
                    .contains("http://localhost:" + port + "/a");
        }
    }

    @Test
    void aChangeSucceedsOnlyIfNodesWithAndWithoutAFileUseIt() throws Exception {
        writeNodes(2);
        try (Running withFile = start(1)) {
            options.remove("--origins");
            try (Running without = start(2)) {
                awaitResponse(
                        () -> without.send("PUT", "/admin/config?dry-run=true", TWO_ROUTES),
                        "Node n1 reads its configuration from");
                writeOrigins(TWO_ROUTES);
                awaitResponse(
                        () -> withFile.send("POST", "/admin/reload", ""),
                        "400 The file is active on this node, but not on n2");

                assertThat(without.send("PUT", "/admin/config", TWO_ROUTES))
                        .containsPattern("^20[02] ");

                withFile.awaitReport(1, "");
                Await.until(() -> without.routes() == 2, log.list::toString);
                assertThat(withFile.send("POST", "/admin/reload", "")).startsWith("200");
            }
        }
    }

    /**
     * Repeats a request whose response depends on the nodes having learned each other's addresses.
     */
    private void awaitResponse(ThrowingSupplier<String> request, String part) {
        Await.until(
                () -> assertDoesNotThrow(request).contains(part),
                () -> assertDoesNotThrow(request));
    }

    @Test
    void restartReplacesAnEditedClusterConfigCopy() throws Exception {
        startWithClusterConfig(ONE_ROUTE).close();
        Path copy = settings().clusterOrigins();
        String stored = Files.readString(copy);
        Files.writeString(copy, stored.replace(ONE_ROUTE, TWO_ROUTES));

        try (Running running = start()) {
            Await.until(() -> running.routes() == 1, log.list::toString);
        }

        assertEquals(stored, Files.readString(copy));
        assertTrue(logged("discarding local edits to " + copy));
    }

    @Test
    void clusterConfigCopyCannotReferenceArbitraryFiles() throws Exception {
        options.remove("--origins");
        Path page = Files.writeString(directory.resolve("down.html"), "down");
        set("--file-dirs", directory);
        try (Running running = start()) {
            apply(
                    running.node,
                    "origins: [{ pattern: a, origin: 3000, error-page: " + page + " }]");
            running.awaitReport(1, "");
        }
        assertFalse(settings().lacksClusterOrigins());

        options.remove("--file-dirs");

        assertTrue(settings().lacksClusterOrigins());
        assertThrows(ConfigException.class, () -> settings().readOrigins(Origins.NONE));
    }

    @Test
    void badCertificateDoesNotBlockOtherCertificates() throws Exception {
        Path lost = directory.resolve("a.pem");
        Path other = directory.resolve("b.pem");
        // Any certificate that does not come from a development CA will do.
        ServerCertificate first = AcmeCertificates.ofChallenge("b.example.com", "proof");
        Files.writeString(other, PemFiles.encode(first));
        start().close();
        // Reading a directory fails even for root.
        Files.createDirectories(Acme.file(directory.resolve("data/tls"), "c.example.com"));
        writeOrigins(
                """
                listen: [{ https: "127.0.0.1:0" }]
                acme: { email: ops@example.com, directory: "http://127.0.0.1:1/" }
                sites:
                  a.example.com: { origin: 3000, cert: a.pem }
                  b.example.com: { origin: 3000, cert: b.pem }
                  c.example.com: 3000
                """);
        try (Running running = start()) {
            assertEquals(first.leaf(), running.certificateOf("b.example.com"));
            assertTrue(
                    logged("a.example.com is temporarily using a development certificate"),
                    log.list::toString);
            assertTrue(
                    logged("c.example.com is temporarily using a development certificate"),
                    log.list::toString);

            ServerCertificate found = writeCertificate(lost, "a.example.com");
            Files.writeString(other, "damaged");
            running.daemon.requestReload();

            Await.until(() -> logged("b.example.com keeps its old"), log.list::toString);
            assertEquals(found.leaf(), running.certificateOf("a.example.com"));
            assertEquals(first.leaf(), running.certificateOf("b.example.com"));
            Await.until(
                    () ->
                            running.node
                                    .metrics
                                    .health()
                                    .problems()
                                    .toString()
                                    .contains("certificate-unusable"),
                    log.list::toString);

            ServerCertificate renewed = writeCertificate(lost, "a.example.com");
            writeOrigins("sites: 5");
            running.daemon.requestReload();

            Await.until(
                    () -> renewed.leaf().equals(running.certificateOf("a.example.com")),
                    log.list::toString);
        }
    }

    private ServerCertificate writeCertificate(Path file, String host) throws IOException {
        ServerCertificate certificate =
                TestCertificates.in(Files.createTempDirectory(directory, "issuer")).ofHost(host);
        Files.writeString(file, PemFiles.encode(certificate));
        return certificate;
    }

    @Test
    void defaultsToLoopbackUntilTheFirstInvitation() throws Exception {
        int edge = FreePorts.next();
        int raft = FreePorts.next();
        set("--edge-listen", edge);
        set("--raft-listen", raft);
        set("--drain-delay", "0s");
        try (Running running = start()) {
            assertFalse(isReachable(edge) || isReachable(raft));

            writeOrigins("sites: 5");
            assertEquals(409, invite(edge), "the node could not start again");
            writeOrigins(ONE_ROUTE);
            assertEquals(503, invite(edge));

            Await.until(() -> isReachable(edge) && running.daemon.hasStarted(), log.list::toString);
            assertTrue(isReachable(raft));
            assertEquals(200, invite(edge));
        }
        assertTrue(settings().listen().isWildcard() && settings().raftListen().isWildcard());
    }

    @Test
    void closesThePortsIfAJoinFailsAfterTheInvitationWasAccepted() throws Exception {
        int edge = FreePorts.next();
        int raft = FreePorts.next();
        set("--edge-listen", edge);
        set("--raft-listen", raft);
        set("--drain-delay", "0s");
        // The node also plays the inviting member, and hands out a secret that it does not accept.
        byte[] reply =
                ("{\"secret\":\"" + "wrong".repeat(8) + "\"}").getBytes(StandardCharsets.UTF_8);
        Daemon.Starter starter =
                (settings, config, certificates, data, onFailure) -> {
                    Node node = Node.start(settings, config, certificates, data, onFailure);
                    node.raft.serveGuests(_ -> CompletableFuture.completedStage(reply));
                    return node;
                };
        try (Running running = new Running(starter, Clock.systemUTC())) {
            String authority = running.node.raft.security().requireSecret().authority().hash();
            String token =
                    Base64.getUrlEncoder()
                            .withoutPadding()
                            .encodeToString(HexFormat.of().parseHex(authority));
            String body =
                    "{\"invitation\":\"nc1-%s@127.0.0.1:%d\",\"force\":true}"
                            .formatted(token, raft);
            assertThat(post(edge, "/admin/join", body).body()).contains("restarting to open");
            Await.until(() -> isReachable(edge) && running.daemon.hasStarted(), log.list::toString);

            assertThat(post(edge, "/admin/join", body).body()).startsWith("The request failed:");

            assertTrue(settings().listen().isLoopback() && settings().raftListen().isLoopback());
            Await.until(
                    () -> !isReachable(edge) && running.daemon.hasStarted(), log.list::toString);
            assertFalse(isReachable(edge) || isReachable(raft));
        }
    }

    /** A socket that is bound to 127.0.0.1 does not accept connections for another address. */
    private static boolean isReachable(int port) {
        try (var socket = new Socket("127.0.0.2", port)) {
            return socket.isConnected();
        } catch (IOException _) {
            return false;
        }
    }

    private int invite(int port) throws Exception {
        String body = "{\"ttl\":\"1h\",\"uses\":1,\"address\":\"127.0.0.2\"}";
        return post(port, "/admin/invite", body).statusCode();
    }

    private HttpResponse<String> post(int port, String path, String body) throws Exception {
        String token = Files.readString(directory.resolve("data/token")).strip();
        try (HttpClient client = HttpClient.newHttpClient()) {
            HttpRequest request =
                    HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                            .version(HttpClient.Version.HTTP_1_1)
                            .header("Authorization", "Bearer " + token)
                            .POST(HttpRequest.BodyPublishers.ofString(body))
                            .build();
            return client.send(request, HttpResponse.BodyHandlers.ofString());
        }
    }

    @Test
    void clusterConfigRequiresAbsolutePaths() throws Exception {
        ConfigException e =
                assertThrows(
                        ConfigException.class,
                        () ->
                                settings()
                                        .parseClusterOrigins(
                                                "sites: [{ hosts: a.example, origin: http://a,"
                                                        + " cert: tls/a.pem }]",
                                                Origins.NONE));
        assertThat(e.errors().getFirst())
                .as(e::getMessage)
                .contains("must be an absolute path, such as /etc/neurocache");
    }

    @Test
    void aDailySnapshotHasTheStateOfTheCluster() throws Exception {
        Path snapshots = settings().snapshots().orElseThrow();
        try (Running running = startWithClusterConfig(TWO_ROUTES)) {
            new Backups(snapshots, 1, 0).save(42, LocalDate.EPOCH, running.node.raft::takeSnapshot);
        }
        Path saved = directory.resolve("data/snapshots/n1-1970-01-01-42.snap");
        try (InputStream in = new GZIPInputStream(Files.newInputStream(saved))) {
            assertThat(new String(in.readAllBytes(), UTF_8)).contains(TWO_ROUTES);
        }
    }

    @Test
    void stopsGracefully() throws Exception {
        try (Running running = start()) {
            running.daemon.requestStop();
        }

        assertTrue(logged("ready on http://127.0.0.1:"));
        assertTrue(log.list.stream().anyMatch(e -> e.getFormattedMessage().equals("stopped")));
    }

    @Test
    @MayLogError("Raft failed: disk failure")
    void stopsGracefullyWithAnErrorIfRaftFails() throws Exception {
        Daemon daemon =
                daemon((settings, config, certificates, data, onFailure) -> {
                    onFailure.accept("disk failure");
                    return Node.start(settings, config, certificates, data, onFailure);
                });

        StartException exception = assertThrows(StartException.class, daemon::run);

        assertEquals("Raft stopped: disk failure", exception.getMessage());
        assertTrue(
                log.list.stream()
                        .anyMatch(e ->
                                e.getLevel() == Level.ERROR
                                        && e.getFormattedMessage().endsWith("disk failure")));
        assertFalse(logged("stopped"));
    }

    @Test
    void preparesEverythingForTheNode() throws Exception {
        Daemon daemon =
                daemon((settings, config, certificates, data, onFailure) -> {
                    assertEquals(settings.limits(), config.limits());

                    assertTrue(Files.exists(data.tls().resolve("ca.pem")));
                    assertEquals(AccessToken.of(read(data.token())), config.token());
                    assertEquals(2, certificates.own().chain().size(), "with the authority");
                    return Node.start(settings, config, certificates, data, onFailure);
                });
        daemon.requestStop();
        daemon.run();

        assertTrue(logged("ready on"));
    }

    private static String read(Path file) throws IOException {
        return Files.readString(file).strip();
    }

    @Test
    void aChangedFileIsUsedWithoutASignal() throws Exception {
        try (Running running = start()) {
            writeOrigins("origins: 5");
            running.awaitReloadError();
            writeOrigins(TWO_ROUTES);
            Await.until(() -> running.routes() == 2, log.list::toString);
        }
        assertEquals(
                1,
                log.list.stream()
                        .filter(e -> e.getFormattedMessage().contains("keeping the old"))
                        .count());
    }

    @Test
    void failedReloadKeepsTheOldConfigAndReportsWhy() throws Exception {
        try (Running running = start()) {
            Routes before = running.node.edge.routes();
            writeOrigins("origins: [{ pattern: '**', orign: 'http://a' }]");

            running.daemon.requestReload();

            String reason = "origins.yaml:1:28: unknown key \"orign\" (did you mean \"origin\"?)";
            assertThat(running.awaitReloadError()).as(log.list::toString).contains(reason);
            assertEquals(before, running.node.edge.routes());
            assertTrue(logged(reason));
            assertTrue(logged("keeping the old configuration"));
        }
    }

    @Test
    void reloadsWhenAnOperatorRequestsItOverHttp() throws Exception {
        try (Running running = start();
                HttpClient client = HttpClient.newHttpClient()) {
            writeOrigins("origins: [{ pattern: '**', orign: 'http://a' }, { pattern: [] }]");
            int port = running.node.edge.address().getPort();
            HttpRequest request =
                    HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/admin/reload"))
                            .version(HttpClient.Version.HTTP_1_1)
                            .header(
                                    "Authorization",
                                    "Bearer " + read(directory.resolve("data/token")))
                            .POST(HttpRequest.BodyPublishers.noBody())
                            .build();

            String errors = client.send(request, HttpResponse.BodyHandlers.ofString()).body();

            assertThat(errors).contains("/origins.yaml:1:28: unknown key");
            assertThat(errors).as("all errors: " + errors).contains("/origins.yaml:1:60: ");
        }
    }

    @Test
    void aGeneratedSecretSecuresBothPortsAndIsKept() throws Exception {
        set("--raft-listen", "0.0.0.0:0");
        Path file = directory.resolve("data").resolve("secret");
        try (Running running = start()) {
            SharedSecret secret = SharedSecret.read(file);
            Endpoint raft = new Endpoint("127.0.0.1", running.node.raft.address().getPort());
            var config =
                    new ClientConfig(
                            List.of(raft), Duration.ofSeconds(30), PortSecurity.ofOperator(secret));
            try (RaftClient client = new RaftClient(config)) {
                assertEquals(1, client.status().node());
            }
            TrustManager trust =
                    ClusterTrust.ofEdge(secret.authority().hashes(), Clock.systemUTC());
            SSLContext tls = SSLContext.getInstance("TLS");
            tls.init(null, new TrustManager[] {trust}, null);
            int port = running.node.edge.address().getPort();
            try (var edge = (SSLSocket) tls.getSocketFactory().createSocket("127.0.0.1", port)) {
                edge.startHandshake();
            }

            Files.delete(file);
            running.daemon.requestReload();
            assertEquals(file + ": no such file", running.awaitReloadError());
            assertEquals(secret.text(), running.node.raft.security().requireSecret().text());
        }
    }

    @Test
    @MayLogError("the clock is broken")
    void anInternalErrorInAReloadDoesNotStopTheNode() throws Exception {
        AtomicBoolean isBroken = new AtomicBoolean();
        InstantSource time =
                () -> {
                    Check.state(!isBroken.getAndSet(false), "the clock is broken");
                    return Instant.now();
                };
        try (Running running = new Running(Node::start, time.withZone(ZoneOffset.UTC))) {
            isBroken.set(true);
            running.daemon.requestReload();
            assertEquals("internal error; see this node's log", running.awaitReloadError());

            writeOrigins(TWO_ROUTES);
            running.daemon.requestReload();
            Await.until(() -> running.routes() == 2, log.list::toString);
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "Address already in use|address already in use",
                "bind(..) failed with error(-98): Address already in use|address already in use",
                "Permission denied|permission denied",
                "Cannot assign requested address|not an address of this host",
            })
    void explainsWhyAPortCannotBeBound(String message, String reason) throws Exception {
        set("--edge-listen", "127.0.0.1:8080");
        Daemon daemon =
                daemon((_, _, _, _, _) -> {
                    throw new BindException(message);
                });
        StartException exception = assertThrows(StartException.class, daemon::run);

        assertEquals("cannot listen on 127.0.0.1:8080: " + reason, exception.getMessage());
        assertFalse(exception.hint().isEmpty());
    }

    @Test
    void explainsHowToBindPrivilegedPorts() {
        InetSocketAddress https = new InetSocketAddress("0.0.0.0", 443);
        StartException exception =
                BindErrors.ofSite(
                        new ListenException("TCP", https, new BindException("Permission denied")));

        assertEquals("cannot listen on 0.0.0.0:443: permission denied", exception.getMessage());
        String hint = exception.hint();
        assertThat(hint).contains("AmbientCapabilities=CAP_NET_BIND_SERVICE");
        assertThat(hint).contains("\"listen\" in origins.yaml");
    }

    @Test
    void aFailedStartReleasesTheDataDirectory() throws Exception {
        Daemon failing =
                daemon((_, _, _, _, _) -> {
                    throw new IOException("slab");
                });
        StartException exception = assertThrows(StartException.class, failing::run);
        assertEquals("cannot start: slab", exception.getMessage());

        start().close();
    }

    @Test
    void doesNotStartWithAnInvalidCertificate() throws Exception {
        set("--tls-cert", directory.resolve("origins.yaml"));
        set("--tls-key", directory.resolve("origins.yaml"));
        Daemon daemon = daemon(Node::start);
        StartException exception = assertThrows(StartException.class, daemon::run);

        String message = String.valueOf(exception.getMessage());
        assertThat(message).contains("no certificate found");
    }

    @Test
    void listsOfPopularObjectsAreLimitedApartFromLookups() throws Exception {
        String response =
                "HTTP/1.1 200 OK\r\nCache-Control: max-age=3600\r\nContent-Length: 2\r\n\r\nok";
        try (FakeOrigin origin = FakeOrigin.start(FakeOrigin.always(response))) {
            writeOrigins("origins: [{ pattern: '**', origin: '%s' }]".formatted(origin.address()));
            try (Running running = start()) {
                Await.until(() -> hitIsListed(running), log.list::toString);

                // Both kinds of request wait for this worker, and keep their permits meanwhile.
                var resume = new CompletableFuture<Boolean>();
                running.node.edge.inspections().execute(resume::join);
                List<CompletableFuture<String>> lists;
                List<CompletableFuture<String>> lookups;
                try {
                    lists = sendUntilOneEnds(running, 17, "/admin/top");
                    lookups = sendUntilOneEnds(running, 17, "/admin/object?key=a&timeout=60000");
                } finally {
                    resume.complete(true);
                }

                for (var responses : List.of(lists, lookups)) {
                    assertThat(responses.stream().map(CompletableFuture::join))
                            .filteredOn(each -> !each.startsWith("200"))
                            .singleElement(STRING)
                            .startsWith("503 Too many concurrent requests");
                }
                assertThat(running.send("GET", "/admin/top", "")).startsWith("200");
            }
        }
    }

    private static boolean hitIsListed(Running running) {
        return assertDoesNotThrow(() ->
                get(running.node.edge.address().getPort(), "/cache/a") == 200
                        && running.send("GET", "/admin/top", "").contains("\"key\":\"a\""));
    }

    /** Sends concurrent requests, and returns as soon as one of them has a response. */
    private static List<CompletableFuture<String>> sendUntilOneEnds(
            Running running, int count, String path) {
        List<CompletableFuture<String>> responses = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            responses.add(
                    CompletableFuture.supplyAsync(
                            () -> assertDoesNotThrow(() -> running.send("GET", path, "")),
                            Thread::startVirtualThread));
        }
        Await.until(
                () -> responses.stream().anyMatch(CompletableFuture::isDone),
                () -> "no request for " + path + " was refused");
        return responses;
    }

    @Test
    @MayLogError("planted by the test")
    void errorInABackgroundTaskIsReportedWhileTheNodeKeepsServing() throws Exception {
        try (Running running = start()) {
            running.node
                    .edge
                    .inspections()
                    .execute(() -> Check.state(false, "planted by the test"));

            running.awaitProblem("internal-error:n1");
            assertThat(running.send("GET", "/health", ""))
                    .startsWith("200")
                    .contains("degraded", "internal-error");
        }
    }

    @Test
    @MayLogError("internal error in the eviction policy")
    void failedEvictionPolicyIsReported() throws Exception {
        try (Running running = start()) {
            EvictionPolicy policy = running.node.metrics.parts().eviction().open(new MapWords());

            // The learned policy throws, because a size must be positive.
            assertThat(policy.admit(0, /* bytes= */ 0, FetchCost.DEFAULT)).isTrue();

            running.awaitProblem("eviction-failed:n1/no-eviction-policy");
        }
    }

    @Test
    @MayLogError("planted by the test")
    void throwingHealthCheckIsReportedWithOtherProblems() throws Exception {
        try (Running running = start()) {
            HealthMonitor monitor = running.node.metrics.health();
            monitor.watch(
                    Fallback.NO_BROTLI,
                    () -> {
                        throw new IllegalStateException("planted by the test");
                    });
            monitor.backedUp("no space");

            running.awaitProblem("check-failed:no-brotli");
            running.awaitProblem("backup-failed");
        }
    }

    @Test
    void reportsFallbacksAsProblems() throws Exception {
        writeOrigins(
                """
                acme: { email: ops@example.com, directory: "http://127.0.0.1:1/" }
                listen: [{ https: "127.0.0.1:0" }]
                sites: { a.example.com: 3000 }
                """);
        try (Running running = start()) {
            Node node = running.node;
            // The node takes its daily snapshot by itself, which may use the file for a moment.
            for (String file : List.of("data/eviction.model.tmp", "data/raft/raft-1.snap.tmp")) {
                Await.until(
                        () -> directory.resolve(file).resolve("obstacle").toFile().mkdirs(),
                        () -> "cannot block " + file);
            }
            node.metrics.parts().eviction().save();
            running.awaitProblem("save-failed:n1/no-eviction-model");
            running.awaitProblem("certificate-order-failed:n1/no-certificate");
            log.list.clear();
            long reloaded = System.nanoTime();
            running.daemon.requestReload();
            Await.until(() -> logged("cannot obtain a certificate"), log.list::toString);
            assertThat(Duration.ofNanos(System.nanoTime() - reloaded))
                    .as("without a reload, the next order follows after a minute")
                    .isLessThan(Duration.ofSeconds(45));

            apply(node, ONE_ROUTE);
            assertThrows(IOException.class, node.raft::takeSnapshot);
            running.awaitProblem("save-failed:n1/no-snapshot");
        }
    }

    @Test
    void reportsPersistentLateWritesAndRouteMismatches() throws Exception {
        try (Running running = start()) {
            Await.until(
                    () -> {
                        running.node.edge.counters().diskWritesLate.increment();
                        running.node.edge.counters().peerRouteMismatches.increment();
                        return running.problems()
                                .containsAll(
                                        List.of(
                                                "disk-slow:n1/no-storing",
                                                "routes-differ:n1/no-sharing"));
                    },
                    () -> running.problems().toString());
        }
    }

    @Test
    void forwardsRequestsWhileTheRaftThreadIsStuck() throws Exception {
        writeNodes(3);
        CompletableFuture<Boolean> release = new CompletableFuture<>();
        try (Running first = start(1);
                Running _ = start(2);
                Running _ = start(3);
                HttpClient http = HttpClient.newHttpClient()) {
            Await.until(() -> first.node.edge.peerCount() == 2, log.list::toString);
            first.node.raft.readMembers(_ -> release.join());
            try {
                Await.until(() -> first.node.raft.vitals().isLoopStalled(), log.list::toString);
                String token = Files.readString(directory.resolve("data1/local-token")).strip();
                HttpRequest request =
                        HttpRequest.newBuilder(
                                        URI.create(
                                                "http://127.0.0.1:"
                                                        + first.node.edge.address().getPort()
                                                        + "/admin/raft"))
                                .header("Authorization", "Bearer " + token)
                                .POST(
                                        HttpRequest.BodyPublishers.ofString(
                                                "{\"id\":1,\"op\":\"members\"}"))
                                .build();
                // The node responds with 424 while the others are holding an election.
                Await.until(
                        () ->
                                assertDoesNotThrow(() ->
                                                http.send(
                                                        request,
                                                        HttpResponse.BodyHandlers.ofString()))
                                        .body()
                                        .contains("\"members\":["),
                        log.list::toString);
            } finally {
                release.complete(true);
            }
        }
    }
}
