package io.neurocache.neurod.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.neurocache.edge.http.address.HostPort;
import io.neurocache.edge.model.tls.KeyFingerprint;
import io.neurocache.neurod.common.http.Query;
import io.neurocache.neurod.common.http.RequestException;
import io.neurocache.raft.auth.SharedSecret;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Consumer;

/**
 * A health check request that one node sends to another node's edge (HTTP) port. A probe also tells
 * the receiving node whether it has been fenced (declared dead by the cluster). Probes bypass the
 * Raft port and the Raft event loop, so they reach a node even if its Raft server has stalled.
 *
 * @param cluster the ID of the sender's cluster
 * @param recoveryTerm the term of the latest committed cluster recovery that the sender knows of,
 *     or 0 if there has been no recovery
 * @param forkTerm the term of the last log entry that the recovery preserved, or 0
 * @param member the ID of the node that the sender expects to find at the address
 * @param fenceIndex the log index at which that node was fenced, 0 if it is not fenced, or {@link
 *     #LEFT_BEHIND}
 * @param noLeaseIndex a log index at which that node was not allowed to serve from its cache, or 0
 *     if the node may serve
 */
public record Probe(
        long cluster,
        long recoveryTerm,
        long forkTerm,
        int member,
        long fenceIndex,
        long noLeaseIndex) {
    /** The URL path at which the edge receives probes. */
    public static final String PATH = "/health/probe";

    /**
     * The fence index for a node that was left out when the sender's cluster was recovered. This
     * value exceeds every real log index, because such a node may have a longer log than the
     * sender.
     */
    public static final long LEFT_BEHIND = 999_999_999_999_999_999L;

    /**
     * Parses a probe from a request's query parameters and verifies its signature.
     *
     * @throws RequestException with status 400 if the probe is malformed, or with status 403 if it
     *     was not signed with one of the cluster's secrets
     */
    public static Probe of(Query query, SharedSecret secret) throws RequestException {
        if (!query.text("cluster").matches("[0-9a-f]{16}")) {
            throw new RequestException("The \"cluster\" parameter must be 16 hexadecimal digits.");
        }
        Probe probe =
                new Probe(
                        HexFormat.fromHexDigitsToLong(query.text("cluster")),
                        query.number("recovery", 0),
                        query.number("fork", 0),
                        query.count("member", 0, Integer.MAX_VALUE),
                        query.number("fence", 0),
                        query.number("no-lease", 0));
        byte[] sent = query.text("signature").getBytes(UTF_8);
        if (probe.signatures(secret).stream()
                .noneMatch(each -> MessageDigest.isEqual(each.getBytes(UTF_8), sent))) {
            throw new RequestException(403, "The probe is not signed with this cluster's secret.");
        }
        return probe;
    }

    /**
     * Returns the path and signed query string for this probe. The signature cannot be reused for
     * any other probe, which matters because the receiver may be a removed node that is no longer
     * trusted.
     */
    public String target(SharedSecret secret) {
        return PATH + "?" + query() + "&signature=" + signatures(secret).getFirst();
    }

    private String query() {
        return String.format(
                Locale.ROOT,
                "cluster=%016x&recovery=%d&fork=%d&member=%d&fence=%d&no-lease=%d",
                cluster,
                recoveryTerm,
                forkTerm,
                member,
                fenceIndex,
                noLeaseIndex);
    }

    /**
     * Returns this probe's signature under each of the cluster's secrets. Key derivation serves as
     * the signature function, because the key that HKDF derives for a label is an HMAC of that
     * label.
     */
    private List<String> signatures(SharedSecret secret) {
        return secret.keys("probe " + query()).stream().map(HexFormat.of()::formatHex).toList();
    }

    /** The ways in which a probe can reach an edge. */
    public enum Transport {
        /** A new TCP connection, which does not depend on this node's event loops or backoff. */
        TCP,

        /** The connections that fetch objects, over the node's {@code --peer-transport}. */
        POOLED
    }

    /**
     * The node to which a probe is sent.
     *
     * @param keys the public keys with which the node may identify itself. The set is empty for a
     *     lost member whose keys the cluster no longer knows; such a member is probed only over
     *     TCP, and any key is accepted.
     */
    public record Destination(HostPort socket, Set<KeyFingerprint> keys) {
        @Override
        public String toString() {
            return socket.toString();
        }
    }

    /** Delivers probes to other nodes. */
    @FunctionalInterface
    public interface Sender {
        /**
         * Sends a probe without blocking.
         *
         * @param callback receives the result exactly once, on any thread and within a bounded time
         */
        void send(Transport transport, Destination address, Probe probe, Consumer<Result> callback);
    }

    /** The outcome of sending a probe. */
    public sealed interface Result {}

    /**
     * A valid response from a node.
     *
     * @param addressee whether the responding node is the probe's intended recipient
     * @param clockMillis the node's wall clock time, in milliseconds since the epoch
     * @param stall the reason why the node's Raft server has stalled, or an empty string if it has
     *     not stalled
     * @param leased whether the node has a lease, without which it cannot serve uploaded objects
     * @param hears the members from which the node has received Raft messages within the last
     *     second
     * @param recoveryTerm the term of the node's latest committed recovery, or 0 if there is none
     *     or the node was left behind
     * @param forkTerm the term of the last log entry that the recovery preserved, or 0
     */
    public record Answer(
            boolean addressee,
            long clockMillis,
            String stall,
            boolean leased,
            List<Integer> hears,
            long recoveryTerm,
            long forkTerm)
            implements Result {}

    /**
     * A server responded, but not with a valid {@link Answer}. The server may be a node with an
     * older version or a different secret.
     */
    public record Unrecognized() implements Result {}

    /** This node was too busy to send the probe, so nothing is known about the other node. */
    public record NotSent() implements Result {}

    /** No response was received, for the given reason. */
    public record Silence(String reason) implements Result {}
}
