package io.neurocache.cluster.protocol;

import io.neurocache.raft.HardState;
import io.neurocache.raft.wire.ByteSink;
import io.neurocache.raft.wire.JsonText;
import io.neurocache.raft.wire.WireException;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A request that changes the members or the leader. Immutable; safe from any thread. */
public sealed interface MemberRequest extends Request {
    /** Returns the id of the member that it is about. */
    int member();

    /** Reads the requests of this family. */
    final class Codec {
        static final Set<String> FIELDS = Set.of("member", "raft", "edge", "learner");

        private Codec() {}

        /** Returns null if the operation belongs to another family. */
        static @Nullable Request read(String op, RequestFields fields) throws WireException {
            return switch (op) {
                case "addMember" -> AddMember.read(fields);
                case "promoteMember" -> new PromoteMember(fields.id(), fields.member());
                case "removeMember" -> new RemoveMember(fields.id(), fields.member());
                case "transferLeader" ->
                        new TransferLeader(
                                fields.id(),
                                fields.has("member") ? fields.member() : HardState.NONE);
                default -> null;
            };
        }

        private static void write(ByteSink sink, String op, MemberRequest request) {
            RequestText.begin(sink, op, request.id());
            RequestText.member(sink, request.member());
            sink.write('}');
        }
    }

    /**
     * Adds a server to the cluster.
     *
     * @param member its id, from 1
     * @param raft its Raft address, host:port
     * @param edge the address of its edge, host:port, or empty
     * @param learner whether it stays a learner
     */
    record AddMember(long id, int member, String raft, String edge, boolean learner)
            implements MemberRequest {
        static AddMember read(RequestFields fields) throws WireException {
            return new AddMember(
                    fields.id(),
                    fields.member(),
                    fields.reachableAddress("raft"),
                    fields.edge().isEmpty() ? "" : fields.reachableAddress("edge"),
                    fields.bool("learner"));
        }

        @Override
        public void write(ByteSink sink) {
            RequestText.begin(sink, "addMember", id);
            RequestText.member(sink, member);
            JsonText.string(sink.ascii(",\"raft\":"), raft);
            if (!edge.isEmpty()) {
                JsonText.string(sink.ascii(",\"edge\":"), edge);
            }
            sink.ascii(learner ? ",\"learner\":true}" : "}");
        }
    }

    /** Promotes a learner to a voter. */
    record PromoteMember(long id, int member) implements MemberRequest {
        @Override
        public void write(ByteSink sink) {
            Codec.write(sink, "promoteMember", this);
        }
    }

    /** Removes a server from the cluster. */
    record RemoveMember(long id, int member) implements MemberRequest {
        @Override
        public void write(ByteSink sink) {
            Codec.write(sink, "removeMember", this);
        }
    }

    /**
     * Transfers leadership.
     *
     * @param member the new leader, or {@link HardState#NONE} for the most up-to-date member
     */
    record TransferLeader(long id, int member) implements MemberRequest {
        @Override
        public void write(ByteSink sink) {
            if (member == HardState.NONE) {
                RequestText.begin(sink, "transferLeader", id);
                sink.write('}');
            } else {
                Codec.write(sink, "transferLeader", this);
            }
        }
    }
}
