package io.neurocache.neuroctl.command;

import io.neurocache.base.AtomicFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Named connection settings, stored in {@code neuroctl/config.yaml} in {@code $XDG_CONFIG_HOME}, by
 * default {@code ~/.config}.
 *
 * <pre>
 * current: production
 * contexts:
 *   production:
 *     url: https://a.example.com:8080,https://b.example.com:8080
 *     token: nc_5f0c
 * </pre>
 *
 * <p>The file is a subset of YAML: two levels of indentation, values with or without double quotes
 * on the line of their key, and comments on lines of their own. This keeps startup fast, as no YAML
 * library is loaded. Errors in the file are collected instead of thrown, so that the commands that
 * repair it still work.
 */
public record Contexts(
        Path file,
        String current,
        Map<String, Map<String, String>> byName,
        List<CommandException> errors) {
    private static final long MAX_FILE_BYTES = 64 << 10;
    private static final String MODE = "rw-------";
    private static final String HINT = "neuroctl login writes the file";

    /** Reads the file. Returns no contexts if it does not exist. */
    static Contexts read(Map<String, String> environment) {
        Path file = file(environment);
        Contexts contexts = new Contexts(file, "", new LinkedHashMap<>(), new ArrayList<>());
        if (!Files.exists(file) || file.toString().isEmpty()) {
            return contexts;
        }
        try {
            if (Files.size(file) > MAX_FILE_BYTES) {
                contexts.addError(1, "file is larger than 64 KiB");
                return contexts;
            }
            return contexts.parse(Files.readAllLines(file));
        } catch (IOException e) {
            contexts.errors.add(
                    CommandException.failed(file + ": cannot read: " + e.getMessage(), HINT));
            return contexts;
        }
    }

    /** Returns the path of the file, whether it exists or not; empty without a home directory. */
    private static Path file(Map<String, String> environment) {
        String base = environment.getOrDefault("XDG_CONFIG_HOME", "");
        if (!base.startsWith("/")) {
            String home = environment.getOrDefault("HOME", "");
            if (!home.startsWith("/")) {
                return Path.of("");
            }
            base = home + "/.config";
        }
        return Path.of(base, "neuroctl", "config.yaml");
    }

    private Contexts parse(List<String> lines) {
        String current = "";
        Map<String, String> context = Map.of();
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i).stripTrailing();
            String text = line.strip();
            if (text.isEmpty() || text.startsWith("#")) {
                continue;
            }
            int colon = text.indexOf(':');
            if (colon < 1) {
                addError(i + 1, "expected KEY: VALUE");
                continue;
            }
            String name = unquoted(text.substring(0, colon));
            String value = unquoted(text.substring(colon + 1));
            int indent = line.length() - text.length();
            if (indent == 0 && name.equals("current")) {
                current = value;
            } else if (indent == 2 && value.isEmpty()) {
                context = new LinkedHashMap<>();
                byName.put(name, context);
            } else if (indent == 4 && !byName.isEmpty() && isKnown(name)) {
                context.put(name, value);
            } else if (indent != 0 || !name.equals("contexts") || !value.isEmpty()) {
                addError(i + 1, "unknown or misplaced key \"" + name + "\"");
            }
        }
        return withCurrent(current);
    }

    private static boolean isKnown(String name) {
        return Arrays.stream(Settings.Key.values()).anyMatch(key -> key.text().equals(name));
    }

    private static String unquoted(String text) {
        String value = text.strip();
        boolean isQuoted = value.length() > 1 && value.startsWith("\"") && value.endsWith("\"");
        return isQuoted ? value.substring(1, value.length() - 1) : value;
    }

    private void addError(int line, String problem) {
        errors.add(CommandException.usage(file + ":" + line + ": " + problem, HINT));
    }

    /** Returns the settings of a context; empty if it does not exist. */
    Map<String, String> values(String name) {
        return byName.getOrDefault(name, Map.of());
    }

    /**
     * Checks that the file is valid and has this context.
     *
     * @param name may be empty, for no context
     * @throws CommandException if the file has an error or lacks the context
     */
    void require(String name) throws CommandException {
        if (!errors.isEmpty()) {
            throw errors.getFirst();
        }
        if (!name.isEmpty() && !byName.containsKey(name)) {
            throw CommandException.usage(
                    "unknown context \"" + name + "\" in " + file,
                    "neuroctl context list lists the contexts; " + HINT);
        }
    }

    public Contexts withCurrent(String name) {
        return new Contexts(file, name, byName, errors);
    }

    /** Returns a copy in which a context has these values, and is the current one. */
    public Contexts with(String name, Map<String, String> values) {
        Map<String, Map<String, String>> all = new LinkedHashMap<>(byName);
        all.put(name, values);
        return new Contexts(file, name, all, errors);
    }

    /** Returns a copy without a context. */
    public Contexts without(String name) {
        Map<String, Map<String, String>> all = new LinkedHashMap<>(byName);
        all.remove(name);
        return new Contexts(file, current.equals(name) ? "" : current, all, errors);
    }

    /**
     * Writes the file atomically, for its owner only. If the old one had errors, it is kept as
     * {@code config.yaml.old}.
     */
    public void write() throws IOException {
        if (file.toString().isEmpty()) {
            throw CommandException.failed(
                    "there is no home directory", "set HOME or XDG_CONFIG_HOME");
        }
        if (Files.exists(file)) {
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(MODE));
        }
        if (!errors.isEmpty() && Files.exists(file)) {
            Files.copy(
                    file,
                    file.resolveSibling(file.getFileName() + ".old"),
                    StandardCopyOption.REPLACE_EXISTING);
        }
        List<String> lines = new ArrayList<>();
        lines.add("current: " + current);
        lines.add("contexts:");
        byName.forEach((name, values) -> {
            lines.add("  " + name + ":");
            values.forEach((key, value) -> lines.add("    " + key + ": \"" + value + "\""));
        });
        Files.createDirectories(file.toAbsolutePath().getParent());
        byte[] text = (String.join("\n", lines) + "\n").getBytes(StandardCharsets.UTF_8);
        OutputFiles.write(file, out -> out.write(text), AtomicFiles.mode(MODE));
    }
}
