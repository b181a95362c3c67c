package io.neurocache.neurod.process;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.neurocache.testing.Subprocess;
import io.neurocache.testing.TestTimeouts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs bin/download with pins that name small archives on a local server. */
@Timeout(TestTimeouts.TEST_SECONDS)
final class DownloadIT {
    private final Path directory;
    private final Path cache;
    private final HttpServer server =
            HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    private final String base = "http://127.0.0.1:" + server.getAddress().getPort();
    private final BlockingQueue<HttpExchange> requests = new LinkedBlockingQueue<>();
    private final List<Process> processes = new ArrayList<>();

    private record Result(int code, String out, String err) {}

    DownloadIT(@TempDir Path parent) throws IOException {
        directory = Files.createDirectory(parent.resolve("my home"));
        cache = directory.resolve("neurocache/jdk");
        Files.createSymbolicLink(
                directory.resolve("download"), Path.of("../bin/download").toRealPath());
        server.createContext("/", requests::add);
        server.start();
    }

    @AfterEach
    void stop() {
        processes.forEach(Process::destroy);
        server.stop(0);
    }

    @ParameterizedTest
    @ValueSource(strings = {"jdk", "jdk/Contents/Home"})
    void installsAnArchiveWithTheLayoutOfLinuxOrMacOs(String home) throws Exception {
        byte[] archive = pin(home, "true");
        Process download = download("");
        respond(nextRequest(), 200, archive);

        assertInstalled(finish(download));
    }

    @Test
    void aMissingJdkIsDownloadedOnlyOnce() throws Exception {
        // Ask for a version that cannot be installed on this machine.
        String finder = Files.readString(Path.of("../bin/find-jdk"));
        Files.writeString(directory.resolve("find-jdk"), finder.replace("wanted=25", "wanted=999"));
        Files.createFile(Files.createDirectories(directory.resolve("jdk/bin")).resolve("javac"));
        Files.writeString(directory.resolve("jdk/release"), "JAVA_VERSION=\"999\"\n");
        byte[] archive = pin("jdk", "true");

        Process first = start("sh ./find-jdk");
        respond(nextRequest(), 200, archive);
        Result downloaded = finish(first);

        assertInstalled(downloaded);
        assertThat(finish(start("sh ./find-jdk"))).isEqualTo(new Result(0, downloaded.out(), ""));
        assertThat(finish(start("JAVA_HOME=jdk sh ./find-jdk")).out()).isEqualTo("jdk");
    }

    @Test
    void aMirrorIsUsedWithoutPrintingItsPassword() throws Exception {
        byte[] archive = pin("jdk", "true");
        Process download =
                download("NEURO_MIRROR=" + base.replace("//", "//me:secret@") + "/mirror/");
        HttpExchange request = nextRequest();
        respond(request, 200, archive);

        assertThat(request.getRequestURI()).hasPath("/mirror/jdk-25.tar.gz");
        assertInstalled(finish(download));
    }

    @Test
    void aMirrorMayBeALocalDirectory() throws Exception {
        Files.write(directory.resolve("jdk-25.tar.gz"), pin("jdk", "true"));

        Result result = finish(download("NEURO_MIRROR=\"$PWD\""));

        assertThat(Path.of(result.out(), "bin/java")).as(result.err()).isExecutable();
    }

    @Test
    void concurrentDownloadsBothSucceed() throws Exception {
        byte[] archive = pin("jdk", "true");
        Process slow = download("");
        HttpExchange delayed = nextRequest();
        Process fast = download("");
        respond(nextRequest(), 200, archive);
        Result first = finish(fast);
        respond(delayed, 200, archive);

        assertInstalled(finish(slow));
        assertInstalled(first);
    }

    @Test
    void anotherArchiveIsRejectedBeforeItRuns() throws Exception {
        byte[] forged = pin("jdk", "touch attacked");
        pin("jdk", "true");
        Process download = download("");
        respond(nextRequest(), 200, forged);

        assertFailedCleanly(download, "wrong SHA-256 checksum");
        assertThat(directory.resolve("attacked")).doesNotExist();
    }

    @Test
    void aServerErrorIsReported() throws Exception {
        pin("jdk", "true");
        Process download = download("");
        respond(nextRequest(), 503, new byte[1]);

        assertFailedCleanly(download, "503");
    }

