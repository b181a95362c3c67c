package io.neurocache.cluster.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.neurocache.cluster.protocol.JoiningNode;
import io.neurocache.cluster.protocol.MemberRequest;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.raft.wire.ErrorCode;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Tests nodes that join and leave a cluster of three real servers, in virtual time. */
@ExtendWith(QuietLogs.class)
class JoinTest {
    private static final String NOWHERE = "10.0.0.99:7000";

    private LeasedCluster cluster;

    @BeforeEach
    void start(@TempDir Path directory) {
        cluster = new LeasedCluster(directory);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private Reply join(long directory, String raft, int member, long clusterId) {
        JoiningNode node = new JoiningNode(directory, raft, "", member, clusterId, 0);
        return cluster.ask(cluster.follower(), id -> new MemberRequest.Join(id, node));
    }

    private Reply.Joined joined(long directory, String raft) {
        return assertInstanceOf(Reply.Joined.class, join(directory, raft, 0, 0));
    }

    private void remove(int member) {
        Reply reply =
                cluster.ask(cluster.leader(), id -> new MemberRequest.RemoveMember(id, member));
        assertEquals(new Reply.Done(), reply);
    }

    private static void assertRejected(ErrorCode code, String text, Reply reply) {
        Reply.Failed failed = assertInstanceOf(Reply.Failed.class, reply);
        assertEquals(code, failed.code());
        assertThat(failed.message()).contains(text);
    }

    @Test
    void anotherLeaderGivesTheSameReplyToARetry() {
        Reply.Joined first = joined(77, NOWHERE);
        assertEquals(
                new Reply.Member(4, NOWHERE, "", Reply.MemberKind.LEARNER, false),
                first.members().getLast());
        cluster.transferLeadership(cluster.follower());
        assertEquals(first, joined(77, NOWHERE));
    }

    @Test
    void theSameDirectoryKeepsItsIdAtANewAddress() {
        joined(77, NOWHERE);
        Reply.Joined moved = joined(77, "10.0.0.98:7000");
        assertEquals(4, moved.member());
        assertEquals("10.0.0.98:7000", moved.members().getLast().raft());
    }

    @Test
    void aNewDirectoryNeverGetsTheIdOfAnother() {
        joined(77, NOWHERE);
        assertEquals(5, joined(78, NOWHERE).member());
        assertRejected(ErrorCode.NOT_FOUND, "empty data directory", join(79, NOWHERE, 4, 0));
        assertRejected(ErrorCode.NOT_FOUND, "empty data directory", join(79, NOWHERE, 1, 0));
    }

    @Test
    void manuallyRemovedNodeCannotRejoin() {
        joined(77, NOWHERE);
        remove(4);
        assertRejected(ErrorCode.NOT_FOUND, "n4 was removed", join(77, NOWHERE, 4, 0));
        assertRejected(ErrorCode.NOT_FOUND, "n4 was removed", join(77, NOWHERE, 0, 0));
        assertEquals(5, joined(78, NOWHERE).member());
    }

    @Test
    @Tag("long")
    void theListOfRemovedNodesDoesNotFillUp() {
        for (int id = 4; id < 140; id++) {
            assertEquals(id, joined(1_000 + id, NOWHERE).member());
            remove(id);
        }
    }

    @Test
    void idsWrapAroundAndSkipPossiblyActiveNodes() {
        cluster.addGuest();
        cluster.until(() -> cluster.isLeased(LeasedCluster.GUEST));
        cluster.partition(LeasedCluster.GUEST);
        cluster.removeGuest();
        MemberRequest last =
                new MemberRequest.AddMember(1, JoiningNode.MAX_ID, "10.0.0.98:7000", "", true);
        cluster.change(last);
        assertEquals(5, joined(77, NOWHERE).member());
    }

    @Test
    void rejectsAManualMembersAddressAndForeignClusters() {
        assertRejected(
                ErrorCode.INVALID_REQUEST,
                "n2 already uses this address",
                join(77, "10.0.0.2:7000", 0, 0));
        assertRejected(ErrorCode.INVALID_REQUEST, "another cluster", join(77, NOWHERE, 9, 1234));
    }

    @Test
    void noPurgeWaitsForALeaderThatHasLeft() {
        int leader = cluster.leader();
        assertEquals(List.of(new Reply.Done()), cluster.leave(leader));
        assertFalse(cluster.serves(leader));
        cluster.crash(leader);
        assertEquals(List.of(), cluster.purge().pending());
    }

    @Test
    void leaveWaitsForAPendingMembershipChange() {
        int leader = cluster.leader();
        assertEquals(
                List.of(new Reply.Done(), new Reply.Done()),
                cluster.leave(leader % 3 + 1, (leader + 1) % 3 + 1));
    }

    @Test
    void nodeRemovedWhileDownLearnsOfItsRemoval() {
        int removed = cluster.follower();
        cluster.crash(removed);
        remove(removed);
        cluster.restart(removed);
        cluster.until(() -> cluster.knowsItWasRemoved(removed));
        cluster.until(() -> !cluster.serves(removed));
    }
}
