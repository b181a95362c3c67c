package io.neurocache.neurod.monitoring.events;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.neurocache.cluster.protocol.NodeStatus;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.Entry;
import io.neurocache.raft.HardState;
import io.neurocache.raft.Message;
import io.neurocache.raft.Payload;
import io.neurocache.raft.SnapshotMeta;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RaftEventsTest {
    private static final long MILLI_NANOS = 1_000_000;

    private final EventRecorder recorder = new EventRecorder();
    private final RaftEvents events = new RaftEvents(1, () -> Duration.ofMillis(500), recorder);

    private static NodeStatus status(String role, long commit, NodeStatus.Peer... peers) {
        return new NodeStatus(
                1, "v", 1, role, 7, 1, commit, commit, commit, 0, 0, 0, 0, List.of(peers), 1, 1);
    }

    private static Message append(int to, int entries) {
        List<Entry> list =
                java.util.stream.LongStream.rangeClosed(1, entries)
                        .mapToObj(index -> new Entry(7, index, new Payload.Noop()))
                        .toList();
        return new Message.AppendEntries(1, to, 7, 0, 0, list, 0, 1);
    }

    private static Message piece(long offset, int length, boolean isDone) {
        ByteString data = ByteString.wrap(new byte[length]);
        return new Message.InstallSnapshot(1, 3, 7, SnapshotMeta.NONE, offset, data, isDone, 1);
    }

    @Test
    void publishesAnElectionOnceForAllVoteRequests() {
        for (int to = 2; to <= 5; to++) {
            events.sent(new Message.PreVote(1, to, 8, 0, 0));
        }
        for (int to = 2; to <= 5; to++) {
            events.sent(new Message.RequestVote(1, to, 8, 0, 0, false));
        }
        assertEquals(
                List.of(
                        "election \"term\":8,\"pre\":true,\"reason\":\"timeout\"",
                        "election \"term\":8,\"pre\":false,\"reason\":\"timeout\""),
                recorder.drainText());
    }

    @Test
    void aTransferIsTheReasonOfAnElection() {
        events.sent(new Message.RequestVote(1, 2, 8, 0, 0, true));
        assertEquals("transfer", recorder.drainOne().get("reason"));
    }

    @Test
    void publishesANewElectionAfterALeaderWasKnown() {
        events.sent(new Message.PreVote(1, 2, 8, 0, 0));
        events.leaderChanged(7, 3);
        events.sent(new Message.PreVote(1, 2, 8, 0, 0));
        assertEquals(
                List.of("election", "leader", "election"),
                recorder.drain().stream().map(EventRecorder.Event::type).toList());
    }

    @Test
    void publishesVotes() {
        events.sent(new Message.PreVoteReply(1, 3, 8, true));
        events.sent(new Message.RequestVoteReply(1, 3, 8, false));
        assertEquals(
                List.of(
                        "vote \"from\":1,\"to\":3,\"term\":8,\"granted\":true,\"pre\":true",
                        "vote \"from\":1,\"to\":3,\"term\":8,\"granted\":false,\"pre\":false"),
                recorder.drainText());
    }

    @Test
    void publishesLeaderChangesWithTheElectionTimeout() {
        events.leaderChanged(7, 3);
        events.leaderChanged(7, 3);
        events.leaderChanged(8, HardState.NONE);
        events.leaderChanged(8, 3);
        assertEquals(
                List.of(
                        "leader \"id\":3,\"term\":7,\"election_ms\":500",
                        "leader \"id\":0,\"term\":8,\"election_ms\":500",
                        "leader \"id\":3,\"term\":8,\"election_ms\":500"),
                recorder.drainText());
    }

    @Test
    void publishesTheStartAndTheEndOfASnapshotTransfer() {
        events.sent(piece(0, 100, false));
        events.sent(piece(100, 100, false));
        events.sent(piece(200, 50, true));
        assertEquals(
                List.of(
                        "snap \"from\":1,\"to\":3,\"bytes\":0,\"phase\":\"begin\"",
                        "snap \"from\":1,\"to\":3,\"bytes\":250,\"phase\":\"end\""),
                recorder.drainText());
        events.sent(piece(0, 9, true));
        assertEquals(2, recorder.drain().size());
    }

    @Test
    void summarizesAppendsByFollower() {
        events.tick(0, status("leader", 1));
        recorder.drain();
        events.sent(append(2, 0));
        events.sent(append(2, 3));
        events.sent(append(3, 1));
        NodeStatus now = status("leader", 1, new NodeStatus.Peer(2, 9, 100));
        events.tick(250 * MILLI_NANOS, now);
        long entry = new Entry(7, 1, new Payload.Noop()).sizeBytes();
        assertEquals(
                List.of(
                        "append \"from\":1,\"to\":2,\"n\":2,\"entries\":3,\"bytes\":"
                                + 3 * entry
                                + ",\"match\":9",
                        "append \"from\":1,\"to\":3,\"n\":1,\"entries\":1,\"bytes\":"
                                + entry
                                + ",\"match\":0"),
                recorder.drainText());
        events.tick(500 * MILLI_NANOS, now);
        assertEquals(List.of(), recorder.drainText());
    }

    @Test
    void publishesHeartbeatsOncePerSecond() {
        events.tick(0, status("leader", 1));
        events.sent(append(2, 0));
        events.tick(1_000 * MILLI_NANOS, status("leader", 1));
        recorder.drain();
        for (int i = 1; i <= 4; i++) {
            events.sent(append(2, 0));
            events.tick((1_000 + i * 250) * MILLI_NANOS, status("leader", 1));
            assertEquals(i == 4 ? 1 : 0, recorder.drain().size());
        }
    }

    @ParameterizedTest
    @CsvSource({
        "leader, leader",
        "follower, follower",
        "candidate, candidate",
        "preCandidate, candidate",
        "learner, learner"
    })
    void publishesTheProgressOfANodeWithItsRole(String role, String expected) {
        events.tick(0, status(role, 5));
        assertEquals(
                List.of(
                        "commit \"index\":5,\"applied\":5,\"term\":7,\"role\":\""
                                + expected
                                + "\""),
                recorder.drainText());
        events.tick(250 * MILLI_NANOS, status(role, 5));
        assertEquals(List.of(), recorder.drainText());
        events.tick(500 * MILLI_NANOS, status(role, 6));
        assertEquals(6L, recorder.drainOne().get("index"));
    }

    private static Reply.Member member(int id, Reply.MemberKind kind) {
        return new Reply.Member(id, "h" + id + ":7000", "", kind, false);
    }

    @Test
    void theLeaderPublishesMembershipChanges() {
        Reply.Member one = member(1, Reply.MemberKind.VOTER);
        events.members(List.of(one), false);
        assertEquals(List.of(), recorder.drainText());
        events.members(List.of(one, member(2, Reply.MemberKind.LEARNER)), true);
        events.members(List.of(one, member(2, Reply.MemberKind.VOTER)), true);
        events.members(List.of(one, member(2, Reply.MemberKind.LEAVING)), true);
        events.members(List.of(one), true);
        assertEquals(
                List.of(
                        "member \"op\":\"add\",\"id\":2,\"addr\":\"h2:7000\"",
                        "member \"op\":\"promote\",\"id\":2,\"addr\":\"h2:7000\"",
                        "member \"op\":\"remove\",\"id\":2,\"addr\":\"h2:7000\""),
                recorder.drainText());
    }

    @Test
    void aVoterThatBecomesALearnerIsPublishedWithTheReason() {
        events.members(List.of(member(2, Reply.MemberKind.VOTER)), false);
        events.members(List.of(member(2, Reply.MemberKind.LEAVING)), true);
        events.votersChosen("why");
        events.members(List.of(member(2, Reply.MemberKind.LEARNER)), true);
        assertEquals(
                List.of(
                        "annotation \"text\":\"why\"",
                        "member \"op\":\"demote\",\"id\":2,\"addr\":\"h2:7000\""),
                recorder.drainText());
    }

    @Test
    void aNewZoneIsPublished() {
        events.members(List.of(member(2, Reply.MemberKind.VOTER)), false);
        events.members(
                List.of(new Reply.Member(2, "h2:7000", "", Reply.MemberKind.VOTER, false, "syd")),
                true);
        assertEquals(
                List.of("member \"op\":\"move\",\"id\":2,\"addr\":\"h2:7000\",\"zone\":\"syd\""),
                recorder.drainText());
    }

    /** Each event is sent to every node, so their number must not grow with the cluster. */
    @ParameterizedTest
    @ValueSource(ints = {1, 10, 250})
    @Tag("long")
    void theHeartbeatsOfAllLearnersMakeOneEventPerSecond(int learners) {
        List<Reply.Member> members =
                IntStream.range(0, learners)
                        .mapToObj(i -> member(2 + i, Reply.MemberKind.LEARNER))
                        .toList();
        events.members(members, false);
        for (int second = 1; second <= 250; second++) {
            members.forEach(each -> events.sent(append(each.id(), 0)));
            events.tick(second * 1000L * MILLI_NANOS, status("leader", 1));
        }
        assertEquals(
                250,
                recorder.drain().stream().filter(each -> each.type().equals("append")).count());
    }

    @Test
    void aFollowerOnlyTracksMembershipChanges() {
        List<Reply.Member> two =
                List.of(member(1, Reply.MemberKind.VOTER), member(2, Reply.MemberKind.VOTER));
        events.members(two, false);
        events.members(two, true);
        assertEquals(List.of(), recorder.drainText());
    }

    @Test
    void doesNotPublishOtherMessages() {
        events.sent(new Message.AppendEntriesReply(1, 2, 7, 1, 1));
        events.sent(new Message.TimeoutNow(1, 2, 7));
        assertEquals(List.of(), recorder.drainText());
    }
}
