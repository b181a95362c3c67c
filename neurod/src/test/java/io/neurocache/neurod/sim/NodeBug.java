package io.neurocache.neurod.sim;

import io.neurocache.cluster.state.PurgeHistory;
import io.neurocache.raft.sim.Mutant;
import java.util.function.Predicate;

/** Bugs in the main code that the simulation of whole nodes must find. */
enum NodeBug {
    LEASE_COVERS_AN_EARLIER_LOOKUP(
            636,
            NodeBug::hasStalls,
            "edge/cache/Lookup.java",
            "leased = cluster.isLeased([seenIndex])",
            "cluster.appliedIndex()"),
    PURGED_RESPONSE_IS_SHARED(
            34,
            NodeBug::isStrict,
            "edge/fill/FillDelivery.java",
            "|| [!purgeGuard.isCurrent()])",
            "false"),
    PURGED_VALIDATION_IS_SHARED(
            8,
            NodeBug::keepsObjects,
            "edge/fill/FillDelivery.java",
            "boolean isCurrent = [purgeGuard.isCurrent()];",
            "true"),
    PURGED_RESPONSE_REPLACES_AN_ERROR(
            16,
            NodeBug::keepsObjects,
            "edge/fill/FillDelivery.java",
            "[isPurged()] ? WaitingRequest::retry",
            "false"),
    COPY_GETS_A_LATER_INDEX(
            12,
            NodeBug::isStrict,
            "edge/fill/Fill.java",
            "purgeGuard.lowerIndex([peer.asOfIndex()]);",
            "Long.MAX_VALUE"),
    LAGGING_PEER_SENDS_COPIES(
            310,
            NodeBug::hasLongLeases,
            "edge/cache/Cache.java",
            "[cluster.appliedIndex() >= peer.lastPurgeIndex()]",
            "true"),
    FORGOTTEN_PURGES_ARE_VALIDATED(
            209,
            NodeBug::hasShortHistory,
            "edge/store/StoredObjects.java",
            "Purge.Target.ALL, List.of(), [false]",
            "true"),
    FORGOTTEN_PURGES_ARE_IGNORED(
            209,
            NodeBug::hasShortHistory,
            "neurod/cluster/CacheUpdates.java",
            "[skippedIndex > settledIndex]",
            "false"),
    UNLEASED_RESPONSE_IS_VALIDATED(
            29,
            NodeBug::hasPartitions,
            "edge/fill/Fill.java",
            "[request.mayReuse(cluster, purgeGuard.index())]",
            "true"),
    HIT_WITHOUT_A_LEASE(
            29,
            NodeBug::hasPartitions,
            "edge/cache/Lookup.java",
            "boolean isCovered = [mayServe]",
            "true"),
    FILL_IS_JOINED_WITHOUT_A_LEASE(
            68, NodeBug::hasPartitions, "edge/fill/ActiveFills.java", "if ([mayJoin] ||", "true"),
    RESPONSE_IS_DATED_WHEN_IT_ARRIVES(
            11,
            NodeBug::isStrict,
            "edge/store/PurgeGuard.java",
            "public long index() { return [index];",
            "Math.max(index, activePurges.last())"),
    PURGED_RESPONSE_IS_PUBLISHED(
            34,
            NodeBug::isStrict,
            "edge/store/Variants.java",
            "if ([!purgeGuard.isCurrent()])",
            "false"),
    PURGES_OF_A_SNAPSHOT_ARE_SKIPPED(
            106,
            NodeBug::hasRestarts,
            "neurod/cluster/CacheUpdates.java",
            "[Math.max(settledIndex, skippedIndex)]",
            "appliedIndex"),
    LEASE_DOES_NOT_END(
            62,
            NodeBug::hasPartitions,
            "cluster/server/Lease.java",
            "[nowNanos - endNanos] <",
            "askedNanos - endNanos"),
    LEASE_STARTS_AT_THE_GRANT(
            68,
            NodeBug::hasPartitions,
            "cluster/server/LeaseRenewer.java",
            "hold([granted], kv);",
            "new Lease(nowNanos, nowNanos + leaseNanos, granted.staleNanos(), granted.index())"),
    GRANT_WITHOUT_A_HEARTBEAT_ROUND(
            68,
            NodeBug::hasPartitions,
            "cluster/server/RequestHandler.java",
            "[driver.readLazily(pendingRequest);]",
            "pendingRequest.confirmed(driver.node().commitIndex());"),
    NEW_LEADER_DOES_NOT_WAIT(
            310,
            NodeBug::hasLongLeases,
            "cluster/server/LeaseTable.java",
            "[each.hold(nowNanos);]",
            ""),
    REQUEST_COUNTS_AS_ACKNOWLEDGEMENT(
            34,
            NodeBug::isStrict,
            "cluster/server/LeaseTable.java",
            "holder.acknowledged = [request.applied()];",
            "commitIndex"),
    TIME_AFTER_A_LEASE_IS_IGNORED(
            17,
            NodePlan::servesCutOffForever,
            "cluster/server/LeaseTable.java",
            "nowNanos, [each.logged.staleMillis()]);",
            "0"),
    PURGE_IS_CONFIRMED_AT_COMMIT(
            199,
            NodeBug::hasLongLeases,
            "cluster/server/LeaseTable.java",
            "[each.acknowledged < index && all > 0]",
            "false");

    /** A seed that finds it. */
    final long seed;

    /** The runs in which it is worth searching for a new seed. */
    @SuppressWarnings("ImmutableEnumChecker") // a function without state
    final Predicate<NodePlan> suits;

    private final String file;
    private final String text;
    private final String wrong;

    /**
     * Describes a bug.
     *
     * @param text a piece of the file, with an expression or a statement in square brackets
     * @param wrong replaces what is in the brackets
     */
    NodeBug(long seed, Predicate<NodePlan> suits, String file, String text, String wrong) {
        this.seed = seed;
        this.suits = suits;
        this.file = file;
        this.text = text;
        this.wrong = wrong;
    }

    /** Returns the edit after which the code has this bug while a condition holds. */
    Mutant.Edit edit(String condition) {
        String[] parts = text.split("[\\[\\]]", -1);
        String choice = parts[1].endsWith(";") ? "if (%s) { %s } else { %s }" : "(%s ? %s : %s)";
        return new Mutant.Edit(
                file,
                String.join("", parts),
                parts[0] + choice.formatted(condition, wrong, parts[1]) + parts[2]);
    }

    /** Returns whether purges are confirmed soon although a node is cut off. */
    private static boolean isStrict(NodePlan plan) {
        return plan.staleMillis() == 0
                && plan.tuning().longLeasePermille() == 0
                && plan.purgeMillis() < 300;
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

    private static boolean hasShortHistory(NodePlan plan) {
        return hasRestarts(plan) && plan.tuning().purgeHistoryBytes() < PurgeHistory.MAX_BYTES;
    }
}
