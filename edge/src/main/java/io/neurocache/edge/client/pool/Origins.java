package io.neurocache.edge.client.pool;

import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Ticker;
import io.neurocache.edge.client.Caller;
import io.neurocache.edge.client.OriginOptions;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.address.OriginAddress;
import io.neurocache.edge.model.config.OriginGroup;
import io.neurocache.edge.model.config.OriginSite;
import io.neurocache.edge.model.exchange.Purpose;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * The registry of origins that are in use, including their servers, health and load. It only holds
 * state and never sends requests. This class is thread-safe.
 */
final class Origins {
    /**
     * The key of an {@link Origin}. It comes entirely from the configuration, so clients cannot
     * influence it.
     */
    private record Use(OriginAddress address, OriginSite site, String healthPath) {
        Use(OriginGroup group, OriginAddress address) {
            this(address, group.site(), group.healthPath());
        }

        static Set<Use> allOf(List<OriginGroup> groups) {
            Set<Use> uses = new HashSet<>();
            for (OriginGroup group : groups) {
                group.addresses().forEach(address -> uses.add(new Use(group, address)));
            }
            return uses;
        }

        /**
         * Omits the TLS settings of the site, because hashing them would slow down every request.
         */
        @Override
        public int hashCode() {
            return 31 * (31 * address.hashCode() + site.name().hashCode())
                    + site.healthHost().hashCode();
        }
    }

    private final Map<Use, Origin> origins = new ConcurrentHashMap<>();
    private final LoadBalancer balancer = new LoadBalancer();
    private final OriginOptions.Health rules;
    private final HostResolver names;
    private final Ticker ticker;
    private final Runnable onAdded;

    /** The groups that were configured at the time of the previous sweep. */
    private volatile List<OriginGroup> previous = List.of();

    /** The origins of the {@link #previous} groups. */
    private volatile Set<Use> previousUses = Set.of();

    /** Creates a registry that runs {@code onAdded} after adding an origin. */
    Origins(OriginOptions.Health rules, HostResolver names, Ticker ticker, Runnable onAdded) {
        this.rules = rules;
        this.names = names;
        this.ticker = ticker;
        this.onAdded = onAdded;
    }

    /** Returns the origin for one of a group's addresses, creating it if necessary. */
    Origin get(OriginGroup group, OriginAddress address) {
        Use use = new Use(group, address);
        Origin origin = origins.get(use);
        if (origin == null) {
            origin =
                    origins.computeIfAbsent(
                            use,
                            _ ->
                                    new Origin(
                                            address,
                                            group,
                                            rules,
                                            names,
                                            ticker,
                                            () -> load(address).stats));
            onAdded.run();
        }
        return origin;
    }

    boolean isEmpty() {
        return origins.isEmpty();
    }

    /**
     * Returns the load tracker for an address, which is shared by all sites that use the address.
     */
    AddressLoad load(OriginAddress address) {
        return balancer.load(address);
    }

    /**
     * Marks a group as recently used, and returns a new, mutable list of its servers in the order
     * in which the request should try them.
     */
    List<OriginServer> select(EventLoop loop, OriginGroup group, RequestHead head, Caller caller) {
        List<OriginServer> servers = new ArrayList<>();
        for (OriginAddress address : balancer.order(group, head, caller)) {
            Origin origin = get(group, address);
            origin.used(group, loop);
            servers.addAll(LoadBalancer.order(origin, group.rules(), head, caller));
        }
        return LoadBalancer.sort(servers, server -> server.rank(ticker.nanoTime()));
    }

    /** Returns whether all servers of a group are known to be down. */
    boolean isFailing(OriginGroup group) {
        for (OriginAddress address : group.addresses()) {
            Origin origin = origins.get(new Use(group, address));
            if (origin == null || origin.servers().stream().anyMatch(server -> !server.isDown())) {
                return false;
            }
        }
        return true;
    }

    /**
     * Removes the origins that have not been used recently, and passes each remaining origin to
     * {@code kept}. An origin with an outage is retained for as long as it is configured, so that
     * its recovery is detected.
     *
     * <p>An origin whose settings have been replaced is removed immediately, because the old
     * settings may be the reason why its checks fail. If one of its servers is down, the origin is
     * left to expire instead. Otherwise, the outage would go unreported until a check with the new
     * settings had failed, which can take as long as its timeout.
     */
    void sweep(List<OriginGroup> configured, Consumer<Origin> kept) {
        Set<Use> before = previousUses;
        Set<Use> now = previous.equals(configured) ? before : Use.allOf(configured);
        previous = configured;
        previousUses = now;
        origins.forEach((use, origin) -> {
            boolean isUnused =
                    origin.isExpired(ticker.nanoTime())
                            && !(origin.hasOutage() && now.contains(use));
            boolean isObsolete =
                    before.contains(use)
                            && !now.contains(use)
                            && origin.servers().stream().noneMatch(OriginServer::isDown);
            if (isUnused || isObsolete) {
                origins.remove(use);
                origin.close();
            } else {
                kept.accept(origin);
            }
        });
    }

    long requests(Purpose purpose) {
        return balancer.requests(purpose);
    }
}
