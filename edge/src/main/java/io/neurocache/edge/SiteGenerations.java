package io.neurocache.edge;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.neurocache.base.AtomicFiles;
import io.neurocache.base.Sha256;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.config.Rule;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives a site a cold cache when it leaves observe mode. Observe mode neither checks nor replaces
 * the responses that were stored before it was turned on. Without this class, those responses would
 * be served again afterward, even if the report had shown their pages to be personalized.
 *
 * <p>Each site has a <i>generation</i> number, which is part of the {@linkplain Route#identity
 * identity} of its routes. A lookup ignores responses that were fetched under another identity, so
 * incrementing the number hides all earlier responses at once, including those that are still being
 * fetched. The numbers are local to this edge, and are saved in a file so that they survive
 * restarts.
 *
 * <p>This class is thread-safe. Its methods may block on disk I/O.
 */
final class SiteGenerations {
    private static final Logger LOG = LoggerFactory.getLogger(SiteGenerations.class);
    private static final String ADVICE = "purge any site that has been in observe mode";

    /** The number of hosts to remember beyond those in the current configuration. */
    private static final int MAX_FORMER_HOSTS = 10_000;

    /** The name under which the rules that do not belong to any site are recorded. */
    private static final String GENERAL_RULES = "";

    /**
     * The state of a site, as of the most recent configuration that included a given host.
     *
     * @param observedRules a digest of the rules that decided which requests were observed, or an
     *     empty string if none were
     */
    private record State(int generation, String observedRules) {
        static final State NEVER_OBSERVED = new State(0, "");

        /** Returns the generation to use once the site's observed rules have the given digest. */
        int generationAfter(String nextRules) {
            boolean mayHaveEnded = !observedRules.isEmpty() && !observedRules.equals(nextRules);
            return mayHaveEnded ? generation + 1 : generation;
        }
    }

    private final Path file;

    /**
     * The hosts that have ever been observed, from least to most recently configured. The state is
     * kept per host because a site has no stable name: its hosts can be reordered or moved.
     */
    private final SequencedMap<String, State> byHost = new LinkedHashMap<>();

    private Map<String, State> saved;

    SiteGenerations(Path file) {
        this.file = file;
        try {
            if (Files.exists(file)) {
                Files.readAllLines(file, UTF_8).forEach(this::read);
            }
        } catch (IOException | IllegalArgumentException e) {
            LOG.warn("cannot read {}: {}; {}", file, e.getMessage(), ADVICE);
        }
        saved = Map.copyOf(byHost);
    }

    private void read(String line) {
        String[] parts = line.split(" ", -1);
        if (parts.length != 3) {
            throw new IllegalArgumentException("a line does not have three fields");
        }
        byHost.put(parts[0], new State(Integer.parseInt(parts[1]), parts[2]));
    }

    /**
     * Records which of the given routes are observed, and starts a new generation for each site in
     * which some requests may have stopped being observed.
     *
     * @return the generation of each site, keyed by its list of hosts. The empty list stands for
     *     the rules that do not belong to a site.
     */
    synchronized Map<List<String>, Integer> update(Routes next) {
        Map<List<String>, Integer> generations = new HashMap<>();
        generations.put(List.of(), update(List.of(GENERAL_RULES), next.list()));
        next.sites()
                .values()
                .forEach(site -> generations.put(site.hosts(), update(site.hosts(), site.rules())));
        while (byHost.size() > MAX_FORMER_HOSTS + next.sites().hosts().size()) {
            String host = byHost.pollFirstEntry().getKey();
            LOG.warn(
                    "too many hosts have been removed to remember that {} was in observe mode;"
                            + " purge that host if you add it again",
                    host);
        }
        if (!byHost.equals(saved)) {
            write();
        }
        return generations;
    }

    private int update(List<String> hosts, List<Rule> rules) {
        String observedRules = digestOfObserved(rules);
        int generation = 0;
        for (String host : hosts) {
            State before = byHost.getOrDefault(host, State.NEVER_OBSERVED);
            generation = Math.max(generation, before.generationAfter(observedRules));
        }
        State state = new State(generation, observedRules);
        if (!state.equals(State.NEVER_OBSERVED)) {
            hosts.forEach(host -> byHost.putLast(host, state));
        }
        return generation;
    }

    private static String digestOfObserved(List<Rule> rules) {
        if (rules.stream().noneMatch(rule -> rule.get(RouteKey.OBSERVE, false))) {
            return "";
        }
        List<String> deciding =
                rules.stream()
                        .filter(rule -> rule.has(RouteKey.OBSERVE) || rule.lifts(RouteKey.OBSERVE))
                        .map(rule ->
                                rule
                                        + " "
                                        + rule.conditions().withValues()
                                        + " "
                                        + rule.find(RouteKey.OBSERVE))
                        .toList();
        return HexFormat.of().formatHex(Sha256.of(deciding.toString()));
    }

    private void write() {
        StringBuilder text = new StringBuilder();
        byHost.forEach((host, state) ->
                text.append(host + " " + state.generation + " " + state.observedRules + "\n"));
        try {
            // Keep the file private, because its digests could be used to guess a secret in a
            // rule's conditions.
            AtomicFiles.writeSecret(file, text.toString().getBytes(UTF_8));
            saved = Map.copyOf(byHost);
        } catch (IOException e) {
            // Only log the failure, because a full disk must not prevent the node from serving.
            LOG.warn("cannot write {}: {}; after a restart, {}", file, e.getMessage(), ADVICE);
        }
    }
}
