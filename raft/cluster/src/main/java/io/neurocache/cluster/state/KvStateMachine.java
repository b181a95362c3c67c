package io.neurocache.cluster.state;

import io.neurocache.base.Check;
import io.neurocache.cluster.protocol.CacheEntry;
import io.neurocache.cluster.protocol.Consistency;
import io.neurocache.cluster.protocol.Content;
import io.neurocache.cluster.protocol.EdgeRequest;
import io.neurocache.cluster.protocol.KvRequest;
import io.neurocache.cluster.protocol.LeaseRequest;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.protocol.Request;
import io.neurocache.cluster.protocol.RequestReader;
import io.neurocache.cluster.protocol.ReservedKeys;
import io.neurocache.cluster.protocol.ServerRequest;
import io.neurocache.cluster.protocol.WriteId;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.Configuration;
import io.neurocache.raft.Entry;
import io.neurocache.raft.Payload;
import io.neurocache.raft.SnapshotMeta;
import io.neurocache.raft.server.StateMachine;
import io.neurocache.raft.store.SnapshotException;
import io.neurocache.raft.wire.ErrorCode;
import io.neurocache.raft.wire.WireException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Applies commands to the table of keys, in log order.
 *
 * <p>A command is the client's unmodified request. One that is invalid or not a write changes
 * nothing and gets the same rejection on every server.
 */
public final class KvStateMachine {

    // Snapshots read and write these.
    final KvTable table;

    final SessionTable sessions;
    final PurgeHistory purges;
    final Catalog catalog;
    final EdgeTable edges = new EdgeTable();
    int clusterVersion = 1;

    private final RequestReader reader = new RequestReader();
    private long appliedIndex;
    private long configIndex;
    private long appliedTerm;

    /**
     * Creates a state machine at index 0.
     *
     * @param table is empty, unless it was kept and {@link #restore} follows
     * @param purgeBytes the limit for the history of purges, which all servers must share
     */
    public KvStateMachine(KvTable table, long purgeBytes) {
        this(table, new SessionTable(SessionTable.MAX_BYTES), purgeBytes);
    }

    KvStateMachine(KvTable table, SessionTable sessions, long purgeBytes) {
        this.table = table;
        this.sessions = sessions;
        this.purges = new PurgeHistory(table, purgeBytes);
        this.catalog = new Catalog(table);
    }

    /** Reads the position at the start of a snapshot; only {@link #restore} verifies it. */
    public static SnapshotMeta readMeta(InputStream in) throws IOException {
        return SnapshotReader.parse(in, SnapshotReader::head);
    }

    /** Writes everything that is not in the table, in the format of a snapshot. */
    public void saveSessions(SnapshotMeta meta, OutputStream out) throws IOException {
        new SnapshotWriter(this, new KvTable.View(0, _ -> {}, () -> {})).write(meta, out);
    }

    /** Returns the index of the last applied entry; 0 before the first. */
    public long appliedIndex() {
        return appliedIndex;
    }

    /** Returns the term of the last applied entry; 0 if there was none since the snapshot. */
    public long appliedTerm() {
        return appliedTerm;
    }

    /**
     * Returns the index of the last entry or snapshot that may have changed a key of the nodes
     * themselves.
     */
    public long configIndex() {
        return configIndex;
    }

    /** Returns the highest cluster version in the log; 1 if it was never raised. */
    public int clusterVersion() {
        return clusterVersion;
    }

    public long keys() {
        return table.size() - catalog.count() - purges.count();
    }

    /** Returns the catalog entries of those keys that at least one edge holds. */
    public List<CacheEntry> cacheEntries(List<ByteString> keys) {
        return keys.stream()
                .map(catalog::get)
                .filter(entry -> entry != null && !entry.edges().isEmpty())
                .toList();
    }

    /** Returns the catalog after a key, which is empty for all. Entries may have no edges. */
    public List<CacheEntry> cacheEntries(ByteString after, int limit) {
        List<CacheEntry> found = new ArrayList<>();
        catalog.scan(after, entry -> found.add(entry) && found.size() < limit);
        return found;
    }

