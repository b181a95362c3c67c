package io.neurocache.neurod.common.config;

import io.neurocache.edge.http.address.Directory;
import io.neurocache.edge.model.config.DirectorySettings;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.config.Rule;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds mistakes in the use of directories as origins. */
final class Directories {
    /** Excludes "..", with which a warning could reveal whether any file on the host exists. */
    private static final Pattern FOLDER = Pattern.compile("/?(?!.*\\.\\.)(\\w[\\w./-]*)/\\*\\*");

    private Directories() {}

    /** Adds an error for each directory from which visitors could download the node's secrets. */
    static void checkSecrets(Settings settings, Origins origins, ConfigErrors errors) {
        Set<Path> folders = origins.files().usableFolders();
        if (folders.isEmpty()) {
            return;
        }
        try {
            Map<Path, Path> byTarget = new HashMap<>();
            for (Path folder : folders) {
                byTarget.put(SharedFiles.real(folder), folder);
            }
            for (Path secret : new TreeSet<>(settings.secrets(origins))) {
                checkSecret(secret, byTarget, errors);
            }
        } catch (IOException e) {
            errors.add("origin", StartException.reason(e));
        }
    }

    private static void checkSecret(Path secret, Map<Path, Path> folders, ConfigErrors errors)
            throws IOException {
        Path target = SharedFiles.real(secret.toAbsolutePath().normalize());
        for (Path root = target; root != null; root = root.getParent()) {
            Path folder = folders.get(root);
            if (folder != null && !Directory.isHidden(root.relativize(target).toString())) {
                errors.add(
                        "origin " + ConfigErrors.quoted(folder.toString()),
                        "visitors could download "
                                + secret
                                + "; serve a directory that contains only public files");
            }
        }
    }

    /**
     * Checks that a directory can be served, and returns it.
     *
     * @throws IOException if it is missing or unreadable, or if a link leads out of its bounds
     */
    static Directory check(Directory directory) throws IOException {
        Path root = Path.of(directory.path());
        if (directory.isConfined()) {
            new SharedFiles(directory.bounds().stream().map(Path::of).toList()).checkLinks(root);
        }
        if (!Files.isDirectory(root) || !Files.isReadable(root)) {
            throw new IOException(root + " is not a directory that this node can read");
        }
        return directory;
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

    /** Returns a warning if a rule would find no files in its directory. */
    static Optional<String> warning(Rule rule) {
        Directory directory = rule.directory();
        if (directory == null) {
            return Optional.empty();
        }
        Path root = Path.of(directory.path());
        Matcher folder = FOLDER.matcher(rule.pattern().pattern());
        if (rule.has(RouteKey.REWRITE)
                || !Files.isDirectory(root)
                || !folder.matches()
                || Files.exists(root.resolve(folder.group(1)))) {
            return Optional.empty();
        }
        return Optional.of(
                "this route looks for files in %s, which does not exist; add rewrite: \"/**\" to look in %s"
                        .formatted(root.resolve(folder.group(1)), root));
    }
}
