package io.neurocache.raft.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Named.named;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.neurocache.base.Crc32c;
import io.neurocache.raft.Configuration;
import io.neurocache.raft.Entry;
import io.neurocache.raft.HardState;
import io.neurocache.raft.Joins;
import io.neurocache.raft.MemberEndpoints;
import io.neurocache.raft.Payload;
import io.neurocache.raft.Recovery;
import io.neurocache.raft.SnapshotMeta;
import io.neurocache.testing.Damage;
import io.neurocache.testing.Damage.Place;
import io.neurocache.testing.ParserLimits;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Fuzzes the start of a server whose log, hard state and snapshot have suffered {@link Damage}.
 *
 * <p>The server may refuse to start, or ask a leader for what it has lost. It must never start with
 * altered entries or a different vote, because Raft's safety depends on them. Forged checksums make
 * that impossible to guarantee, but even then the server must either report the damage or start
 * with a log that is internally consistent.
 */
@Tag("long")
final class StorageFuzzTest {
    private static final ParserLimits LIMITS = new ParserLimits(4 << 20, 0);
    private static final long LOG_ID = 7;
    private static final HardState VOTE = new HardState(3, 2);
    private static final Configuration MEMBERS =
            new Configuration(
                    new TreeSet<>(List.of(1, 2, 3)),
                    new TreeSet<>(),
                    new TreeSet<>(List.of(4)),
                    new TreeMap<>(
                            Map.of(1, new MemberEndpoints("localhost:7000", "localhost:8080"))),
                    new TreeMap<>(Map.of(1, LOG_ID)),
                    9,
                    new Joins(4, new TreeMap<>(Map.of(4, 8L))),
                    Recovery.NONE);
    private static final SnapshotMeta SNAPSHOT = new SnapshotMeta(2, 1, MEMBERS);

    // The indexes of the places that the initial inputs damage.
    private static final int STATE = 0;
    private static final int SNAPSHOT_HEADER = 2;
    private static final int SNAPSHOT_BODY = 3;
    private static final int FIRST_SEGMENT = 4;
    private static final int FIRST_RECORD = 5;
    private static final int LAST_RECORD = -1;

    private static final Map<String, byte[]> FILES = new TreeMap<>();

    /**
     * The regions of the files that can be damaged, each with a function that corrects its
     * checksums.
     */
    private static final Map<Place, Consumer<ByteBuffer>> PLACES = new LinkedHashMap<>();

    @TempDir static Path directory;
    private static List<Entry> entries = List.of();
    private static byte[] snapshotContent = {};

    /** Writes a log of two segments with every type of record, in which entries were replaced. */
    @BeforeAll
    static void writeFiles() throws IOException {
        MemoryDisk disk = new MemoryDisk();
        RaftStorage.create(disk, directory, 1, LOG_ID);
        try (TestStorage storage = TestStorage.open(disk, directory)) {
            storage.keep(VOTE);
            storage.append(TestStorage.entries(1, 1, 5, 50));
            storage.append(
                    new Entry(2, 4, new Payload.Noop()),
                    new Entry(2, 5, new Payload.Reconfigure(MEMBERS)));
            storage.append(TestStorage.entries(2, 6, 9, 3_000));
            storage.append(TestStorage.entries(3, 10, 11, 300));
            RaftStorageTest.writeSnapshot(storage, SNAPSHOT);
            entries = storage.entries(1);
            try (InputStream in = storage.storage().snapshots().open()) {
                snapshotContent = in.readAllBytes();
            }
        }
        for (String name : List.of("state-0", "state-1")) {
            FILES.put(name, disk.bytes(name));
            PLACES.put(new Place(name, 0, disk.bytes(name).length), StorageFuzzTest::signState);
        }
        addSnapshot(disk, "raft-1.snap");
        addSegment(disk, "log-0000000001.seg", LogRecord.salt(LOG_ID, 1));
        addSegment(disk, "log-0000000002.seg", LogRecord.salt(LOG_ID, 2));
    }

    static Stream<Named<byte[]>> seeds() {
        return Stream.of(
                named("a damaged vote", Damage.input(Damage.Kind.FLIP, STATE, 40, 1)),
                named("a damaged snapshot", Damage.input(Damage.Kind.FLIP, SNAPSHOT_BODY, 3, 1)),
                named("a lost seal", Damage.input(Damage.Kind.CLEAR, LAST_RECORD, 0, 32)),
                named(
                        "a truncated segment",
                        Damage.input(Damage.Kind.TRUNCATE, FIRST_RECORD, 9, 0)),
                named(
                        "a misplaced sector",
                        Damage.input(Damage.Kind.MISPLACE_SECTOR, LAST_RECORD, 0, FIRST_RECORD)),
                named("a forged vote", Damage.forgery(STATE, 40, 1)),
                named("a forged snapshot index", Damage.forgery(SNAPSHOT_HEADER, 28, 64)),
                named("a forged first index", Damage.forgery(FIRST_SEGMENT, 24, 2)),
                named("a negative vote", Damage.forgery(STATE, 40, Integer.MIN_VALUE)),
                named("more voters than the state can hold", Damage.forgery(STATE, 96, 1 << 20)),
                named(
                        "a negative first index of a later term",
                        Damage.forgery(FIRST_SEGMENT, 31, 0x0480)),
                named(
                        "a negative index of a later term",
                        Damage.forgery(LAST_RECORD - 1, 15, 0x0480)),
                named("a forged term", Damage.forgery(FIRST_RECORD, 16, 2)));
    }

