package io.neurocache.raft.sim;

import io.neurocache.base.Check;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.Effect;
import io.neurocache.raft.Event;
import io.neurocache.raft.SnapshotMeta;
import java.util.Arrays;

/** The part of a leader's snapshot that a {@link SimStorage} has received. Single-threaded. */
final class SimIncomingSnapshot {
    private SnapshotMeta receiving = SnapshotMeta.NONE;
    private byte[] received = new byte[0];

    /** Appends a chunk if it is the next one, and reports how much is stored. */
    Event write(Effect.WriteSnapshot piece) {
        SnapshotMeta meta = piece.snapshot();
        if (piece.offset() == 0) {
            receiving = meta;
            received = new byte[0];
        }
        if (!receiving.equals(meta) || received.length != piece.offset()) {
            long known = receiving.equals(meta) ? received.length : 0;
            return new Event.SnapshotWritten(meta.lastIncludedIndex(), known);
        }
        byte[] data = piece.data().array();
        byte[] longer = Arrays.copyOf(received, received.length + data.length);
        System.arraycopy(data, 0, longer, received.length, data.length);
        received = longer;
        return new Event.SnapshotWritten(meta.lastIncludedIndex(), received.length);
    }

    /** Returns the received bytes, which must be those of this snapshot. */
    ByteString bytesOf(SnapshotMeta snapshot) {
        Check.invariant(receiving.equals(snapshot), "a different snapshot was received");
        return ByteString.wrap(received);
    }
}
