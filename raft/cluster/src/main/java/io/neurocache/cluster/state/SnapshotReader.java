package io.neurocache.cluster.state;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import io.neurocache.cluster.protocol.CacheEntry;
import io.neurocache.cluster.protocol.CacheObject;
import io.neurocache.cluster.protocol.Content;
import io.neurocache.cluster.protocol.EdgeIdentity;
import io.neurocache.cluster.protocol.EdgeRequest;
import io.neurocache.cluster.protocol.KnownEdge;
import io.neurocache.cluster.protocol.LeaseHolder;
import io.neurocache.cluster.protocol.Limits;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.Configuration;
import io.neurocache.raft.SnapshotMeta;
import io.neurocache.raft.store.SnapshotException;
import io.neurocache.raft.wire.ConfigurationReader;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.zip.ZipException;
import org.jspecify.annotations.Nullable;

/**
 * Reads a snapshot into a state machine's tables, one line at a time. Validates format, limits,
 * order and counts. Confined to the thread that applies entries.
 */
final class SnapshotReader {
    private static final int MAX_DEPTH = 8;

    // The first versions with these parts; earlier ones are read as if there were none.
    private static final int VERSION_WITH_PURGES = 2;
    private static final int VERSION_WITH_EDGES = 3;
    private static final int VERSION_WITH_HOLDERS = 5;

    private static final Set<String> EDGE_FLAGS = Set.of("draining", "drained");

    // Base64 makes a value of 1 MiB a third longer.
    private static final int MAX_STRING = Limits.MAX_VALUE_BYTES / 3 * 4 + 16;

    private static final JsonFactory FACTORY =
            JsonFactory.builder()
                    .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
                    .streamReadConstraints(
                            StreamReadConstraints.builder()
                                    .maxNestingDepth(MAX_DEPTH)
                                    .maxStringLength(MAX_STRING)
                                    .build())
                    .build();

    private final KvTable table;
    private final SessionTable sessions;
    private final PurgeHistory purges;
    private final Catalog catalog;
    private final EdgeTable edges;
    private long lastIncludedIndex = -1;
    private long lastIncludedTerm = -1;
    private @Nullable Configuration configuration;
    private long keys;
    private long entries;

    SnapshotReader(
            KvTable table,
            SessionTable sessions,
            PurgeHistory purges,
            Catalog catalog,
            EdgeTable edges) {
        this.table = table;
        this.sessions = sessions;
        this.purges = purges;
        this.catalog = catalog;
        this.edges = edges;
    }

    SnapshotMeta read(InputStream in) throws IOException {
        table.clear();
        sessions.clear(0);

        catalog.clear();
        edges.clear();
        try (in;
                JsonParser parser = FACTORY.createParser(in)) {
            return document(parser);
        } catch (JsonProcessingException | ZipException | EOFException e) {
            throw new SnapshotException("the snapshot is damaged: " + where(e), e);
        } catch (IllegalArgumentException e) {
            throw new SnapshotException("invalid value in the snapshot: " + e.getMessage(), e);
        }
    }

    private static String where(IOException e) {
        return switch (e) {
            case JsonProcessingException json -> String.valueOf(json.getOriginalMessage());
            case EOFException _ -> "it ends too early";
            default -> String.valueOf(e.getMessage());
        };
    }

    private SnapshotMeta document(JsonParser parser) throws IOException {
        expect(parser.nextToken() == JsonToken.START_OBJECT, "not a JSON object");
        expect(SnapshotWriter.FORMAT.equals(text(parser, "format")), "unknown format");
        long version = number(parser, "version");
        expect(version >= 1 && version <= SnapshotWriter.VERSION, "unknown version " + version);
        lastIncludedIndex = number(parser, "lastIncludedIndex");
        lastIncludedTerm = number(parser, "lastIncludedTerm");
        field(parser, "configuration", JsonToken.START_OBJECT);
        configuration = ConfigurationReader.read(parser);
        sessions.clear(number(parser, "droppedSessions"));
        field(parser, "sessions", JsonToken.START_ARRAY);
        while (parser.nextToken() == JsonToken.START_OBJECT) {
            session(parser);
        }
        expect(parser.hasToken(JsonToken.END_ARRAY), "unterminated sessions");
        if (version < VERSION_WITH_PURGES) {
            purges.resume(0);
        } else {
            purges(parser);
            if (version >= VERSION_WITH_EDGES) {
                edges(parser);
            }
            if (version >= VERSION_WITH_HOLDERS) {
                holders(parser);
            }
            catalog(parser);
        }
        field(parser, "keys", JsonToken.START_ARRAY);
        keys(parser);
        field(parser, "end", JsonToken.START_OBJECT);
        expect(number(parser, "sessions") == sessions.size(), "wrong number of sessions");
        if (version >= VERSION_WITH_PURGES) {
            expect(number(parser, "entries") == entries, "wrong number of catalog entries");
        }
        expect(number(parser, "keys") == keys, "wrong number of keys");
        expect(parser.nextToken() == JsonToken.END_OBJECT, "unterminated object");
        expect(parser.nextToken() == JsonToken.END_OBJECT, "unterminated object");
        // Reads to the end of the stream, so that gzip verifies its checksum.
        expect(parser.nextToken() == null, "data after the end");
        return new SnapshotMeta(lastIncludedIndex, lastIncludedTerm, configuration);
    }

