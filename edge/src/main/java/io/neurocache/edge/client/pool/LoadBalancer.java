package io.neurocache.edge.client.pool;

import io.neurocache.base.Hashes;
import io.neurocache.edge.client.Caller;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.address.OriginAddress;
import io.neurocache.edge.model.config.OriginGroup;
import io.neurocache.edge.model.config.OriginRules;
import io.neurocache.edge.model.exchange.Purpose;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Decides the order in which a request tries the addresses of an origin group and the servers
 * behind each address. This class is thread-safe and is shared by all event loops.
 */
final class LoadBalancer {
    private static final int MAX_ADDRESSES = 4096;

    private final ConcurrentMap<OriginAddress, AddressLoad> loads = new ConcurrentHashMap<>();

    /**
     * An address or server together with its sort keys. Candidates are sorted by ascending load,
     * and ties are broken by the lowest {@code draw}, a random or hash-based number.
     */
    private record Candidate<T>(T choice, double load, double draw) {}

    AddressLoad load(OriginAddress address) {
        if (loads.size() >= MAX_ADDRESSES) {
            // Remove idle entries, which accumulate as the configuration changes. Entries with
            // active calls are kept.
            loads.values().removeIf(load -> load.active() == 0);
        }
        return loads.computeIfAbsent(address, _ -> new AddressLoad());
    }

    /**
     * Returns a group's addresses in the order in which to try them, without regard to their
     * health.
     */
    List<OriginAddress> order(OriginGroup group, RequestHead head, Caller caller) {
        List<OriginAddress> addresses = group.addresses();
        OriginRules rules = group.rules();
        return addresses.size() == 1 || rules.balance() == OriginRules.Balance.FIRST
                ? addresses
                : order(
                        addresses,
                        rules.weights(),
                        key(rules, head, caller),
                        address -> load(address).active());
    }

    /**
     * Returns the servers behind one address in the order in which to try them. Unlike addresses,
     * servers have no configured order or weights.
     */
    static List<OriginServer> order(
            Origin origin, OriginRules rules, RequestHead head, Caller caller) {
        List<OriginServer> servers = origin.servers();
        return servers.size() == 1
                ? servers
                : order(
                        servers,
                        List.of(),
                        key(rules, head, caller),
                        server -> server.active.get());
    }

    /**
     * Returns the affinity key that directs related requests to the same server, or null if
     * requests are balanced by load.
     */
    private static @Nullable String key(OriginRules rules, RequestHead head, Caller caller) {
        if (bindsClient(rules, caller)) {
            return caller.client().toString();
        }
        return rules.balance() == OriginRules.Balance.URL ? head.target() : null;
    }

    /** Returns whether all requests of the caller's client have to go to the same server. */
    static boolean bindsClient(OriginRules rules, Caller caller) {
        return caller.login() != null || rules.balance() == OriginRules.Balance.CLIENT;
    }

    private static <T> List<T> order(
            List<T> choices, List<Integer> weights, @Nullable String key, ToIntFunction<T> active) {
        List<Candidate<T>> candidates = new ArrayList<>(choices.size());
        for (int i = 0; i < choices.size(); i++) {
            T choice = choices.get(i);
            int weight = weights.isEmpty() ? 1 : weights.get(i);
            double load = key == null ? (double) active.applyAsInt(choice) / weight : 0;
            double uniform =
                    key == null ? 1 - ThreadLocalRandom.current().nextDouble() : hash(key, choice);
            // With exponentially distributed draws, a candidate's chance of having the lowest draw
            // is proportional to its weight.
            candidates.add(new Candidate<>(choice, load, -Math.log(uniform) / weight));
        }
        candidates.sort(
                Comparator.<Candidate<T>>comparingDouble(Candidate::load)
                        .thenComparingDouble(Candidate::draw));
        return candidates.stream().map(Candidate::choice).toList();
    }

    /**
     * Returns a score in (0, 1] for rendezvous hashing. With this scheme, adding or removing an
     * address or server moves only the keys that map to it.
     */
    private static double hash(String key, Object choice) {
        long pair = (long) key.hashCode() << 32 ^ choice.toString().hashCode();
        return ((Hashes.mix(pair + 0x9e3779b97f4a7c15L) >>> 11) + 1) * 0x1.0p-53;
    }

    /**
     * Sorts a list in place by ascending rank and returns it. Each rank is computed only once,
     * because a rank that changed during the sort would violate the comparator's contract.
     */
    static <T, R extends Comparable<R>> List<T> sort(List<T> choices, Function<T, R> rank) {
        if (choices.size() > 1) {
            Map<T, R> ranks = new HashMap<>();
            choices.sort(Comparator.comparing(choice -> ranks.computeIfAbsent(choice, rank)));
        }
        return choices;
    }

    long requests(Purpose purpose) {
        return loads.values().stream().mapToLong(load -> load.stats.requests(purpose)).sum();
    }
}