    public int sessions() {
        return sessions.size();
    }

    public PurgeHistory purges() {
        return purges;
    }

    public EdgeTable edges() {
        return edges;
    }

    /**
     * Applies the next entry of the log.
     *
     * @return the result of a command, else null
     * @throws java.io.UncheckedIOException as {@link #apply(long, ByteString)}
     */
    public @Nullable KvResult apply(Entry entry) {
        appliedTerm = entry.term();
        switch (entry.payload()) {
            case Payload.Command(ByteString command) -> {
                return apply(entry.index(), command);
            }
            case Payload.Reconfigure(Configuration members) -> reconfigure(entry.index(), members);
            case Payload.Noop() -> skip(entry.index());
        }
        return null;
    }

    /** Skips an entry that is not a command. */
    public void skip(long index) {
        Check.invariant(index > appliedIndex, "entries must be applied in order", index);
        appliedIndex = index;
    }

    /** Applies a configuration, and drops the edges of members that left. */
    public void reconfigure(long index, Configuration members) {
        skip(index);
        edges.removeDeparted(catalog.members(), members);
        catalog.setMembers(members);
    }

    /**
     * Applies a command.
     *
     * @param index the index of its entry, higher than all before
     * @throws java.io.UncheckedIOException if the disk is full; nothing has changed then, and the
     *     same command can be applied again
     */
    public KvResult apply(long index, ByteString command) {
        Check.invariant(index > appliedIndex, "entries must be applied in order", index);
        KvResult result;
        try {
            Request request = reader.read(command.backing(), command.offset(), command.length());
            result = new KvResult(request, apply(index, request));
        } catch (WireException e) {
            result = new KvResult(null, new Reply.Failed(e.code(), e.getMessage()));
        }
        appliedIndex = index;
        return result;
    }

    private Reply apply(long index, Request request) {
        return switch (request) {
            case KvRequest.KeyWrite write -> applyOnce(index, write);
            case EdgeRequest write -> apply(index, write);
            case LeaseRequest.Register register -> edges.register(index, register);
            case LeaseRequest.Fence fence -> edges.fence(index, fence.member(), catalog.members());
            case ServerRequest.Finalize(long _, int version) -> {
                clusterVersion = Math.max(clusterVersion, version);
                yield new Reply.Written(index);
            }
            default -> new Reply.Failed(ErrorCode.INVALID_REQUEST, "not a write");
        };
    }

    private Reply apply(long index, EdgeRequest request) {
        return switch (request) {
            case EdgeRequest.Purge purge ->
                    purgeOnce(index, writeId(purge), purge, () -> catalog.purge(index, purge));
            case EdgeRequest.Supersede upload ->
                    purgeOnce(
                            index,
                            new WriteId("upload " + upload.member() + " " + upload.version(), 1),
                            upload.purge(),
                            () -> catalog.supersede(index, upload));
            case EdgeRequest.Announce announce -> {
                edges.put(index, announce.identity());
                yield new Reply.Written(index);
            }
            case EdgeRequest.Drain drain ->
                    edges.drain(index, drain.member(), drain.isDrained())
                            ? new Reply.Written(index)
                            : new Reply.Failed(
                                    ErrorCode.NOT_FOUND,
                                    "the edge of n" + drain.member() + " has not announced itself");
            case EdgeRequest.Place place -> {
                catalog.place(index, place);
                yield new Reply.Written(index);
            }

            case EdgeRequest.Prefetch _ -> new Reply.Written(index);
        };
    }

    /** The hash keeps a client that uses a nonce again from losing another purge. */
    private static WriteId writeId(EdgeRequest.Purge purge) {
        int hash = List.of(purge.target().text(), purge.names(), purge.isSoft()).hashCode();
        return purge.nonce() == 0
                ? WriteId.NONE
                : new WriteId("purge " + purge.nonce() + " " + hash, 1);
    }

