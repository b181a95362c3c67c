package io.neurocache.neurod.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.cluster.protocol.EdgeRequest;
import io.neurocache.cluster.protocol.Limits;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.protocol.Request;
import io.neurocache.cluster.server.Lease;
import io.neurocache.edge.model.coherence.Cluster.Outcome;
import io.neurocache.edge.model.coherence.Cluster.Reason;
import io.neurocache.edge.model.coherence.Purge;
import io.neurocache.edge.testing.Purges;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.wire.ErrorCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Test;

class RaftClusterTest {
    private static final long LEASE = Duration.ofSeconds(10).toNanos();

    private final AtomicLong now = new AtomicLong(1_000);
    private final List<Request> requests = new ArrayList<>();
    private final List<Consumer<Reply>> inFlight = new ArrayList<>();

    private final FakeClusterAccess access =
            new FakeClusterAccess() {
                @Override
                public void sendToLeader(LongFunction<Request> request, Consumer<Reply> callback) {
                    requests.add(request.apply(8));
                    inFlight.add(callback);
                }
            };
    private final RaftCluster cluster = new RaftCluster(access, now::get);

    @Test
    void leaseRequiresItsIndexAndUsesTheShorterGracePeriod() {
        assertFalse(cluster.mayServe(0, Long.MAX_VALUE));
        assertEquals(Long.MAX_VALUE, cluster.lostForNanos());
        cluster.leaseChanged(new Lease(now.get() + LEASE, 100, 5));
        assertFalse(cluster.mayServe(4, Long.MAX_VALUE), "looked up before index 5 was applied");
        now.addAndGet(LEASE - 1);
        assertTrue(cluster.isLeased(5));
        assertEquals(0, cluster.lostForNanos());

        now.addAndGet(51);
        assertFalse(cluster.isLeased(5));
        assertEquals(50, cluster.lostForNanos());
        assertTrue(cluster.mayServe(5, 51));
        assertFalse(cluster.mayServe(5, 50), "the route allows no more");
        now.addAndGet(50);
        assertFalse(cluster.mayServe(5, Long.MAX_VALUE), "the log allows no more");
    }

    @Test
    void submitsAPurgeToTheLeaderAndConvertsItsReply() {
        List<Outcome> outcomes = new ArrayList<>();
        Purge purge = new Purge(Purge.Target.PREFIX, List.of("img/"), true);
        for (Reply reply :
                List.of(
                        new Reply.Purged(17, false, List.of()),
                        new Reply.Failed(ErrorCode.NO_LEADER, "n"),
                        new Reply.Failed(ErrorCode.TIMEOUT, "n"),
                        new Reply.Failed(ErrorCode.OVERLOADED, "n"),
                        new Reply.Failed(ErrorCode.TOO_LARGE, "n"))) {
            cluster.purge(purge, outcomes::add);
            inFlight.removeFirst().accept(reply);
        }
        long nonce = assertInstanceOf(EdgeRequest.Purge.class, requests.getFirst()).nonce();
        assertNotEquals(0, nonce);
        assertNotEquals(requests.getFirst(), requests.getLast(), "each has its own nonce");
        EdgeRequest.Purge expected =
                new EdgeRequest.Purge(
                        8,
                        EdgeRequest.Purge.Target.PREFIX,
                        List.of(ByteString.utf8("img/")),
                        EdgeRequest.Purge.Mode.SOFT,
                        nonce);
        assertEquals(expected, requests.getFirst());
        assertEquals(new Outcome.Committed(17, false, List.of()), outcomes.removeFirst());
        assertEquals(
                List.of(Reason.NO_LEADER, Reason.TIMEOUT, Reason.OVERLOADED, Reason.REJECTED),
                outcomes.stream().map(RaftClusterTest::reason).toList());
    }

    @Test
    void aPurgeThatOldNodesWouldIgnoreIsRejectedUntilTheUpgradeIsFinalized() {
        List<Outcome> outcomes = new ArrayList<>();
        for (String tag : List.of("neurocache-host:a", "neurocache-site:default,b")) {
            cluster.purge(new Purge(Purge.Target.TAGS, List.of(tag), false), outcomes::add);
            assertEquals(Reason.REJECTED, reason(outcomes.removeFirst()));
        }
        cluster.purge(
                new Purge(Purge.Target.TAGS, List.of("neurocache-site:default"), false),
                outcomes::add);
        assertEquals(1, requests.size());
    }

    private static Reason reason(Outcome outcome) {
        return assertInstanceOf(Outcome.Unknown.class, outcome).reason();
    }

    /**
     * The node and the cluster protocol do not depend on each other, so each defines these limits.
     */
    @Test
    void theEdgeSplitsPurgesAtTheLimitsOfTheProtocol() {
        assertEquals(Limits.MAX_PURGE_NAMES, Purge.MAX_NAMES);
        assertEquals(Limits.MAX_NEW_PURGE_BYTES, Purge.MAX_BYTES);
    }

    @Test
    void rejectsAnInvalidName() {
        List<Outcome> outcomes = new ArrayList<>();
        cluster.purge(Purges.key("a\nb"), outcomes::add);
        assertEquals(Reason.REJECTED, reason(outcomes.getFirst()));
        assertEquals(List.of(), requests);
    }
}
