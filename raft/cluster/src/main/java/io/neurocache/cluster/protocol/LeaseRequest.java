package io.neurocache.cluster.protocol;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonTypeName;
import io.neurocache.raft.wire.Default;
import java.util.List;

/**
 * A request related to leases. A lease is a node's time-limited permission to serve from its cache
 * (see docs/internals/design.md).
 */
public sealed interface LeaseRequest extends Request {

    /**
     * Replaces a node's {@link LeaseHolder} registration, or removes it if both durations are 0.
     * Only servers may send this request.
     *
     * @param holder the log index of the registration to replace, or 0 if the node is not
     *     registered. The request has no effect if the current registration has a different index,
     *     which makes delayed requests harmless.
     */
    @JsonTypeName("register")
    record Register(
            long id,
            int member,
            long holder,
            @JsonProperty("lease_ms") long leaseMillis,
            @JsonProperty("stale_ms") long staleMillis)
            implements LeaseRequest, Request.ServerWrite {
        public Register {
            Limits.checkMember(member);
            Limits.checkNotNegative("holder", holder);
            Limits.checkRange("lease_ms", leaseMillis, 0, LeaseHolder.MAX_MILLIS);
            Limits.checkRange("stale_ms", staleMillis, 0, LeaseHolder.MAX_MILLIS);
        }

        /**
         * Returns whether this request removes the registration, so that the node may no longer
         * serve from its cache.
         */
        public boolean isRemoval() {
            return leaseMillis == 0 && staleMillis == 0;
        }
    }

    /**
     * Acknowledges purges and requests a new lease. Only servers may send this request. The leader
     * handles it like a linearizable read.
     *
     * @param holder the log index of the member's {@link LeaseHolder} registration
     * @param applied the log index that the member's cache has applied
     * @param found the log indexes of the recent purges that matched an object in the member's
     *     cache
     */
    @JsonTypeName("lease")
    record Renew(long id, int member, long holder, long applied, @Default List<Long> found)
            implements LeaseRequest {
        public static final int MAX_FOUND = 1024;

        public Renew {
            Limits.checkMember(member);
            Limits.checkNotNegative("holder", holder);
            Limits.checkNotNegative("applied", applied);
            found = Limits.checkList("found", found, 0, MAX_FOUND, _ -> {});
        }
    }

    /**
     * Fences a node that an operator knows to be dead. This removes the node's {@link LeaseHolder}
     * registration, so that purges no longer wait for the node.
     *
     * @param force whether to fence the node even if it still responds. The leader does not write
     *     this field to the log.
     */
    @JsonTypeName("fence")
    record Fence(long id, int member, @Default boolean force)
            implements LeaseRequest, Request.Write {
        public Fence {
            Limits.checkMember(member);
        }

        /** Creates a request that the leader refuses if the node still responds. */
        public Fence(long id, int member) {
            this(id, member, false);
        }
    }

    /**
     * Asks which nodes may still serve content that was purged at or before the given log index.
     */
    @JsonTypeName("pending")
    record Pending(long id, long index) implements LeaseRequest, Request.Read {
        public Pending {
            Limits.checkNotNegative("index", index);
        }
    }
}
