package io.neurocache.cluster.state;

import io.neurocache.raft.ByteString;

/** A key, its value and the index of the log entry that last set it. */
public record KvEntry(ByteString key, ByteString value, long index) {}
