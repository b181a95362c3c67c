package io.neurocache.neurod.sim;

import io.neurocache.cluster.sim.ServerSimulation;
import io.neurocache.cluster.sim.SimulatedBug;
import java.util.List;
import java.util.function.Predicate;

/** Bugs in the main code that the simulation of whole nodes must find. */
@SuppressWarnings("ImmutableEnumChecker") // a function without state, and a record of strings
enum NodeBug implements SimulatedBug {
    LEASE_COVERS_AN_EARLIER_LOOKUP(
            2488534,
            NodeBug::hasStalls,
            "edge/cache/Lookup.java",
            "leased = cluster.isLeased([seenIndex])",
            "cluster.appliedIndex()"),
    PURGED_RESPONSE_IS_SHARED(
            2308,
            NodeBug::isStrict,
            "edge/cache/fill/FillDelivery.java",
            "|| [!purgeGuard.isCurrent()] ||",
            "false"),
    PURGED_VALIDATION_IS_SHARED(
            56808,
            NodeBug::keepsObjects,
            "edge/cache/fill/FillDelivery.java",
            "boolean isCurrent = [purgeGuard.isCurrent()];",
            "true"),
    PURGED_RESPONSE_REPLACES_AN_ERROR(
            11816,
            NodeBug::keepsObjects,
            "edge/cache/fill/FillDelivery.java",
            "[isPurged()] ? WaitingRequest::retry",
            "false"),
    COPY_GETS_A_LATER_INDEX(
            5250,
            NodeBug::isStrict,
            "edge/cache/fill/Fill.java",
            "purgeGuard.lowerIndex([peer.asOfIndex()]);",
            "Long.MAX_VALUE"),
    LAGGING_PEER_SENDS_COPIES(
            285712,
            NodeBug::hasLongLeases,
            "edge/cache/Cache.java",
            "[cluster.appliedIndex() >= peer.lastPurgeIndex()]",
            "true"),
    PEER_JOINS_ANY_FILL(
            50528,
            NodeBug::hasOneZone,
            "edge/cache/fill/Fill.java",
            "&& [path.hasReached(firstHop)]",
            "true"),
    REVALIDATION_SKIPS_THE_OWNER(
            38,
            NodeBug::hasOneZone,
            "edge/cache/fill/Fill.java",
            "usesPeers = [isShared()] &&",
            "isShared() && validation == null"),
    OWNER_IS_IN_ANY_ZONE(
            2,
            plan -> !hasOneZone(plan),
            "edge/cache/upstream/PeerSet.java",
            "return [peer.place().zone().equals(place.zone())];",
            "true"),
    FORGOTTEN_PURGES_ARE_VALIDATED(
            1150439,
            NodeBug::hasShortHistory,
            "edge/store/StoredObjects.java",
            "Purge.Target.ALL, List.of(), [false]",
            "true"),
    FORGOTTEN_PURGES_ARE_IGNORED(
            605567,
            NodeBug::hasShortHistory,
            "neurod/cluster/RaftCluster.java",
            "[skippedIndex > settledIndex]",
            "false"),
    UNLEASED_RESPONSE_IS_VALIDATED(
            858,
            NodeBug::hasPartitions,
            "edge/cache/fill/FillStore.java",
            "[request.mayReuse(cluster, purgeGuard.index())]",
            "true"),
    HIT_WITHOUT_A_LEASE(
            858,
            NodeBug::hasPartitions,
            "edge/cache/Lookup.java",
            "boolean leasePermits = [mayServe]",
            "true"),
    FILL_IS_JOINED_WITHOUT_A_LEASE(
            16684,
            NodeBug::hasPartitions,
            "edge/cache/fill/ActiveFills.java",
            "-> [mayJoin] ||",
            "true"),
    RESPONSE_IS_DATED_WHEN_IT_ARRIVES(
            696,
            NodeBug::isStrict,
            "edge/store/PurgeGuard.java",
            "public long index() { return [index];",
            "Math.max(index, activePurges.last())"),
    PURGED_RESPONSE_IS_PUBLISHED(
            5823,
            NodeBug::isStrict,
            "edge/store/Variants.java",
            "if ([!purgeGuard.mayPublish()])",
            "false"),
    PENDING_PURGE_IS_IGNORED(
            3331,
            plan -> isStrict(plan) && plan.hasSlowDisks(),
            "edge/store/Variants.java",
            "if ([purges.isEmpty()] ||",
            "true"),
    SLICES_OF_TWO_VERSIONS_ARE_MIXED(
            38,
            NodePlan::hasFilms,
            "edge/http/rules/Slice.java",
            "return [layout.id().startsWith(Slices.version(response, wholeLength))];",
            "true"),
    SLICES_OUTLIVE_THEIR_HEAD(
            52,
            NodePlan::hasFilms,
            "edge/http/rules/Slices.java",
            "toHexDigits([generation])",
            "0L"),
    PURGES_OF_A_SNAPSHOT_ARE_SKIPPED(
            19097,
            NodeBug::hasRestarts,
            "neurod/cluster/RaftCluster.java",
            "[Math.max(settledIndex, skippedIndex)]",
            "index"),
    OLDER_SLAB_IS_TRUSTED(
            79585,
            NodeBug::hasOldSlabs,
            "edge/store/SlabPosition.java",
            "[Math.min(volume.mark(CHECKPOINT), appliedIndex)]",
            "appliedIndex"),
    /**
     * This bug does not affect {@link Traffic#KEPT}, so the simulation has to detect it on keys
     * that are also deleted.
     */
    NEW_UPLOAD_HAS_NO_HOLDERS(
            443,
            plan -> plan.evictPermille() == 0 && plan.putMillis() < 400,
            "cluster/state/Catalog.java",
            "[put(CacheEntry.put(supersede, index));]",
            "var entry = CacheEntry.put(supersede, index); put(entry.restrictedTo(_ ->"
                    + " get(entry.key()) != null || entry.key().text().endsWith(\"u0\")));"),
    LEASE_DOES_NOT_END(
            858,
            NodeBug::hasPartitions,
            "cluster/server/Lease.java",
            "[nowNanos - endNanos] <",
            "-1L"),
    LEASE_STARTS_AT_THE_GRANT(
            68907,
            NodeBug::hasPartitions,
            "cluster/server/LeaseRenewer.java",
            "hold([granted], kv);",
            "new Lease(nowNanos + leaseNanos, granted.staleNanos(), granted.index())"),
    GRANT_WITHOUT_A_HEARTBEAT_ROUND(
            2308,
            NodeBug::hasPartitions,
            "cluster/server/RequestHandler.java",
            "[driver.readLazily(pendingRequest);]",
            "pendingRequest.confirmed(driver.node().commitIndex());"),
    NEW_LEADER_DOES_NOT_WAIT(
            66550,
            plan -> hasPartitions(plan) && plan.leaseMillis() > 800,
            "cluster/server/LeaseTable.java",
            "[each.hold(nowNanos);]",
            ""),
    REQUEST_COUNTS_AS_ACKNOWLEDGEMENT(
            3690,
            NodeBug::isStrict,
            "cluster/server/LeaseTable.java",
            "holder.acknowledged = [request.applied()];",
            "commitIndex"),
    TIME_AFTER_A_LEASE_IS_IGNORED(
            679,
            NodePlan::servesCutOffForever,
            "cluster/server/LeaseTable.java",
            "nowNanos, [each.logged.staleMillis()]);",
            "0"),
    PENDING_NODE_IS_NOT_LISTED(
            8487,
            NodePlan::servesCutOffForever,
            "edge/handler/write/WriteReplies.java",
            "var nodes = [pending.stream()].map(",
            "pending.stream().skip(1)"),
    PURGE_IS_CONFIRMED_AT_COMMIT(
            30513,
            NodeBug::hasLongLeases,
            "cluster/server/LeaseTable.java",
            "[each.acknowledged < index && all > 0]",
            "false");

