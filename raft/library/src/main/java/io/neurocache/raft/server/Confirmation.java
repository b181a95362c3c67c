package io.neurocache.raft.server;

/**
 * A request that waits until the cluster has confirmed something: the index of a linearizable read,
 * a change of the members, or a snapshot.
 */
public interface Confirmation extends PendingOperation {
    /**
     * It is confirmed, and will not fail any more.
     *
     * @param index the index that a read must see, which the state machine has applied; the last
     *     index in a snapshot; 0 for a change of the members or the leader
     */
    void confirmed(long index);
}
