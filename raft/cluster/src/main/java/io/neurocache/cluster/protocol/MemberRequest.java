package io.neurocache.cluster.protocol;

import com.fasterxml.jackson.annotation.JsonTypeName;
import io.neurocache.raft.HardState;
import io.neurocache.raft.wire.Default;

/** A request that changes the members or the leader. */
public sealed interface MemberRequest extends Request {
    /**
     * Makes a node a member, or updates its addresses. The leader chooses its id and its role. A
     * node may repeat this at any time.
     */
    @JsonTypeName("join")
    record Join(long id, JoiningNode node) implements MemberRequest {}

    /**
     * Adds a server to the cluster.
     *
     * @param member its id, from 1
     * @param raft its Raft address, host:port
     * @param edge the address of its edge, host:port, or empty
     * @param learner whether it stays a learner
     */
    @JsonTypeName("addMember")
    record AddMember(
            long id, int member, String raft, @Default String edge, @Default boolean learner)
            implements MemberRequest {
        public AddMember {
            Limits.checkMember(member);
            Limits.checkReachable(raft, edge);
        }
    }

    @JsonTypeName("promoteMember")
    record PromoteMember(long id, int member) implements MemberRequest {
        public PromoteMember {
            Limits.checkMember(member);
        }
    }

    @JsonTypeName("removeMember")
    record RemoveMember(long id, int member) implements MemberRequest {
        public RemoveMember {
            Limits.checkMember(member);
        }
    }

    /**
     * Transfers leadership.
     *
     * @param member the new leader, or {@link HardState#NONE} for the most up-to-date member
     */
    @JsonTypeName("transferLeader")
    record TransferLeader(long id, @Default int member) implements MemberRequest {
        public TransferLeader {
            if (member != HardState.NONE) {
                Limits.checkMember(member);
            }
        }
    }
}
