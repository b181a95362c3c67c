package io.neurocache.cluster.sim;

import io.neurocache.raft.sim.Mutant.Edit;
import java.util.List;

/**
 * Faults that were once in the servers around the Raft core, each with the first seed that finds
 * it. A build starts its search there.
 */
enum ServerBug {
    CHANGE_BUILT_FROM_ONE_IN_PROGRESS(
            129,
            edit(
                    "raft/server/MemberChanges.java",
                    "return node.configuration().withoutOutgoing();",
                    "return node.configuration();")),
    OWN_REQUEST_SERVED_DURING_A_STEP(
            1,
            edit(
                    "cluster/server/RequestHandler.java",
                    "driver.execute(() -> serve(leader, request, command));",
                    "serve(leader, request, command);")),
    SILENT_CONNECTION_KEPT(
            24,
            edit(
                    "raft/transport/PeerLink.java",
                    "if (unansweredHellos == MAX_UNANSWERED_HELLOS) {",
                    "if (unansweredHellos < 0) {")),
    SNAPSHOT_TRANSFER_THAT_CANNOT_RESUME(
            122,
            edit(
                    "raft/SnapshotReceiver.java",
                    "boolean wasWriting = isWriting; isWriting = false; if (!wasWriting || transfer"
                            + " == null) { return; }",
                    "if (!isWriting || transfer == null || event.nextOffset() != writingTo) {"
                            + " return; } isWriting = false;")),
    ENTRIES_ON_DISK_BEFORE_THEIR_TERM(
            0,
            edit(
                    "raft/store/LogWriter.java",
                    "if (!hardState.equals(state.content().hardState())) {",
                    "if (false) {"),
            edit(
                    "raft/store/LogWriter.java",
                    "appender.flush();",
                    "appender.flush(); if (!hardState.equals(state.content().hardState())) {"
                            + " untilSpaceIsAvailable(() -> state.keep(hardState)); }"),
            edit(
                    "raft/store/StorageOpening.java",
                    "adoptTerm(state, view.term(view.lastIndex()));",
                    "")),
    TRUNCATED_WRITE_REPORTED_AS_REJECTED(
            122,
            edit(
                    "raft/server/PendingWrites.java",
                    "waiting.removeLast().proposal().failed(NOT_CONFIRMED);",
                    "waiting.removeLast().proposal().failed(REPLACED);")),
    KEPT_KEYS_WITHOUT_A_CHECKSUM(
            428, edit("cluster/btree/Header.java", "page < pageCount;", "page < 1;")),
    VOTER_WITHOUT_ITS_DISK(
            64,
            edit(
                    "raft/server/Peers.java",
                    "if (node.hasLostDisk(connected(hello))) {",
                    "if (from < 0) {"),
            edit("raft/MessageHandler.java", "|| serverState.hasLostDisk(message.from())", "")),
    OLDER_IMAGE_NOT_NOTICED(
            7, edit("raft/RollbackRecovery.java", "expect(report.receiverIndex());", "")),
    COPIED_FILES_NOT_NOTICED(
            190,
            edit(
                    "raft/store/HardStateFiles.java",
                    "isCopy ? state.rolledBack() : state,",
                    "state,")),
    FIRST_ELECTION_BY_MAJORITY(
            339,
            edit(
                    "raft/RoleTransitions.java",
                    "return votes.outcome(serverState.quorum(), log.lastIndex() == 0);",
                    "return votes.outcome(serverState.quorum(), false);")),
    HIGHEST_SEQUENCE_NUMBER_NEVER_APPLIED(
            103,
            edit(
                    "cluster/state/ClientSession.java",
                    "for (long back = 0; back < ahead; back++) { clear(seq - back); }",
                    "for (long each = seq - ahead + 1; each <= seq; each++) { clear(each); }")),
    LEADER_WITH_A_FULL_DISK(
            122, edit("raft/server/Replica.java", "changes.passLeadership(now);", ";")),
    CATALOG_KEEPS_REMOVED_MEMBERS(
            50,
            edit(
                    "cluster/state/Catalog.java",
                    "return members.voters().isEmpty() ? stored",
                    "return members.voters().isEmpty() || stored.index() > 0 ? stored")),
    FOLLOWER_WITH_A_SHORTER_LOG_IGNORED(
            34,
            edit(
                    "raft/Replication.java",
                    "if (member.hasLostEntries(prev, reply.round())) {",
                    "if (prev < 0) {")),
    DAMAGED_COPY_OF_THE_KEYS(
            140,
            edit(
                    "cluster/server/StateMachineFiles.java",
                    "} catch (IOException e) { log.warn(\"{} is damaged,",
                    "} catch (SnapshotException e) { log.warn(\"{} is damaged,"));

    /** The first seed of the search; 0 if none is known, and it needs {@code -Dsim.from}. */
    final int firstSeed;

    /** The edits that put it back. */
    @SuppressWarnings("ImmutableEnumChecker") // an unmodifiable list of records of strings
    final List<Edit> edits;

    ServerBug(int firstSeed, Edit... edits) {
        this.firstSeed = firstSeed;
        this.edits = List.of(edits);
    }

    private static Edit edit(String file, String text, String replacement) {
        return new Edit(file, text, replacement);
    }
}
