package io.neurocache.cluster.protocol;

import com.fasterxml.jackson.annotation.JsonTypeName;
import io.neurocache.base.Check;

/** A request about the contacted server or the cluster. */
public sealed interface ServerRequest extends Request {

    @JsonTypeName("status")
    record Status(long id) implements ServerRequest, Request.Read {}

    @JsonTypeName("members")
    record Members(long id) implements ServerRequest, Request.Read {}

    /** Raises the cluster version. The leader proposes it only if all members support it. */
    @JsonTypeName("finalize")
    record Finalize(long id, int version) implements ServerRequest {
        public Finalize {
            Check.argument(version >= 1, "\"version\" must be at least 1");
        }
    }

    @JsonTypeName("snapshot")
    record Snapshot(long id) implements ServerRequest {}

    /**
     * Reads a chunk of the server's snapshot file.
     *
     * @param index the index of the last entry in the snapshot
     * @param offset the position of the chunk in the file, from 0
     */
    @JsonTypeName("readSnapshot")
    record ReadSnapshot(long id, long index, long offset) implements ServerRequest, Request.Read {
        public ReadSnapshot {
            Limits.checkNotNegative("index", index);
            Limits.checkNotNegative("offset", offset);
        }
    }
}