    @Test
    void aProgramThatDoesNotRunIsNotInstalled() throws Exception {
        byte[] archive = pin("jdk", "false");
        Process download = download("");
        respond(nextRequest(), 200, archive);

        assertFailedCleanly(download, "does not run on this system");
    }

    @Test
    void aMissingLibraryIsNamedWithItsPackage() throws Exception {
        byte[] archive = pin("jdk", "echo 'libatomic.so.1: cannot open shared object file'; false");
        Process download = download("");
        respond(nextRequest(), 200, archive);

        assertFailedCleanly(download, "install the package libatomic1");
    }

    @Test
    void anInterruptedDownloadLeavesNothingBehind() throws Exception {
        byte[] archive = pin("jdk", "true");
        Process download = download("");
        nextRequest().sendResponseHeaders(200, archive.length);
        // Unlike Process.destroy, this sends SIGTERM without closing the process's streams.
        download.toHandle().destroy();

        assertFailedCleanly(download, "run the command again");
    }

    @Test
    void downloadsCanBeForbidden() throws Exception {
        pin("jdk", "true");
        Result result = finish(download("NEURO_DOWNLOAD=never"));

        assertThat(result.code()).isOne();
        assertThat(result.err()).hasLineCount(1).contains("set JAVA_HOME");
        assertThat(requests).isEmpty();
        assertThat(cache).doesNotExist();
    }

    @Test
    void anUnknownPlatformGetsAdvice() throws Exception {
        Files.writeString(directory.resolve("download.pins"), "jdk Plan9-mips 0 " + base + "\n");

        assertThat(finish(download("")).err()).contains("there is no download", "set JAVA_HOME");
    }

    /** Pins and returns an archive in which {@code home/bin/java} runs the given shell command. */
    private byte[] pin(String home, String command) throws Exception {
        Path java = Files.createDirectories(directory.resolve(home).resolve("bin")).resolve("java");
        Files.writeString(java, "#!/bin/sh\n" + command);
        String platform =
                finish(start("chmod -R u+x jdk && tar czf archive jdk && uname -sm")).out();
        byte[] archive = Files.readAllBytes(directory.resolve("archive"));
        String checksum =
                HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(archive));
        Files.writeString(
                directory.resolve("download.pins"),
                "jdk %s %s %s/jdk-25.tar.gz\n"
                        .formatted(platform.replace(' ', '-'), checksum, base));
        return archive;
    }

    private Process download(String variables) throws IOException {
        return start("exec env " + variables + " sh ./download jdk");
    }

    private Process start(String script) throws IOException {
        ProcessBuilder builder = Subprocess.builder(List.of("sh", "-c", script));
        builder.environment().put("XDG_CACHE_HOME", directory.toString());
        builder.environment().put("no_proxy", "*");
        processes.add(builder.directory(directory.toFile()).start());
        return processes.getLast();
    }

    private static Result finish(Process process) throws Exception {
        assertThat(process.waitFor(TestTimeouts.WAIT)).as("the script has ended").isTrue();
        return new Result(
                process.exitValue(),
                process.inputReader().readAllAsString().strip(),
                process.errorReader().readAllAsString().strip());
    }

    private HttpExchange nextRequest() throws InterruptedException {
        return Objects.requireNonNull(
                requests.poll(TestTimeouts.SECONDS, TimeUnit.SECONDS), "no request has arrived");
    }

    private static void respond(HttpExchange request, int status, byte[] body) throws IOException {
        try (request) {
            request.sendResponseHeaders(status, body.length);
            request.getResponseBody().write(body);
        }
    }

    private void assertInstalled(Result result) {
        assertThat(result.code()).as(result.err()).isZero();
        assertThat(result.err()).contains("downloading " + base, cache.toString());
        assertThat(Path.of(result.out(), "bin/java")).isExecutable();
        assertThat(cache.toFile().list()).containsExactly("jdk-25");
    }

    private void assertFailedCleanly(Process download, String reason) throws Exception {
        Result result = finish(download);
        assertThat(result.code()).isNotZero();
        assertThat(result.out()).isEmpty();
        assertThat(result.err().lines()).hasSize(2).last().asString().contains(reason);
        assertThat(cache).isEmptyDirectory();
    }
}