    private void keys(JsonParser parser) throws IOException {
        ByteString last = ByteString.EMPTY;
        while (parser.nextToken() == JsonToken.START_OBJECT) {
            ByteString key = ByteString.utf8(text(parser, "key"));
            expect(Limits.isKey(key), "invalid key");
            boolean inOrder = Arrays.compareUnsigned(last.array(), key.array()) < 0;
            expect(inOrder, "keys are out of order");
            field(parser, "value", JsonToken.VALUE_STRING);
            String text = parser.getText();
            String next = parser.nextFieldName();
            boolean encoded = "encoding".equals(next);
            ByteString value = encoded ? base64(parser, text) : ByteString.utf8(text);
            expect(value.length() <= Limits.MAX_VALUE_BYTES, "a value is too long");
            if (encoded) {
                next = parser.nextFieldName();
            }
            expect("index".equals(next), "a key has no index");
            expect(parser.nextToken() == JsonToken.VALUE_NUMBER_INT, "an index must be a number");
            long index = parser.getLongValue();
            expect(index >= 1 && index <= lastIncludedIndex, "index of a key out of range");
            expect(parser.nextToken() == JsonToken.END_OBJECT, "unterminated key");
            table.put(new KvEntry(key, value, index));
            last = key;
            keys++;
        }
        expect(parser.hasToken(JsonToken.END_ARRAY), "unterminated keys");
    }

    private void catalog(JsonParser parser) throws IOException {
        field(parser, "catalog", JsonToken.START_OBJECT);
        long count = number(parser, "count");
        field(parser, "hand", JsonToken.VALUE_STRING);
        ByteString hand = ByteString.wrap(Base64.getDecoder().decode(parser.getText()));
        expect(CatalogCells.isCatalogKey(hand), "invalid position of the catalog's hand");
        long clearedAt = number(parser, "clearedAt");
        expect(parser.nextToken() == JsonToken.END_OBJECT, "unterminated catalog");
        field(parser, "entries", JsonToken.START_ARRAY);
        ByteString last = ByteString.EMPTY;
        while (parser.nextToken() == JsonToken.START_OBJECT) {
            KvEntry cell = CatalogCells.cell(entry(parser));
            boolean inOrder = Arrays.compareUnsigned(last.array(), cell.key().array()) < 0;
            expect(inOrder, "catalog entries are out of order");
            table.put(cell);
            last = cell.key();
            entries++;
        }
        expect(parser.hasToken(JsonToken.END_ARRAY), "unterminated catalog entries");
        // After a clean stop, the entries are in the kept table instead.
        expect(entries == 0 || entries == count, "wrong number of catalog entries");
        catalog.resume(count, hand, clearedAt);
    }

