package io.neurocache.edge.client.pool;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.neurocache.edge.client.PeerAddress;
import io.neurocache.edge.client.PeerOptions;
import io.neurocache.edge.tls.KeyFingerprint;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** The back-off of peers. */
class PeerTrackerTest {
    private static final PeerAddress A = peer("a.example");
    private static final PeerAddress B = peer("b.example");

    private final PeerOptions.BackOff backOff =
            new PeerOptions.BackOff(Duration.ofSeconds(1), Duration.ofSeconds(4));

    /** Not 0, and close to the overflow of a nanosecond clock. */
    private long now = Long.MAX_VALUE - 5;

    private final PeerTracker tracker = new PeerTracker(backOff, () -> now);

    private static PeerAddress peer(String host) {
        return new PeerAddress(host, 8080, Set.of(new KeyFingerprint("A".repeat(43) + "=")));
    }

    private void pass(long millis) {
        now += TimeUnit.MILLISECONDS.toNanos(millis);
    }

    private long leftMillis(PeerAddress peer) {
        return TimeUnit.NANOSECONDS.toMillis(tracker.leftNanos(peer));
    }

    @Test
    void failedPeersBackOff() {
        assertEquals(1, tracker.failed(A));
        assertEquals(1000, leftMillis(A));
        pass(999);
        assertEquals(1, leftMillis(A));
        pass(1);
        assertEquals(0, leftMillis(A));
    }

    @Test
    void theBackOffDoublesUpToItsMaximum() {
        long[] expected = {1000, 2000, 4000, 4000, 4000};
        for (long millis : expected) {
            tracker.failed(A);
            assertEquals(millis, leftMillis(A));
            pass(millis);
        }
        tracker.responded(A);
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
