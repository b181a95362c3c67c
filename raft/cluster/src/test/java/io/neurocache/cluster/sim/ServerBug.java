package io.neurocache.cluster.sim;

import java.util.List;
import java.util.function.Predicate;

/** Past or plausible bugs in the server code around the Raft core. */
@SuppressWarnings("ImmutableEnumChecker") // a function without state, and an unmodifiable list
enum ServerBug implements SimulatedBug {
    DROPPED_NODE_TAKEN_FOR_DEAD(
            ServerPlan.FIRST_JOINING_SEED,
            ServerPlan::isJoining,
            new Place(
                    "cluster/state/EdgeTable.java",
                    "if ([now.all().isEmpty()])",
                    "holders.keySet().retainAll(now.all()) && holders.isEmpty()")),
    VOTER_DROPPED_DURING_ITS_RESTART(
            ServerPlan.FIRST_JOINING_SEED + 27,
            ServerPlan::isJoining,
            new Place(
                    "cluster/server/Autopilot.java",
                    "hasBeen(id, State.AWAY, [maxAbsence])",
                    "Duration.ZERO")),
    OWN_REQUEST_SERVED_DURING_A_STEP(
            70,
            _ -> true,
            new Place(
                    "cluster/server/RequestHandler.java",
                    "[driver.execute(() -> serve(leader, request, command));]",
                    "serve(leader, request, command);")),
    SILENT_CONNECTION_KEPT(
            103,
            plan -> plan.cutSeconds() > 25,
            new Place(
                    "raft/transport/PeerLink.java",
                    "if ([unansweredHellos == MAX_UNANSWERED_HELLOS]) {",
                    "false")),
    SNAPSHOT_TRANSFER_THAT_CANNOT_RESUME(
            5527,
            ServerBug::interruptsSnapshots,
            new Place(
                    "raft/SnapshotReceiver.java",
                    "boolean wasWriting = isWriting; [isWriting = false;]",
                    "if (!isWriting || transfer == null || event.nextOffset() != writingTo) {"
                            + " return; } isWriting = false;")),
    ENTRIES_ON_DISK_BEFORE_THEIR_TERM(
            512,
            plan -> plan.hidesElections() && plan.isMostlyUp(),
            new Place(
                    "raft/store/LogWriter.java",
                    "if ([!hardState.equals(state.content().hardState())]) {",
                    "false"),
            new Place(
                    "raft/store/LogWriter.java",
                    "[appender.flush();]",
                    "appender.flush(); if (!hardState.equals(state.content().hardState())) {"
                            + " untilSpaceIsAvailable(() -> state.keep(hardState)); }"),
            new Place(
                    "raft/store/StorageOpening.java",
                    "[adoptTerm(state, view.term(view.lastIndex()));]",
                    "")),
    TRUNCATED_WRITE_REPORTED_AS_REJECTED(
            316,
            ServerPlan::hasFigureEight,
            new Place(
                    "raft/server/PendingWrites.java",
                    "waiting.removeLast().proposal().failed([NOT_CONFIRMED]);",
                    "REPLACED")),
    KEPT_KEYS_WITHOUT_A_CHECKSUM(
            532,
            ServerBug::restoresOneOfThree,
            new Place("cluster/btree/Pages.java", "int number = 1; number < [pageCount];", "1")),
    VOTER_WITHOUT_ITS_DISK(
            23,
            plan -> plan.losesDisk() && plan.voters() == 3,
            new Place(
                    "raft/server/Peers.java",
                    "if ([node.hasLostDisk(connected(hello))]) {",
                    "false"),
            new Place(
                    "raft/MessageHandler.java",
                    "|| [serverState.hasLostDisk(message.from())]",
                    "false")),
    OLDER_IMAGE_NOT_NOTICED(
            7,
            ServerBug::restoresOneOfThree,
            new Place("raft/RollbackRecovery.java", "[expect(report.receiverIndex());]", "")),
    COPIED_FILES_NOT_NOTICED(
            190,
            ServerBug::restoresOneOfThree,
            new Place(
                    "raft/store/HardStateFiles.java",
                    "[isCopy] ? state.rolledBack() : state,",
                    "false")),
    FIRST_ELECTION_BY_MAJORITY(
            463,
            plan -> plan.losesDisk() && plan.voters() == 3 && !plan.isGrown(),
            new Place(
                    "raft/RoleTransitions.java",
                    "return votes.outcome(serverState.quorum(), [log.lastIndex() == 0]);",
                    "false")),
    HIGHEST_SEQUENCE_NUMBER_NEVER_APPLIED(
            2,
            _ -> true,
            new Place(
                    "cluster/state/ClientSession.java",
                    "for (long back = 0; back < ahead; back++) { [clear(seq - back);] }",
                    "for (long each = seq - ahead + 1; each <= seq; each++) { clear(each); }"
                            + " break;")),
    LEADER_WITH_A_FULL_DISK(
            17,
            plan -> plan.fillsDisk() && plan.voters() > 2 && !plan.hasProductionLimits(),
            new Place("raft/server/Driver.java", "[changes.passLeadership(now);]", "")),
    CATALOG_KEEPS_REMOVED_MEMBERS(
            14577,
            plan -> plan.storesObjects() && hasBusyOperator(plan),
            new Place("cluster/state/Catalog.java", "|| [members.contains(edge)]", "true")),
    FOLLOWER_WITH_A_SHORTER_LOG_IGNORED(
            594,
            plan -> plan.damagesDisk() && plan.isCheap(),
            new Place(
                    "raft/Replication.java",
                    "if ([member.hasLostEntries(prev, reply.round())]) {",
                    "false")),
    DAMAGED_COPY_OF_THE_KEYS(
            254,
            ServerBug::restoresOneOfThree,
            new Place(
                    "cluster/server/ReplicatedState.java",
                    "[log.debug(\"{} cannot be read\", rest, e);]",
                    "if (!(e instanceof SnapshotException)) { throw e; }"));

    private final long seed;
    private final Predicate<ServerPlan> suits;
    private final List<Place> places;

    ServerBug(long seed, Predicate<ServerPlan> suits, Place... places) {
        this.seed = seed;
        this.suits = suits;
        this.places = List.of(places);
    }

    @Override
    public List<Place> places() {
        return places;
    }

    @Override
    public long seed() {
        return seed;
    }

    @Override
    public boolean suits(long candidate) {
        return suits.test(ServerPlan.of(candidate));
    }

    @Override
    public void run(long candidate) {
        ServerSimulation.live(candidate, null);
    }

    private static boolean hasBusyOperator(ServerPlan plan) {
        return plan.operatorMillis() > 0
                && plan.operatorMillis() < 400
                && plan.voters() > 2
                && plan.isMostlyUp();
    }

    private static boolean interruptsSnapshots(ServerPlan plan) {
        return plan.hasLargeRequests()
                && !plan.hasProductionLimits()
                && plan.aimedCrashPermille() > 0
                && plan.voters() > 2
                && plan.thinkMillis() < 20;
    }

    private static boolean restoresOneOfThree(ServerPlan plan) {
        return plan.restoresBackup() && plan.voters() == 3 && plan.isCheap();
    }
}
