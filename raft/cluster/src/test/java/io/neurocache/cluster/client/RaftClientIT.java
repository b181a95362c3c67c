package io.neurocache.cluster.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.cluster.client.RaftClientException.Reason;
import io.neurocache.cluster.protocol.Consistency;
import io.neurocache.cluster.protocol.KvRequest;
import io.neurocache.cluster.protocol.MemberRequest;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.protocol.Request;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.auth.PortSecurity;
import io.neurocache.raft.wire.ErrorCode;
import io.neurocache.testing.TestTimeouts;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.channels.ClosedByInterruptException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the client with servers that misbehave in different ways. */
@Tag("long")
class RaftClientIT {
    private static final ByteString KEY = ByteString.utf8("alpha");

    private static RaftClient client(long millis, FakeServer... servers) {
        List<Endpoint> endpoints = new ArrayList<>();
        for (FakeServer server : servers) {
            endpoints.add(server.endpoint());
        }
        return new RaftClient(new ClientConfig(endpoints, Duration.ofMillis(millis)));
    }

    private static Optional<Reply> redirect(FakeServer to) {
        return Optional.of(new Reply.NotLeader(to.endpoint().toString(), "not me"));
    }

    private static Optional<Reply> written(Request request) {
        return Optional.of(new Reply.Written(17));
    }

    @Test
    void followsRedirectsAndRemembersTheLeader() throws IOException {
        try (FakeServer leader = new FakeServer(RaftClientIT::written);
                FakeServer follower = new FakeServer(_ -> redirect(leader));
                RaftClient client = client(TestTimeouts.MILLIS, follower)) {
            assertEquals(17, client.put(KEY, KEY));
            assertEquals(17, client.put(KEY, KEY));
            assertEquals(1, follower.requests().size());
            assertEquals(2, leader.requests().size());
        }
    }

    @Test
    void waitsUntilANewVoterHasCaughtUp() throws IOException {
        Reply late = new Reply.Failed(ErrorCode.TIMEOUT, "still catching up");
        AtomicInteger asked = new AtomicInteger();
        try (FakeServer server =
                        new FakeServer(_ ->
                                Optional.of(
                                        asked.incrementAndGet() < 3 ? late : new Reply.Done()));
                RaftClient client = client(TestTimeouts.MILLIS, server)) {
            client.addVoter(4, "127.0.0.1:1", "");
            assertInstanceOf(MemberRequest.AddMember.class, server.requests().getFirst());
            assertInstanceOf(MemberRequest.PromoteMember.class, server.requests().getLast());
            assertEquals(3, server.requests().size());
        }
    }

    @Test
    void followsAtMostFiveRedirects() throws IOException {
        List<FakeServer> chain = new ArrayList<>();
        try {
            chain.add(new FakeServer(RaftClientIT::written));
            for (int i = 0; i < 6; i++) {
                FakeServer next = chain.getLast();
                chain.add(new FakeServer(_ -> redirect(next)));
            }
            try (RaftClient client = client(TestTimeouts.MILLIS, chain.getLast())) {
                RaftClientException e =
                        assertThrows(RaftClientException.class, () -> client.put(KEY, KEY));
                assertTrue(e.reason() == Reason.NO_LEADER, e.toString());
            }
            assertEquals(List.of(), chain.getFirst().requests());
        } finally {
            for (FakeServer server : chain) {
                server.close();
            }
        }
    }

    @Test
    void retriesWritesWithTheSameNumber() throws IOException {
        AtomicInteger count = new AtomicInteger();
        try (FakeServer server =
                        new FakeServer(request ->
                                count.getAndIncrement() == 0
                                        ? Optional.empty()
                                        : written(request));
                RaftClient client = client(TestTimeouts.MILLIS, server)) {
            assertEquals(17, client.put(KEY, KEY));
            KvRequest.Put first = (KvRequest.Put) server.requests().get(0);
            KvRequest.Put second = (KvRequest.Put) server.requests().get(1);
            assertTrue(first.writeId().isPresent());
            assertEquals(first.writeId(), second.writeId());
        }
    }

    @Test
    void doesNotRetryClusterChangesWithUnknownOutcome() throws IOException {
        try (FakeServer server = new FakeServer(_ -> Optional.empty());
                RaftClient client = client(TestTimeouts.MILLIS, server)) {
            RaftClientException e =
                    assertThrows(RaftClientException.class, () -> client.removeMember(3));
            assertTrue(e.mayHaveHappened());
            assertEquals(1, server.requests().size());
        }
    }

    @Test
    @Timeout(TestTimeouts.SECONDS)
    void timesOutIfTheServerHangs() throws Exception {
        java.util.concurrent.CountDownLatch over = new java.util.concurrent.CountDownLatch(1);
        try (FakeServer server =
                        new FakeServer(_ -> {
                            try {
                                over.await();
                            } catch (InterruptedException _) {
                                Thread.currentThread().interrupt();
                            }
                            return Optional.empty();
                        });
                RaftClient client = client(200, server)) {
            long start;
            RaftClientException e;
            // A slow client can use up its time while it connects, before the server gets to hang.
            do {
                start = System.nanoTime();
                e =
                        assertThrows(
                                RaftClientException.class,
                                () -> client.get(KEY, Consistency.LINEARIZABLE));
            } while (e.reason() == Reason.UNREACHABLE && server.requests().isEmpty());
            assertEquals(Reason.TIMEOUT, e.reason());
            assertTrue(System.nanoTime() - start < 5_000_000_000L);
            over.countDown();
        }
    }

