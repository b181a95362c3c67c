package io.neurocache.cluster.protocol;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonValue;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.wire.Default;
import io.neurocache.raft.wire.Encoded;
import io.neurocache.raft.wire.ErrorCode;
import io.neurocache.raft.wire.ErrorReply;
import io.neurocache.raft.wire.Json;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** A server's reply to a request, without the request's id, which {@link ReplyFrame} has. */
public sealed interface Reply {
    static Reply of(ErrorReply error) {
        return error.leader().isEmpty()
                ? new Failed(error.code(), error.message())
                : new NotLeader(error.leader(), error.message());
    }

    default boolean hasCode(ErrorCode code) {
        return this instanceof Failed failed && failed.code() == code;
    }

    /** Success without a result. */
    record Done() implements Reply {}

    /**
     * A write was applied, or a snapshot was taken.
     *
     * @param index the index of the write, or of the last entry in the snapshot
     */
    record Written(long index) implements Reply {}

    /**
     * A purge is committed. Unless nodes are pending, no edge serves the purged objects any more.
     *
     * @param index the index of the purge in the log
     * @param found whether an edge held any of its keys; false for other purges
     * @param pending the nodes that may still serve them, ordered by id
     */
    record Purged(long index, boolean found, @Default List<PendingNode> pending) implements Reply {
        public Purged {
            pending = List.copyOf(pending);
        }
    }

    /**
     * A node that has not acknowledged a purge.
     *
     * @param leaseMillis for how long it may still hold a lease
     * @param staleMillis for how long after that it may serve responses of origins
     */
    record PendingNode(
            int node,
            @JsonProperty("lease_ms") long leaseMillis,
            @JsonProperty("stale_ms") long staleMillis) {}

    /**
     * The right to serve cached objects for the lease time, which starts when the lease was
     * requested.
     *
     * @param index the index that the edge must have applied before the lease is valid
     */
    record Leased(long index) implements Reply {}

    /**
     * The value of a key.
     *
     * @param index the index of the write that set it
     */
    record Found(ByteString value, long index) implements Reply {}

    /** A page of keys; {@code more} if others follow. */
    record Scanned(List<Item> items, boolean more) implements Reply {
        public Scanned {
            items = List.copyOf(items);
        }
    }

    /** A key in a scan, and its value unless only keys were requested. */
    record Item(ByteString key, Content value) {
        @JsonCreator
        static Item of(
                @JsonProperty("key") ByteString key,
                @JsonProperty("value") @Default("null") @Nullable String text,
                @JsonProperty("encoding") @Default("null") @Nullable String encoding) {
            return new Item(
                    key,
                    text == null
                            ? new Content.Absent()
                            : new Content.Value(Json.decode(text, encoding)));
        }
    }

    /** A chunk of a snapshot file; {@code done} if it is the last one. */
    record Piece(@Encoded(Encoded.As.BASE64) ByteString data, boolean done) implements Reply {}

    record Status(NodeStatus status) implements Reply {}

    /**
     * What a recovery from a lost majority would do.
     *
     * @param survivors the members that would remain
     * @param missing the members that would be left behind
     * @param mayLackPurges whether the missing members may have accepted purges or uploads that no
     *     survivor knows of
     */
    record RecoveryPlan(List<Member> survivors, List<Member> missing, boolean mayLackPurges)
            implements Reply {
        public RecoveryPlan {
            survivors = List.copyOf(survivors);
            missing = List.copyOf(missing);
        }
    }

    record Members(List<Member> members) implements Reply {
        public Members {
            members = List.copyOf(members);
        }
    }

    /**
     * A node is a member.
     *
     * @param member its id
     * @param members all members, including it
     */
    record Joined(int member, long clusterId, List<Member> members) implements Reply {
        public Joined {
            members = List.copyOf(members);
        }
    }

    /**
     * A member of the cluster.
     *
     * @param edge the address of its edge, or empty
     * @param isDrained whether its edge is drained
     * @param zone that of its edge; empty for the default zone, and until it is announced
     */
    record Member(
            int id,
            String raft,
            @Default String edge,
            @JsonProperty("role") MemberKind kind,
            @JsonProperty("draining") @Default boolean isDrained,
            @Default String zone) {
        /** Creates a member in the default zone. */
        public Member(int id, String raft, String edge, MemberKind kind, boolean isDrained) {
            this(id, raft, edge, kind, isDrained, "");
        }
    }

    enum MemberKind {
        VOTER,
        /** Receives the log but does not vote. */
        LEARNER,
        /** Votes until the membership change that removes it is complete. */
        LEAVING;

        @JsonValue
        public String text() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    record Failed(ErrorCode code, String message) implements Reply {}

    /**
     * The request was rejected because another server is the leader.
     *
     * @param leader the leader's Raft address
     */
    record NotLeader(String leader, String message) implements Reply {}

    /** The compare-and-set failed because the key has another value, or none. */
    record CasFailed(Content actual, String message) implements Reply {}
}
