package io.neurocache.cluster.protocol;

import com.fasterxml.jackson.annotation.JsonTypeName;
import io.neurocache.base.Check;
import io.neurocache.raft.Configuration;
import io.neurocache.raft.wire.Default;
import java.util.List;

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

    /** Asks what {@link Recover} would do now. */
    @JsonTypeName("planRecovery")
    record PlanRecovery(long id) implements ServerRequest, Request.Read {}

    /**
     * Makes the reachable servers the only members of a cluster that has lost its majority. It is
     * rejected unless the two lists together name exactly the missing members.
     *
     * @param stopped the missing members that the operator knows to be stopped; they are fenced
     * @param running the other missing members, for which purges keep waiting
     * @param keepCaches whether to keep cached pages and uploads; if false, everything is purged
     */
    @JsonTypeName("recover")
    record Recover(
            long id,
            List<Integer> stopped,
            @Default List<Integer> running,
            @Default boolean keepCaches)
            implements ServerRequest {
        public Recover {
            stopped =
                    Limits.checkList(
                            "stopped",
                            stopped,
                            0,
                            Configuration.MAX_MEMBERS,
                            each -> Limits.checkMember(each));
            running =
                    Limits.checkList(
                            "running",
                            running,
                            0,
                            Configuration.MAX_MEMBERS,
                            each -> Limits.checkMember(each));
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
