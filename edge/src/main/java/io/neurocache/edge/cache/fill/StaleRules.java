package io.neurocache.edge.cache.fill;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.neurocache.base.AtomicFiles;
import io.neurocache.base.staleness.ContentKind;
import io.neurocache.base.staleness.StaleRule;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.environment.Worker;
import io.neurocache.edge.model.insight.RouteChanges;
import java.io.IOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds the {@link StaleRule} of each route, and saves the rules in a file so that they survive a
 * restart. Routes are identified by their site and name, so they also keep their rules when the
 * configuration is reloaded. This class is thread-safe.
 */
public final class StaleRules {
    private static final Logger LOG = LoggerFactory.getLogger(StaleRules.class);

    /** The maximum number of rules. The least recently used rule is evicted first. */
    private static final int MAX_RULES = 4_096;

    private static final Duration SAVE_DELAY = Duration.ofMinutes(1);

    private final Path file;
    private final Worker worker;
    private final AtomicBoolean isUnsaved = new AtomicBoolean();

    /** The rules, least recently used first. Guarded by this. */
    private final SequencedMap<Name, StaleRule> rules = new LinkedHashMap<>(16, .75f, true);

    /** The key under which a route's rule is kept. */
    private record Name(String site, String route) {}

    /**
     * Reads the saved rules, if there are any. This constructor blocks on disk I/O.
     *
     * @param worker the worker that writes the file
     */
    public StaleRules(Path file, Worker worker) {
        this.file = file;
        this.worker = worker;
        try {
            if (Files.exists(file)) {
                Files.readAllLines(file).stream().limit(MAX_RULES).forEach(this::read);
            }
        } catch (IOException | IllegalArgumentException e) {
            warn("read", e);
        }
    }

    private void read(String line) {
        String[] words = line.split(" ", -1);
        if (words.length != 3) {
            throw new IllegalArgumentException("the file is corrupt");
        }
        Name name = new Name(words[0], URLDecoder.decode(words[1], UTF_8));
        StaleRule.fromBytes(Base64.getDecoder().decode(words[2]))
                .ifPresent(rule -> rules.put(name, rule));
    }

    /** Returns a route's rule. Call {@link #saveLater} after updating the rule. */
    synchronized StaleRule of(Route route) {
        Name name = new Name(route.site(), route.name());
        StaleRule rule = rules.computeIfAbsent(name, _ -> new StaleRule());
        if (rules.size() > MAX_RULES) {
            rules.pollFirstEntry();
        }
        return rule;
    }

    private synchronized Map<Name, StaleRule> snapshot() {
        return new LinkedHashMap<>(rules);
    }

    /** Returns the counts for every route and kind of content that has had a refetch. */
    public List<RouteChanges> counts() {
        List<RouteChanges> all = new ArrayList<>();
        snapshot()
                .forEach((name, rule) -> {
                    for (ContentKind kind : ContentKind.values()) {
                        StaleRule.Counts counts = rule.counts(kind);
                        if (counts.refetches() > 0) {
                            all.add(new RouteChanges(name.site, name.route, kind, counts));
                        }
                    }
                });
        return all;
    }

    /** Ensures that the rules are saved within a minute. */
    void saveLater() {
        if (isUnsaved.compareAndSet(false, true)) {
            var _ = worker.schedule(this::save, SAVE_DELAY.toNanos());
        }
    }

    /**
     * Writes the file if any rule has changed. This method blocks, and must be called either on the
     * worker or after the worker has been closed.
     */
    public void save() {
        if (!isUnsaved.getAndSet(false)) {
            return;
        }
        StringBuilder text = new StringBuilder();
        snapshot()
                .forEach((name, rule) -> {
                    String route = URLEncoder.encode(name.route, UTF_8);
                    String state = Base64.getEncoder().encodeToString(rule.toBytes());
                    text.append(String.join(" ", name.site, route, state)).append('\n');
                });
        try {
            AtomicFiles.writePublic(file, text.toString().getBytes(UTF_8));
        } catch (IOException e) {
            warn("write", e);
        }
    }

    private void warn(String action, Exception e) {
        LOG.warn(
                "cannot {} {}: {}; the node may have to relearn how often its routes change",
                action,
                file,
                e.getMessage());
    }
}
