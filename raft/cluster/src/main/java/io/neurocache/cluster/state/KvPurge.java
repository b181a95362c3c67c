package io.neurocache.cluster.state;

import io.neurocache.cluster.protocol.EdgeRequest;

/** An applied purge and the index of its log entry. */
public record KvPurge(long index, EdgeRequest.Purge purge) {}
