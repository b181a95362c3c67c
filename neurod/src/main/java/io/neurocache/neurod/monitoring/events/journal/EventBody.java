package io.neurocache.neurod.monitoring.events.journal;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.JsonTypeName;
import com.fasterxml.jackson.annotation.Nulls;
import io.neurocache.base.Check;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.neurod.common.json.Measured;
import io.neurocache.raft.wire.Default;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/**
 * The type-specific content of an event. Each implementing record defines the JSON format of one
 * event type, and docs/reference/monitoring.md#events explains its fields. Bodies are shared
 * between threads, so their lists, arrays and JSON trees must not be modified.
 */
public sealed interface EventBody {
    default String type() {
        return typeOf(getClass());
    }

    /** Returns the event type name of a record class that implements this interface. */
    static String typeOf(Class<?> record) {
        return record.getAnnotation(JsonTypeName.class).value();
    }

    /** Reports that the node has started an election, or a pre-vote if {@code pre} is true. */
    @JsonTypeName("election")
    record Election(long term, boolean pre, String reason) implements EventBody {}

    /** Reports that the node has granted or denied its vote to a candidate. */
    @JsonTypeName("vote")
    record Vote(int from, int to, long term, boolean granted, boolean pre) implements EventBody {}

    /**
     * Reports that the node has learned of a new leader. An ID of 0 means that no leader is known.
     */
    @JsonTypeName("leader")
    record Leader(int id, long term, @JsonProperty("election_ms") @Default long electionMillis)
            implements EventBody {}

    /**
     * Summarizes the AppendEntries messages that the leader has sent to a follower since the
     * previous summary.
     */
    @JsonTypeName("append")
    record Append(int from, int to, long n, long entries, long bytes, long match)
            implements EventBody {}

    /** Reports a change in the node's commit index, applied index, term or role. */
    @JsonTypeName("commit")
    record Commit(long index, long applied, long term, String role) implements EventBody {}

    /** Reports that the leader has started or finished sending a Raft snapshot to a follower. */
    @JsonTypeName("snap")
    record SnapshotTransfer(int from, int to, long bytes, String phase) implements EventBody {}

    /** Reports that a member was added, removed, promoted, demoted or moved to another zone. */
    @JsonTypeName("member")
    record Member(String op, int id, String addr, @Default String zone) implements EventBody {}

    /** Reports that another node has become reachable. */
    @JsonTypeName("node-up")
    record NodeUp(int id, String addr, String version) implements EventBody {}

    /** Reports that another node has become unreachable. */
    @JsonTypeName("node-down")
    record NodeDown(int id, String reason) implements EventBody {}

    /** Summarizes the cache hits since the previous summary. */
    @JsonTypeName("hit")
    record Hits(long count, long bytes, @JsonProperty("p99_ms") @Measured double p99Millis)
            implements EventBody {}

    /** Summarizes the cache misses since the previous summary. */
    @JsonTypeName("miss")
    record Misses(long count, long bytes, @JsonProperty("p99_ms") @Measured double p99Millis)
            implements EventBody {}

    /** Reports that an object from an origin, a peer or an upload was stored in the cache. */
    @JsonTypeName("fill")
    record Fill(
            String key, String from, long bytes, @Measured double ms, @Default int peer, int sample)
            implements EventBody {}

    /** Reports that an object was evicted from the cache. */
    @JsonTypeName("evict")
    record Evict(String key, long bytes, String policy, int sample) implements EventBody {}

    /** Reports that the node has applied a purge. */
    @JsonTypeName("purge")
    record Purged(String scope, List<String> names, boolean soft, int count, long index, int by)
            implements EventBody {}

    /** Reports that the node has started to prefetch an object. */
    @JsonTypeName("prefetch")
    record PrefetchStarted(String key, @Measured double score, String reason, int sample)
            implements EventBody {}

    /** Reports that the active eviction policy has changed. */
    @JsonTypeName("policy")
    record Policy(String name, String action, boolean fallback) implements EventBody {}

    /** Reports that a problem found by a health check has started, changed or ended. */
    @JsonTypeName("alert")
    record Alert(
            String id,
            String severity,
            String subject,
            long since,
            long count,
            String message,
            String hint,
            String state)
            implements EventBody {}

