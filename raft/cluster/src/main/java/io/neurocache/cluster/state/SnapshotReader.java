package io.neurocache.cluster.state;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import io.neurocache.base.Check;
import io.neurocache.cluster.protocol.CacheEntry;
import io.neurocache.cluster.protocol.Content;
import io.neurocache.cluster.protocol.EdgeRequest;
import io.neurocache.cluster.protocol.LeaseHolder;
import io.neurocache.cluster.protocol.Limits;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.Configuration;
import io.neurocache.raft.SnapshotMeta;
import io.neurocache.raft.store.SnapshotException;
import io.neurocache.raft.wire.Default;
import io.neurocache.raft.wire.Json;
import io.neurocache.raft.wire.JsonRecords;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.function.Consumer;
import java.util.zip.ZipException;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.exc.JacksonIOException;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.JsonNode;

/**
 * Loads a snapshot written by {@link SnapshotWriter} into a state machine, one line at a time. The
 * reader validates the format, the size limits, and the order and number of the entries.
 */
final class SnapshotReader {
    private static final int MAX_DEPTH = 8;

    // The limit allows for Base64 encoding, which makes a 1 MiB value one third longer.
    private static final int MAX_STRING = Limits.MAX_VALUE_BYTES / 3 * 4 + 16;

    private static final JsonFactory FACTORY =
            Json.strictFactory(
                    StreamReadConstraints.builder()
                            .maxNestingDepth(MAX_DEPTH)
                            .maxStringLength(MAX_STRING)
                            .build());

    private final KvStateMachine machine;
    private long lastIncludedIndex;
    private ByteString lastKey = ByteString.EMPTY;

    /** The JSON form of a client session. */
    record Session(String client, List<Result> results) {}

    /**
     * The JSON form of a write's result. Apart from the sequence number, it has one field that
     * indicates the outcome. Only {@code actual} may be an explicit JSON null.
     */
    record Result(
            long seq,
            @Default long written,
            @Default("null") @Nullable Boolean deleted,
            @Default boolean casFailed,
            @JsonSetter(nulls = Nulls.SET) @Nullable JsonNode actual,
            @Default("null") @Nullable String encoding) {
        Reply result() {
            if (written > 0) {
                return new Reply.Written(written);
            } else if (deleted != null) {
                return deleted ? new Reply.Done() : KvResult.NOT_FOUND;
            } else if (casFailed) {
                return KvResult.CAS_FAILED_BEFORE;
            } else if (actual != null && actual.isString()) {
                return KvResult.casFailed(
                        new Content.Value(Json.decode(actual.stringValue(), encoding)));
            }
            Check.argument(actual != null && actual.isNull(), "unknown result type");
            return KvResult.casFailed(new Content.Absent());
        }
    }

    SnapshotReader(KvStateMachine machine) {
        this.machine = machine;
    }

    /**
     * Runs the given reader on a snapshot stream and then closes the stream. Parse errors are
     * reported as a {@link SnapshotException}.
     */
    static SnapshotMeta parse(InputStream in, JsonRecords.Reader<SnapshotMeta> reader)
            throws IOException {
        try (in;
                JsonParser parser = FACTORY.createParser(ObjectReadContext.empty(), in)) {
            return reader.read(parser);
        } catch (JacksonIOException e) {
            IOException cause = e.getCause();
            // A failing disk must not be mistaken for a corrupt file.
            throw cause instanceof ZipException || cause instanceof EOFException
                    ? corrupt(cause)
                    : cause;
        } catch (JacksonException | IllegalArgumentException e) {
            throw corrupt(e);
        }
    }

    private static SnapshotException corrupt(Exception cause) {
        return new SnapshotException("the snapshot is corrupt: " + problem(cause), cause);
    }

    private static String problem(Exception e) {
        return switch (e) {
            case JacksonException json -> String.valueOf(json.getOriginalMessage());
            case EOFException _ -> "the file is truncated";
            default -> String.valueOf(e.getMessage());
        };
    }

    static SnapshotMeta head(JsonParser in) {
        Check.argument(in.nextToken() == JsonToken.START_OBJECT, "not a JSON object");
        Check.argument(
                SnapshotWriter.FORMAT.equals(field(in, "format", String.class)), "unknown format");
        long version = field(in, "version", Long.class);
        Check.argument(version == SnapshotWriter.VERSION, "unknown version", version);
        return new SnapshotMeta(
                field(in, "lastIncludedIndex", Long.class),
                field(in, "lastIncludedTerm", Long.class),
                field(in, "configuration", Configuration.class));
    }

