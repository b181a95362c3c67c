package io.neurocache.edge;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.neurocache.base.AtomicFiles;
import io.neurocache.edge.http.rules.CacheKey;
import io.neurocache.edge.http.rules.VariantName;
import io.neurocache.edge.model.coherence.Purge;
import io.neurocache.edge.model.config.KeyRule;
import io.neurocache.edge.model.config.Routes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Remembers the {@link KeyRule}s and ports of all configurations that an edge has used, also across
 * restarts, so that a purge covers all keys of a URL. Blocks on the disk; safe from any thread.
 */
final class KeyRuleFile {
    private static final Logger LOG = LoggerFactory.getLogger(KeyRuleFile.class);
    private static final int MAX_FORMER = 10_000;
    private static final String ADVICE = "purge a site when you return to its earlier cache keys";

    private static final int MAX_FORMER_PORTS = 4;

    /** Starts the line of the ports. That of a rule has no colon. */
    private static final String PORTS = "ports: ";

    private final Path file;

    /** The most recently used last. */
    private final SequencedSet<String> lines = new LinkedHashSet<>();

    /** The ports of the sites, the newest first. They are part of a page's key. */
    private volatile List<Integer> ports = List.of();

    /** Until there are routes, all rules in the file apply to all paths of their hosts. */
    private volatile Routes routes;

    KeyRuleFile(Path file) {
        this.file = file;
        try {
            if (Files.exists(file)) {
                Files.readAllLines(file, ISO_8859_1).forEach(this::read);
            }
        } catch (IOException | IllegalArgumentException e) {
            LOG.warn("cannot read {}: {}; {}", file, e.getMessage(), ADVICE);
        }
        routes = Routes.NONE.withFormer(lines.stream().map(KeyRule::parse).toList());
    }

    private void read(String line) {
        if (line.startsWith(PORTS)) {
            ports =
                    Stream.of(line.substring(PORTS.length()).split(" ", -1))
                            .map(Integer::valueOf)
                            .toList();
        } else {
            lines.add(KeyRule.parse(line).toLine());
        }
    }

    /**
     * Returns a purge with all names under which this edge may have stored its objects. The edge
     * that submitted it may have other rules and ports. Does not block.
     */
    Purge asStored(Purge purge) {
        if (purge.target() == Purge.Target.TAGS) {
            return purge;
        }
        Function<String, List<String>> spellings =
                purge.target() == Purge.Target.KEYS ? routes::keysOf : routes::prefixesOf;
        List<String> names =
                purge.names().stream()
                        .flatMap(name ->
                                VariantName.isOne(name)
                                        ? Stream.of(name)
                                        : CacheKey.atPorts(name, ports)
                                                .map(spellings)
                                                .flatMap(List::stream))
                        .distinct()
                        .toList();
        return names.isEmpty() ? purge : new Purge(purge.target(), names, purge.isSoft());
    }

    /** Records ports at which visitors reach the sites. */
    synchronized void rememberPorts(List<Integer> current) {
        if (!ports.containsAll(current)) {
            ports =
                    Stream.concat(current.stream(), ports.stream())
                            .distinct()
                            .limit(current.size() + MAX_FORMER_PORTS)
                            .toList();
            write();
        }
    }

    /** Records the rules of routes. Returns the same routes, whose purges cover all former keys. */
    synchronized Routes remember(Routes next) {
        List<String> current = next.keyRules().stream().map(KeyRule::toLine).distinct().toList();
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
            write();
        }
        routes = next.withFormer(former);
        return routes;
    }

    private void write() {
        List<String> all = new ArrayList<>(lines);
        if (!ports.isEmpty()) {
            all.add(
                    ports.stream()
                            .map(String::valueOf)
                            .collect(Collectors.joining(" ", PORTS, "")));
        }
        try {
            AtomicFiles.writePublic(file, String.join("\n", all).getBytes(ISO_8859_1));
        } catch (IOException e) {
            // A full disk must not keep a node from serving.
            LOG.warn("cannot write {}: {}; {}", file, e.getMessage(), ADVICE);
        }
    }
}
