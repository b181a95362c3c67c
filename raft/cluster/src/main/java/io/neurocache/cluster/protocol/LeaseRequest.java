package io.neurocache.cluster.protocol;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonTypeName;
import io.neurocache.raft.wire.Default;
import java.util.List;

/**
 * A request about the right of nodes to serve from their caches (docs/internals/decisions/0009).
 */
public sealed interface LeaseRequest extends Request {

    /**
     * Replaces a node's {@link LeaseHolder}, or removes it if both times are 0; servers only.
     *
     * @param holder the index of the one to replace; 0 for none. If the log has another, nothing
     *     changes, so a delayed request does no harm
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

        /** Returns whether the node will serve nothing from its cache. */
        public boolean isRemoval() {
            return leaseMillis == 0 && staleMillis == 0;
        }
    }

    /**
     * Acknowledges purges and requests a lease; servers only. The leader handles it like a
     * linearizable read.
     *
     * @param holder the index of the member's {@link LeaseHolder}
     * @param applied the log index that its edge has applied
     * @param found the latest purges up to that index that covered an object on its edge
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
     * Removes the {@link LeaseHolder} of a node that an operator knows to be dead.
     *
     * @param force whether to fence the node even if it still responds. The leader does not write
     *     this field to the log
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

    /** Asks which nodes may still serve what the purges up to a log index cover. */
    @JsonTypeName("pending")
    record Pending(long id, long index) implements LeaseRequest, Request.Read {
        public Pending {
            Limits.checkNotNegative("index", index);
        }
    }
}
