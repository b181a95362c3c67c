package io.neurocache.neurod.health;

import io.neurocache.edge.client.PeerAddress;
import io.neurocache.neurod.http.Query;
import io.neurocache.neurod.http.RequestException;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Consumer;

/**
 * A request with which one node asks the edge of another how it is. Probes bypass the Raft port and
 * the Raft event loop, so they also reach a node whose Raft server has stalled.
 *
 * @param cluster the ID of the sender's cluster
 * @param member the node that the sender expects at the address
 * @param fenceIndex the log index at which that node was fenced, or 0 if it is not fenced
 */
public record Probe(long cluster, int member, long fenceIndex) {
    /** The path on the edge's port. It requires the cluster's admin token. */
    public static final String PATH = "/health/probe";

    /** Reads a probe from the query of its request. */
    public static Probe of(Query query) throws RequestException {
        if (!query.text("cluster").matches("[0-9a-f]{16}")) {
            throw new RequestException("cluster must have 16 hexadecimal digits.");
        }
        return new Probe(
                HexFormat.fromHexDigitsToLong(query.text("cluster")),
                query.count("member", 0, Integer.MAX_VALUE),
                query.number("fence", 0));
    }

    /** Returns the path and query of the request. */
    String target() {
        return PATH
                + "?cluster="
                + HexFormat.of().toHexDigits(cluster)
                + "&member="
                + member
                + "&fence="
                + fenceIndex;
    }

    /** The ways to reach an edge. Visitors use both, but peers fetch objects only over QUIC. */
    public enum Transport {
        TCP,
        QUIC
    }

    /** Sends probes. */
    @FunctionalInterface
    public interface Sender {
        /**
         * Sends a probe without blocking.
         *
         * @param callback is called once, on any thread, within a bounded time
         */
        void send(Transport transport, PeerAddress address, Probe probe, Consumer<Result> callback);
    }

    /** What became of a probe. */
    public sealed interface Result {}

    /**
     * The response of a node.
     *
     * @param addressee whether it is the node that the probe was meant for
     * @param clockMillis its wall clock, in milliseconds since 1970
     * @param stall why its Raft server has stalled, or "" if it has not
     * @param hears the members whose Raft ports it has heard from within the last second
     */
    public record Answer(boolean addressee, long clockMillis, String stall, List<Integer> hears)
            implements Result {}

    /**
     * Something responded but gave no answer, such as a node with an older version or another
     * secret.
     */
    public record Unrecognized() implements Result {}

    /** This node was too busy to send the probe, which says nothing about the other one. */
    public record NotSent() implements Result {}

    /** Nothing responded, for the given reason. */
    public record Silence(String reason) implements Result {}
}
