package io.neurocache.neuroctl.command;

import io.neurocache.base.AtomicFiles;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;

/**
 * The settings that {@code neuroctl login} has saved, for their owner only: {@code neuroctl/login}
 * in {@code $XDG_CONFIG_HOME}, by default {@code ~/.config}.
 *
 * @param path relative if the user has no home directory
 */
public record LoginFile(Path path) {
    static LoginFile of(Map<String, String> environment) {
        String base = environment.getOrDefault("XDG_CONFIG_HOME", "");
        return new LoginFile(
                base.startsWith("/")
                        ? Path.of(base, "neuroctl/login")
                        : Path.of(environment.getOrDefault("HOME", ""), ".config/neuroctl/login"));
    }

    public boolean exists() {
        return path.isAbsolute() && Files.exists(path);
    }

    /** Returns the settings by the names of their keys; none without a login. */
    Properties read() throws CommandException {
        Properties values = new Properties();
        if (exists()) {
            try (InputStream in = Files.newInputStream(path)) {
                values.load(in);
            } catch (IOException | IllegalArgumentException e) {
                throw CommandException.failed("cannot read " + path, "delete it, and log in again")
                        .causedBy(e);
            }
        }
        return values;
    }

    /** Replaces the file atomically. */
    public void write(Map<Settings.Key, String> login) throws IOException {
        if (!path.isAbsolute()) {
            throw CommandException.failed("there is no home directory", "set HOME");
        }
        Properties values = new Properties();
        login.forEach((key, value) -> values.setProperty(key.text(), value));
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        values.store(text, null);
        Files.createDirectories(path.resolveSibling(""));
        AtomicFiles.writeSecret(path, text.toByteArray());
    }
}
