package io.neurocache.edge.cache.fill;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.neurocache.base.LruTable;
import io.neurocache.base.staleness.ContentKind;
import io.neurocache.base.staleness.StaleRule;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.environment.StateFile;
import io.neurocache.edge.model.environment.Worker;
import io.neurocache.edge.model.insight.RouteChanges;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Holds the {@link StaleRule} of each route, and saves the rules in a file so that they survive a
 * restart. Routes are identified by their site and name, so they also keep their rules when the
 * configuration is reloaded. This class is thread-safe.
 */
public final class StaleRules {

    /** The heap limit, which is enough for 400 busy routes or 4,000 quiet ones. */
    private static final int MAX_BYTES = 12 << 20;

    private static final Duration SAVE_DELAY = Duration.ofMinutes(1);

    private final StateFile file;
    private final Worker worker;
    private final AtomicBoolean isUnsaved = new AtomicBoolean();

    /** The rules by site and route. Guarded by this. */
    private final LruTable<RouteRule> rules = new LruTable<>(MAX_BYTES);

    /** A rule, together with the names of its site and route. */
    private record RouteRule(String site, String route, StaleRule rule) {}

    /**
     * Reads the saved rules, if there are any. This constructor blocks on disk I/O.
     *
     * @param worker the worker that writes the file
     */
    public StaleRules(Path path, Worker worker) {
        this.file = new StateFile(path, "the node may have to relearn how often pages change");
        this.worker = worker;
        file.read(saved -> Files.readAllLines(saved).forEach(this::read));
    }

    private void read(String line) {
        String[] words = line.split(" ", -1);
        if (words.length != 3) {
            throw new IllegalArgumentException("the file is corrupt");
        }
        String route = URLDecoder.decode(words[1], UTF_8);
        StaleRule.fromBytes(Base64.getDecoder().decode(words[2]))
                .ifPresent(rule -> add(new RouteRule(words[0], route, rule)));
    }

    private void add(RouteRule entry) {
        rules.put(keyOf(entry.site, entry.route), entry, entry.rule.heapBytes());
    }

    private static String keyOf(String site, String route) {
        return site + ' ' + route;
    }

    /** Returns a route's rule. Call {@link #updated} after updating the rule. */
    synchronized StaleRule of(Route route) {
        RouteRule entry = rules.get(keyOf(route.site(), route.name()));
        if (entry == null) {
            entry = new RouteRule(route.site(), route.name(), new StaleRule());
            add(entry);
        }
        return entry.rule;
    }

    private synchronized List<RouteRule> snapshot() {
        return rules.values();
    }

    /** Returns the counts for every route and kind of content that has had a refetch. */
    public List<RouteChanges> counts() {
        List<RouteChanges> all = new ArrayList<>();
        for (RouteRule entry : snapshot()) {
            for (ContentKind kind : ContentKind.values()) {
                StaleRule.Counts counts = entry.rule.counts(kind);
                if (counts.refetches() > 0) {
                    all.add(new RouteChanges(entry.site, kind, counts));
                }
            }
        }
        return all;
    }

    /** Accounts for the new size of a route's rule, and saves the rules within a minute. */
    synchronized void updated(Route route) {
        add(new RouteRule(route.site(), route.name(), of(route)));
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
        for (RouteRule entry : snapshot()) {
            String route = URLEncoder.encode(entry.route, UTF_8);
            String state = Base64.getEncoder().encodeToString(entry.rule.toBytes());
            text.append(String.join(" ", entry.site, route, state)).append('\n');
        }
        file.write(() -> text.toString().getBytes(UTF_8));
    }
}
