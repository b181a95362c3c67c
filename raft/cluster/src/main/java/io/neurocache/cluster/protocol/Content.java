package io.neurocache.cluster.protocol;

import io.neurocache.raft.ByteString;
import io.neurocache.raft.wire.ByteSink;

/** The value of a key, or its absence. */
public sealed interface Content {
    record Absent() implements Content {}

    /** The key exists; its value may be empty. */
    record Value(ByteString bytes) implements Content {}

    /** Writes a field like {@link ByteSink#value}, with null for absence. */
    default void write(String name, String encodingName, ByteSink sink) {
        if (this instanceof Value(ByteString bytes)) {
            sink.value(name, encodingName, bytes);
        } else {
            sink.field(name).ascii("null");
        }
    }
}