    @MethodSource("seeds")
    @FuzzTest
    void fuzz(byte[] input) throws Exception {
        Map<String, byte[]> files = Damage.apply(input, FILES, List.copyOf(PLACES.keySet()));
        if (Damage.forgesChecksums(input)) {
            PLACES.forEach((place, sign) -> {
                if (place.isIn(files)) {
                    sign.accept(place.in(files));
                }
            });
        }
        boolean isIntact =
                files.keySet().stream()
                        .allMatch(name -> Arrays.equals(files.get(name), FILES.get(name)));
        LIMITS.check(
                input.length,
                () -> {
                    MemoryDisk disk = new MemoryDisk();
                    files.forEach(disk::put);
                    StorageOpening.Opened opened;
                    try {
                        opened = open(disk);
                    } catch (StorageException e) {
                        assertThat(isIntact).as("intact files were rejected: %s", e).isFalse();
                        assertThat(e).hasMessageContaining(directory.toString());
                        return;
                    }
                    checkConsistent(opened);
                    if (!Damage.forgesChecksums(input)) {
                        checkNothingIsForgotten(opened);
                        // The repairs of the first start must leave files that the next one can
                        // use.
                        checkNothingIsForgotten(open(disk));
                    }
                });
    }

    private static StorageOpening.Opened open(MemoryDisk disk) throws IOException {
        return new StorageOpening(new Segments(disk, directory, TestStorage.config()), _ -> true)
                .open();
    }

    private static void checkConsistent(StorageOpening.Opened opened) {
        LogView log = opened.view();
        long index = log.snapshot().lastIncludedIndex();
        assertThat(log.lastIndex()).isGreaterThanOrEqualTo(index);
        List<Entry> read = readAll(log);
        for (Entry entry : read) {
            assertThat(entry.index()).isEqualTo(++index);
            assertThat(entry.term())
                    .isEqualTo(log.term(index))
                    .isLessThanOrEqualTo(opened.state().content().hardState().currentTerm());
        }
        assertThat(read).extracting(Entry::term).isSorted();
    }

    private static void checkNothingIsForgotten(StorageOpening.Opened opened) throws IOException {
        HardState state = opened.state().content().hardState();
        LogView log = opened.view();
        assertThat(log.snapshot()).isIn(SNAPSHOT, SnapshotMeta.NONE);
        if (state.isRepairing()) {
            assertThat(state)
                    .isEqualTo(VOTE.repairing(entries.getLast().index(), entries.getLast().term()));
            assertThat(readAll(log)).isEmpty();
        } else {
            assertThat(state).isEqualTo(VOTE);
            assertThat(readAll(log))
                    .isEqualTo(entries.stream().skip(log.snapshot().lastIncludedIndex()).toList());
        }
        if (log.snapshot().equals(SNAPSHOT) && opened.snapshots().isIntact()) {
            try (InputStream in = opened.snapshots().open()) {
                assertThat(in.readAllBytes()).isEqualTo(snapshotContent);
            }
        }
    }

    private static List<Entry> readAll(LogView log) {
        long base = log.snapshot().lastIncludedIndex();
        return base == log.lastIndex()
                ? List.of()
                : log.read(base + 1, log.lastIndex(), Long.MAX_VALUE);
    }

    // The offsets below are those in the class comments of the four formats.

    private static void addSnapshot(MemoryDisk disk, String name) {
        byte[] file = disk.bytes(name);
        FILES.put(name, file);
        int end = new SnapshotHeader(0, SNAPSHOT).encoded().limit();
        PLACES.put(
                new Place(name, 0, end),
                header -> header.putInt(end - 4, crc(header, 16, end - 4)));
        // Storage does not interpret the content, so forging gzip's checksum would not exercise any
        // more code.
        PLACES.put(new Place(name, end, file.length - end), _ -> {});
    }

    private static void addSegment(MemoryDisk disk, String name, int salt) {
        ByteBuffer file = ByteBuffer.wrap(disk.bytes(name)).order(ByteOrder.LITTLE_ENDIAN);
        FILES.put(name, disk.bytes(name));
        PLACES.put(new Place(name, 0, 52), header -> header.putInt(48, crc(header, 0, 48)));
        int at = SegmentHeader.BYTES;
        LogRecord record = LogRecord.get(file, at, salt);
        assertThat(record).as("the first record of %s", name).isNotNull();
        while (record != null) {
            PLACES.put(new Place(name, at, record.sizeBytes()), bytes -> signRecord(bytes, salt));
            at += record.sizeBytes();
            record = LogRecord.get(file, at, salt);
        }
    }

    private static void signState(ByteBuffer state) {
        CRC32C crc = new CRC32C();
        crc.update(state.slice(0, 100));
        crc.update(state.slice(104, state.limit() - 104));
        state.putInt(100, (int) crc.getValue());
    }

    private static void signRecord(ByteBuffer record, int salt) {
        int end = LogRecord.HEAD_BYTES + (record.getInt(24) & LogRecord.MAX_PAYLOAD_BYTES);
        record.putInt(4, crc(record, LogRecord.HEAD_BYTES, Math.min(end, record.limit())));
        record.putInt(0, crc(record, 4, LogRecord.HEAD_BYTES) ^ salt);
    }

    private static int crc(ByteBuffer bytes, int from, int to) {
        return Crc32c.of(bytes.slice(from, to - from));
    }
}