    /** Carries an operator's note, or the leader's explanation for a change to the voters. */
    @JsonTypeName("annotation")
    record Annotation(String text) implements EventBody {}

    /** Reports the result of reloading the configuration. */
    @JsonTypeName("reload")
    record Reload(boolean ok, String changed, String error) implements EventBody {}

    /**
     * An entry in the event archive. An incident spans the time from its start until it ended or
     * was last confirmed, whereas other entries mark a single point in time. Events of this type
     * are not sent to other nodes.
     *
     * @param interrupted whether the reporting node went away, so the incident may have gone on
     */
    @JsonTypeName("archived")
    record Archived(
            String id,
            String kind,
            long since,
            long until,
            boolean open,
            String severity,
            String text,
            String note,
            long count,
            long errors,
            List<Integer> nodes,
            @Default boolean interrupted)
            implements EventBody {
        /** Returns a copy of this entry that ends at its last confirmation. */
        public Archived cutShort() {
            return new Archived(
                    id, kind, since, until, false, severity, text, note, count, errors, nodes,
                    true);
        }

        /**
         * Returns a copy of this entry that ended at the given time, in milliseconds since the
         * epoch.
         */
        public Archived ended(long millis) {
            return new Archived(
                    id, kind, since, millis, false, severity, text, note, count, errors, nodes,
                    false);
        }

        /** Returns a copy of this entry with the given occurrence count and error count. */
        public Archived withCounts(long newCount, long newErrors) {
            return new Archived(
                    id,
                    kind,
                    since,
                    until,
                    open,
                    severity,
                    text,
                    note,
                    newCount,
                    newErrors,
                    nodes,
                    interrupted);
        }
    }

    /**
     * Updates a range of cells in the slab map, starting at index {@code base}. The slab map shows
     * how full each region of the cache file is.
     */
    @JsonTypeName("slab")
    @SuppressWarnings("ArrayRecordComponent") // Instances are never compared.
    record SlabRange(int cells, int base, int[] occ, int[] cls) implements EventBody {
        private static final int MAX_CELLS = 4_096;

        public SlabRange {
            Check.argument(cells >= 1 && cells <= MAX_CELLS, "invalid number of cells", cells);
            Check.argument(base >= 0 && base <= cells - occ.length, "invalid range", base);
            Check.argument(occ.length == cls.length, "each cell needs a size class");
        }
    }

    /** Carries the node's current metrics, in the same format as {@code /metrics.json}. */
    @JsonTypeName("stats")
    record Stats(ObjectNode stats) implements EventBody {}

    /**
     * Notifies a slow client that events were discarded before it could read them. This event is
     * not stored in the journal.
     */
    @JsonTypeName("gap")
    record Gap(long from, long to, long dropped) implements EventBody {}

    /**
     * Notifies a client that the stream cannot resume at the requested position. This event is not
     * stored in the journal.
     */
    @JsonTypeName("reset")
    record Reset(String reason) implements EventBody {}

    /**
     * Describes the cluster's state after all preceding events, so that a client does not need to
     * replay them.
     */
    @JsonTypeName("snapshot")
    record Snapshot(
            int v,
            String version,
            long oldest,
            long newest,
            @Default long since,
            int leader,
            long term,
            List<NodeState> nodes,
            List<RouteOrigins> origins)
            implements EventBody {}

    /** The state of one node in a {@link Snapshot}. */
    record NodeState(
            int id,
            String raft,
            String edge,
            Reply.MemberKind kind,
            @Default String zone,
            @JsonProperty("election_ms") @Default long electionMillis,
            @JsonSetter(nulls = Nulls.SET) @Nullable Boolean up,
            String version,
            String role,
            long term,
            int leader,
            long commit,
            long applied,
            List<Integer> misses,
            String action,
            SlabCells slab,
            @JsonSetter(nulls = Nulls.SET) @Nullable ObjectNode stats) {}

    /** A node's complete slab map, with the occupancy and size class of each cell. */
    @SuppressWarnings("ArrayRecordComponent") // Instances are never compared.
    record SlabCells(int cells, int[] occ, int[] cls) {
        public SlabCells {
            Check.argument(
                    occ.length == cells && cls.length == cells, "wrong number of cells", cells);
        }
    }

    /** A route and the addresses of its origins, as listed in a {@link Snapshot}. */
    record RouteOrigins(String pattern, String host, List<String> origins) {}
}
