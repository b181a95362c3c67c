package io.neurocache.cluster.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.neurocache.cluster.protocol.CacheObject;
import io.neurocache.cluster.protocol.EdgeRequest;
import io.neurocache.cluster.protocol.LeaseRequest;
import io.neurocache.cluster.protocol.PlacedObject;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.protocol.ReplyFrame;
import io.neurocache.cluster.protocol.Request;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.HardState;
import io.neurocache.raft.wire.ErrorCode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class LeaderRequestsTest {
    private static final long SECOND = 1_000_000_000;
    private static final long FIRST_ID = 100;
    private static final int SELF = 3;

    private final List<Long> sent = new ArrayList<>();
    private final List<Reply> replies = new ArrayList<>();
    private final List<ByteString> commands = new ArrayList<>();
    private int leader = 1;

    private final LeaderRequests leaderRequests =
            new LeaderRequests(
                    new LeaderRequests.Transport() {
                        @Override
                        public int leader() {
                            return leader;
                        }

                        @Override
                        public boolean isLocal() {
                            return leader == SELF;
                        }

                        @Override
                        public boolean send(int asked, Request request, ByteString command) {
                            sent.add(request.id());
                            commands.add(command);
                            return true;
                        }
                    },
                    FIRST_ID);

    private void purge(int keys, int keyBytes) {
        List<ByteString> names = Collections.nCopies(keys, ByteString.utf8("k".repeat(keyBytes)));
        leaderRequests.send(
                id -> new EdgeRequest.Purge(id, EdgeRequest.Purge.Target.KEYS, names, false),
                true,
                5 * SECOND,
                0,
                replies::add);
    }

    @Test
    void retriesUntilTheFirstReply() {
        purge(1, 5);
        leaderRequests.tick(SECOND);
        assertEquals(List.of(FIRST_ID), sent, "too soon");
        leaderRequests.tick(2 * SECOND);
        assertEquals(List.of(FIRST_ID, FIRST_ID), sent);
        leaderRequests.handleReply(
                new ReplyFrame(FIRST_ID, new Reply.Failed(ErrorCode.TIMEOUT, "not in time")));
        leaderRequests.tick(3 * SECOND);
        assertEquals(3, sent.size());
        Reply done = new Reply.Purged(7, true, List.of());
        leaderRequests.handleReply(new ReplyFrame(FIRST_ID, done));
        leaderRequests.handleReply(new ReplyFrame(FIRST_ID, done));
        assertEquals(List.of(done), replies);
    }

    @Test
    void sendsAReportWithHitsOnlyOnce() {
        var object = new CacheObject(2, ByteString.wrap(new byte[CacheObject.HASH_BYTES]), 1);
        var placed = List.of(new PlacedObject(ByteString.utf8("a"), object, 3));
        leaderRequests.send(
                id -> new EdgeRequest.Place(id, 1, 0, placed, List.of()),
                true,
                5 * SECOND,
                0,
                replies::add);
        leaderRequests.tick(2 * SECOND);
        leader = 2;
        leaderRequests.leaderChanged(3 * SECOND);
        assertEquals(List.of(FIRST_ID), sent);
    }

    @Test
    void purgesDoNotCrowdOutTheRenewalOfALease() {
        while (replies.isEmpty()) {
            purge(1000, 500);
        }
        sent.clear();
        leaderRequests.send(
                id -> new LeaseRequest.Renew(id, 1, 1, 0, List.of()),
                false,
                SECOND,
                0,
                replies::add);
        assertEquals(1, sent.size());
    }

    @Test
    void theLeadersOwnRenewalIsNeitherEncodedNorSentToItsSuccessor() {
        leader = SELF;
        send(renewal(1), false);

        leader = 2;
        leaderRequests.leaderChanged(SECOND);
        leaderRequests.tick(3 * SECOND);

        assertEquals(List.of(ByteString.EMPTY), commands);
    }

    @Test
    void encodesEveryRequestThatMayBeForwardedOrLogged() {
        Request forwarded = renewal(1);
        Request retryable = renewal(2);
        Request logged = new LeaseRequest.Register(3, SELF, 0, 1000, 0);

        send(forwarded, false);
        leader = SELF;
        send(retryable, true);
        send(logged, false);

        assertEquals(List.of(forwarded.encoded(), retryable.encoded(), logged.encoded()), commands);
    }

    private static Request renewal(long id) {
        return new LeaseRequest.Renew(id, SELF, 1, 0, List.of());
    }

    private void send(Request request, boolean isRetryable) {
        leaderRequests.send(_ -> request, isRetryable, 5 * SECOND, 0, replies::add);
    }

    @Test
    void sendsToANewLeaderImmediately() {
        leader = HardState.NONE;
        purge(1, 5);
        assertEquals(0, sent.size());
        leader = 2;
        leaderRequests.leaderChanged(SECOND);
        assertEquals(List.of(FIRST_ID), sent);
    }

    @Test
    void timesOutWithoutAReply() {
        purge(1, 5);
        leaderRequests.tick(5 * SECOND);
        assertEquals(
                ErrorCode.TIMEOUT, assertInstanceOf(Reply.Failed.class, replies.getFirst()).code());
    }

    @Test
    void sentRequestHasAnUnknownOutcome() {
        purge(1, 5);
        leader = HardState.NONE;
        purge(1, 5);
        leaderRequests.tick(5 * SECOND);
        assertEquals(
                List.of(ErrorCode.TIMEOUT, ErrorCode.NO_LEADER),
                replies.stream().map(reply -> ((Reply.Failed) reply).code()).toList());
    }

    @Test
    void refusedRetryLeavesTheOutcomeUnknown() {
        Reply.Failed full = new Reply.Failed(ErrorCode.OVERLOADED, "the disk is full");
        purge(1, 5);
        leaderRequests.tick(2 * SECOND);
        purge(1, 5);

        leaderRequests.handleReply(new ReplyFrame(FIRST_ID, full));
        leaderRequests.handleReply(new ReplyFrame(FIRST_ID + 1, full));

        assertEquals(List.of(new Reply.Failed(ErrorCode.TIMEOUT, full.message()), full), replies);
    }

    @Test
    void limitsTheBytesInFlight() {
        for (int i = 0; i < 3; i++) {
            purge(100, 10_000);
        }
        assertEquals(List.of(), replies, "the third one is below the limit");
        purge(1, 1);
        assertEquals(
                ErrorCode.OVERLOADED,
                assertInstanceOf(Reply.Failed.class, replies.getFirst()).code());
        leaderRequests.handleReply(new ReplyFrame(FIRST_ID, new Reply.Purged(7, true, List.of())));
        purge(1, 1);
        assertEquals(2, replies.size(), "requests are accepted again");
    }
}
