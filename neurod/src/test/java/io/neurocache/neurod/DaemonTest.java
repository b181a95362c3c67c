package io.neurocache.neurod;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.neurocache.edge.server.ListenException;
import io.neurocache.edge.tls.ServerCertificates;
import io.neurocache.neurod.cluster.ClusterConfig;
import io.neurocache.neurod.cluster.ConfigGate;
import io.neurocache.neurod.config.Arguments;
import io.neurocache.neurod.config.ConfigException;
import io.neurocache.neurod.config.Option;
import io.neurocache.neurod.config.Origins;
import io.neurocache.neurod.config.Settings;
import io.neurocache.neurod.config.StartException;
import io.neurocache.raft.auth.PortSecurity;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

@Timeout(20)
final class DaemonTest {
    private static final String ONE_ROUTE = "origins: [{ pattern: '**', origin: 'http://a' }]";
    private static final String TWO_ROUTES =
            "origins: [{ pattern: a, origin: 'http://a' }, { pattern: b, origin: 'http://b' }]";

    @TempDir Path directory;

    private final List<String> calls = new ArrayList<>();
    private String failure = "";
    private boolean failsToReload;
    private boolean hasReloadRequest;
    private ClusterConfig.Version clusterConfig = ClusterConfig.Version.NONE;
    private final List<String> steps = new ArrayList<>();
    private boolean wasConfigured;
    private boolean hasLeader = true;
    private long change;

    private Runnable requestStop = () -> {};
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();
    private final Logger logger = (Logger) LoggerFactory.getLogger(Daemon.class);

