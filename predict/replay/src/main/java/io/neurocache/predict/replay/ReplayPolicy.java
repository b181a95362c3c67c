package io.neurocache.predict.replay;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.neurocache.predict.eviction.PolicyConfig;
import io.neurocache.predict.eviction.PolicyKind;
import io.neurocache.predict.trace.Trace;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/** A policy that can be replayed: one of ours, or a reference. */
public sealed interface ReplayPolicy {
    /** Returns the name used on the command line and in reports. */
    String label();

    /** Returns the caches to simulate; if there are several, the one that saves the most counts. */
    List<Simulation> simulations(Trace trace, long capacity, ReplayOptions options);

    /** Returns all policies. */
    static List<ReplayPolicy> all() {
        List<ReplayPolicy> all = new ArrayList<>();
        for (PolicyKind kind : PolicyKind.values()) {
            all.add(new Ours(kind));
        }
        all.add(new CaffeineReference());
        all.add(new BeladyReference());
        return all;
    }

    /**
     * Parses {@code all}, or names separated by commas.
     *
     * @throws IllegalArgumentException if a name is unknown; the message lists the known ones
     */
    static List<ReplayPolicy> parse(String text) {
        Set<ReplayPolicy> chosen = new LinkedHashSet<>();
        for (String name : Arrays.asList(text.toLowerCase(Locale.ROOT).split(",", -1))) {
            String label = name.strip();
            List<ReplayPolicy> named =
                    all().stream()
                            .filter(each -> label.equals("all") || each.label().equals(label))
                            .toList();
            if (named.isEmpty()) {
                throw new IllegalArgumentException(
                        "unknown policy \""
                                + label
                                + "\": expected all, or some of "
                                + all().stream()
                                        .map(ReplayPolicy::label)
                                        .collect(Collectors.joining(", ")));
            }
            chosen.addAll(named);
        }
        return List.copyOf(chosen);
    }

    /** One of our policies. */
    record Ours(PolicyKind kind) implements ReplayPolicy {
        @Override
        public String label() {
            return kind.label();
        }

        @Override
        public List<Simulation> simulations(Trace trace, long capacity, ReplayOptions options) {
            Goal goal = options.goal();
            PolicyConfig config = new PolicyConfig(capacity, goal.objective(), options.seed());
            return List.of(
                    new PolicySimulation(
                            trace,
                            kind.create(config),
                            capacity,
                            key -> goal.missCost(trace, key, options.prices())));
        }
    }

    /**
     * The Caffeine library, whose policy is W-TinyLFU. Its random generator cannot be seeded, so
     * this is the only policy whose results vary slightly between runs.
     */
    record CaffeineReference() implements ReplayPolicy {
        @Override
        public String label() {
            return "caffeine";
        }

        @Override
        public List<Simulation> simulations(Trace trace, long capacity, ReplayOptions options) {
            Cache<Integer, Integer> cache =
                    Caffeine.newBuilder()
                            .executor(Runnable::run)
                            .maximumWeight(capacity)
                            .weigher((Integer key, Integer bytes) -> bytes)
                            .build();
            return List.of(key -> {
                boolean isHit = cache.getIfPresent(key) != null;
                if (!isHit) {
                    cache.put(key, (int) Math.min(trace.size(key), Integer.MAX_VALUE));
                }
                return isHit;
            });
        }
    }

    /** The better of two rules that know the future, as an upper bound. */
    record BeladyReference() implements ReplayPolicy {
        @Override
        public String label() {
            return "belady";
        }

        @Override
        public List<Simulation> simulations(Trace trace, long capacity, ReplayOptions options) {
            int[] nextUses = BeladySimulation.nextUses(trace);
            Simulation farthest = new BeladySimulation(trace, nextUses, capacity);
            return trace.sized()
                    ? List.of(
                            farthest,
                            new BeladySizeSimulation(trace, nextUses, capacity, options.seed()))
                    : List.of(farthest);
        }
    }
}
