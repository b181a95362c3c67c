package io.neurocache.edge.cache.purging;

import io.neurocache.edge.model.environment.StateFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A file that records which version of each application the cached pages come from. The cache
 * survives a restart, and an application may change while the node is down.
 *
 * <p>This class is not thread-safe.
 */
final class SavedVersions {

    private final StateFile file;
    private final Map<String, String> versions = new TreeMap<>();

    /** Reads the file, which does not have to exist. */
    SavedVersions(Path path) {
        file = new StateFile(path, "if a site changes while this node is down, purge it manually");
        file.read(saved ->
                Files.readAllLines(saved).stream()
                        .map(line -> line.split(" ", 2))
                        .filter(words -> words.length == 2)
                        .forEach(words -> versions.put(words[1], words[0])));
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
        file.write(() -> text.toString().getBytes(StandardCharsets.UTF_8));
    }
}
