package io.neurocache.neurod.cluster.join;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.cluster.protocol.Content;
import io.neurocache.cluster.protocol.KvRequest;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.protocol.Request;
import io.neurocache.neurod.cluster.ClusterStore;
import io.neurocache.neurod.cluster.FakeClusterAccess;
import io.neurocache.raft.ByteString;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Test;

final class LeaveLockTest {
    private static final List<Integer> MEMBERS = List.of(1, 2, 3);

    private Content stored = new Content.Absent();
    private Instant now = Instant.parse("2026-01-01T00:00:00Z");
    private boolean isLagging;

    private final class OneKey extends FakeClusterAccess {
        @Override
        public void readValue(ByteString key, Consumer<Optional<Content>> callback) {
            callback.accept(Optional.of(isLagging ? new Content.Absent() : stored));
        }

        @Override
        public void sendToLeader(LongFunction<Request> request, Consumer<Reply> callback) {
            KvRequest.Cas cas = (KvRequest.Cas) request.apply(1);
            if (cas.expect().equals(stored)) {
                stored = new Content.Value(cas.value());
                callback.accept(new Reply.Written(1));
            } else {
                callback.accept(new Reply.CasFailed(stored, "changed"));
            }
        }
    }

    private LeaveLock lockOf(int node) {
        return new LeaveLock(new ClusterStore(new OneKey()), () -> now, node);
    }

    @Test
    void onlyTheHolderCanReleaseTheLock() throws Exception {
        LeaveLock first = lockOf(1);
        LeaveLock second = lockOf(2);
        assertTrue(first.tryAcquire(MEMBERS));
        second.release();
        assertFalse(second.tryAcquire(MEMBERS));
        first.release();
        assertTrue(second.tryAcquire(MEMBERS));
    }

    @Test
    void theLockIsFreeOnceItsHolderHasLeft() throws Exception {
        assertTrue(lockOf(1).tryAcquire(MEMBERS));
        assertTrue(lockOf(2).tryAcquire(List.of(2, 3)));
    }

    @Test
    void theLockExpiresTenMinutesAfterTheLatestAttempt() throws Exception {
        assertTrue(lockOf(1).tryAcquire(MEMBERS));
        now = now.plus(Duration.ofMinutes(5));
        assertTrue(lockOf(1).tryAcquire(MEMBERS));
        now = now.plus(Duration.ofMinutes(9));
        assertFalse(lockOf(2).tryAcquire(MEMBERS));
        now = now.plus(Duration.ofMinutes(1));
        assertTrue(lockOf(2).tryAcquire(MEMBERS));
    }

    @Test
    void aLaggingNodeMustCatchUpFirst() throws Exception {
        LeaveLock lock = lockOf(1);
        isLagging = true;
        assertFalse(lock.tryAcquire(MEMBERS));
        isLagging = false;
        assertTrue(lock.tryAcquire(MEMBERS));
    }
}
