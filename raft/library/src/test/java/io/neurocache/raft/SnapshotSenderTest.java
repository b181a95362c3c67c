package io.neurocache.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Tests when a chunk of a snapshot is sent again, and from which snapshot. */
class SnapshotSenderTest {
    private static final int TIMEOUT_TICKS = Driver.CONFIG.electionTimeoutTicks();
    private static final int CHUNK_BYTES = Driver.CONFIG.snapshotChunkBytes();

    private final ServerState serverState = server();
    private final SnapshotSender sender = new SnapshotSender(serverState, 2);

    /** Returns a server with a snapshot up to index 5 and a log up to index 9. */
    private static ServerState server() {
        Configuration members = Configuration.of(List.of(1, 2, 3));
        MemoryLog log = new MemoryLog();
        log.restore(new SnapshotMeta(5, 1, members));
        for (long index = 6; index <= 9; index++) {
            log.write(List.of(new Entry(1, index, new Payload.Noop())));
        }
        HardState hardState = new HardState(1, HardState.NONE);
        return new ServerState(1, Driver.CONFIG, hardState, log, members, new SplittableRandom(1));
    }

    /**
     * Returns a sender whose first chunk has been acknowledged and whose second one is in flight.
     */
    private void sendTwoPieces() {
        send(0);
        sender.acknowledged(5, CHUNK_BYTES);
        send(CHUNK_BYTES);
    }

    private void send(long offset) {
        assertEquals(List.of(new Effect.ReadSnapshot(2, 5, offset, 10)), serverState.takeEffects());
        sender.read(new Event.SnapshotRead(2, 5, offset, ByteString.utf8("0123456789"), false), 1);
        assertEquals(1, Driver.sent(serverState.takeEffects()).size());
    }

    private void tick(int ticks) {
        for (int i = 0; i < ticks; i++) {
            serverState.tick();
        }
    }

    private void takeSnapshot() {
        serverState.log.commitTo(9);
        serverState.log.takeCommitted(Long.MAX_VALUE / 2);
        serverState.log.snapshotTaken(serverState.log.appliedSnapshot());
    }

    @Test
    void chunkIsSentAgainAfterAnElectionTimeout() {
        sendTwoPieces();
        tick(TIMEOUT_TICKS - 1);
        sender.retry(serverState.now());
        assertEquals(List.of(), serverState.takeEffects());
        tick(1);
        sender.retry(serverState.now());
        send(CHUNK_BYTES);
    }

    @Test
    void silentFollowerIsSentNothing() {
        tick(3);
        sendTwoPieces();
        tick(TIMEOUT_TICKS);
        sender.retry(2);
        assertEquals(List.of(), serverState.takeEffects());
        // The follower replied in the same tick in which the chunk was sent, possibly after it.
        sender.retry(3);
        send(CHUNK_BYTES);
    }

    @Test
    void chunkIsNotReadTwice() {
        assertEquals(1, serverState.takeEffects().size());
        tick(2 * TIMEOUT_TICKS);
        sender.retry(serverState.now());
        assertEquals(List.of(), serverState.takeEffects());
    }

    @Test
    void newerSnapshotDoesNotInterruptAUsefulTransfer() {
        sendTwoPieces();
        takeSnapshot();
        tick(TIMEOUT_TICKS);
        sender.retry(serverState.now());
        assertEquals(
                List.of(new Effect.ReadSnapshot(2, 5, CHUNK_BYTES, CHUNK_BYTES)),
                serverState.takeEffects());
    }

    @Test
    void transferOfAnOutdatedSnapshotRestartsWithTheLatest() {
        sendTwoPieces();
        takeSnapshot();
        serverState.log.compactTo(6);
        tick(TIMEOUT_TICKS);
        sender.retry(serverState.now());
        assertEquals(
                List.of(new Effect.ReadSnapshot(2, 9, 0, CHUNK_BYTES)), serverState.takeEffects());
    }
}
