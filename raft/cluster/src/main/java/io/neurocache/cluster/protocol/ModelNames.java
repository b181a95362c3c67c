package io.neurocache.cluster.protocol;

import io.neurocache.raft.ByteString;

/** The keys in the store that control prediction on all nodes. */
public final class ModelNames {
    /** The key whose value is the operator's model file; without it, nodes use the shipped one. */
    public static final ByteString ACTIVE_KEY = ByteString.utf8("neurocache/model");

    /**
     * The key in the store that switches prefetching on all nodes: {@code on} or {@code off}.
     * Without it, each node does what it was started with.
     */
    public static final ByteString PREFETCHING_KEY = ByteString.utf8("neurocache/prefetching");

    private ModelNames() {}
}