    SnapshotMeta document(JsonParser in) {
        boolean isTableKept = machine.table.size() > 0;
        SnapshotMeta meta = head(in);
        lastIncludedIndex = meta.lastIncludedIndex();
        machine.sessions.setDropped(field(in, "droppedSessions", Long.class));
        long sessionCount = lines(in, "sessions", Session.class, this::session);
        long dropped = field(in, "forgottenPurges", Long.class);
        machine.purges.resume(dropped == 0 ? 0 : checked(dropped));
        lines(in, "purges", SnapshotWriter.Purge.class, this::purge);
        lines(in, "edges", SnapshotWriter.Edge.class, this::edge);
        lines(in, "holders", LeaseHolder.class, machine.edges::put);
        Catalog.Position position = field(in, "catalog", Catalog.Position.class);
        long entries = lines(in, "entries", CacheEntry.class, this::entry);
        // After a clean shutdown, the catalog entries are in the saved table rather than in this
        // file.
        Check.argument(
                isTableKept || entries == position.count(), "wrong number of catalog entries");
        machine.catalog.resume(position);
        long keys = lines(in, "keys", this::key, this::put);
        SnapshotWriter.End end = field(in, "end", SnapshotWriter.End.class);
        int clusterVersion = end.clusterVersion();
        Check.argument(clusterVersion >= 1, "invalid cluster version", clusterVersion);
        machine.clusterVersion = clusterVersion;
        Check.argument(
                end.equals(new SnapshotWriter.End(sessionCount, entries, keys, clusterVersion)),
                "the number of items does not match the counts in the trailer");
        Check.argument(in.nextToken() == JsonToken.END_OBJECT, "unterminated object");
        // Read to the end of the stream, so that gzip verifies its checksum.
        Check.argument(in.nextToken() == null, "unexpected data after the end of the snapshot");
        return meta;
    }

    private static <T> T field(JsonParser in, String name, Class<T> type) {
        moveTo(in, name);
        return JsonRecords.exactReader(type).read(in);
    }

    /** Reads the items of a JSON array one at a time, and returns how many there were. */
    private static <T> long lines(JsonParser in, String name, Class<T> type, Consumer<T> consumer) {
        return lines(in, name, JsonRecords.exactReader(type), consumer);
    }

    private static <T> long lines(
            JsonParser in, String name, JsonRecords.Reader<T> reader, Consumer<T> consumer) {
        Check.argument(moveTo(in, name) == JsonToken.START_ARRAY, name + " must be a list");

        long count = 0;
        for (; in.nextToken() != JsonToken.END_ARRAY; count++) {
            consumer.accept(reader.read(in));
        }
        return count;
    }

    private static JsonToken moveTo(JsonParser in, String name) {
        Check.argument(name.equals(in.nextName()), "missing or misplaced \"" + name + "\"");
        return in.nextToken();
    }

    private long checked(long index) {
        Check.argument(index >= 1 && index <= lastIncludedIndex, "index out of range", index);
        return index;
    }

    private void session(Session line) {
        Check.argument(Limits.isClient(line.client()), "invalid client name");
        ClientSession session = new ClientSession();
        for (Result each : line.results()) {
            Check.argument(
                    each.seq() > session.lastSeq(), "a client session's results are out of order");
            session.record(each.seq(), each.result());
        }
        machine.sessions.add(line.client(), session);
    }

    private void purge(SnapshotWriter.Purge line) {
        machine.purges.add(
                new KvPurge(checked(line.index()), EdgeRequest.Purge.of(0, line.scope())));
    }

    private void edge(SnapshotWriter.Edge line) {
        machine.edges.put(checked(line.index()), line.known());
    }

    private void entry(CacheEntry entry) {
        Check.argument(Limits.isPurgeName(entry.key()), "invalid cache key");
        checked(entry.index());
        // Only uploaded objects have a version, so an entry with a version must also have a valid
        // PUT index.
        if (entry.putIndex() != 0 || entry.version() != 0) {
            checked(entry.putIndex());
        }
        for (int i = 1; i < entry.edges().size(); i++) {
            Check.argument(
                    entry.edges().get(i) > entry.edges().get(i - 1), "edges are out of order");
        }
        Check.argument(entry.edges().size() <= CacheEntry.MAX_EDGES, "too many edges");
        put(CatalogCells.cell(entry));
    }

    /**
     * Reads one key-value entry. The parsing is hand-written because mapping entries to a record
     * increases the loading time by a third.
     */
    private KvEntry key(JsonParser in) {
        ByteString key = Json.decode(text(in, "key"), null);
        String text = text(in, "value");
        String next = in.nextName();
        String encoding = null;
        if ("encoding".equals(next)) {
            encoding = String.valueOf(in.nextStringValue());
            next = in.nextName();
        }
        ByteString value = Json.decode(text, encoding);
        Check.argument(Limits.isKey(key), "invalid key");
        Check.argument(value.length() <= Limits.MAX_VALUE_BYTES, "a value is too long");
        Check.argument("index".equals(next), "a key is missing its log index");
        long index = checked(in.nextLongValue(0));
        Check.argument(in.nextToken() == JsonToken.END_OBJECT, "unterminated key");
        return new KvEntry(key, value, index);
    }

    private static String text(JsonParser in, String name) {
        boolean isText = name.equals(in.nextName()) && in.nextToken() == JsonToken.VALUE_STRING;
        Check.argument(isText, "each entry must have the string fields \"key\" and \"value\"");
        return in.getString();
    }

    /**
     * Stores an entry after checking that the keys are in ascending order. Catalog entries sort
     * before all client keys, both in the file and in the table.
     */
    private void put(KvEntry cell) {
        Check.argument(lastKey.compareTo(cell.key()) < 0, "keys are out of order");
        machine.table.put(cell);
        lastKey = cell.key();
    }
}
