package io.neurocache.neurod.sim;

import io.neurocache.raft.sim.Mutant.Edit;
import java.util.List;
import java.util.stream.Stream;

/** Known bugs in leases and purges, each with the number of runs within which it must be found. */
enum EdgeBug {
    HIT_WITHOUT_A_LEASE(
            100,
            edit(
                    "neurod/sim/EdgeProcess.java",
                    "if (isLeased && verdict == Verdict.CURRENT) {",
                    "if (verdict == Verdict.CURRENT) {")),
    LEASE_STARTS_AT_THE_GRANT(
            300,
            edit(
                    "neurod/cluster/RaftCluster.java",
                    "lease.granted(askedNanos, index);",
                    "lease.granted(nanoClock.getAsLong(), index);")),
    GRANT_IGNORES_ITS_INDEX(
            100,
            edit(
                    "edge/coherence/Lease.java",
                    "if (index <= appliedIndex) { extend(end, index);",
                    "if (true) { extend(end, 0);")),
    REGAINED_LEASE_COVERS_EARLIER_LOOKUPS(
            100, edit("edge/coherence/Lease.java", "&& seenIndex >= heldIndex", "")),
    CLOCK_READ_ONLY_ON_GRANTS(
            100,
            edit(
                    "neurod/cluster/RaftCluster.java",
                    "Check.invariant(askedNanos - nanoClock.getAsLong() <= 0, \"lease from the"
                            + " future\");",
                    "coarse = nanoClock.getAsLong();"),
            edit(
                    "neurod/cluster/RaftCluster.java",
                    "return lease.covers(nanoClock.getAsLong(), seenIndex);",
                    "return lease.covers(coarse, seenIndex);"),
            edit(
                    "neurod/cluster/RaftCluster.java",
                    "private volatile long lastPurgeIndex;",
                    "private volatile long lastPurgeIndex; private long coarse;")),
    GRANT_WITHOUT_A_HEARTBEAT_ROUND(
            100,
            edit(
                    "cluster/server/CacheRig.java",
                    "proposals.read(pendingRequest);",
                    "pendingRequest.reply(new Reply.Leased(node.commitIndex()));")),
    NEW_LEADER_DOES_NOT_WAIT(
            100,
            edit(
                    "cluster/server/LeaseTable.java",
                    "members.forEach(member -> hold(member, nowNanos));",
                    "")),
    STARTED_SERVER_IGNORES_UNKNOWN_HOLDERS(
            500,
            RareLives.REPLACED,
            edit(
                    "cluster/server/LeaseTable.java",
                    "this.unknownHoldersUntil = nowNanos + timeoutNanos;",
                    "this.unknownHoldersUntil = nowNanos;")),
    STARTED_SERVER_DOES_NOT_KNOW_THE_MEMBERS(
            20_000,
            RareLives.REPLACED,
            edit(
                    "cluster/server/CacheCoordinator.java",
                    "this.configuration = node.appliedSnapshot().configuration();",
                    "this.configuration = Configuration.EMPTY;")),
    RESTORED_SERVER_IGNORES_UNKNOWN_HOLDERS(
            500,
            RareLives.REPLACED,
            edit(
                    "cluster/server/LeaseTable.java",
                    "public void skipped(long nowNanos) { unknownHoldersUntil = nowNanos +"
                            + " timeoutNanos; }",
                    "public void skipped(long nowNanos) {}")),
    REMOVED_MEMBER_LOSES_ITS_LEASE_ENTRY(
            100,
            edit(
                    "cluster/server/LeaseTable.java",
                    "public void left(int member, long nowNanos) { hold(member, nowNanos); }",
                    "public void left(int member, long nowNanos) { heldUntil.remove(member); }")),
    NO_WAIT_FOR_A_REMOVED_MEMBER(
            100,
            edit(
                    "cluster/server/LeaseTable.java",
                    "public void left(int member, long nowNanos) { hold(member, nowNanos); }",
                    "public void left(int member, long nowNanos) {}")),
    MEMBERSHIP_CHANGES_ARE_FOLLOWED_EARLY(
            2_000,
            RareLives.REPLACED,
            edit("cluster/server/CacheRig.java", "caches.membersApplied(next, now());", ""),
            edit(
                    "cluster/server/CacheRig.java",
                    "case Effect.ConfigurationChanged _ -> caches.edgesChanged(kv);",
                    "case Effect.ConfigurationChanged changed ->"
                            + " caches.membersApplied(changed.configuration(), now());")),
    UNCOMMITTED_MEMBER_GETS_A_LEASE(
            5_000,
            RareLives.ADDED_WITHOUT_NOTICE,
            edit(
                    "cluster/server/CacheCoordinator.java",
                    "&& node.appliedSnapshot().configuration().contains(id);",
                    ";")),
    PURGE_IS_ACKNOWLEDGED_AT_COMMIT(
            100,
            edit(
                    "cluster/server/LeaseTable.java",
                    "new Wait(others, unknownHoldersUntil)",
                    "new Wait(new HashMap<>(), nowNanos)")),
    REQUEST_COUNTS_AS_ACKNOWLEDGEMENT(
            100,
            edit("cluster/server/LeaseTable.java", "if (index <= appliedIndex) {", "if (true) {")),
    REPLY_TO_AN_EARLIER_PROCESS_IS_ACCEPTED(
            2_000,
            RareLives.KILLED_AGAIN,
            edit(
                    "cluster/server/CacheCoordinator.java",
                    "new LeaderRequests(transport, firstId(nowNanos));",
                    "new LeaderRequests(transport, 1);")),
    NO_ALLOWANCE_FOR_CLOCK_DRIFT(
            100,
            RareLives.CLOCKS_APART,
            edit(
                    "cluster/server/LeaseTable.java",
                    "leaseNanos + leaseNanos / DRIFT_PARTS;",
                    "leaseNanos;")),
    RESPONSE_IS_DATED_WHEN_PUBLISHED(
            100,
            edit(
                    "neurod/sim/EdgeProcess.java",
                    "long asOfIndex = fill.startIndex;",
                    "long asOfIndex = cluster.appliedIndex();")),
    PURGED_RESPONSE_IS_PUBLISHED(
            100,
            edit(
                    "neurod/sim/EdgeProcess.java",
                    "if (done.purgeIndex > stored.asOfIndex()",
                    "if (false")),
    PURGED_FILL_IS_JOINED(
            100,
            edit(
                    "neurod/sim/EdgeProcess.java",
                    "if (each.isJoinable && !isSuperseded) {",
                    "if (each.isJoinable) {"),
            edit("neurod/sim/EdgeProcess.java", "if (isShared) {", "if (true) {")),
    PURGED_RESPONSE_IS_SHARED(
            100, edit("neurod/sim/EdgeProcess.java", "if (isShared) {", "if (true) {")),
    FILL_IS_JOINED_WITHOUT_A_LEASE(
            200,
            edit(
                    "neurod/sim/EdgeProcess.java",
                    "if (isLeased || other.moment > read.invoked()) {",
                    "if (true) {")),
    MISSED_PURGES_OF_KEYS_ARE_NOT_APPLIED(
            200,
            edit(
                    "neurod/cluster/CacheUpdates.java",
                    "removed += cache.apply(entry.index(), purge);",
                    "")),
    UNKNOWN_PURGES_ARE_IGNORED(
            100,
            edit("neurod/cluster/CacheUpdates.java", "activePurges.markMissed(unknownIndex);", "")),
    PURGES_OF_KEYS_ARE_NOT_REPEATED(
            5_000,
            RareLives.KILLED,
            edit(
                    "neurod/cluster/CacheUpdates.java",
                    "int found = cache.apply(entry.index(), purge);",
                    "int found = entry.index() <= reconciledIndex"
                            + " ? 0 : cache.apply(entry.index(), purge);")),
    CHECKPOINT_WITHOUT_A_SWEEP(
            5_000,
            RareLives.KILLED,
            edit(
                    "neurod/sim/Walks.java",
                    "stored -> purges.verdict(stored.asOfIndex(), name, stored.tags()));",
                    "_ -> io.neurocache.edge.coherence.ActivePurges.Verdict.CURRENT);")),
    CHECKPOINT_COUNTS_AFTER_A_POWER_FAILURE(
            200,
            RareLives.WITHOUT_POWER,
            edit(
                    "neurod/cluster/PurgeCheckpoint.java",
                    "parts[0].equals(CLOSED) || (!bootId.isEmpty() && parts[0].equals(bootId));",
                    "true;")),
    PUT_IS_PUBLISHED_BEFORE_THE_ACKNOWLEDGEMENT(
            100,
            edit(
                    "neurod/sim/EdgeProcess.java",
                    "Pending staged = begin(key, false);",
                    "Pending staged = begin(key, false);"
                            + " slab.put(key.name(), new Stored(content, Long.MAX_VALUE / 2,"
                            + " NO_TAGS));")),
    LAGGING_PEER_SENDS_COPIES(
            100, edit("neurod/sim/EdgeProcess.java", "|| asOf < fill.lastPurgeIndex", "")),
    PEER_SENDS_COPIES_WITHOUT_A_LEASE(
            100,
            edit(
                    "neurod/sim/EdgeProcess.java",
                    "if (verdict == Verdict.CURRENT && cluster.isLeased(asOf)) {",
                    "if (verdict == Verdict.CURRENT) {")),
    UNKNOWN_VERDICT_IS_IGNORED(
            100,
            edit(
                    "edge/coherence/ActivePurges.java",
                    "return asOfIndex < floor ? Verdict.PURGED : verdict;",
                    "return verdict;")),
    PURGES_OF_A_SNAPSHOT_ARE_ACKNOWLEDGED_LATE(
            2_000,
            RareLives.REPLACED,
            edit(
                    "cluster/server/LeaseRenewer.java",
                    "void restored() { isDue = true; }",
                    "void restored() {}"));

    /** Bugs that need more runs are only searched for with -Dsim.rare. */
    static final int SEEDS_IN_A_BUILD = 300;

    /** Maximum number of runs until it is found. */
    final int seeds;

    /** The changes to the source code. */
    @SuppressWarnings("ImmutableEnumChecker") // an unmodifiable list of records of strings
    final List<Edit> edits;

    EdgeBug(int seeds, Edit... edits) {
        this.seeds = seeds;
        this.edits = List.of(edits);
    }

    /** A bug that needs runs in which certain rare events are frequent. */
    EdgeBug(int seeds, RareLives lives, Edit... edits) {
        this.seeds = seeds;
        this.edits = Stream.concat(lives.edits.stream(), Stream.of(edits)).toList();
    }

    private static Edit edit(String file, String text, String replacement) {
        return new Edit(file, text, replacement);
    }
}
