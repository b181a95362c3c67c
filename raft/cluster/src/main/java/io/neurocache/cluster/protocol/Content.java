package io.neurocache.cluster.protocol;

import io.neurocache.raft.ByteString;

/** The value of a key, or its absence. */
public sealed interface Content {
    /** The key does not exist. */
    record Absent() implements Content {}

    /** The key exists; its value may be empty. */
    record Value(ByteString bytes) implements Content {}
}
