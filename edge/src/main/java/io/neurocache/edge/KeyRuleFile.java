package io.neurocache.edge;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.neurocache.base.AtomicFiles;
import io.neurocache.edge.config.KeyRule;
import io.neurocache.edge.config.Routes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Remembers the {@link KeyRule}s of all configurations that an edge has used, also across restarts.
 * Blocks on the disk; safe from any thread.
 */
final class KeyRuleFile {
    private static final Logger LOG = LoggerFactory.getLogger(KeyRuleFile.class);
    private static final int MAX_FORMER = 10_000;
    private static final String ADVICE = "purge a site when you return to its earlier cache keys";

    private final Path file;

    /** The most recently used last. */
    private final SequencedSet<String> lines = new LinkedHashSet<>();

    KeyRuleFile(Path file) {
        this.file = file;
        try {
            if (Files.exists(file)) {
                Files.readAllLines(file, ISO_8859_1)
                        .forEach(line -> lines.add(KeyRule.parse(line).toLine()));
            }
        } catch (IOException | IllegalArgumentException e) {
            LOG.warn("cannot read {}: {}; {}", file, e.getMessage(), ADVICE);
        }
    }

    /** Records the rules of routes. Returns the same routes, whose purges cover all former keys. */
    synchronized Routes remember(Routes routes) {
        List<String> current = routes.keyRules().stream().map(KeyRule::toLine).distinct().toList();
        boolean isNew = !lines.containsAll(current);
        current.forEach(lines::remove);
        if (lines.size() > MAX_FORMER) {
            LOG.warn("forgot {} rules for cache keys: {}", lines.size() - MAX_FORMER, ADVICE);
        }
        while (lines.size() > MAX_FORMER) {
            lines.removeFirst();
        }
        List<KeyRule> former = lines.stream().map(KeyRule::parse).toList();
        lines.addAll(current);
        if (isNew) {
            try {
                AtomicFiles.writePublic(file, String.join("\n", lines).getBytes(ISO_8859_1));
            } catch (IOException e) {
                // A full disk must not keep a node from serving.
                LOG.warn("cannot write {}: {}; {}", file, e.getMessage(), ADVICE);
            }
        }
        return routes.withFormer(former);
    }
}
