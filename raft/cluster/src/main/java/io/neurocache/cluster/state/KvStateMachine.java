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
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The cluster's replicated state machine. It applies commands in log order to the key-value store,
 * the client sessions, the {@link Catalog}, the {@link PurgeHistory} and the {@link EdgeTable}.
 *
 * <p>A command is a request exactly as the client sent it. A command that is invalid or is not a
 * write has no effect, and every server rejects it with the same error.
 */
public final class KvStateMachine {

    // These fields are package-private so that SnapshotReader and SnapshotWriter can access them.
    final KvTable table;

    final SessionTable sessions;
    final PurgeHistory purges;
    final Catalog catalog;
    final EdgeTable edges = new EdgeTable();
    int clusterVersion = 1;

    private final RequestReader reader = new RequestReader();
    private final RecentWrites recentWrites = new RecentWrites();
    private long appliedIndex;
    private long configIndex;
    private long appliedTerm;

    /**
     * Creates a state machine that has not applied any entries.
     *
     * @param table an empty table, or a table from a clean shutdown if {@link #restore} is called
     *     next
     * @param purgeBytes the size limit of the purge history; the limit must be the same on all
     *     servers
     * @param hashSeed a secret random number that keeps clients from causing hash collisions. It
     *     does not affect the replicated state, so each server can choose its own.
     */
    public KvStateMachine(KvTable table, long purgeBytes, long hashSeed) {
        this(table, new SessionTable(SessionTable.MAX_BYTES, hashSeed), purgeBytes);
    }

    KvStateMachine(KvTable table, SessionTable sessions, long purgeBytes) {
        this.table = table;
        this.sessions = sessions;
        this.purges = new PurgeHistory(table, purgeBytes);
        this.catalog = new Catalog(table);
    }

    /**
     * Reads the metadata at the start of a snapshot and closes the stream. Unlike {@link #restore},
     * this method does not verify the rest of the snapshot.
     *
     * @throws IOException if the stream cannot be read or the metadata is invalid
     */
    public static SnapshotMeta readMeta(InputStream in) throws IOException {
        return SnapshotReader.parse(in, SnapshotReader::head);
    }

    /**
     * Writes the sessions and all other state that is not stored in the table, using the snapshot
     * format.
     *
     * @throws IOException if writing to the stream fails
     */
    public void saveSessions(SnapshotMeta meta, OutputStream out) throws IOException {
        new SnapshotWriter(this, new KvTable.View(0, _ -> {}, () -> {})).write(meta, out);
    }

    /** Returns the index of the last applied entry, or 0 if no entry has been applied. */
    public long appliedIndex() {
        return appliedIndex;
    }

    /**
     * Returns the term of the last applied entry, or 0 if no entry has been applied since the
     * snapshot was loaded.
     */
    public long appliedTerm() {
        return appliedTerm;
    }

    /**
     * Returns the index of the last entry or snapshot that may have changed one of the {@link
     * ReservedKeys}, which hold the nodes' configuration.
     */
    public long configIndex() {
        return configIndex;
    }

    /**
     * Returns the highest cluster version in the applied log, or 1 if the version has never been
     * raised.
     */
    public int clusterVersion() {
        return clusterVersion;
    }

    public long keys() {
        return table.size() - catalog.count() - purges.count();
    }

    /** Returns the catalog entries for the given keys, omitting objects that no node holds. */
    public List<CacheEntry> cacheEntries(List<ByteString> keys) {
        return keys.stream()
                .map(catalog::get)
                .filter(entry -> entry != null && !entry.edges().isEmpty())
                .toList();
    }