    /**
     * Applies a purge, or that of an upload, unless this is a retry. A second entry would remove
     * what was uploaded since the first.
     */
    private Reply purgeOnce(
            long index, WriteId id, EdgeRequest.Purge purge, Runnable changeCatalog) {
        Reply before = id.isPresent() ? sessions.find(id) : null;
        if (before instanceof Reply.Written(long first)) {
            return new Reply.Purged(first, false, List.of());
        }
        // In this order, as each step may fail on a full disk and be retried.
        changeCatalog.run();
        purges.add(new KvPurge(index, purge));
        // A client may have chosen the same name, and then the session has no room for this result.
        if (id.isPresent() && before == null) {
            sessions.record(id, new Reply.Written(index));
        }
        // Only edges know whether they held an object. The server asks them before it replies.
        return new Reply.Purged(index, false, List.of());
    }

    private Reply applyOnce(long index, KvRequest.KeyWrite write) {
        if (!write.writeId().isPresent()) {
            return write(index, write);
        }
        Reply before = sessions.find(write.writeId());
        if (before != null) {
            return before;
        }
        Reply result = write(index, write);
        sessions.record(write.writeId(), result);
        return result;
    }

    private Reply write(long index, KvRequest.KeyWrite write) {
        if (ReservedKeys.contains(write.key())) {
            configIndex = index;
        }
        return switch (write) {
            case KvRequest.Put put -> set(put.key(), put.value(), index);
            case KvRequest.Del del ->
                    table.remove(del.key()) ? new Reply.Done() : KvResult.NOT_FOUND;
            case KvRequest.Cas cas -> {
                Content actual = content(cas.key());
                yield actual.equals(cas.expect())
                        ? set(cas.key(), cas.value(), index)
                        : KvResult.casFailed(actual);
            }
        };
    }

    private Reply set(ByteString key, ByteString value, long index) {
        table.put(new KvEntry(key, value, index));
        return new Reply.Written(index);
    }

    /** Reads a key as far as this server has applied the log. */
    public Content content(ByteString key) {
        KvEntry entry = table.get(key);
        return entry == null ? new Content.Absent() : new Content.Value(entry.value());
    }

    /**
     * Reads a key.
     *
     * @param readIndex the index that must have been applied; 0 for a {@link Consistency#STALE}
     *     read
     */
    public Reply get(KvRequest.Get get, long readIndex) {
        Check.state(appliedIndex >= readIndex, "the read index has not been applied");
        KvEntry entry = table.get(get.key());
        return entry == null ? KvResult.NOT_FOUND : new Reply.Found(entry.value(), entry.index());
    }

    /**
     * Reads keys in order, up to the request's limit and {@link ScanPage#MAX_BYTES}, but at least
     * one.
     *
     * @param readIndex as for {@link #get}
     */
    public Reply scan(KvRequest.Scan scan, long readIndex) {
        Check.state(appliedIndex >= readIndex, "the read index has not been applied");
        return ScanPage.ofKeys(table, scan, _ -> true);
    }

    /** Does the same as {@link #scan}, as if the {@link ReservedKeys} did not exist. */
    public Reply scanOrdinaryKeys(KvRequest.Scan scan, long readIndex) {
        Check.state(appliedIndex >= readIndex, "the read index has not been applied");
        return ScanPage.ofKeys(table, scan, key -> !ReservedKeys.contains(key));
    }

    /**
     * Freezes the current state so that it can be written as a snapshot. This copies the sessions,
     * at most 16 MiB, and creates a view of the table.
     */
    public StateMachine.Frozen freeze() {
        return new SnapshotWriter(this, table.view());
    }

    /**
     * Loads a snapshot, or the output of {@link #saveSessions} for a kept table, into a new state
     * machine. If it throws, the state machine and its table must be discarded.
     *
     * @param in closed afterwards
     * @throws SnapshotException if the snapshot is damaged
     */
    public SnapshotMeta restore(InputStream in) throws IOException {
        Check.state(appliedIndex == 0, "the state machine is in use");
        SnapshotMeta meta = SnapshotReader.parse(in, new SnapshotReader(this)::document);
        appliedIndex = meta.lastIncludedIndex();
        configIndex = appliedIndex;
        catalog.setMembers(meta.configuration());
        return meta;
    }
}
