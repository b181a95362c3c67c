package io.neurocache.raft;

import io.neurocache.raft.Effect.Rejection;
import io.neurocache.raft.Leader.HeartbeatRounds;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Linearizable reads that wait for the leader (§6.4 of the dissertation).
 *
 * <p>One heartbeat round is in flight at a time, however many reads arrive. Reads that arrive in
 * the meantime are batched and share the next round. Once its round is acknowledged, a read waits
 * only until its index has been applied.
 *
 * <p>Limited by {@link RaftConfig#maxWaitingReads}.
 */
final class ReadQueue {
    /** The heartbeat round that confirms a read. */
    enum Round {
        /** One that starts as soon as possible. */
        OWN,
        /** The next one that starts anyway. */
        NEXT
    }

    /** Reads that share a round and an index. */
    private static final class Batch {
        final List<Long> ids = new ArrayList<>();
        long readIndex;
        long round;
        boolean needsOwnRound;
    }

    private final ServerState serverState;
    private Batch next = new Batch();
    private @Nullable Batch inRound;
    private final Deque<Batch> confirmed = new ArrayDeque<>();
    private int waiting;

    ReadQueue(ServerState serverState) {
        this.serverState = serverState;
    }

    boolean isFull() {
        return waiting >= serverState.config.maxWaitingReads();
    }

    void add(long readId, Round round) {
        next.ids.add(readId);
        // The round of an only voter costs no message.
        next.needsOwnRound |= round == Round.OWN || serverState.quorum().isOnly(serverState.id);
        waiting++;
    }

    /** Returns whether reads would use a new round. */
    boolean awaitsRound() {
        return inRound == null && !next.ids.isEmpty();
    }

    boolean needsRound() {
        return awaitsRound() && next.needsOwnRound;
    }

    /** Assigns the batched reads to a round, at the current commit index. */
    void assignRound(long round) {
        next.readIndex = serverState.log.commitIndex();
        next.round = round;
        inRound = next;
        next = new Batch();
    }

    /** Confirms the batch if its round has been acknowledged. */
    void confirm(HeartbeatRounds heartbeatRounds) {
        if (inRound != null && heartbeatRounds.isAnswered(inRound.round)) {
            confirmed.add(inRound);
            inRound = null;
        }
    }

    /** Releases the reads whose index will be applied by the end of this step. */
    void answer() {
        while (!confirmed.isEmpty()
                && confirmed.getFirst().readIndex <= serverState.log.lastApplied()) {
            Batch batch = confirmed.removeFirst();
            for (long id : batch.ids) {
                serverState.add(new Effect.ReadReady(id, batch.readIndex));
            }
            waiting -= batch.ids.size();
        }
    }

    /** Rejects all reads, because this server is no longer the leader. */
    void rejectAll(Rejection reason, int leader) {
        confirmed.forEach(batch -> reject(batch, reason, leader));
        if (inRound != null) {
            reject(inRound, reason, leader);
        }
        reject(next, reason, leader);
    }

    private void reject(Batch batch, Rejection reason, int leader) {
        for (long id : batch.ids) {
            serverState.add(new Effect.Refused(id, reason, leader));
        }
    }
}
