package io.neurocache.raft.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.neurocache.raft.wire.ErrorCode;
import io.neurocache.raft.wire.ErrorReply;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the outcomes of linearizable reads. */
class PendingReadsTest {
    private static final ErrorReply REDIRECT =
            new ErrorReply(ErrorCode.NOT_LEADER, "go there", "h:1");

    private final List<Outcome> outcomes = new ArrayList<>();
    private final PendingReads pendingReads = new PendingReads();

    private void read(long id, long deadlineNanos) {
        pendingReads.add(new Outcome.Request(id, deadlineNanos, outcomes));
    }

    @Test
    void confirmsAWholeBatch() {
        read(1, 100);
        read(2, 100);
        pendingReads.submit(7);
        assertFalse(pendingReads.hasBatch());
        read(3, 100);
        pendingReads.submit(8);
        pendingReads.ready(7, 4);
        assertEquals(List.of(Outcome.succeeded(1, 4), Outcome.succeeded(2, 4)), outcomes);
        pendingReads.ready(8, 5);
        assertEquals(Outcome.succeeded(3, 5), outcomes.getLast());
    }

    @Test
    void batchesMayBeReadyInAnyOrder() {
        read(1, 100);
        pendingReads.submit(7);
        read(2, 100);
        pendingReads.submit(8);
        pendingReads.ready(8, 1);
        pendingReads.ready(7, 1);
        pendingReads.ready(7, 1);
        assertEquals(List.of(Outcome.succeeded(2, 1), Outcome.succeeded(1, 1)), outcomes);
    }

    @Test
    void batchTimesOutOnce() {
        read(1, 100);
        read(2, 150);
        pendingReads.submit(7);
        read(3, 200);
        pendingReads.submit(8);
        pendingReads.expire(99);
        assertEquals(List.of(), outcomes);
        pendingReads.expire(100);
        assertEquals(2, outcomes.size(), "a batch has a common deadline");
        outcomes.forEach(
                outcome -> outcome.assertFailed(ErrorCode.TIMEOUT, "could not reach a majority"));
        pendingReads.ready(7, 1);
        assertEquals(2, outcomes.size(), "the core replied too late");
        pendingReads.ready(8, 1);
        assertEquals(Outcome.succeeded(3, 1), outcomes.getLast());
    }

    @Test
    void rejectedBatchGetsTheReason() {
        read(1, 100);
        pendingReads.submit(7);
        pendingReads.rejected(6, REDIRECT);
        assertEquals(List.of(), outcomes);
        pendingReads.rejected(7, REDIRECT);
        assertEquals(List.of(new Outcome(1, 0, REDIRECT)), outcomes);
    }
}