    /**
     * Returns up to {@code limit} catalog entries in key order, including entries for objects that
     * no node holds anymore.
     *
     * @param after the key after which the list starts, or an empty string to start at the
     *     beginning
     */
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
     * Applies the next log entry.
     *
     * @return the result if the entry is a command, or null otherwise
     * @throws java.io.UncheckedIOException if the disk is full, as described in {@link #apply(long,
     *     ByteString)}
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

    /** Advances the applied index past an entry that is not a command. */
    public void skip(long index) {
        Check.invariant(index > appliedIndex, "entries must be applied in order", index);
        appliedIndex = index;
    }

    /** Applies a membership change, and removes departed members from the edge table. */
    public void reconfigure(long index, Configuration members) {
        skip(index);
        edges.removeDeparted(catalog.members(), members);
        catalog.setMembers(members);
    }

    /**
     * Applies a command.
     *
     * @param index the command's log index, which must be higher than all previously applied
     *     indexes
     * @throws java.io.UncheckedIOException if the disk is full, in which case the applied index
     *     does not advance and the same command can be applied again
     */
    public KvResult apply(long index, ByteString command) {
        Check.invariant(index > appliedIndex, "entries must be applied in order", index);
        KvResult result;
        try {
            Request request = reader.read(command.backing(), command.offset(), command.length());
            // A leader with an older build appends a purge as it was sent, even if it does not know
            // the mode. All servers must apply such an entry in the way that this leader does.
            if (request instanceof EdgeRequest.Purge purge) {
                request = purge.atVersion(clusterVersion);
            }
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
            default ->
                    new Reply.Failed(
                            ErrorCode.INVALID_REQUEST,
                            "the command in the log is not a write request");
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
                                    "n" + drain.member() + " has not announced its HTTP address");
            case EdgeRequest.Place place -> {
                catalog.place(index, place);
                yield new Reply.Written(index);
            }

            case EdgeRequest.Prefetch _ -> new Reply.Written(index);
        };
    }

    /**
     * Returns the ID used to recognize retries of a purge. The ID includes a hash of the purge, so
     * that a different purge is not ignored if a client reuses a nonce.
     */
    private static WriteId writeId(EdgeRequest.Purge purge) {
        int hash = List.of(purge.target().text(), purge.names(), purge.mode().name()).hashCode();
        return purge.nonce() == 0
                ? WriteId.NONE
                : new WriteId("purge " + purge.nonce() + " " + hash, 1);
    }

    /**
     * Applies an explicit purge, or the purge that an upload implies, unless it is a retry.
     * Applying a purge twice would remove any objects that were uploaded between the two attempts.
     */
    private Reply purgeOnce(
            long index, WriteId id, EdgeRequest.Purge purge, Runnable changeCatalog) {
        Reply before = id.isPresent() ? sessions.find(id) : null;
        if (before instanceof Reply.Written(long first)) {
            return new Reply.Purged(first, false, List.of());
        }
        // The order matters because a full disk can make either of the next two steps fail, and the
        // command is then retried. The catalog change is safe to repeat, but a purge can be added
        // only once.
        changeCatalog.run();
        purges.add(new KvPurge(index, purge));
        // Do not record the result if a client happens to use the same session name, because the
        // sequence number is then already taken.
        if (id.isPresent() && before == null) {
            sessions.record(id, new Reply.Written(index));
        }
        // Only the caches know whether they held a matching object, so the server fills in the
        // reply's "found" flag before it replies.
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
            case KvRequest.Del del -> delete(del.key(), index);
            case KvRequest.Cas cas -> {
                Content actual = content(cas.key());
                yield actual.equals(cas.expect())
                        ? set(cas.key(), cas.value(), index)
                        : KvResult.casFailed(actual);
            }
        };
    }

    private Reply delete(ByteString key, long index) {
        if (!table.remove(key)) {
            return KvResult.NOT_FOUND;
        }
        recentWrites.add(index, key);
        return new Reply.Done();
    }

    private Reply set(ByteString key, ByteString value, long index) {
        table.put(new KvEntry(key, value, index));
        recentWrites.add(index, key);
        return new Reply.Written(index);
    }

    /** Returns the content of a key as of the last entry that this server has applied. */
    public Content content(ByteString key) {
        KvEntry entry = table.get(key);
        return entry == null ? new Content.Absent() : new Content.Value(entry.value());
    }

    /**
     * Returns the reply to a get request.
     *
     * @param readIndex the log index that must already have been applied, or 0 for a {@link
     *     Consistency#STALE} read
     */
    public Reply get(KvRequest.Get get, long readIndex) {
        Check.state(appliedIndex >= readIndex, "the read index has not been applied");
        KvEntry entry = table.get(get.key());
        return entry == null ? KvResult.NOT_FOUND : new Reply.Found(entry.value(), entry.index());
    }

    /**
     * Returns a page of keys in order. The page is bounded by the request's limit and by {@link
     * ScanPage#MAX_BYTES}, but the first matching key is always included.
     *
     * @param readIndex the log index that must already have been applied, or 0 for a stale read
     */
    public Reply scan(KvRequest.Scan scan, long readIndex) {
        Check.state(appliedIndex >= readIndex, "the read index has not been applied");
        return ScanPage.ofKeys(table, scan, _ -> true);
    }

    /** Returns a page of keys like {@link #scan}, but omits the {@link ReservedKeys}. */
    public Reply scanOrdinaryKeys(KvRequest.Scan scan, long readIndex) {
        Check.state(appliedIndex >= readIndex, "the read index has not been applied");
        return ScanPage.ofKeys(table, scan, key -> !ReservedKeys.contains(key));
    }

    /** Counts the applied writes that match a request, among the keys that the client may see. */
    public Reply.Counted countWrites(
            KvRequest.CountWrites request, Predicate<ByteString> isVisible) {
        return recentWrites.count(request, isVisible, appliedIndex);
    }

    /**
     * Freezes the current state so that it can be written as a snapshot. This copies the sessions,
     * which take at most 16 MiB, and opens a view of the table. The caller must close the result.
     */
    public StateMachine.Frozen freeze() {
        return new SnapshotWriter(this, table.view());
    }

    /**
     * Loads a snapshot into this state machine, which must be newly created. If the table comes
     * from a clean shutdown, pass the output of {@link #saveSessions} instead of a snapshot. If
     * this method throws, the state machine and its table must be discarded.
     *
     * @param in the uncompressed snapshot, which this method closes
     * @throws SnapshotException if the snapshot is corrupt
     * @throws IOException if the stream cannot be read
     */
    public SnapshotMeta restore(InputStream in) throws IOException {
        Check.state(appliedIndex == 0, "cannot restore a snapshot after entries have been applied");
        SnapshotMeta meta = SnapshotReader.parse(in, new SnapshotReader(this)::document);
        appliedIndex = meta.lastIncludedIndex();
        configIndex = appliedIndex;
        recentWrites.startAfter(appliedIndex);
        catalog.setMembers(meta.configuration());
        return meta;
    }
}
