package io.neurocache.neurod.common.config;

import io.neurocache.edge.http.address.Directory;
import io.neurocache.edge.model.config.DirectorySettings;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.config.Rule;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds mistakes in the use of directories as origins. */
final class Directories {
    /** Excludes "..", with which a warning could reveal whether any file on the host exists. */
    private static final Pattern FOLDER = Pattern.compile("/?(?!.*\\.\\.)(\\w[\\w./-]*)/\\*\\*");

    private Directories() {}

    /** Adds an error for each directory from which visitors could download the node's secrets. */
    static void checkSecrets(Settings settings, Origins origins, ConfigErrors errors) {
        List<Directory> directories =
                origins.routes().rules().stream()
                        .flatMap(rule -> Stream.ofNullable(rule.directory()))
                        .toList();
        if (directories.isEmpty()) {
            return;
        }
        Map<Path, Path> realSecrets = new LinkedHashMap<>();
        for (Path secret : secrets(settings, origins)) {
            realSecrets.put(secret, SharedFiles.real(secret.toAbsolutePath().normalize()));
        }
        for (Directory directory : directories) {
            Path root = SharedFiles.real(Path.of(directory.path()));
            for (Map.Entry<Path, Path> secret : realSecrets.entrySet()) {
                if (exposes(root, secret.getValue())) {
                    errors.add(
                            "origin " + ConfigErrors.quoted(directory.path()),
                            "visitors could download "
                                    + secret.getKey()
                                    + "; serve a directory that contains only public files");
                }
            }
        }
    }

    private static List<Path> secrets(Settings settings, Origins origins) {
        List<Path> secrets = new ArrayList<>(List.of(settings.dataDirectory()));
        // The only watched files that are meant for visitors are the error pages.
        settings.files(origins).stream()
                .filter(file -> !file.toString().matches(".*\\.html?"))
                .sorted()
                .forEach(secrets::add);
        return secrets;
    }

    private static boolean exposes(Path root, Path secret) {
        return secret.startsWith(root) && !Directory.isHidden(root.relativize(secret).toString());
    }

    /**
     * Rejects the settings that a route's directory would ignore. A site's routes may inherit them.
     */
    static void checkKeys(YamlMapping mapping, Rule rule) {
        if (rule.directory() == null || mapping.has("routes")) {
            return;
        }
        for (RouteKey<?> key : rule.keys()) {
            if (DirectorySettings.ignores(key)) {
                mapping.addAtKey(
                        key.name(),
                        "\""
                                + key.name()
                                + "\" has no effect on a directory, whose files are checked every"
                                + " second; remove it");
            }
        }
    }

    /** Returns a warning if a rule's directory has files with the rules for another host. */
    static Optional<String> ignoredRules(Rule rule) {
        Directory directory = rule.directory();
        if (directory == null) {
            return Optional.empty();
        }
        List<String> found =
                Directory.RULE_FILES.stream()
                        .filter(name -> Files.isRegularFile(Path.of(directory.path(), name)))
                        .toList();
        return found.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "the node neither applies nor publishes %s in %s; write the rules as routes with redirect or headers, as shown under \"Move from a static host\" in docs/guides/folder.md"
                                .formatted(String.join(" and ", found), directory.path()));
    }

    /**
     * Returns a warning if a rule would find no files. This is not an error, because a deployment
     * may create them later, and the node's other sites must keep working.
     */
    static Optional<String> warning(Rule rule) {
        Directory directory = rule.directory();
        if (directory == null) {
            return Optional.empty();
        }
        Path root = Path.of(directory.path());
        if (!Files.isDirectory(root) || !Files.isReadable(root)) {
            return Optional.of(root + " is not a directory that this node can read");
        }
        Matcher folder = FOLDER.matcher(rule.pattern().pattern());
        if (rule.has(RouteKey.REWRITE)
                || !folder.matches()
                || Files.exists(root.resolve(folder.group(1)))) {
            return Optional.empty();
        }
        return Optional.of(
                "this route looks for files in %s, which does not exist; add rewrite: \"/**\" to look in %s"
                        .formatted(root.resolve(folder.group(1)), root));
    }
}
