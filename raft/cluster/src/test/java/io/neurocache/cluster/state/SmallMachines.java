package io.neurocache.cluster.state;

/** State machines in memory that remember few purges. Stateless. */
public final class SmallMachines {
    private SmallMachines() {}

    /** Creates a state machine that remembers purges in at most this many bytes. */
    public static KvStateMachine empty(long purgeBytes) {
        return new KvStateMachine(
                new HeapTable(), new SessionTable(SessionTable.MAX_BYTES, 1), purgeBytes);
    }
}