    private final long seed;
    private final Predicate<NodePlan> suits;
    private final Place place;

    NodeBug(long seed, Predicate<NodePlan> suits, String file, String text, String wrong) {
        this.seed = seed;
        this.suits = suits;
        this.place = new Place(file, text, wrong);
    }

    @Override
    public List<Place> places() {
        return List.of(place);
    }

    @Override
    public long seed() {
        return seed;
    }

    @Override
    public boolean suits(long candidate) {
        NodePlan plan = NodePlan.of(candidate);
        return plan.tuning().slowdown() > 1
                && ServerSimulation.isPlain(candidate)
                && suits.test(plan);
    }

    @Override
    public void run(long candidate) {
        NodeSimulation.liveWithoutDownloads(candidate, null);
    }

    /** Returns whether purges are confirmed soon although a node is partitioned. */
    private static boolean isStrict(NodePlan plan) {
        return plan.staleMillis() == 0
                && plan.tuning().longLeasePermille() == 0
                && plan.purgeMillis() < 300;
    }

    private static boolean hasOneZone(NodePlan plan) {
        return plan.zones() == 1;
    }

    private static boolean hasLongLeases(NodePlan plan) {
        return plan.tuning().longLeasePermille() > 0
                && plan.focus() == NodePlan.Focus.PARTITIONS
                && plan.staleMillis() == 0;
    }

    private static boolean keepsObjects(NodePlan plan) {
        return plan.purgeMillis() > 300 && plan.originMillis() <= 10 && plan.evictPermille() == 0;
    }

    private static boolean hasPartitions(NodePlan plan) {
        return isStrict(plan)
                && plan.focus() == NodePlan.Focus.PARTITIONS
                && plan.faultMillis() < 1_500;
    }

    private static boolean hasStalls(NodePlan plan) {
        return hasPartitions(plan)
                && plan.stallPermille() > 0
                && plan.leaseMillis() < 500
                && plan.originMillis() <= 10;
    }

    private static boolean hasRestarts(NodePlan plan) {
        return isStrict(plan) && plan.focus() == NodePlan.Focus.RESTARTS;
    }

    private static boolean hasOldSlabs(NodePlan plan) {
        return hasRestarts(plan) && plan.oldSlabPermille() > 500;
    }

    private static boolean hasShortHistory(NodePlan plan) {
        return hasOldSlabs(plan) && plan.tuning().purgeHistoryBytes() < 400;
    }
}
