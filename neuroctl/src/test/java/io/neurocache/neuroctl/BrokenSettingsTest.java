package io.neurocache.neuroctl;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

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

/** Runs commands while the settings are invalid. */
final class BrokenSettingsTest {
    @TempDir Path folder;

    private Path file;
    private String out = "";
    private String err = "";

    @BeforeEach
    void createDirectory() throws IOException {
        file = Files.createDirectories(folder.resolve("neuroctl")).resolve("login");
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
    void reportsACorruptLoginFile() throws IOException {
        Files.writeString(file, "url=\\uXX");
        assertEquals(1, run("get", "k"));
        assertThat(err).startsWith("error: cannot read " + file);
    }

    @Test
    void showingSettingsOnlyWarnsOfAMissingSecretFile() {
        assertEquals(0, run("settings", "--secret-file", "/does/not/exist"));
        assertThat(out).contains("/does/not/exist  --secret-file");
        assertThat(err).contains("/does/not/exist: no such file");
    }

    @Test
    void argumentsThatTheLocaleDoesNotSupportAreRejected() {
        assertEquals(2, run("put", "k", "caf\ufffd\ufffd"));
        assertThat(err).contains("LC_ALL=C.UTF-8");
    }
}