    private CacheEntry entry(JsonParser parser) throws IOException {
        ByteString key = ByteString.utf8(text(parser, "key"));
        expect(Limits.isPurgeName(key), "invalid cache key");
        long size = number(parser, "size");
        ByteString hash = ByteString.wrap(HexFormat.of().parseHex(text(parser, "hash")));
        CacheObject object = new CacheObject(size, hash, number(parser, "expires"));
        long count = number(parser, "count");
        long used = number(parser, "used");
        String next = parser.nextFieldName();
        long put = 0;
        long version = 0;
        if ("put".equals(next)) {
            expect(parser.nextToken() == JsonToken.VALUE_NUMBER_INT, "an index must be a number");
            put = parser.getLongValue();
            expect(put >= 1 && put <= lastIncludedIndex, "index of a PUT out of range");
            version = number(parser, "version");
            next = parser.nextFieldName();
        }
        boolean areEdges = "edges".equals(next) && parser.nextToken() == JsonToken.START_ARRAY;
        expect(areEdges, "a catalog entry has no edges");
        int[] edges = new int[CatalogCells.MAX_EDGES];
        int length = 0;
        while (parser.nextToken() == JsonToken.VALUE_NUMBER_INT) {
            expect(length < edges.length, "too many edges in a catalog entry");
            edges[length] = parser.getIntValue();
            expect(length == 0 || edges[length] > edges[length - 1], "edges are out of order");
            length++;
        }
        expect(parser.hasToken(JsonToken.END_ARRAY), "unterminated edges of a catalog entry");
        long index = number(parser, "index");
        expect(index >= 1 && index <= lastIncludedIndex, "index of a catalog entry out of range");
        expect(parser.nextToken() == JsonToken.END_OBJECT, "unterminated catalog entry");
        return new CacheEntry(
                key, object, count, used, index, put, version, Arrays.copyOf(edges, length));
    }

    private void edges(JsonParser parser) throws IOException {
        field(parser, "edges", JsonToken.START_ARRAY);
        while (parser.nextToken() == JsonToken.START_OBJECT) {
            long index = number(parser, "index");
            expect(index >= 1 && index <= lastIncludedIndex, "index of an edge out of range");
            edges.put(index, edge(parser));
        }
        expect(parser.hasToken(JsonToken.END_ARRAY), "unterminated edges");
    }

    private void holders(JsonParser parser) throws IOException {
        field(parser, "holders", JsonToken.START_ARRAY);
        while (parser.nextToken() == JsonToken.START_OBJECT) {
            long index = number(parser, "index");
            int member = (int) number(parser, "member");
            long lease = number(parser, "lease_ms");
            edges.put(new LeaseHolder(index, member, lease, number(parser, "stale_ms")));
            expect(parser.nextToken() == JsonToken.END_OBJECT, "unterminated holder");
        }
    }

    /** Reads an edge up to the end of its object. */
    private static KnownEdge edge(JsonParser parser) throws IOException {
        long member = number(parser, "member");
        expect(member >= 1 && member <= Integer.MAX_VALUE, "invalid member id of an edge");
        String address = text(parser, "edge");
        field(parser, "fingerprints", JsonToken.START_ARRAY);
        List<ByteString> fingerprints = new ArrayList<>();
        while (parser.nextToken() == JsonToken.VALUE_STRING) {
            fingerprints.add(ByteString.wrap(HexFormat.of().parseHex(parser.getText())));
        }
        expect(parser.hasToken(JsonToken.END_ARRAY), "unterminated fingerprints");
        Set<String> flags = new HashSet<>();
        for (String flag = parser.nextFieldName(); flag != null; flag = parser.nextFieldName()) {
            expect(parser.nextToken() == JsonToken.VALUE_TRUE, "invalid flag of an edge");
            expect(EDGE_FLAGS.contains(flag) && flags.add(flag), "invalid flag of an edge");
        }
        expect(parser.hasToken(JsonToken.END_OBJECT), "unterminated edge");
        EdgeIdentity identity =
                new EdgeIdentity((int) member, address, fingerprints, flags.contains("draining"));
        return new KnownEdge(identity, flags.contains("drained"));
    }

    private void purges(JsonParser parser) throws IOException {
        long lastDropped = number(parser, "forgottenPurges");
        expect(lastDropped >= 0 && lastDropped <= lastIncludedIndex, "purge index out of range");
        purges.resume(lastDropped);
        field(parser, "purges", JsonToken.START_ARRAY);
        while (parser.nextToken() == JsonToken.START_OBJECT) {
            long index = number(parser, "index");
            expect(index >= 1 && index <= lastIncludedIndex, "purge index out of range");
            purges.add(new KvPurge(index, purge(parser)));
        }
        expect(parser.hasToken(JsonToken.END_ARRAY), "unterminated purges");
    }