    @BeforeEach
    void captureLog() throws Exception {
        writeOrigins(ONE_ROUTE);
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

    private Settings settings() throws ConfigException {
        Map<Option, List<String>> flags =
                Map.of(
                        Option.DATA_DIR, List.of(directory.resolve("data").toString()),
                        Option.ORIGINS, List.of(directory.resolve("origins.yaml").toString()));
        return Settings.read(new Arguments(flags, Map.of()));
    }

    private Daemon daemon(Daemon.Starter starter) throws ConfigException {
        return new Daemon(settings(), starter, Clock.systemUTC(), new SecureRandom());
    }

    private Daemon daemon() throws ConfigException {
        return daemon((_, _, _, _, onFailure) -> {
            calls.add("start");
            change = hasLeader ? 7 : ConfigGate.NONE;
            if (!failure.isEmpty()) {
                onFailure.accept(failure);
            }
            return new FakeService();
        });
    }

    private boolean logged(String part) {
        return log.list.stream().anyMatch(e -> e.getFormattedMessage().contains(part));
    }

    /** Records its calls. */
    private final class FakeService implements Service {
        @Override
        public InetSocketAddress address() {
            return new InetSocketAddress(InetAddress.getLoopbackAddress(), 1234);
        }

        @Override
        public void reload(Origins origins, ServerCertificates certificates, PortSecurity raft) {
            if (failsToReload) {
                throw new IllegalStateException("reload error");
            }
            calls.add("reload " + origins.routes().list().size());
        }

        @Override
        public boolean needsRestart(Origins origins) {
            return false;
        }

        @Override
        public boolean wasConfigured() {
            return wasConfigured;
        }

        @Override
        public void open(Origins origins, ServerCertificates certificates) {
            steps.add("open " + origins.routes().list().size());
        }

        @Override
        public void watch(Runnable listener) {
            listener.run();
        }

        @Override
        public long pendingChange() {
            return change;
        }

        @Override
        public void enforced(long index) {
            steps.add("enforced " + index);
            change = ConfigGate.NONE;
        }

        @Override
        public boolean copyCertificates(Origins origins) {
            steps.add("certificates " + origins.routes().list().size());
            return false;
        }

        @Override
        public boolean hasReloadRequest() {
            boolean isRequested = hasReloadRequest;
            hasReloadRequest = false;
            return isRequested;
        }

        @Override
        public void reloadFailed(List<String> errors) {
            calls.add("reloadFailed " + String.join("; ", errors));
            requestStop.run();
        }

        @Override
        public ClusterConfig.Version clusterConfig() {
            return clusterConfig;
        }

        @Override
        public void reportClusterConfig(long version, String problem) {
            calls.add("report " + version + " " + problem);
            requestStop.run();
        }

        @Override
        public void checkpoint() {}

        @Override
        public void announceStop() {
            calls.add("announceStop");
        }

        @Override
        public boolean drain(Duration atMost) {
            calls.add("drain " + atMost.toSeconds());
            return false;
        }

        @Override
        public void close() {
            calls.add("close");
        }
    }

    @Test
    void usesAndStoresTheOriginsOfTheCluster() throws Exception {
        String text = "origins:\n  - { pattern: \"**\", origin: \"http://127.0.0.1:1\" }\n";
        clusterConfig = new ClusterConfig.Version(3, Instant.EPOCH, text);
        Daemon daemon = daemon();
        requestStop = daemon::requestStop;
        daemon.run();
        assertTrue(calls.contains("reload 1"), calls::toString);
        assertTrue(calls.contains("report 3 "), calls::toString);

        assertEquals(1, settings().routes().list().size(), "the next start uses them");

        clusterConfig = new ClusterConfig.Version(4, Instant.EPOCH, "origins: 5");
        calls.clear();
        Daemon next = daemon();
        requestStop = next::requestStop;
        next.run();
        assertEquals(
                "report 4 origins.yaml:1:10: origins must be a list of routes, not the number"
                        + " \"5\"",
                calls.get(2));
        assertEquals(1, settings().routes().list().size());
    }

    private List<String> stepsOfARun() throws Exception {
        steps.clear();
        Daemon daemon = daemon();
        daemon.requestReload();
        daemon.requestStop();
        daemon.run();
        return steps;
    }

    @Test
    void aNewNodeOpensItsSitesWithTheConfigurationAndCertificatesOfTheCluster() throws Exception {
        clusterConfig = new ClusterConfig.Version(3, Instant.EPOCH, TWO_ROUTES);
        assertEquals(
                List.of("certificates 2", "certificates 2", "enforced 7", "open 2"),
                stepsOfARun().subList(0, 4));
    }

    @Test
    void aNewNodeOpensNoSitesWithoutALeaseOrIfItCannotUseTheConfiguration() throws Exception {
        clusterConfig = new ClusterConfig.Version(3, Instant.EPOCH, "origins: 5");
        assertFalse(stepsOfARun().contains("open 1"), steps::toString);
        hasLeader = false;
        assertFalse(stepsOfARun().contains("open 1"), steps::toString);
    }

    @Test
    void aRestartedNodeWithoutALeaseIgnoresTheOlderConfigurationInItsLog() throws Exception {
        clusterConfig = new ClusterConfig.Version(3, Instant.EPOCH, TWO_ROUTES);
        wasConfigured = true;
        hasLeader = false;
        assertEquals("open 1", stepsOfARun().getFirst());
        assertFalse(calls.contains("reload 2"), calls::toString);
    }

    @Test
    void aReloadSaysWhichChangesItIgnores() throws Exception {
        clusterConfig = new ClusterConfig.Version(3, Instant.EPOCH, ONE_ROUTE);
        Daemon first = daemon();
        requestStop = first::requestStop;
        first.run();
        Path copy = settings().clusterOrigins();

        for (Path changed : List.of(directory.resolve("origins.yaml"), copy)) {
            String before = Files.readString(changed);
            calls.clear();
            Daemon daemon = daemon();
            requestStop =
                    () -> {
                        if (calls.stream().filter(each -> each.startsWith("report")).count() == 1) {
                            change(changed, before.replace(ONE_ROUTE, TWO_ROUTES));
                            daemon.requestReload();
                        } else {
                            daemon.requestStop();
                        }
                    };
            daemon.run();
            assertFalse(calls.contains("reload 2"), calls::toString);
            assertTrue(
                    calls.contains("report 3 it ignores the changes in " + changed),
                    calls::toString);
            assertTrue(logged("neuroctl config apply " + changed));
            Files.writeString(changed, before);
        }
    }

    private static void change(Path file, String text) {
        try {
            Files.writeString(file, text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void aChangedCopyOfTheClustersOriginsIsReplacedAfterARestart() throws Exception {
        clusterConfig = new ClusterConfig.Version(3, Instant.EPOCH, ONE_ROUTE);
        Path copy = settings().clusterOrigins();
        for (int start = 0; start < 2; start++) {
            Daemon daemon = daemon();
            requestStop = daemon::requestStop;
            daemon.run();
            assertEquals(clusterConfig.stored(), Files.readString(copy));
            Files.writeString(copy, clusterConfig.stored().replace(ONE_ROUTE, TWO_ROUTES));
        }
        assertTrue(logged("undoing the changes in " + copy));
    }

    @Test
    void theFileOfAllNodesNeedsAbsolutePaths() throws Exception {
        ConfigException e =
                assertThrows(
                        ConfigException.class,
                        () ->
                                settings()
                                        .parseClusterOrigins(
                                                "sites: [{ hosts: a.example, origin: http://a,"
                                                        + " cert: tls/a.pem }]"));
        assertTrue(
                e.errors().getFirst().contains("must be an absolute path, such as /etc/neurocache"),
                e::getMessage);
    }

    @Test
    void stopsGracefully() throws Exception {
        Daemon daemon = daemon();
        daemon.requestStop();
        daemon.requestStop();
        daemon.run();

        assertEquals(List.of("start", "announceStop", "drain 30", "close"), calls);
        assertTrue(logged("ready on http://127.0.0.1:1234"));
        assertTrue(logged("aborting requests that did not finish within 30 s"));
    }

    @Test
    void stopsGracefullyWithAnErrorIfRaftFails() throws Exception {
        failure = "disk failure";
        Daemon daemon = daemon();
        StartException exception = assertThrows(StartException.class, daemon::run);

        assertEquals("Raft stopped: disk failure", exception.getMessage());
        assertEquals(List.of("start", "announceStop", "drain 30", "close"), calls);
        assertTrue(
                log.list.stream()
                        .anyMatch(e ->
                                e.getLevel() == Level.ERROR
                                        && e.getFormattedMessage().endsWith("disk failure")));
        assertFalse(logged("stopped"));
    }

    @Test
    void preparesEverythingForTheService() throws Exception {
        Daemon daemon =
                daemon((settings, config, certificates, data, _) -> {
                    assertEquals(settings.limits(), config.limits());
                    assertEquals(data.path(), config.dataDirectory());
                    assertTrue(Files.exists(data.tls().resolve("ca.pem")));
                    assertTrue(config.token().matches(read(data.token())));
                    assertEquals(1, certificates.own().chain().size());
                    return new FakeService();
                });
        daemon.requestStop();
        daemon.run();

        assertFalse(calls.isEmpty());
    }

    private static String read(Path file) throws IOException {
        return Files.readString(file).strip();
    }

    @Test
    void aReloadAppliesNewRoutes() throws Exception {
        Daemon daemon = daemon();
        writeOrigins(TWO_ROUTES);
        daemon.requestReload();
        daemon.requestReload();
        daemon.requestStop();
        daemon.run();

        assertEquals(List.of("start", "reload 2", "announceStop", "drain 30", "close"), calls);
    }

    @Test
    void aFailedReloadKeepsTheOldConfigurationAndLogsTheReason() throws Exception {
        Daemon daemon = daemon();
        writeOrigins("origins: [{ pattern: '**', orign: 'http://a' }]");
        daemon.requestReload();
        daemon.requestStop();
        daemon.run();

        assertFalse(calls.contains("reload 1"), calls::toString);
        assertTrue(logged("origins.yaml:1:28: unknown key \"orign\" (did you mean \"origin\"?)"));
        assertTrue(logged("keeping the old configuration"));
    }

    @Test
    void reloadsWhenAnOperatorRequestsItOverHttp() throws Exception {
        hasReloadRequest = true;
        Daemon daemon = daemon();
        writeOrigins("origins: [{ pattern: '**', orign: 'http://a' }, { pattern: 5 }]");
        requestStop = daemon::requestStop;
        daemon.run();

        assertTrue(calls.get(1).contains("/origins.yaml:1:28: unknown key"), calls::toString);
        assertTrue(calls.get(1).contains("/origins.yaml:1:60: "), "all errors: " + calls);
    }

    @Test
    void reportsAFailedReloadToTheService() throws Exception {
        Daemon daemon = daemon();
        writeOrigins("origins: [{ pattern: '**', orign: 'http://a' }]");
        daemon.requestReload();
        daemon.requestStop();
        daemon.run();

        List<String> failed =
                calls.stream().filter(each -> each.startsWith("reloadFailed")).toList();
        assertEquals(1, failed.size());
        assertTrue(
                failed.getFirst().contains("origins.yaml:1:28: unknown key \"orign\""),
                failed::toString);
    }

    @Test
    void anInternalErrorInAReloadDoesNotStopTheNode() throws Exception {
        failsToReload = true;
        Daemon daemon = daemon();
        daemon.requestReload();
        daemon.requestStop();
        daemon.run();

        assertEquals(5, calls.size(), calls::toString);
        assertTrue(calls.get(1).startsWith("reloadFailed"), calls::toString);
        assertTrue(calls.contains("close"), calls::toString);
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
        Daemon daemon =
                daemon((_, _, _, _, _) -> {
                    throw new BindException(message);
                });
        StartException exception = assertThrows(StartException.class, daemon::run);

        assertEquals("cannot listen on 127.0.0.1:8080: " + reason, exception.getMessage());
        assertFalse(exception.hint().isEmpty());
    }

    @Test
    void explainsHowToUseThePortsOfWebsites() throws Exception {
        InetSocketAddress https = new InetSocketAddress("0.0.0.0", 443);
        Daemon daemon =
                daemon((_, _, _, _, _) -> {
                    throw new ListenException("TCP", https, new BindException("Permission denied"));
                });
        StartException exception = assertThrows(StartException.class, daemon::run);

        assertEquals("cannot listen on 0.0.0.0:443: permission denied", exception.getMessage());
        String hint = exception.hint();
        assertTrue(hint.contains("AmbientCapabilities=CAP_NET_BIND_SERVICE"), hint);
        assertTrue(hint.contains("\"listen\" in origins.yaml"), hint);
    }

    @Test
    void aFailedStartReleasesTheDataDirectory() throws Exception {
        Daemon failing =
                daemon((_, _, _, _, _) -> {
                    throw new IOException("slab");
                });
        StartException exception = assertThrows(StartException.class, failing::run);
        assertEquals("cannot start: slab", exception.getMessage());

        Daemon daemon = daemon();
        daemon.requestStop();
        daemon.run();
        assertTrue(calls.contains("close"));
    }

    @Test
    void doesNotStartWithAnInvalidCertificate() throws Exception {
        Files.createDirectories(directory.resolve("data"));
        Map<Option, List<String>> flags =
                Map.of(
                        Option.DATA_DIR, List.of(directory.resolve("data").toString()),
                        Option.TLS_CERT, List.of(directory.resolve("origins.yaml").toString()),
                        Option.TLS_KEY, List.of(directory.resolve("origins.yaml").toString()));
        Settings settings = Settings.read(new Arguments(flags, Map.of()));
        Daemon daemon =
                new Daemon(
                        settings,
                        (_, _, _, _, _) -> new FakeService(),
                        Clock.systemUTC(),
                        new SecureRandom());
        StartException exception = assertThrows(StartException.class, daemon::run);

        String message = String.valueOf(exception.getMessage());
        assertTrue(message.contains("no certificate found"), message);
    }
}
