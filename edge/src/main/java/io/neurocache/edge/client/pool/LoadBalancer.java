package io.neurocache.edge.client.pool;

import io.neurocache.base.Hashes;
import io.neurocache.edge.address.OriginAddress;
import io.neurocache.edge.client.Caller;
import io.neurocache.edge.config.OriginGroup;
import io.neurocache.edge.config.OriginRules;
import io.neurocache.edge.http.RequestHead;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Orders the addresses of a group for each request. Safe from any thread: all event loops share it.
 */
final class LoadBalancer {
    private static final int MAX_ADDRESSES = 4096;

    private final ConcurrentMap<OriginAddress, AddressLoad> loads = new ConcurrentHashMap<>();

    /**
     * An address with what decides on its place. The lowest load comes first, then the lowest draw.
     */
    private record Candidate(OriginAddress address, double load, double draw) {
        static final Comparator<Candidate> ORDER =
                Comparator.comparingDouble(Candidate::load).thenComparingDouble(Candidate::draw);
    }

    /** Returns the load of an address. */
    AddressLoad load(OriginAddress address) {
        if (loads.size() >= MAX_ADDRESSES) {
            // Left over from earlier configurations. Calls in progress keep theirs.
            loads.values().removeIf(load -> load.active() == 0);
        }
        return loads.computeIfAbsent(address, _ -> new AddressLoad());
    }

    /** Returns the addresses in the order to try them, whether or not they are healthy. */
    List<OriginAddress> order(OriginGroup group, RequestHead head, Caller caller) {
        List<OriginAddress> addresses = group.addresses();
        OriginRules rules = group.rules();
        if (addresses.size() == 1) {
            return addresses;
        }
        return switch (rules.balance()) {
            case FIRST -> addresses;
            case LEAST_REQUESTS -> byLoad(addresses, rules.weights());
            case URL -> byHash(addresses, rules.weights(), head.target());
            case CLIENT -> byHash(addresses, rules.weights(), caller.client().toString());
        };
    }

    /** Returns a ranking that is the same for all requests of a client. */
    List<OriginAddress> orderForLogin(OriginGroup group, Caller caller) {
        return group.rules().balance() == OriginRules.Balance.FIRST
                ? group.addresses()
                : byHash(group.addresses(), group.rules().weights(), caller.client().toString());
    }

    private List<OriginAddress> byLoad(List<OriginAddress> addresses, List<Integer> weights) {
        List<Candidate> candidates = new ArrayList<>(addresses.size());
        for (int i = 0; i < addresses.size(); i++) {
            OriginAddress address = addresses.get(i);
            int weight = weight(weights, i);
            AddressLoad load = loads.get(address);
            double active = load == null ? 0 : load.active();
            double random = 1 - ThreadLocalRandom.current().nextDouble();
            candidates.add(new Candidate(address, active / weight, draw(random, weight)));
        }
        return sorted(candidates);
    }

    /**
     * Rendezvous hashing: if an address is added or removed, only its own share of the keys moves.
     */
    private static List<OriginAddress> byHash(
            List<OriginAddress> addresses, List<Integer> weights, String key) {
        List<Candidate> candidates = new ArrayList<>(addresses.size());
        for (int i = 0; i < addresses.size(); i++) {
            OriginAddress address = addresses.get(i);
            long pair = (long) key.hashCode() << 32 ^ address.toString().hashCode();
            long bits = Hashes.mix(pair + 0x9e3779b97f4a7c15L);
            double uniform = ((bits >>> 11) + 1) * 0x1.0p-53;
            candidates.add(new Candidate(address, 0, draw(uniform, weight(weights, i))));
        }
        return sorted(candidates);
    }

    private static List<OriginAddress> sorted(List<Candidate> candidates) {
        candidates.sort(Candidate.ORDER);
        return candidates.stream().map(Candidate::address).toList();
    }

    private static int weight(List<Integer> weights, int index) {
        return weights.isEmpty() ? 1 : weights.get(index);
    }

    /**
     * Turns a uniform number in (0, 1] into an exponential one. Each address then has the lowest of
     * all with a probability in proportion to its weight.
     */
    private static double draw(double uniform, int weight) {
        return -Math.log(uniform) / weight;
    }
}
