package io.neurocache.edge.cache.purging;

import io.neurocache.base.AtomicFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A file that records which version of each application the cached pages come from. The cache
 * survives a restart, and an application may change while the node is down.
 *
 * <p>This class is not thread-safe.
 */
final class SavedVersions {
    private static final Logger LOG = LoggerFactory.getLogger(SavedVersions.class);

    private final Path file;
    private final Map<String, String> versions = new TreeMap<>();

    /** Reads the file, which does not have to exist. */
    SavedVersions(Path file) {
        this.file = file;
        try {
            if (Files.exists(file)) {
                Files.readAllLines(file).stream()
                        .map(line -> line.split(" ", 2))
                        .filter(words -> words.length == 2)
                        .forEach(words -> versions.put(words[1], words[0]));
            }
        } catch (IOException e) {
            warn("read", e);
        }
    }

    Set<String> names() {
        return Set.copyOf(versions.keySet());
    }

    @Nullable String get(String name) {
        return versions.get(name);
    }

    /** Saves a version, which must not contain a space. */
    void put(String name, String version) {
        if (!version.equals(versions.put(name, version))) {
            write();
        }
    }

    void remove(String name) {
        if (versions.remove(name) != null) {
            write();
        }
    }

    private void write() {
        StringBuilder text = new StringBuilder();
        versions.forEach((name, version) -> text.append(version + " " + name + "\n"));
        try {
            AtomicFiles.writePublic(file, text.toString().getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            warn("write", e);
        }
    }

    private void warn(String action, IOException e) {
        LOG.warn(
                "cannot {} {}: {}; if a site changes while this node is down, purge it manually",
                action,
                file,
                e.getMessage());
    }
}
