package io.neurocache.neurod.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.neurocache.neurod.docs.MarkdownFiles;
import io.neurocache.testing.Subprocess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the README's start commands in several orders with one data directory. */
class StartCommandsIT {
    private static final String LOCAL = "localhost:3000";
    private static final String GENERIC = "localhost:3000 --preset generic";
    private static final String FOLDER = "./public";
    private static final String PUBLIC = "shop.example=localhost:3000 --acme you@example.com";

    @TempDir Path folder;
    private Path data;
    private HttpServer origin;

    /** What a test does with a running node. */
    private interface Session {
        void use(NeurodProcess node) throws Exception;
    }

    @BeforeEach
    void startApplication() throws IOException {
        data = folder.resolve("data");
        Path files = Files.createDirectory(folder.resolve("public"));
        Files.writeString(files.resolve("index.html"), "A file");
        origin = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        origin.createContext(
                "/",
                exchange -> {
                    byte[] body = "The application".getBytes(UTF_8);
                    exchange.getResponseHeaders().add("Cache-Control", "max-age=3600");
                    exchange.sendResponseHeaders(200, body.length);
                    exchange.getResponseBody().write(body);
                    exchange.close();
                });
        origin.start();
    }

    @AfterEach
    void stopApplication() {
        origin.stop(0);
    }

    private String[] arguments(String command, int port) throws IOException {
        assertThat(Files.readString(MarkdownFiles.PROJECT.resolve("README.md")))
                .contains("neurod " + command);
        String local =
                command.replace(LOCAL, "127.0.0.1:" + origin.getAddress().getPort())
                        .replace(FOLDER, folder.resolve("public").toString());
        return (local + " --log-level info --listen 127.0.0.1:" + port).split(" ");
    }

    /** Starts a node, checks that it serves what the command names, and returns its output. */
    private String run(String command, Session session) throws Exception {
        try (NeurodProcess node = NeurodProcess.start(data, arguments(command, 0))) {
            node.await(() -> node.log().contains("Home page"), "the greeting");
            String site = command.equals(PUBLIC) ? "https://shop.example" : "http://localhost";
            Matcher url = Pattern.compile("Site +(" + site + ":\\d+/)").matcher(node.log());
            assertThat(url.find()).as(node.log()).isTrue();
            assertThat(curl(url.group(1)))
                    .contains(command.equals(FOLDER) ? "A file" : "The application");
            session.use(node);
            node.stop();
            return node.log();
        }
    }

    private String run(String command) throws Exception {
        return run(command, _ -> {});
    }

    private static String curl(String url) throws IOException {
        List<String> command = List.of("curl", "-sSk", "-m30", "--connect-to", "::127.0.0.1:", url);
        Process curl = Subprocess.builder(command).redirectErrorStream(true).start();
        return new String(curl.getInputStream().readAllBytes(), UTF_8);
    }

    private Session set(String... settings) {
        String[] words =
                Stream.concat(Stream.of("site", "set"), Stream.of(settings)).toArray(String[]::new);
        return node -> node.neuroctl(data, 0, words);
    }

    private String configuration() throws IOException {
        return Files.readString(data.resolve("origins.yaml"));
    }

    @Test
    void theSuggestedSettingSurvivesGoingPublicButNotANewOrigin() throws Exception {
        run(LOCAL, set("preset=generic", "deny=203.0.113.7"));

        assertThat(run(PUBLIC)).containsPattern("Kept +preset=generic and deny");

        String output =
                run(
                        FOLDER,
                        node ->
                                assertThat(node.neuroctl(data, 0, "config", "history", "--json"))
                                        .contains("\"version\":2"));
        assertThat(output)
                .containsPattern("Kept +deny")
                .containsPattern("Dropped +preset=generic, because the origin has changed");
        assertThat(configuration()).contains("203.0.113.7").doesNotContain("generic", "acme");
    }

