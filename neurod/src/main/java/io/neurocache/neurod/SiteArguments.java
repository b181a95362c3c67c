package io.neurocache.neurod;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.neurocache.base.AtomicFiles;
import io.neurocache.neurod.cluster.ClusterConfig;
import io.neurocache.neurod.common.config.Settings;
import io.neurocache.neurod.common.config.StartException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Detects when the sites on the command line, such as {@code localhost:3000}, differ from those of
 * the previous run, so that new arguments are never silently ignored.
 *
 * <p>The arguments provide only the initial configuration. Changes made with neuroctl or the
 * dashboard therefore survive a restart with the same command. If the arguments differ, they
 * replace the saved configuration, unless that would discard such changes. In that case, the node
 * refuses to start.
 */
record SiteArguments(Settings settings) {
    /**
     * Checks the arguments before the node starts, and deletes the node's copy of the shared
     * configuration if they replace it.
     *
     * @return whether the copy was deleted, in which case the settings must be read again
     * @throws StartException if the arguments conflict with saved changes, or a file cannot be used
     */
    boolean discardReplacedCopy() throws StartException {
        try {
            if (!settings.usesClusterOrigins() || !areNew()) {
                return false;
            }
            String saved =
                    ClusterConfig.Version.parse(Files.readString(settings.clusterOrigins())).text();
            if (saved.equals(settings.arguments())) {
                return false;
            }
            if (!saved.equals(recorded())) {
                throw new StartException(
                        "the new sites on the command line conflict with changes that were made"
                                + " with neuroctl or the dashboard",
                        "to keep those changes, start neurod without site arguments and use"
                            + " neuroctl site set for further settings; to discard them, use"
                            + " another --data-dir, or start neurod with the previous sites (see "
                                + file()
                                + ") and run neuroctl config rollback 0");
            }
            Files.delete(settings.clusterOrigins());
            return true;
        } catch (IOException e) {
            throw StartException.of(
                    "cannot compare the sites on the command line with the saved configuration",
                    "check the permissions of the data directory",
                    e);
        }
    }

    /**
     * Returns the cluster's current configuration. If it consists only of this node's previous
     * arguments, it is first replaced with the new arguments. The node must have caught up with the
     * Raft log.
     */
    ClusterConfig.Version reconcile(ClusterConfig config) throws IOException, InterruptedException {
        ClusterConfig.Version current = config.current();
        if (areNew()) {
            if (current.number() > 0 && current.text().equals(recorded())) {
                current =
                        config.apply(settings.arguments(), current.number())
                                .orElseThrow(() ->
                                        new IOException(
                                                "another version was applied concurrently"));
            }
            AtomicFiles.writeSecret(file(), settings.arguments().getBytes(UTF_8));
        }
        return current;
    }

    private boolean areNew() throws IOException {
        return !settings.arguments().isEmpty() && !settings.arguments().equals(recorded());
    }

    private String recorded() throws IOException {
        return Files.exists(file()) ? Files.readString(file()) : "";
    }

    private Path file() {
        return settings.dataDirectory().resolve("arguments");
    }
}
