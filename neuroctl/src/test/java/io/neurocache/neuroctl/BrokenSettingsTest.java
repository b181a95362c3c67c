package io.neurocache.neuroctl;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.neuroctl.command.Io;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands that show and repair settings while the settings are invalid. */
final class BrokenSettingsTest {
    @TempDir Path folder;

    private Path file;
    private String out = "";
    private String err = "";

    @BeforeEach
    void createDirectory() throws IOException {
        file = Files.createDirectories(folder.resolve("neuroctl")).resolve("config.yaml");
    }

    private int run(String... args) {
        ByteArrayOutputStream data = new ByteArrayOutputStream();
        ByteArrayOutputStream messages = new ByteArrayOutputStream();
        Map<String, String> environment = Map.of("XDG_CONFIG_HOME", folder.toString());
        PrintStream err = new PrintStream(messages, true, UTF_8);
        int code =
                new Neuroctl(
                                InputStream.nullInputStream(),
                                data,
                                err,
                                Io.Terminals.NONE,
                                environment)
                        .run(List.of(args));
        out = data.toString(UTF_8);
        this.err = messages.toString(UTF_8);
        return code;
    }

    @Test
    void validPartsOfAnInvalidFileAreListed() throws IOException {
        Files.writeString(
                file,
                """
                current: a
                contexts:
                  a:
                    endpoint: h1:7000
                  b:
                    endpoints: h2:7000
                """);
        assertEquals(0, run("context", "list"));
        assertEquals("CURRENT  NAME  ADDRESS\n*        a     -\n         b     h2:7000\n", out);
        assertTrue(
                err.startsWith("warning: " + file + ":4: unknown or misplaced key \"endpoint\""),
                err);
        assertEquals(0, run("context", "view"), err);
        assertEquals(2, run("get", "k"), "other commands fail");

        String old = Files.readString(file);
        assertEquals(0, run("context", "use", "b"), err);
        assertEquals(old, Files.readString(file.resolveSibling("config.yaml.old")));
        assertEquals(0, run("context", "list"));
        assertEquals("", err);
    }

    @Test
    void aMissingCurrentContextCanBeReplaced() throws IOException {
        Files.writeString(file, "current: gone\ncontexts:\n  b:\n    endpoints: h2:7000\n");
        assertEquals(2, run("get", "k"));
        assertEquals(0, run("context", "view"));
        assertTrue(err.contains("unknown context \"gone\""), err);
        assertEquals(0, run("context", "use", "b"), err);
        assertEquals(0, run("context", "view"));
        assertEquals("", err);
    }

    @Test
    void aMissingSecretFileIsAWarningInContextCommands() throws IOException {
        Files.writeString(file, "current: a\ncontexts:\n  a:\n    secret-file: /does/not/exist\n");
        assertEquals(0, run("context", "view", "--origin"));
        assertTrue(out.contains("/does/not/exist  context a"), out);
        assertTrue(err.contains("/does/not/exist: no such file"), err);
        assertEquals(0, run("context", "list"));
    }

    @Test
    void argumentsThatTheLocaleDoesNotSupportAreRejected() {
        assertEquals(2, run("put", "k", "caf\ufffd\ufffd"));
        assertTrue(err.contains("LC_ALL=C.UTF-8"), err);
    }
}
