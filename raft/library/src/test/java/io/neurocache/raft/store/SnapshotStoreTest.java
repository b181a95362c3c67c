package io.neurocache.raft.store;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.raft.ByteString;
import io.neurocache.raft.Configuration;
import io.neurocache.raft.Effect;
import io.neurocache.raft.Event;
import io.neurocache.raft.Joins;
import io.neurocache.raft.MemberEndpoints;
import io.neurocache.raft.SnapshotMeta;
import io.neurocache.raft.store.SnapshotStore.SnapshotOutput;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotStoreTest {
    private static final SnapshotMeta META =
            new SnapshotMeta(70, 3, Configuration.of(List.of(1, 2, 3)));
    private static final int CHUNK_BYTES = 10_000;

    @TempDir private Path directory;

    private final MemoryDisk disk = new MemoryDisk();
    private final MemoryDisk followersDisk = new MemoryDisk();

    private SnapshotStore open(Disk on) throws IOException {
        return SnapshotStore.open(on, directory, TestStorage.config());
    }

    private static byte[] json(int seed) {
        StringBuilder json = new StringBuilder("{\"keys\":{");
        Random random = new Random(seed);
        for (int i = 0; i < 3000; i++) {
            json.append(i == 0 ? "" : ",").append("\"k").append(i).append("\":");
            json.append(random.nextLong());
        }
        return json.append("}}\n").toString().getBytes(StandardCharsets.UTF_8);
    }

    private static void write(SnapshotStore store, SnapshotMeta meta, byte[] json)
            throws IOException {
        try (SnapshotOutput output = store.create(meta)) {
            output.write(json[0]);
            output.write(json, 1, json.length - 1);
            assertTrue(output.commit());
        }
    }

    private static byte[] read(SnapshotStore store) throws IOException {
        try (InputStream input = store.open()) {
            return input.readAllBytes();
        }
    }

    @Test
    void theLargestClusterFitsIntoTheHeader() throws IOException {
        List<Integer> all = IntStream.rangeClosed(1, Configuration.MAX_MEMBERS).boxed().toList();
        Configuration members =
                Configuration.of(List.of(1))
                        .withRoles(all.subList(0, Configuration.MAX_VOTERS), all);
        // 48 KiB of addresses, which is the limit of a change.
        MemberEndpoints endpoints =
                new MemberEndpoints("r".repeat(94) + ":1", "e".repeat(94) + ":2");
        Joins joins = Joins.NONE;
        for (int id = 1; id <= Joins.MAX_DIRECTORIES; id++) {
            joins = joins.with(id, id);
        }
        members =
                members.withAddresses(
                                all.stream().collect(Collectors.toMap(id -> id, _ -> endpoints)))
                        .withJoins(joins);
        for (int voter : members.voters()) {
            members = members.foundedBy(voter, voter);
        }
        SnapshotMeta meta = new SnapshotMeta(70, 3, members);
        try (SnapshotStore store = open(disk)) {
            write(store, meta, json(1));
        }
        try (SnapshotStore store = open(disk)) {
            assertEquals(meta, store.current());
            assertArrayEquals(json(1), read(store));
        }
    }

    /** Sends everything from an offset on; returns how much the follower has then. */
    private static long transfer(SnapshotStore from, SnapshotStore to, long offset, int chunks)
            throws IOException {
        return transfer(from, to, offset, chunks, CHUNK_BYTES);
    }

    private static long transfer(
            SnapshotStore from, SnapshotStore to, long offset, int chunks, int chunkBytes)
            throws IOException {
        long next = offset;
        for (int i = 0; i < chunks; i++) {
            Event event =
                    from.read(
                            new Effect.ReadSnapshot(2, META.lastIncludedIndex(), next, chunkBytes));
            Event.SnapshotRead piece = assertInstanceOf(Event.SnapshotRead.class, event);
            next =
                    to.write(
                                    new Effect.WriteSnapshot(
                                            META, piece.offset(), piece.data(), piece.done()))
                            .nextOffset();
            if (piece.done()) {
                return next;
            }
        }
        return next;
    }

    @Test
    void snapshotIsReadAsWritten() throws IOException {
        byte[] json = json(1);
        try (SnapshotStore store = open(disk)) {
            assertEquals(SnapshotMeta.NONE, store.current());
            write(store, META, json);
            assertArrayEquals(json, read(store));
        }
        try (SnapshotStore store = open(disk)) {
            assertEquals(META, store.current());
            assertEquals(disk.bytes("raft-1.snap").length, store.sizeBytes());
            assertArrayEquals(json, read(store));
        }
    }

    @Test
    void anUnfinishedSnapshotLeavesThePreviousOne() throws IOException {
        try (SnapshotStore store = open(disk)) {
            write(store, META, json(1));
            SnapshotMeta later = new SnapshotMeta(90, 3, META.configuration());
            try (SnapshotOutput output = store.create(later)) {
                output.write(json(2));
                assertThrows(IllegalStateException.class, () -> store.create(later));
            }
            assertEquals(META, store.current());
            assertArrayEquals(json(1), read(store));
            assertEquals(List.of("raft-1.snap"), disk.names(directory));
            SnapshotMeta earlier = new SnapshotMeta(50, 3, META.configuration());
            try (SnapshotOutput output = store.create(earlier)) {
                assertFalse(output.commit(), "an older one never replaces a newer one");
            }
            assertEquals(META, store.current());
        }
    }

    @Test
    void transferInChunksIsComplete() throws IOException {
        try (SnapshotStore leader = open(disk);
                SnapshotStore follower = open(followersDisk)) {
            write(leader, META, json(1));
            assertEquals(leader.sizeBytes(), transfer(leader, follower, 0, 1000));
            assertEquals(SnapshotMeta.NONE, follower.current(), "not before it is installed");
            follower.install(META);
            follower.install(META);
            assertEquals(META, follower.current());
            assertArrayEquals(json(1), read(follower));
        }
    }

    @Test
    void headerMayArriveInSeveralChunks() throws IOException {
        try (SnapshotStore leader = open(disk);
                SnapshotStore follower = open(followersDisk)) {
            write(leader, META, json(1));
            assertEquals(leader.sizeBytes(), transfer(leader, follower, 0, Integer.MAX_VALUE, 7));
            follower.install(META);
            assertEquals(META, follower.current());
        }
    }

    @Test
    void headerThatIsCorruptAfterATransferIsNotSent() throws IOException {
        try (SnapshotStore leader = open(disk)) {
            write(leader, META, json(1));
            Effect.ReadSnapshot all = new Effect.ReadSnapshot(2, 70, 0, 1 << 20);
            assertInstanceOf(Event.SnapshotRead.class, leader.read(all));
            disk.flip("raft-1.snap", 30, 1);
            assertThrows(StorageException.class, () -> leader.read(all));
            write(leader, new SnapshotMeta(90, 3, META.configuration()), json(2));
            assertEquals(new Event.SnapshotUnreadable(2, 70), leader.read(all));
        }
    }

    @Test
    void twoErrorsInTheHeaderAreNotMistakenForAnotherVersion() throws IOException {
        try (SnapshotStore store = open(disk)) {
            write(store, META, json(1));
        }
        disk.flip("raft-1.snap", 16, 1);
        disk.flip("raft-1.snap", 30, 1);
        try (SnapshotStore store = open(disk)) {
            assertNotNull(store.corruption());
        }
    }

    @Test
    void corruptSnapshotIsNotSentButReplaced() throws IOException {
        try (SnapshotStore leader = open(disk)) {
            write(leader, META, json(1));
            disk.flip("raft-1.snap", (int) leader.sizeBytes() / 2, 1);
            Effect.ReadSnapshot wanted =
                    new Effect.ReadSnapshot(2, META.lastIncludedIndex(), 0, CHUNK_BYTES);
            assertThrows(StorageException.class, () -> leader.read(wanted));
            assertNotNull(leader.corruption());
            write(leader, META, json(1));
            assertNull(leader.corruption());
            assertInstanceOf(Event.SnapshotRead.class, leader.read(wanted));
        }
    }

    @Test
    void transferResumesAfterARestartOfEitherSide() throws IOException {
        try (SnapshotStore leader = open(disk)) {
            write(leader, META, json(1));
            long stored;
            try (SnapshotStore follower = open(followersDisk)) {
                stored = transfer(leader, follower, 0, 2);
                assertEquals(2 * CHUNK_BYTES, stored);
            }
            try (SnapshotStore follower = open(followersDisk)) {
                assertEquals(
                        stored, transfer(leader, follower, 0, 1), "resumes instead of restarting");
                assertEquals(leader.sizeBytes(), transfer(leader, follower, stored, 1000));
                assertEquals(leader.sizeBytes(), transfer(leader, follower, 0, 1));
                follower.install(META);
                assertArrayEquals(json(1), read(follower));
            }
        }
    }

    @Test
    void chunksOutOfOrderOrOfAnotherFileAreIgnored() throws IOException {
        MemoryDisk otherDisk = new MemoryDisk();
        try (SnapshotStore leader = open(disk);
                SnapshotStore other = open(otherDisk);
                SnapshotStore follower = open(followersDisk)) {
            write(leader, META, json(1));
            write(other, META, json(1));
            assertEquals(0, transfer(leader, follower, CHUNK_BYTES, 1), "the start is missing");
            transfer(leader, follower, 0, 2);
            assertEquals(2 * CHUNK_BYTES, transfer(leader, follower, CHUNK_BYTES, 1), "twice");
            assertEquals(CHUNK_BYTES, transfer(other, follower, 0, 1), "another leader's");
            assertThrows(StorageException.class, () -> follower.install(META));
        }
    }

    @Test
    void corruptTransferRestarts() throws IOException {
        try (SnapshotStore leader = open(disk);
                SnapshotStore follower = open(followersDisk)) {
            write(leader, META, json(1));
            transfer(leader, follower, 0, 2);
            followersDisk.flip("raft-1.snap.part", 15_000, 1);
            assertEquals(0, transfer(leader, follower, 2 * CHUNK_BYTES, 1000));
            assertEquals(leader.sizeBytes(), transfer(leader, follower, 0, 1000));
        }
    }

    @Test
    void invalidOrTooLargeSnapshotIsRejected() throws IOException {
        try (SnapshotStore follower = open(followersDisk)) {
            ByteString rubbish = ByteString.wrap(new byte[500]);
            assertEquals(
                    0,
                    follower.write(new Effect.WriteSnapshot(META, 0, rubbish, true)).nextOffset());
            StorageException e =
                    assertThrows(
                            StorageException.class,
                            () ->
                                    follower.write(
                                            new Effect.WriteSnapshot(
                                                    META, 1 << 20, rubbish, false)));
            assertEquals(StorageException.Kind.TOO_LARGE, e.kind());
        }
    }

    @Test
    void aTransferCanBeFinishedAfterSeveralNewerSnapshots() throws IOException {
        try (SnapshotStore leader = open(disk);
                SnapshotStore follower = open(followersDisk)) {
            write(leader, META, json(1));
            long stored = transfer(leader, follower, 0, 2);
            for (int index = 80; index < 85; index++) {
                write(leader, new SnapshotMeta(index, 3, META.configuration()), json(2));
                stored = transfer(leader, follower, stored, 1);
            }
            transfer(leader, follower, stored, 1000);
            follower.install(META);
            assertArrayEquals(json(1), read(follower));
            write(leader, new SnapshotMeta(90, 3, META.configuration()), json(3));
            write(leader, new SnapshotMeta(91, 3, META.configuration()), json(3));
            Event event = leader.read(new Effect.ReadSnapshot(2, 70, 10, 10));
            assertEquals(new Event.SnapshotUnreadable(2, 70), event);
        }
    }

    @Test
    void corruptContentFailsBeforeTheEndOfTheStream() throws IOException {
        try (SnapshotStore store = open(disk)) {
            write(store, META, Arrays.copyOf(json(1), 300));
            int size = (int) store.sizeBytes();
            for (int position = 88; position < size; position++) {
                disk.flip("raft-1.snap", position, 1);
                assertThrows(IOException.class, () -> read(store), "byte " + position);
                disk.flip("raft-1.snap", position, 1);
            }
            assertArrayEquals(Arrays.copyOf(json(1), 300), read(store));
        }
    }
}
