package io.neurocache.edge.client.pool;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.neurocache.edge.client.PeerAddress;
import io.neurocache.edge.client.PeerOptions;
import io.neurocache.edge.model.tls.KeyFingerprint;
import io.neurocache.edge.testing.ClientOptions;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests the order in which peers are tried, and their back-off. */
class PeerTrackerTest {
    private static final PeerAddress A = peer("a.example");
    private static final PeerAddress B = peer("b.example");
    private static final PeerAddress C = peer("c.example");

    private final PeerOptions backOff =
            ClientOptions.with(
                    PeerOptions.defaults(),
                    new ClientOptions.BackOff(Duration.ofSeconds(1), Duration.ofSeconds(4)));

    /** The clock starts close to overflow, because System.nanoTime can have any value. */
    private long now = Long.MAX_VALUE - 5;

    private final PeerTracker tracker = new PeerTracker(backOff, () -> now);

    private static PeerAddress peer(String host) {
        return new PeerAddress(host, 8080, Set.of(new KeyFingerprint("A".repeat(43) + "=")));
    }

    private void responded(PeerAddress peer, long millis) {
        tracker.responded(peer, TimeUnit.MILLISECONDS.toNanos(millis));
    }

    private void pass(long millis) {
        now += TimeUnit.MILLISECONDS.toNanos(millis);
    }

    private long leftMillis(PeerAddress peer) {
        return TimeUnit.NANOSECONDS.toMillis(tracker.leftNanos(peer));
    }

    private List<PeerAddress> order(PeerAddress... peers) {
        return tracker.order(List.of(peers));
    }

    @Test
    void unknownPeersKeepTheirOrder() {
        assertEquals(List.of(B, A, C), order(B, A, C));
    }

    @Test
    void theFastestComesFirst() {
        responded(A, 3);
        responded(B, 1);
        responded(C, 2);
        assertEquals(List.of(B, C, A), order(A, B, C));
    }

    @Test
    void unknownPeersRankBetweenFastAndSlowOnes() {
        responded(A, 50);
        responded(C, 1);
        assertEquals(List.of(C, B, A), order(A, B, C));
    }

    @Test
    void oneOutlierDoesNotMakeAPeerSlow() {
        for (int i = 0; i < 10; i++) {
            responded(A, 1);
        }
        responded(B, 8);
        responded(A, 20);
        assertEquals(List.of(A, B), order(B, A));
        for (int i = 0; i < 10; i++) {
            responded(A, 20);
        }
        assertEquals(List.of(B, A), order(A, B));
    }

    @Test
    void slowPeersAreTriedAgainAfterAWhile() {
        responded(A, 100);
        for (int second = 0; second < 70; second++) {
            responded(B, 1);
            pass(1000);
        }
        responded(B, 1);
        assertEquals(List.of(A, B), order(A, B));
        responded(A, 100);
        assertEquals(List.of(B, A), order(A, B));
    }

    @Test
    void failedPeersBackOffAndRankLast() {
        responded(A, 1);
        responded(B, 500);
        assertEquals(1, tracker.failed(A));
        assertEquals(1000, leftMillis(A));
        assertEquals(List.of(C, B, A), order(A, B, C));
        pass(999);
        assertEquals(1, leftMillis(A));
        pass(1);
        assertEquals(0, leftMillis(A));
        assertEquals(List.of(C, A, B), order(A, B, C));
    }

    @Test
    void failedPeersAreOrderedByTheEndOfTheirBackoff() {
        tracker.failed(A);
        pass(500);
        tracker.failed(B);
        assertEquals(List.of(A, B), order(B, A));
    }

    @Test
    void backoffDoublesUpToItsMaximum() {
        long[] expected = {1000, 2000, 4000, 4000, 4000};
        for (long millis : expected) {
            tracker.failed(A);
            assertEquals(millis, leftMillis(A));
            pass(millis);
        }
        responded(A, 1);
        tracker.failed(A);
        assertEquals(1000, leftMillis(A));
    }

    @Test
    void concurrentFailuresCountOnce() {
        assertEquals(1, tracker.failed(A));
        pass(10);
        assertEquals(1, tracker.failed(A));
        assertEquals(990, leftMillis(A));
    }

    @Test
    void removesPeersThatAreNotMembers() {
        tracker.failed(A);
        tracker.failed(B);
        tracker.retain(Set.of(B));
        assertEquals(0, leftMillis(A));
        assertEquals(1000, leftMillis(B));
    }
}