    /** Reads a purge up to the end of its object. */
    private static EdgeRequest.Purge purge(JsonParser parser) throws IOException {
        String kind = String.valueOf(parser.nextFieldName());
        List<ByteString> names = new ArrayList<>();
        EdgeRequest.Purge.@Nullable Target target = null;
        for (EdgeRequest.Purge.Target each : EdgeRequest.Purge.Target.values()) {
            target = each.text().equals(kind) ? each : target;
        }
        expect(target != null, "unknown purge target");
        JsonToken token = parser.nextToken();
        if (token == JsonToken.START_ARRAY) {
            while (parser.nextToken() == JsonToken.VALUE_STRING) {
                names.add(ByteString.utf8(parser.getText()));
            }
            expect(parser.hasToken(JsonToken.END_ARRAY), "unterminated names of a purge");
        } else if (token == JsonToken.VALUE_STRING) {
            names.add(ByteString.utf8(parser.getText()));
        }
        String next = parser.nextFieldName();
        boolean isSoft = next != null;
        if (isSoft) {
            expect(
                    "soft".equals(next) && parser.nextToken() == JsonToken.VALUE_TRUE,
                    "invalid flag");
            expect(parser.nextToken() == JsonToken.END_OBJECT, "unterminated purge");
        }
        return new EdgeRequest.Purge(0, Objects.requireNonNull(target), names, isSoft);
    }

    private void session(JsonParser parser) throws IOException {
        String client = text(parser, "client");
        expect(Limits.isClient(client), "invalid client name");
        ClientSession session = new ClientSession();
        field(parser, "results", JsonToken.START_ARRAY);
        long last = 0;
        while (parser.nextToken() == JsonToken.START_OBJECT) {
            long seq = number(parser, "seq");
            expect(seq > last, "results of a session are out of order");
            session.record(seq, result(parser));
            last = seq;
        }
        expect(parser.hasToken(JsonToken.END_ARRAY), "unterminated results of a session");
        expect(parser.nextToken() == JsonToken.END_OBJECT, "unterminated session");
        sessions.add(client, session);
    }

    /** Reads a result up to the end of its object. */
    private static KvResult result(JsonParser parser) throws IOException {
        String kind = String.valueOf(parser.nextFieldName());
        JsonToken token = parser.nextToken();
        KvResult result =
                switch (kind) {
                    case "written" -> new KvResult.Written(parser.getLongValue());
                    case "deleted" ->
                            token == JsonToken.VALUE_TRUE
                                    ? new KvResult.Deleted()
                                    : new KvResult.NotFound();
                    case "casFailed" -> new KvResult.CasFailedWithoutValue();
                    case "actual" -> new KvResult.CasFailed(new Content.Absent());
                    default -> throw new SnapshotException("unknown type of result");
                };
        if (kind.equals("actual") && token == JsonToken.VALUE_STRING) {
            return new KvResult.CasFailed(new Content.Value(lastValue(parser)));
        }
        expect(parser.nextToken() == JsonToken.END_OBJECT, "unterminated result");
        return result;
    }

    /** Reads a value and its optional encoding, up to the end of the object. */
    private static ByteString lastValue(JsonParser parser) throws IOException {
        String text = parser.getText();
        boolean encoded = parser.nextFieldName() != null;
        ByteString value = encoded ? base64(parser, text) : ByteString.utf8(text);
        boolean ended = !encoded || parser.nextToken() == JsonToken.END_OBJECT;
        expect(ended, "unterminated value");
        return value;
    }

    private static ByteString base64(JsonParser parser, String text) throws IOException {
        parser.nextToken();
        expect("base64".equals(parser.getText()), "unknown encoding");
        return ByteString.wrap(Base64.getDecoder().decode(text));
    }

    private static String text(JsonParser parser, String name) throws IOException {
        field(parser, name, JsonToken.VALUE_STRING);
        return parser.getText();
    }

    private static long number(JsonParser parser, String name) throws IOException {
        field(parser, name, JsonToken.VALUE_NUMBER_INT);
        return parser.getLongValue();
    }

    private static void field(JsonParser parser, String name, JsonToken token) throws IOException {
        boolean found = name.equals(parser.nextFieldName()) && parser.nextToken() == token;
        expect(found, "missing or misplaced \"" + name + "\"");
    }

    private static void expect(boolean condition, String problem) throws SnapshotException {
        if (!condition) {
            throw new SnapshotException("the snapshot is damaged: " + problem);
        }
    }
}