    @Test
    void anInterruptEndsACall() throws IOException {
        Thread caller = Thread.currentThread();
        try (FakeServer server =
                        new FakeServer(_ -> {
                            caller.interrupt();
                            return Optional.empty();
                        });
                RaftClient client = client(30_000, server)) {
            assertThrows(
                    ClosedByInterruptException.class,
                    () -> client.get(KEY, Consistency.LINEARIZABLE));
            assertTrue(Thread.interrupted());
        }
    }

    @Test
    void startsANewSessionAfterARejectedWrite() throws IOException {
        AtomicInteger count = new AtomicInteger();
        try (FakeServer server =
                        new FakeServer(request ->
                                count.getAndIncrement() == 0
                                        ? Optional.of(
                                                new Reply.Failed(ErrorCode.TOO_LARGE, "too large"))
                                        : written(request));
                RaftClient client = client(TestTimeouts.MILLIS, server)) {
            assertThrows(RaftClientException.class, () -> client.put(KEY, KEY));
            client.put(KEY, KEY);
            assertEquals(1, ((KvRequest.Put) server.requests().get(1)).writeId().seq());
        }
    }

    @Test
    void aSnapshotComesFromTheLeaderEvenIfItIsBusy() throws IOException {
        Reply busy = new Reply.Failed(ErrorCode.OVERLOADED, "too many requests are in flight");
        Reply piece = new Reply.Piece(KEY, true);
        Iterator<Reply> replies =
                List.of(new Reply.Found(KEY, 1), busy, new Reply.Written(99), busy, piece)
                        .iterator();
        try (FakeServer leader = new FakeServer(_ -> Optional.of(replies.next()));
                FakeServer lagging = new FakeServer(RaftClientIT::written);
                RaftClient client = client(TestTimeouts.MILLIS, leader, lagging)) {
            assertEquals(99, client.snapshot());
            assertEquals(piece, client.readSnapshot(99, 0));
            assertEquals(List.of(), lagging.requests());
        }
    }

    @Test
    void aRejectedRetryDoesNotHideThatTheWriteMayHaveHappened() throws IOException {
        Reply rejected = new Reply.Failed(ErrorCode.INVALID_REQUEST, "expired client session");
        AtomicInteger count = new AtomicInteger();
        try (FakeServer server =
                        new FakeServer(_ ->
                                count.getAndIncrement() == 0
                                        ? Optional.empty()
                                        : Optional.of(rejected));
                RaftClient client = client(TestTimeouts.MILLIS, server)) {
            RaftClientException retried =
                    assertThrows(RaftClientException.class, () -> client.put(KEY, KEY));
            assertThat(retried.mayHaveHappened()).isTrue();

            RaftClientException sentOnce =
                    assertThrows(RaftClientException.class, () -> client.put(KEY, KEY));
            assertThat(sentOnce.mayHaveHappened()).isFalse();
        }
    }

    @Test
    void aRedirectDoesNotHideTheErrorOfTheLeader() throws IOException {
        Reply failed = new Reply.Failed(ErrorCode.INTERNAL, "damaged");
        try (FakeServer leader = new FakeServer(_ -> Optional.of(failed));
                FakeServer first = new FakeServer(_ -> redirect(leader));
                FakeServer second = new FakeServer(_ -> redirect(leader));
                RaftClient client = client(3_000, leader, first, second)) {
            RaftClientException e =
                    assertThrows(
                            RaftClientException.class,
                            () -> client.get(KEY, Consistency.LINEARIZABLE));
            assertEquals("damaged", e.getMessage());
            assertEquals(leader.endpoint().toString(), e.endpoint());
        }
    }

    @Test
    void timeoutAfterARedirectNamesTheLeader() throws IOException {
        Endpoint follower = new Endpoint("localhost", 7001);
        Relay relay =
                (server, _, _) -> {
                    if (server.equals(follower)) {
                        return new Reply.NotLeader("localhost:7004", "the leader is n4");
                    }
                    throw new SocketTimeoutException();
                };
        var config =
                new ClientConfig(
                        List.of(follower), Duration.ofSeconds(1), PortSecurity.NONE, relay, null);

        try (RaftClient client = new RaftClient(config)) {
            assertThatThrownBy(() -> client.drain(6))
                    .isInstanceOfSatisfying(
                            RaftClientException.class,
                            e -> {
                                assertThat(e.reason())
                                        .isEqualTo(RaftClientException.Reason.TIMEOUT);
                                assertThat(e.endpoint()).isEqualTo("localhost:7004");
                            });
        }
    }
}
