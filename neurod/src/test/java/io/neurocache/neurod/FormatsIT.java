package io.neurocache.neurod;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.base.AtomicFiles;
import io.neurocache.base.Crc32c;
import io.neurocache.base.x509.Certificates;
import io.neurocache.cluster.protocol.Content;
import io.neurocache.cluster.recovery.ClusterRecovery;
import io.neurocache.edge.testing.Await;
import io.neurocache.neurod.cluster.ClusterStore;
import io.neurocache.neurod.common.http.Query;
import io.neurocache.neurod.config.Options;
import io.neurocache.neurod.config.Settings;
import io.neurocache.neurod.config.StartException;
import io.neurocache.neurod.monitoring.metrics.MetricsHistory;
import io.neurocache.neurod.monitoring.metrics.SiteHistory;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.server.VersionRange;
import io.neurocache.testing.TestTimeouts;
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.URLConnection;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;
import java.util.zip.GZIPOutputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Starts nodes on recorded data directories, one for each cluster version. Each has a key in its
 * snapshot, one in its log, a configuration and an upload. From version 2 on, the snapshot and the
 * log also contain a withdrawal. The files of a released version never change. They include a
 * backup and a list of their contents, and come from neurod/acceptance/upgrade/record.py.
 */
@ResourceLock(DaemonIT.NODES_IN_THIS_JVM)
@Timeout(TestTimeouts.TEST_SECONDS)
@Tag("long")
final class FormatsIT {
    private static final Path PROJECT = Path.of("..");
    private static final String SEGMENT = "raft/log-0000000001.seg";
    private static final String SNAPSHOT = "raft/raft-1.snap";

    private static final int RELEASED = 1;
    private static final String HOST = "shop.example";

    @TempDir Path data;
    @TempDir Path folder;

    /** What the recording script stored, at the time {@code seconds}. */
    record Contents(
            long seconds,
            long visits,
            Map<String, String> tokens,
            List<String> configurations,
            String secret,
            String certificate,
            List<String> arguments) {}

    /** What a test does with a running node. */
    private interface Check {
        void of(Node node) throws Exception;
    }

    private static byte[] recorded(String name) throws IOException {
        try (InputStream in = FormatsIT.class.getResourceAsStream("/recorded/" + name)) {
            assertNotNull(in, "record " + name);
            return in.readAllBytes();
        }
    }

    private static Contents released() throws IOException {
        return JsonMapper.shared()
                .readValue(recorded("contents-" + RELEASED + ".json"), Contents.class);
    }

    static IntStream versions() {
        return IntStream.rangeClosed(RELEASED + 1, VersionRange.OF_BUILD.max());
    }

