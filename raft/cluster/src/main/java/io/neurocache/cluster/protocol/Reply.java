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

/**
 * A server's reply to a request. On the wire, a {@link ReplyFrame} pairs the reply with the
 * request's ID.
 */
public sealed interface Reply {
    /**
     * Converts an error from the Raft library to a {@link NotLeader} reply if it names a leader, or
     * to a {@link Failed} reply otherwise.
     */
    static Reply of(ErrorReply error) {
        return error.leader().isEmpty()
                ? new Failed(error.code(), error.message())
                : new NotLeader(error.leader(), error.message());
    }

    /** Returns whether this is a {@link Failed} reply with the given error code. */
    default boolean hasCode(ErrorCode code) {
        return this instanceof Failed failed && failed.code() == code;
    }

    /** Reports the success of a request that has no result. */
    record Done() implements Reply {}

    /**
     * Reports that a write was applied or a snapshot was taken.
     *
     * @param index the log index of the write, or of the last entry in the snapshot
     */
    record Written(long index) implements Reply {}

    /**
     * Reports that a purge is committed. Only the nodes listed as pending may still serve the
     * purged objects.
     *
     * @param index the log index of the purge
     * @param found whether any node had cached one of the purged keys; always false unless the
     *     purge was by key
     * @param pending the nodes that may still serve the purged objects, ordered by ID
     */
    record Purged(long index, boolean found, @Default List<PendingNode> pending) implements Reply {
        public Purged {
            pending = List.copyOf(pending);
        }
    }

    /**
     * A node that has not acknowledged a purge.
     *
     * @param leaseMillis the time remaining on the node's lease (its permission to serve from its
     *     cache)
     * @param staleMillis how long the node may continue to serve cached origin responses after the
     *     lease has expired
     */
    record PendingNode(
            int node,
            @JsonProperty("lease_ms") long leaseMillis,
            @JsonProperty("stale_ms") long staleMillis) {}

    /**
     * Grants a node a lease, which lets it serve cached objects for a limited time. That time is
     * measured from the moment the node requested the lease.
     *
     * @param index the log index that the node must have applied before the lease is valid
     */
    record Leased(long index) implements Reply {}

    /**
     * Contains the value of the requested key.
     *
     * @param index the log index of the write that set the value
     */
    record Found(ByteString value, long index) implements Reply {}

    /**
     * Contains the number of writes that match a {@link KvRequest.CountWrites} request.
     *
     * @param index the log index up to which the server has counted
     * @param complete whether the server still remembers all writes in the requested period
     */
    record Counted(int writes, long index, boolean complete) implements Reply {}

    /**
     * Contains one page of scan results.
     *
     * @param more whether there are more keys after this page
     */
    record Scanned(List<Item> items, boolean more) implements Reply {
        public Scanned {
            items = List.copyOf(items);
        }
    }

    /** A key and its value in a scan result. The value is absent if only keys were requested. */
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

    /**
     * Contains a chunk of a snapshot file.
     *
     * @param done whether this is the last chunk
     */
    record Piece(@Encoded(Encoded.As.BASE64) ByteString data, boolean done) implements Reply {}

    /** Contains the status of the server that received the request. */
    record Status(NodeStatus status) implements Reply {}

    /**
     * Describes what would happen if the cluster were recovered from the loss of its majority.
     *
     * @param survivors the members that would remain
     * @param missing the members that would be excluded from the recovered cluster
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

    /** Lists the cluster members that the server knows of. */
    record Members(List<Member> members) implements Reply {
        public Members {
            members = List.copyOf(members);
        }
    }

    /**
     * Confirms that a node has joined the cluster.
     *
     * @param member the ID assigned to the node
     * @param members all members of the cluster, including the joining node
     */
    record Joined(int member, long clusterId, List<Member> members) implements Reply {
        public Joined {
            members = List.copyOf(members);
        }
    }

    /**
     * A member of the cluster.
     *
     * @param edge the address of the member's edge (its HTTP cache), or an empty string
     * @param isDrained whether an operator has taken the node out of service
     * @param zone the zone that the node belongs to, or an empty string if it is in the default
     *     zone or has not been announced yet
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

    /** The role of a member in the Raft configuration. */
    enum MemberKind {
        VOTER,
        /** A member that receives the log but does not vote. */
        LEARNER,
        /** A member that still votes, but only until the current membership change is complete. */
        LEAVING;

        @JsonValue
        public String text() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Reports that the request failed, with an error code and a human-readable message. */
    record Failed(ErrorCode code, String message) implements Reply {}

    /**
     * Reports that the request was rejected because another server is the leader.
     *
     * @param leader the leader's Raft address
     */
    record NotLeader(String leader, String message) implements Reply {}

    /** Reports that a compare-and-set failed because the key did not have the expected content. */
    record CasFailed(Content actual, String message) implements Reply {}
}
