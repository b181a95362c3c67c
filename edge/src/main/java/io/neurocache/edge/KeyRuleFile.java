package io.neurocache.edge;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.neurocache.edge.http.rules.CacheKey;
import io.neurocache.edge.http.rules.VariantName;
import io.neurocache.edge.model.coherence.Purge;
import io.neurocache.edge.model.config.KeyRule;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.environment.StateFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A persistent record of the {@link KeyRule}s and ports that a node has used in current and past
 * configurations. Both affect a URL's cache key, so a purge needs this history to match objects
 * that were cached under an earlier configuration.
 *
 * <p>This class is thread-safe. Its methods may block on disk I/O.
 */
final class KeyRuleFile {
    private static final Logger LOG = LoggerFactory.getLogger(KeyRuleFile.class);
    private static final int MAX_FORMER = 10_000;
    private static final String ADVICE =
            "if you restore a site's earlier cache key settings, purge that site";

    /**
     * The number of previously recorded ports to keep when new ones are added. They include the
     * ports that peers are still using. The number is limited because each port adds a name to most
     * purges.
     */
    private static final int MAX_OTHER_PORTS = 32;

    /**
     * The prefix of the line that lists the ports. It cannot be confused with a rule, because rule
     * lines contain no colon.
     */
    private static final String PORTS = "ports: ";

    private final StateFile file;

    /** The serialized rules, ordered from least to most recently used. */
    private final SequencedSet<String> lines = new LinkedHashSet<>();

    /**
     * The ports on which sites have been served, newest first. The port is part of a URL's cache
     * key.
     */
    private final AtomicReference<List<Integer>> ports = new AtomicReference<>(List.of());

    /**
     * The routes used to derive cache keys. Until the first routes are activated, every rule in the
     * file applies to all paths on its hosts.
     */
    private volatile Routes routes;

    KeyRuleFile(Path path) {
        file = new StateFile(path, ADVICE);
        file.read(saved -> Files.readAllLines(saved, ISO_8859_1).forEach(this::read));
        routes = Routes.NONE.withFormer(lines.stream().map(KeyRule::parse).toList());
    }

    private void read(String line) {
        if (line.startsWith(PORTS)) {
            ports.set(
                    Stream.of(line.substring(PORTS.length()).split(" ", -1))
                            .map(Integer::valueOf)
                            .toList());
        } else {
            lines.add(KeyRule.parse(line).toLine());
        }
    }

    /**
     * Expands a purge to every name under which this node may have stored the matching objects.
     * This is necessary because the node that submitted the purge may use different rules and
     * ports. This method does not block.
     */
    Purge asStored(Purge purge) {
        if (purge.target() == Purge.Target.TAGS) {
            return purge;
        }
        List<String> names =
                purge.names().stream()
                        .flatMap(name -> asStored(purge.target(), name))
                        .distinct()
                        .toList();
        return names.isEmpty() ? purge : new Purge(purge.target(), names, purge.mode());
    }

    private Stream<String> asStored(Purge.Target target, String name) {
        if (VariantName.isOne(name)) {
            return Stream.of(name);
        }
        return target == Purge.Target.KEYS
                ? routes.keysOf(name, ports.get()).stream()
                : CacheKey.atPorts(name, ports.get()).map(routes::prefixesOf).flatMap(List::stream);
    }

    /**
     * Returns a cache key's port if that port has been recorded, or 0 otherwise. Other ports are
     * ignored because a client can put any port in its Host header. This method does not block.
     */
    int knownPortOf(String key) {
        String authority = CacheKey.isPage(key) ? CacheKey.authority(key) : "";
        return ports.get().stream()
                .filter(port -> authority.endsWith(":" + port))
                .findFirst()
                .orElse(0);
    }

    /**
     * Records a peer's port without blocking, and keeps all other ports. The file is saved on the
     * given executor.
     */
    void addPort(int port, Executor writer) {
        if (!ports.get().contains(port)) {
            ports.updateAndGet(
                    known -> Stream.concat(Stream.of(port), known.stream()).distinct().toList());
            writer.execute(this::write);
        }
    }

    /** Records the ports on which clients currently reach the sites. */
    void rememberPorts(List<Integer> current) {
        rememberPorts(current, Runnable::run);
    }

    /**
     * Records ports without blocking. They apply to purges immediately, and are saved on the given
     * executor.
     */
    void rememberPorts(List<Integer> current, Executor writer) {
        if (!ports.get().containsAll(current)) {
            List<Integer> before =
                    ports.getAndUpdate(former ->
                            Stream.concat(current.stream(), former.stream())
                                    .distinct()
                                    .limit(current.size() + MAX_OTHER_PORTS)
                                    .toList());
            List<Integer> dropped =
                    before.stream().filter(port -> !ports.get().contains(port)).toList();
            if (!dropped.isEmpty()) {
                LOG.warn(
                        "purges no longer cover the old ports {} automatically; if a site still"
                                + " uses one of them, include the port in the URLs that you purge",
                        dropped);
            }
            writer.execute(this::write);
        }
    }

    /**
     * Records the key rules of the given routes, and returns a copy of the routes that includes the
     * former rules as well. This lets purges match keys that were created under those rules.
     */
    synchronized Routes remember(Routes next) {
        List<String> current = next.keyRules().stream().map(KeyRule::toLine).distinct().toList();
        boolean isNew = !lines.containsAll(current);
        current.forEach(lines::remove);
        if (lines.size() > MAX_FORMER) {
            LOG.warn(
                    "dropped the {} oldest cache key rules from the history; {}",
                    lines.size() - MAX_FORMER,
                    ADVICE);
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

    private synchronized void write() {
        List<String> all = new ArrayList<>(lines);
        if (!ports.get().isEmpty()) {
            all.add(
                    ports.get().stream()
                            .map(String::valueOf)
                            .collect(Collectors.joining(" ", PORTS, "")));
        }
        file.write(() -> String.join("\n", all).getBytes(ISO_8859_1));
    }
}
