package io.neurocache.cluster.state;

import io.neurocache.raft.ByteString;
import io.neurocache.raft.SnapshotMeta;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;

/** State machines in memory that remember few purges, for simulations. Stateless. */
public final class SmallMachines {
    private SmallMachines() {}

    /**
     * Creates a state machine from a snapshot.
     *
     * @param purgeBytes the maximum memory of remembered purges
     * @param snapshot the result of {@link #snapshot}; empty for none
     */
    public static KvStateMachine at(long purgeBytes, ByteString snapshot) {
        KvStateMachine machine =
                new KvStateMachine(
                        new HeapTable(),
                        new SessionTable(SessionTable.MAX_BYTES),
                        purgeBytes,
                        Catalog.MAX_ENTRIES);
        if (snapshot.length() > 0) {
            try {
                machine.restore(new ByteArrayInputStream(snapshot.array()));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return machine;
    }

    /** Returns a snapshot of a state machine. */
    public static ByteString snapshot(KvStateMachine machine, SnapshotMeta meta) {
        ByteArrayOutputStream out = new ByteArrayOutputStream(1024);
        try (KvSnapshot frozen = machine.freeze()) {
            SnapshotWriter.write(frozen, meta, out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return ByteString.wrap(out.toByteArray());
    }
}
