package io.neurocache.neurod.monitoring.events.journal;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.JsonTypeName;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.neurocache.base.Check;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.neurod.common.json.Measured;
import io.neurocache.raft.wire.Default;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What an event reports: its type, and its fields besides time and node. The records are the JSON
 * format; docs/reference/events.md explains each field. Immutable, as long as nothing modifies
 * their lists, arrays and trees.
 */
public sealed interface EventBody {
    default String type() {
        return typeOf(getClass());
    }

    static String typeOf(Class<?> record) {
        return record.getAnnotation(JsonTypeName.class).value();
    }

    @JsonTypeName("election")
    record Election(long term, boolean pre, String reason) implements EventBody {}

    @JsonTypeName("vote")
    record Vote(int from, int to, long term, boolean granted, boolean pre) implements EventBody {}

    /** The node knows a new leader, or none if the id is 0. */
    @JsonTypeName("leader")
    record Leader(int id, long term, @JsonProperty("election_ms") @Default long electionMillis)
            implements EventBody {}

    /** What the leader has sent to a follower since the last such event. */
    @JsonTypeName("append")
    record Append(int from, int to, long n, long entries, long bytes, long match)
            implements EventBody {}

    @JsonTypeName("commit")
    record Commit(long index, long applied, long term, String role) implements EventBody {}

    @JsonTypeName("snap")
    record SnapshotTransfer(int from, int to, long bytes, String phase) implements EventBody {}

    @JsonTypeName("member")
    record Member(String op, int id, String addr, @Default String zone) implements EventBody {}

    @JsonTypeName("node-up")
    record NodeUp(int id, String addr, String version) implements EventBody {}

    @JsonTypeName("node-down")
    record NodeDown(int id, String reason) implements EventBody {}

    @JsonTypeName("hit")
    record Hits(long count, long bytes, @JsonProperty("p99_ms") @Measured double p99Millis)
            implements EventBody {}

    @JsonTypeName("miss")
    record Misses(long count, long bytes, @JsonProperty("p99_ms") @Measured double p99Millis)
            implements EventBody {}

    @JsonTypeName("fill")
    record Fill(
            String key, String from, long bytes, @Measured double ms, @Default int peer, int sample)
            implements EventBody {}

    @JsonTypeName("evict")
    record Evict(String key, long bytes, String policy, int sample) implements EventBody {}

    @JsonTypeName("purge")
    record Purged(String scope, List<String> names, boolean soft, int count, long index, int by)
            implements EventBody {}

    @JsonTypeName("prefetch")
    record PrefetchStarted(String key, @Measured double score, String reason, int sample)
            implements EventBody {}

    /** Another eviction policy is active. */
    @JsonTypeName("policy")
    record Policy(String name, String action, @Measured double reward, boolean fallback)
            implements EventBody {}

    /** A problem has started, changed or ended. */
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

    @JsonTypeName("annotation")
    record Annotation(String text) implements EventBody {}

    @JsonTypeName("reload")
    record Reload(boolean ok, String changed, String error) implements EventBody {}

    /**
     * An entry of the archive: an incident from its start until its end or last confirmation, or
     * something that took no time. Not sent to other nodes.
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
            List<Integer> nodes)
            implements EventBody {
        public Archived ended(long millis) {
            return new Archived(
                    id, kind, since, millis, false, severity, text, note, count, errors, nodes);
        }

        public Archived withCounts(long newCount, long newErrors) {
            return new Archived(
                    id, kind, since, until, open, severity, text, note, newCount, newErrors, nodes);
        }
    }

    /** A range of the slab map, from the cell {@code base} on. */
    @JsonTypeName("slab")
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    record SlabRange(int cells, int base, int[] occ, int[] cls) implements EventBody {
        private static final int MAX_CELLS = 4_096;

        public SlabRange {
            Check.argument(cells >= 1 && cells <= MAX_CELLS, "invalid number of cells", cells);
            Check.argument(base >= 0 && base <= cells - occ.length, "invalid range", base);
            Check.argument(occ.length == cls.length, "each cell needs a size class");
        }
    }

    /** The content of /metrics.json. */
    @JsonTypeName("stats")
    record Stats(ObjectNode stats) implements EventBody {}

    /** Events were deleted before a reader got them. Not in the journal. */
    @JsonTypeName("gap")
    record Gap(long from, long to, long dropped) implements EventBody {}

    /** A reader cannot resume at its position. Not in the journal. */
    @JsonTypeName("reset")
    record Reset(String reason) implements EventBody {}

    /** The state of the cluster after all events so far. */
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

    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    record SlabCells(int cells, int[] occ, int[] cls) {
        public SlabCells {
            Check.argument(
                    occ.length == cells && cls.length == cells, "wrong number of cells", cells);
        }
    }

    record RouteOrigins(String pattern, String host, List<String> origins) {}
}
