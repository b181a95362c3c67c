package io.neurocache.neurod.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.neurocache.base.AtomicFiles;
import io.neurocache.edge.model.config.Listener;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The sites on the command line, such as {@code localhost:3000}.
 *
 * <p>The arguments are the node's configuration until another version is applied. The data
 * directory records them, so that a restart with the same arguments changes nothing. On a lone
 * node, different arguments are merged into the configuration; see {@link ArgumentMerger}. They
 * never change the shared configuration of a cluster, nor one that has just been restored.
 *
 * @param text an equivalent origins.yaml, or an empty string if there are no site arguments
 * @param listeners the listeners that the arguments ask for
 * @param isForLoneNode whether the node is expected to be the only member of its cluster
 * @param merge the result of merging the arguments at startup, or null if there was no need to
 */
public record SiteArguments(
        String text, List<Listener> listeners, boolean isForLoneNode, @Nullable Merge merge) {
    private static final String TEXT_FILE = "arguments";
    private static final String PATHS_FILE = "argument-paths";

    /**
     * The result of merging the arguments into a saved configuration.
     *
     * @param text the new configuration
     * @param dropped one sentence for each group of settings that was removed
     */
    public record Merge(String saved, String text, List<String> dropped) {}

    public SiteArguments {
        listeners = List.copyOf(listeners);
    }

    /** Returns one sentence for each group of settings that the arguments have removed. */
    public List<String> dropped() {
        return merge == null ? List.of() : merge.dropped();
    }

    /** Returns whether the node has started with a merge that resulted in this configuration. */
    public boolean wereMergedTo(String configuration) {
        return merge != null && merge.text().equals(configuration);
    }

    /**
     * Returns the arguments that were last {@linkplain #record recorded}, or an empty string.
     *
     * @throws IOException if the record cannot be read
     */
    public static String recorded(Path dataDirectory) throws IOException {
        return read(dataDirectory.resolve(TEXT_FILE));
    }

    /** Returns the directories and sockets that earlier arguments have named as origins. */
    static List<String> recordedPaths(Path dataDirectory) throws IOException {
        return read(dataDirectory.resolve(PATHS_FILE)).lines().toList();
    }

    private static String read(Path file) throws IOException {
        return Files.exists(file) ? Files.readString(file) : "";
    }

    /**
     * Deletes the record, because the configuration that it belongs to has been discarded.
     *
     * @throws IOException if the data directory cannot be written
     */
    public static void deleteRecord(Path dataDirectory) throws IOException {
        Files.deleteIfExists(dataDirectory.resolve(TEXT_FILE));
        Files.deleteIfExists(dataDirectory.resolve(PATHS_FILE));
    }

    /** Returns whether there are arguments, and they differ from the recorded ones. */
    public boolean differFrom(String recorded) {
        return !text.isEmpty() && !text.equals(recorded);
    }

    /**
     * Returns a configuration into which these arguments have been merged. This is the one that the
     * node has started with, unless its copy of the configuration was outdated or edited. In that
     * case, the result has not been validated.
     *
     * @param recorded the previous arguments, or an empty string
     * @throws IllegalArgumentException if the saved configuration cannot be edited
     */
    public String mergeInto(String saved, String recorded) {
        return merge != null && merge.saved().equals(saved)
                ? merge.text()
                : new ArgumentMerger(saved, recorded, text).merge().text();
    }

    /** Describes, in sentences, what a configuration has in addition to these arguments. */
    public List<String> keptIn(String configuration) {
        return text.isEmpty() || !isForLoneNode
                ? List.of()
                : ArgumentMerger.kept(configuration, text);
    }

    /**
     * Records that these arguments have taken effect. A directory or socket from the command line
     * stays permitted for as long as one of the given configurations uses it.
     *
     * @param configurations the current configuration, and the one that a rollback would restore
     * @throws IOException if the data directory cannot be written
     */
    public void record(Path dataDirectory, SharedFiles files, List<String> configurations)
            throws IOException {
        String paths =
                files.arguments().stream()
                        .filter(path -> configurations.stream().anyMatch(each -> names(each, path)))
                        .sorted()
                        .collect(Collectors.joining("\n"));
        AtomicFiles.writeSecret(dataDirectory.resolve(PATHS_FILE), paths.getBytes(UTF_8));
        AtomicFiles.writeSecret(dataDirectory.resolve(TEXT_FILE), text.getBytes(UTF_8));
    }

    /** Returns whether a path is a whole value, as opposed to the parent of another path. */
    private static boolean names(String configuration, String path) {
        return Pattern.compile(
                        "(?m)[\\s\"':\\[]" + Pattern.quote(path) + "/?([\"',\\]]|\\s*([}#]|$))")
                .matcher(configuration)
                .find();
    }
}