    private void unpack(int version) throws IOException {
        byte[] archive = recorded("data-" + version + ".zip");
        try (ZipInputStream zip = new ZipInputStream(new ByteArrayInputStream(archive))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                Path file = data.resolve(entry.getName());
                Files.createDirectories(Objects.requireNonNull(file.getParent()));
                Files.copy(zip, file);
                Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
            }
        }
        Files.writeString(data.resolve("lock"), "1\n");
    }

    private Daemon daemon(Daemon.Starter starter, List<String> arguments) throws Exception {
        List<String> options = new ArrayList<>(arguments);
        options.addAll(
                List.of("--data-dir", data.toString(), "--slab-size=8m", "--drain-delay=0s"));
        options.addAll(List.of("--edge-listen=127.0.0.1:0", "--raft-listen=127.0.0.1:0"));
        Settings settings = Settings.read(Options.parse(options, Map.of()));
        return new Daemon(settings, starter, Clock.systemUTC());
    }

    /** The released version has a test of its own. */
    @ParameterizedTest
    @MethodSource("versions")
    void servesDataFromEveryLaterVersion(int version) throws Exception {
        unpack(version);
        run(List.of(), this::assertBasicContents);
    }

    @Test
    void findsEverythingInTheReleasesDataDirectory() throws Exception {
        Contents contents = released();
        unpack(RELEASED);
        // A running node overwrites the rows that are a multiple of seven days old.
        assertMetricsHistory(new MetricsHistory(data.resolve("metrics-history"), 1), contents);
        run(
                contents.arguments(),
                node -> {
                    assertBasicContents(node);
                    assertSharedState(node, contents);
                    long end = contents.seconds() + 30;
                    SiteHistory sites = node.metrics.sites();
                    // For the same reason, a row of one period may be gone.
                    assertThat(Stream.of(SiteHistory.Period.values()))
                            .map(period -> sites.total("*", period, end).counts().requests())
                            .contains(contents.visits());
                });
    }

    @Test
    void findsEverythingInTheReleasesBackup() throws Exception {
        Contents contents = released();
        Path backup =
                Files.write(
                        folder.resolve("backup.snap"), recorded("backup-" + RELEASED + ".snap"));
        ClusterRecovery.restore(backup, data.resolve("raft"), 1);
        AtomicFiles.writeSecret(data.resolve("secret"), contents.secret().getBytes(UTF_8));

        run(List.of(), node -> assertSharedState(node, contents));
    }

    private void assertBasicContents(Node node) throws Exception {
        ClusterStore store = new ClusterStore(node.raft);
        assertEquals(new Content.Value(ByteString.utf8("one")), store.read("in-snapshot"));
        assertEquals(new Content.Value(ByteString.utf8("two")), store.read("in-log"));
        assertThat(node.clusterConfig.current().text()).contains("recorded/**");
        assertEquals(
                "uploaded",
                get(node, "/cache/upload", Files.readString(data.resolve("token")).strip()));
    }

    /** Checks what both a data directory and a backup contain. */
    private static void assertSharedState(Node node, Contents contents) throws Exception {
        assertEquals("one", ClusterStore.text(new ClusterStore(node.raft).read("in-snapshot")));
        assertThat(node.clusterConfig.history().reversed().keySet())
                .map(number -> node.clusterConfig.version(number).orElseThrow().text())
                .containsExactlyElementsOf(contents.configurations());
        Await.until(() -> !node.edge.routes().sites().hosts().isEmpty(), () -> "no sites");
        assertThat(node.edge.routes().sites().hosts()).containsExactlyInAnyOrder("*", HOST);
        for (boolean prefersHttp : List.of(true, false)) {
            Await.until(
                    () ->
                            URI.create(node.edge.homePage(HOST, prefersHttp)).getPort()
                                    != node.edge.address().getPort(),
                    () -> "the sites are not open");
        }
        for (Map.Entry<String, String> token : contents.tokens().entrySet()) {
            assertThat(get(node, "/admin/session", token.getValue()))
                    .contains("\"scope\":\"" + token.getKey() + "\"");
        }
        assertThat(visit(node, contents.certificate())).startsWith("HTTP/1.1 30");
    }

    private static String get(Node node, String path, String token) throws IOException {
        URI url = URI.create("http://127.0.0.1:" + node.edge.address().getPort() + path);
        URLConnection connection = url.toURL().openConnection();
        connection.setRequestProperty("Authorization", "Bearer " + token);
        try (InputStream body = connection.getInputStream()) {
            return new String(body.readAllBytes(), UTF_8);
        }
    }

    /** Returns the status line that a visitor gets who trusts only the recorded certificate. */
    private static String visit(Node node, String pem) throws Exception {
        byte[] chain = pem.substring(pem.indexOf("-----BEGIN CERTIFICATE")).getBytes(UTF_8);
        var leaf =
                (X509Certificate)
                        CertificateFactory.getInstance("X.509")
                                .generateCertificate(new ByteArrayInputStream(chain));
        SSLContext trusting =
                Certificates.clientContext(Certificates.trusting(List.of(leaf)).getTrustManagers());
        int port = URI.create(node.edge.homePage(HOST, /* prefersHttp= */ false)).getPort();
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
                Socket tls = trusting.getSocketFactory().createSocket(socket, HOST, port, true)) {
            String request = "GET /recorded/a HTTP/1.1\r\nHost: " + HOST + "\r\n\r\n";
            tls.getOutputStream().write(request.getBytes(UTF_8));
            return new BufferedReader(new InputStreamReader(tls.getInputStream(), UTF_8))
                    .readLine();
        }
    }

    private static void assertMetricsHistory(MetricsHistory history, Contents contents)
            throws Exception {
        long end = (contents.seconds() + 600) * 1_000;
        JsonNode json = JsonMapper.shared().readTree(history.json(Query.of("/"), end));
        assertEquals("outcomes.hit", json.at("/columns/0").asString());
        long hits =
                json.at("/nodes/0/points")
                        .valueStream()
                        .mapToLong(row -> row.get(1).asLong())
                        .sum();
        assertEquals(contents.visits() - 1, hits);
    }

    private void run(List<String> arguments, Check check) throws Exception {
        CompletableFuture<Node> started = new CompletableFuture<>();
        Daemon daemon =
                daemon(
                        (settings, config, certificates, directory, onFailure) -> {
                            started.complete(
                                    Node.start(
                                            settings, config, certificates, directory, onFailure));
                            return started.join();
                        },
                        arguments);
        FutureTask<Boolean> daemonTask =
                new FutureTask<>(() -> {
                    daemon.run();
                    return true;
                });
        Thread.ofPlatform().name("daemon").start(daemonTask);
        try {
            Await.until(
                    () -> daemon.hasStarted() || daemonTask.isDone(), () -> "it does not start");
            assertTrue(daemon.hasStarted());
            Node node = started.join();
            Await.until(() -> node.cluster.isLeased(node.cluster.appliedIndex()), () -> "no lease");
            check.of(node);
        } finally {
            daemon.requestStop();
            daemonTask.get();
        }
    }

    /** Each file gets an older or a newer format in turn. */
    @Test
    void reportsAnUnsupportedFormatAndChangesNothing() throws Exception {
        unpack(VersionRange.OF_BUILD.min());
        for (int format : List.of(1, 9)) {
            assertRejected("has state format " + format, 8, format, "raft/state-0", "raft/state-1");
            assertRejected("has log format " + format, SEGMENT, segmentOf(format));
            assertRejected("has snapshot format " + format, SNAPSHOT, snapshotOf(format));
            assertRejected("has slab format version " + format, 8, format, "slab/slab.dat");
        }
        assertRejected("has cluster version 0", "VERSION", "neurocache-data 0\n".getBytes(UTF_8));
        assertRejected("has cluster version 99", "VERSION", "neurocache-data 99\n".getBytes(UTF_8));

        String record = "neurocache founding record 9";
        int crc = Crc32c.of(ByteBuffer.wrap(record.getBytes(UTF_8)));
        assertRejected(
                "has record format 9",
                "raft/founded",
                "%s\ncrc32c %08x\n".formatted(record, crc).getBytes(UTF_8));

        ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(snapshot)) {
            out.write("{\"format\":\"neurocache-kv\",\"version\":99,".getBytes(UTF_8));
        }
        assertRejected("has content format 99", SNAPSHOT, snapshot.toByteArray());
    }

    /** Returns the recorded log segment with an intact header of the given format. */
    private byte[] segmentOf(int format) throws IOException {
        byte[] bytes = Files.readAllBytes(data.resolve(SEGMENT));
        ByteBuffer file = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN).putInt(8, format);
        file.putInt(48, Crc32c.of(file.slice(0, 48)));
        return bytes;
    }

    /** Returns the recorded snapshot with an intact header of the given format. */
    private byte[] snapshotOf(int format) throws IOException {
        byte[] bytes = Files.readAllBytes(data.resolve(SNAPSHOT));
        ByteBuffer file = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN).putInt(16, format);
        int checkedBytes = file.getShort(14) - Integer.BYTES;
        file.putInt(16 + checkedBytes, Crc32c.of(file.slice(16, checkedBytes)));
        return bytes;
    }

    /**
     * Changes the format number and expects an error. The following bytes are changed too, so that
     * the file does not look as if just that number were corrupt.
     */
    private void assertRejected(String message, int offset, int format, String... files)
            throws Exception {
        Map<String, Long> original = new TreeMap<>();
        for (String file : files) {
            original.put(file, swap(file, offset, Long.reverseBytes(format | 0x55L << 32)));
        }
        assertRejected(message);
        for (Map.Entry<String, Long> each : original.entrySet()) {
            swap(each.getKey(), offset, each.getValue());
        }
    }

    private long swap(String name, int offset, long bytes) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(data.resolve(name).toFile(), "rw")) {
            file.seek(offset);
            long old = file.readLong();
            file.seek(offset);
            file.writeLong(bytes);
            return old;
        }
    }

    private void assertRejected(String message, String file, byte[] content) throws Exception {
        byte[] original = Files.readAllBytes(data.resolve(file));
        Files.write(data.resolve(file), content);
        assertRejected(message);
        Files.write(data.resolve(file), original);
    }

    private void assertRejected(String message) throws Exception {
        Map<Path, String> before = contents();
        Daemon daemon = daemon(Node::start, List.of());
        daemon.requestStop();
        StartException e = assertThrows(StartException.class, daemon::run, message);
        assertThat(String.valueOf(e.getMessage())).as(e.getMessage()).contains(message);
        assertThat(e.hint()).startsWith("nothing was changed");
        assertEquals(before, contents(), message);
    }

    private Map<Path, String> contents() throws IOException {
        Map<Path, String> contents = new TreeMap<>();
        try (Stream<Path> files = Files.walk(data)) {
            for (Path file : files.toList()) {
                CRC32C crc = new CRC32C();
                if (Files.isRegularFile(file)) {
                    Files.copy(file, new CheckedOutputStream(OutputStream.nullOutputStream(), crc));
                }
                contents.put(file, Files.getLastModifiedTime(file) + " " + crc.getValue());
            }
        }
        return contents;
    }

    @Test
    void theReferenceListsEveryFormatWithItsNumber() throws IOException {
        String page = Files.readString(PROJECT.resolve("docs/reference/stability.md"));
        Set<String> listed = new TreeSet<>();
        Pattern.compile("\\| (\\d+) \\| `(\\w+)` \\|")
                .matcher(page)
                .results()
                .forEach(row -> listed.add(row.group(2) + ".java " + row.group(1)));

        Pattern constant =
                Pattern.compile("static final \\w+ (?:FORMAT_|SAVINGS_)?VERSION = (\\d+);");
        Set<String> defined = new TreeSet<>();
        for (String module :
                List.of("slab", "raft/library", "raft/cluster", "edge", "predict", "neurod")) {
            try (Stream<Path> files =
                    Files.walk(PROJECT.resolve(module).resolve("src/main/java"))) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    Matcher found = constant.matcher(Files.readString(file));
                    while (found.find()) {
                        defined.add(file.getFileName() + " " + found.group(1));
                    }
                }
            }
        }
        assertEquals(defined, listed);
        String range = "This build supports cluster " + VersionRange.OF_BUILD.describe() + ".";
        assertThat(page.replace('\n', ' ')).as(range).contains(range);
    }
}
