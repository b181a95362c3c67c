package io.neurocache.raft.wire;

import io.neurocache.raft.ByteString;
import io.neurocache.raft.Event.LogReport;
import io.neurocache.raft.Message;

/** A frame that one server sends to another on the Raft port. */
public sealed interface PeerFrame {

    /** The maximum length of a cluster name, in UTF-8 bytes. */
    int MAX_CLUSTER_BYTES = 128;

    /**
     * The handshake frame that each side sends first. The server that opened the connection repeats
     * its Hello every second, and the other server answers each time with its own Hello.
     *
     * @param protocol the highest cluster version that the sender supports, at least 1
     * @param minProtocol the lowest cluster version that the sender supports
     * @param clusterVersion the current cluster version according to the entries that the sender
     *     has applied
     * @param cluster the cluster's name, 1 to {@link #MAX_CLUSTER_BYTES} bytes long. A mismatch
     *     means that the sender has connected to the wrong address.
     * @param from the sender's ID
     * @param to the intended receiver's ID
     * @param directoryId the random ID of the sender's data directory, used to detect that the
     *     sender has lost its disk
     * @param clusterId the {@linkplain io.neurocache.raft.Configuration#clusterId ID} of the
     *     cluster that the sender's data belongs to, or 0 if the sender has no data
     * @param configurationTerm the term of a configuration that lists the sender's directory ID, or
     *     0 if the sender's log contains no such configuration
     * @param configurationIndex the index of that configuration, or 0
     * @param report log positions from which the receiver can tell whether its own data was rolled
     *     back to an older copy
     * @param recovery information from which the receiver can tell whether a cluster recovery has
     *     excluded it
     */
    record Hello(
            int protocol,
            int minProtocol,
            int clusterVersion,
            String cluster,
            int from,
            int to,
            long directoryId,
            long clusterId,
            long configurationTerm,
            long configurationIndex,
            LogReport report,
            RecoveryNotice recovery)
            implements PeerFrame {}

    /**
     * The part of a {@link Hello} that describes the latest {@link io.neurocache.raft.Recovery} in
     * the sender's log.
     *
     * @param term the term of the recovery, or 0 if the cluster has never been recovered
     * @param forkIndex the index of the last entry that was carried over from the old cluster
     * @param forkTerm the term of that entry
     * @param isToSurvivor whether the recovery kept the receiver as a member
     * @param isProbe whether the sender is only checking whether a lost member has come back at the
     *     receiver's address
     * @param isLeftBehind whether the sender knows that its cluster was recovered without it
     */
    record RecoveryNotice(
            long term,
            long forkIndex,
            long forkTerm,
            boolean isToSurvivor,
            boolean isProbe,
            boolean isLeftBehind) {
        /** The notice sent by a server that is not aware of any recovery. */
        public static final RecoveryNotice NONE = new RecoveryNotice(0, 0, 0, false, false, false);
    }

    /** Tells the receiver why the sender is closing the connection. */
    record Refused(ErrorCode code, String message) implements PeerFrame {}

    /**
     * A request for the leader, which the sender makes either for itself or on behalf of a client.
     *
     * @param request an unparsed JSON object. If the request is a write, this object becomes the
     *     log entry.
     */
    record ForwardedRequest(ByteString request) implements PeerFrame {}

    /**
     * The reply to a {@link ForwardedRequest}, as an unparsed JSON object that contains the
     * request's ID.
     */
    record ForwardedReply(ByteString reply) implements PeerFrame {}

    /**
     * An application message that is unrelated to consensus. Delivery is not guaranteed.
     *
     * @param body an unparsed JSON object of at most {@link #MAX_SIDE_CHANNEL_BYTES} bytes
     */
    record SideChannel(ByteString body) implements PeerFrame {}

    /** The maximum size of a {@link SideChannel} body. */
    int MAX_SIDE_CHANNEL_BYTES = 256 << 10;

    /** A Raft protocol message. */
    record Rpc(Message message) implements PeerFrame {}
}