    @Test
    @Tag("long")
    void theUsualCommandDoesNotChangeARestoredConfiguration() throws Exception {
        Path old = data;
        Path restored = folder.resolve("restored");
        String backup = folder.resolve("backup.snap").toString();
        String moved = "127.0.0.1:" + origin.getAddress().getPort();
        // The command names a folder, which the operator has since replaced with an application.
        run(
                FOLDER,
                node -> {
                    node.neuroctl(old, 0, "site", "set", "origin=" + moved);
                    node.neuroctl(old, 0, "site", "set", "ttl=1h");
                    node.neuroctl(old, 0, "snapshot", "save", backup);
                    node.neuroctl(old, 0, "snapshot", "restore", backup, "--data-dir=" + restored);
                });
        data = restored;

        for (int start = 0; start < 2; start++) {
            try (NeurodProcess node = NeurodProcess.start(data, arguments(FOLDER, 0))) {
                node.await(() -> node.log().contains("Home page"), "the greeting");
                assertThat(node.log()).containsPattern("Site +\\S+ from \\S*" + moved);
                assertThat(configuration()).contains(moved, "ttl: 1h");
                assertThat(node.log().contains("using the saved sites")).isEqualTo(start == 0);
                node.stop();
            }
        }
    }

    @Test
    @Tag("long")
    void aFolderCanComeFirstAndBeRestored() throws Exception {
        run(FOLDER);
        run(GENERIC, set("--unset", "preset"));
        assertThat(run(GENERIC)).doesNotContain("Any application", "WARN");
        run(PUBLIC, set("preset=generic"));
        assertThat(run(LOCAL)).containsPattern("Kept +preset=generic");

        run(FOLDER);
        run(LOCAL, node -> node.neuroctl(data, 0, "config", "rollback", "1"));

        assertThat(configuration()).contains(folder.resolve("public").toString());
    }

    @Test
    @Tag("long")
    void aSiteThatWasAddedStays() throws Exception {
        run(PUBLIC, set("preset=generic"));
        assertThat(run(PUBLIC)).containsPattern("Kept +preset=generic").doesNotContain("ignoring");
        run(GENERIC, node -> node.neuroctl(data, 0, "site", "add", "b.example", "localhost:1"));

        for (String command : List.of(FOLDER, LOCAL)) {
            try (NeurodProcess node = NeurodProcess.start(data, arguments(command, 0))) {
                node.await(() -> node.log().contains("Home page"), "the greeting");
                assertThat(node.log()).containsPattern("Kept +b.example");
                assertThat(node.neuroctl(data, 0, "site", "list")).contains("b.example");
                node.stop();
            }
        }
    }

    @Test
    @Tag("long")
    void aSiteIsAddedOnItsOwnListener() throws Exception {
        String listen = "--listen=http://127.0.0.1:0";
        run(
                LOCAL,
                node -> {
                    node.neuroctl(data, 0, "site", "add", "b.example", "localhost:1", listen);
                    assertThat(node.neuroctl(data, 0, "config", "view"))
                            .containsPattern(
                                    "(?s)b\\.example.*listen:.*http: \"127\\.0\\.0\\.1:0\"");
                });
    }

    @Test
    @Tag("long")
    void aPortThatIsTakenEndsTheStartAndLosesNoSetting() throws Exception {
        run(LOCAL, set("preset=generic"));

        try (var taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                NeurodProcess node =
                        NeurodProcess.launch(
                                Stream.concat(
                                                Stream.of(arguments(PUBLIC, taken.getLocalPort())),
                                                Stream.of(
                                                        "--data-dir=" + data,
                                                        "--edge-listen=127.0.0.1:0",
                                                        "--raft-listen=127.0.0.1:0"))
                                        .toArray(String[]::new))) {
            assertThat(node.exitCode()).isEqualTo(1);
            assertThat(node.log()).contains(":" + taken.getLocalPort());
        }

        assertThat(run(LOCAL)).containsPattern("Kept +preset=generic");
    }
}
