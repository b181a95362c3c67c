package io.neurocache.slab;

import static io.neurocache.slab.TestSlab.body;
import static io.neurocache.slab.TestSlab.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.slab.SlabConfig.Disk;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests slabs with several files, files that are resized or fail, and pages that are not in memory.
 */
class VolumesTest {
    private static final long MIB = 1 << 20;
    private static final int OBJECTS = 4000;

    @TempDir Path directory;

    private long millis = 1_800_000_000_000L;
    private Predicate<MemorySegment> isLoaded = MemorySegment::isLoaded;
    private boolean isSyncFailing;
    private Reclaimer reclaimer = Reclaimer.NEVER;

    private Disk disk(String name, long bytes) {
        return new Disk(directory.resolve(name), bytes, true);
    }

    private Slab open(Disk... disks) throws IOException {
        return Slab.open(
                new SlabConfig(
                        directory,
                        List.of(disks),
                        SlabConfig.DEFAULT_VERIFY_INTERVAL,
                        () -> Instant.ofEpochMilli(millis),
                        _ -> {
                            if (isSyncFailing) {
                                throw new UncheckedIOException(new IOException("EIO"));
                            }
                        },
                        range -> isLoaded.test(range)),
                reclaimer);
    }

    private Slab open(String names) throws IOException {
        return open(names.chars().mapToObj(c -> disk("" + (char) c, 8 * MIB)).toArray(Disk[]::new));
    }

    private static void fill(Slab slab) {
        for (int i = 0; i < OBJECTS; i++) {
            assertTrue(TestSlab.put(slab, "k" + i, body(i, 100)));
        }
    }

    /** Returns how many of the first keys are found, all with the right body. */
    private static int found(Slab slab, int keys) {
        int found = 0;
        for (int i = 0; i < keys; i++) {
            Optional<byte[]> body = TestSlab.get(slab, bytes("k" + i));
            if (body.isPresent()) {
                assertArrayEquals(body(i, body.get().length), body.get());
                found++;
            }
        }
        return found;
    }

    @Test
    void addingAFourthDiskKeepsSeventyPercentOfKeys() throws IOException {
        try (Slab slab = open("abc")) {
            fill(slab);
        }
        try (Slab slab = open("dcab")) {
            int kept = found(slab, OBJECTS);
            // The mean is 75 %, seven standard deviations above the limit.
            assertTrue(kept >= 0.7 * OBJECTS && kept < 0.8 * OBJECTS, "kept " + kept);
            assertEquals(kept, slab.stats().objects(), "the others are removed");
        }
    }

    @Test
    void disksGetKeysInProportionToTheirSizes() throws IOException {
        try (Slab slab = open(disk("a", 8 * MIB), disk("b", 24 * MIB))) {
            fill(slab);
            assertEquals(
                    OBJECTS / 4.0, (double) slab.volumes().getFirst().objects(), OBJECTS / 20.0);
            assertEquals(32 * MIB, slab.stats().slabBytes());
            assertEquals(2 * MIB, slab.maxBodyBytes());
        }
    }

    @Test
    @Tag("long")
    void idsAreUniqueAndIterationSpansAllDisks() throws IOException {
        try (Slab slab = open("abc")) {
            fill(slab);
            Set<Integer> ids = new HashSet<>();
            Set<Long> sequences = new HashSet<>();
            for (int next = 1; next != 0; ) {
                next =
                        slab.visit(
                                next,
                                100,
                                handle -> {
                                    ids.add(slab.id(handle));
                                    sequences.add(slab.sequence(handle));
                                    assertEquals(
                                            slab.keyHash(slab.key(handle)), slab.keyHash(handle));
                                });
            }
            assertEquals(OBJECTS, sequences.size());
            assertEquals(OBJECTS, ids.stream().filter(slab::removeById).count());
            assertEquals(0, slab.stats().objects());
        }
    }

    @Test
    void keysThatDifferOnlyAfterAZeroShareADisk() throws IOException {
        try (Slab slab = open("abc")) {
            for (int i = 0; i < 50; i++) {
                assertEquals(
                        slab.volumeFor(bytes("k" + i)), slab.volumeFor(bytes("k" + i + "\0v")));
            }
        }
    }

    @Test
    void aRemovedObjectDoesNotReturnFromItsFormerDisk() throws IOException {
        try (Slab slab = open("a")) {
            fill(slab);
        }
        try (Slab slab = open("ab")) {
            for (int i = 0; i < OBJECTS; i++) {
                slab.remove(bytes("k" + i));
            }
            slab.volumes().getLast().fail("test");
            assertEquals(0, found(slab, OBJECTS));
        }
    }

    @Test
    @Tag("long")
    void missingDiskLosesOnlyItsKeysAndIsNotRecreated() throws IOException {
        Disk mounted = disk("mount/c", 8 * MIB);
        Files.createDirectory(directory.resolve("mount"));
        long share;
        try (Slab slab = open(disk("a", 8 * MIB), mounted, disk("b", 8 * MIB))) {
            fill(slab);
            share = slab.volumes().get(1).objects();
        }
        Files.move(directory.resolve("mount"), directory.resolve("away"));
        try (Slab slab = open(disk("a", 8 * MIB), mounted, disk("b", 8 * MIB))) {
            assertEquals(OBJECTS - share, found(slab, OBJECTS));
            assertEquals(Set.of(mounted.file()), slab.failures().keySet());
            fill(slab);
            assertEquals(OBJECTS, found(slab, OBJECTS));
        }
        assertThrows(SlabException.class, () -> open(mounted));
        assertFalse(Files.exists(directory.resolve("mount")));
    }

    @Test
    @Tag("long")
    void truncatedFileLosesOnlyItsKeys() throws IOException {
        for (long pause : new long[] {0, 10_000}) {
            try (Slab slab = open("ab")) {
                fill(slab);
                assertEquals(OBJECTS, found(slab, OBJECTS));
                Volume lost = slab.volumes().getFirst();
                long share = lost.objects();
                truncate(lost.path());
                millis += pause;
                assertFalse(lost.guard(() -> found(slab, OBJECTS) == OBJECTS));
                assertEquals(Set.of(lost.path()), slab.failures().keySet());
                assertEquals(OBJECTS - share, found(slab, OBJECTS));
                fill(slab);
                assertEquals(OBJECTS, found(slab, OBJECTS));
            }
        }
    }

    @Test
    void verificationAndMarkWritesSurviveUnreadablePages() throws IOException {
        isLoaded = _ -> true;
        try (Slab slab = open("a")) {
            assertTrue(TestSlab.put(slab, "k", body(1, 1 << 20)));
            Volume volume = slab.volumes().getFirst();
            long offset = slab.extentOffset(slab.acquire(bytes("k")), 0);
            truncate(volume.path());
            volume.setMark(0, 1);
            assertEquals("the file was truncated", volume.failure());
            for (int i = 0; i < 100; i++) {
                assertFalse(volume.guard(() -> volume.store.headSlots.crc(offset, 50_000) != 1));
            }
        }
    }

    @Test
    void persistsARaisedMarkBeforeTheNextObject() throws IOException {
        try (Slab slab = open("a")) {
            Volume volume = slab.volumes().getFirst();
            volume.raiseMark(2, 7);
            assertEquals(0, Superblock.mark(volume.store.mappedMemory, 2));
            assertTrue(TestSlab.put(slab, "k", body(1, 100)));
            assertEquals(7, Superblock.mark(volume.store.mappedMemory, 2));
            volume.raiseMark(2, 8);
            assertTrue(
                    slab.testAndRelease(
                            slab.acquire(bytes("k")),
                            old -> slab.releaseIfAny(slab.replaceMeta(old, bytes("new")))));
            assertEquals(8, Superblock.mark(volume.store.mappedMemory, 2));
        }
    }

    /** On a full disk, a page that is in memory may not be writable. */
    @Test
    void unreadablePageFailsWritesAndCommit() throws IOException {
        isLoaded = _ -> true;
        for (int more : new int[] {0, 1000}) {
            try (Slab slab = open("a")) {
                SlabWriter writer = slab.writer(bytes("k"), bytes("meta"), 1000 + more);
                assertEquals(WriteResult.OK, writer.write(ByteBuffer.allocate(1000)));
                truncate(directory.resolve("a"));
                if (more == 0) {
                    assertEquals(Slab.NONE, writer.commit());
                } else {
                    assertEquals(WriteResult.FULL, writer.write(ByteBuffer.allocateDirect(more)));
                }
                assertEquals(1000, writer.written());
                assertEquals("the file was truncated", slab.volumes().getFirst().failure());
            }
        }
    }

    /**
     * After a file system shuts down, hits are still served from memory, so the first operation to
     * fail is a write.
     */
    @ParameterizedTest
    @ValueSource(strings = {"evict", "remove", "start", "abort", "renew", "rename"})
    void anyChangeOnAnUnreadablePageFailsItsVolume(String change) throws IOException {
        isLoaded = _ -> true;
        try (Slab slab = open("a")) {
            assertTrue(TestSlab.put(slab, "k", body(1, 100)));
            long handle = slab.acquire(bytes("k"));
            SlabWriter writer = slab.writer(bytes("w"), bytes("meta"), 1000);
            truncate(directory.resolve("a"));
            switch (change) {
                case "evict" -> assertFalse(slab.removeById(slab.id(handle)));
                case "remove" -> assertFalse(slab.remove(bytes("k")));
                case "start" -> assertEquals(Slab.NONE, slab.writer(bytes("n"), -1).handle());
                case "abort" -> writer.abort();
                case "renew" -> assertEquals(Slab.NONE, slab.replaceMeta(handle, bytes("m")));
                default -> assertEquals(Slab.NONE, slab.rename(handle, bytes("k"), bytes("m")));
            }
            assertEquals(
                    "a page of the mapped file could not be read (SIGBUS)",
                    slab.volumes().getFirst().failure());
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("long")
    void aVictimOnALostDiskDoesNotFailTheDiskOfTheWriter(boolean readsFirst) throws IOException {
        int[] victim = {0};
        reclaimer =
                (slab, _) ->
                        !(readsFirst && slab.isSpared(slab.acquireById(victim[0])))
                                && slab.removeById(victim[0]);
        try (Slab slab = open("ab")) {
            fill(slab);
            Volume healthy = slab.volumes().getFirst();
            slab.volumes().getLast().forEach(handle -> victim[0] = slab.id(handle));
            truncate(directory.resolve("b"));
            WriteResult result = WriteResult.OK;
            for (int i = 0; result == WriteResult.OK; i++) {
                if (slab.volumeFor(bytes("large" + i)).equals(healthy)) {
                    result =
                            slab.writer(bytes("large" + i), -1).write(ByteBuffer.allocate(1 << 20));
                }
            }
            assertNull(healthy.failure());
        }
    }

    /** Otherwise the object stays the next victim, and every fill that needs space fails. */
    @Test
    void aVictimWhoseDescriptorReadsAsZerosFailsItsVolume() throws IOException {
        try (Slab slab = open("a")) {
            assertTrue(TestSlab.put(slab, "k", body(1, 100)));
            long handle = slab.acquire(bytes("k"));
            int id = slab.id(handle);
            for (int at = 0; at < Descriptors.BYTES; at += Long.BYTES) {
                slab.store(handle).mappedMemory.putLong(slab.at(handle) + at, 0);
            }
            slab.release(handle);

            assertFalse(slab.removeById(id));
            assertEquals("an object descriptor is corrupt", slab.volumes().getFirst().failure());
        }
    }

    private static void truncate(Path file) throws IOException {
        try (RandomAccessFile raw = new RandomAccessFile(file.toFile(), "rw")) {
            raw.setLength(0);
        }
    }

    @Test
    void aDiskWhoseSyncFailsKeepsItsOldMarksAndStoresNothing() throws IOException {
        try (Slab slab = open("a")) {
            Volume volume = slab.volumes().getFirst();
            volume.setMark(1, 5);
            isSyncFailing = true;
            volume.force();
            volume.setMark(1, 6);
            assertEquals(Map.of(volume.path(), "EIO"), slab.failures());
            assertFalse(TestSlab.put(slab, "k", body(1, 100)));
        }
        try (Slab slab = open("a")) {
            assertEquals(5, slab.volumes().getFirst().mark(1));
            isSyncFailing = false;
        }
    }

    @Test
    void aCheckFindsADeletedFile() throws IOException {
        try (Slab slab = open("ab")) {
            Files.delete(directory.resolve("b"));
            slab.volumes().forEach(Volume::check);
            assertEquals(Set.of(directory.resolve("b")), slab.failures().keySet());
        }
    }

    /** A disk that is frozen or shut down still reports a file's size and permissions. */
    @Test
    void aCheckWritesToTheDiskAndChangesNothing() throws IOException {
        Path file = directory.resolve("a");
        try (Slab slab = open("a")) {
            byte[] before = Files.readAllBytes(file);
            Files.setLastModifiedTime(file, FileTime.fromMillis(0));
            slab.volumes().forEach(Volume::check);
            assertThat(Files.getLastModifiedTime(file).toMillis()).isPositive();
            assertArrayEquals(before, Files.readAllBytes(file));
            assertEquals(Map.of(), slab.failures());
        }
    }

    @Test
    void savesAccessTimesOnCloseRatherThanOnHits() throws IOException {
        Path file = directory.resolve("a");
        try (Slab slab = open("a")) {
            assertTrue(TestSlab.put(slab, "k", body(1, 100_000)));
            byte[] before = Files.readAllBytes(file);
            millis += 100_000;

            long handle = slab.load(bytes("k"));
            slab.touch(handle);
            slab.policyWord(slab.id(handle), 0, 7);
            assertTrue(slab.verify(handle));

            assertArrayEquals(before, Files.readAllBytes(file));
            slab.release(handle);
        }
        try (Slab slab = open("a")) {
            long handle = slab.acquire(bytes("k"));
            assertEquals(millis / 1000, slab.lastAccessSeconds(handle));
            slab.release(handle);
        }
    }

    /** Fills a file with objects of many sizes, and replaces them until their parts are mixed. */
    private int churn(long bytes, int keys) throws IOException {
        SplittableRandom random = new SplittableRandom(1);
        try (Slab slab = open(disk("a", bytes))) {
            for (int i = 0; i < 3 * keys; i++) {
                int key = random.nextInt(keys);
                slab.remove(bytes("k" + key));
                var _ = TestSlab.put(slab, "k" + key, body(key, 1000 * random.nextInt(1, 20)));
            }
            return found(slab, keys);
        }
    }

    @Test
    @Tag("long")
    void aLargerFileKeepsEverythingAndUsesItsNewSpace() throws IOException {
        int before = churn(8 * MIB, 1000);
        try (Slab slab = open(disk("a", 32 * MIB))) {
            assertEquals(before, found(slab, 1000));
            for (int i = 0; i < 20; i++) {
                assertTrue(TestSlab.put(slab, "new" + i, body(i, 1_000_000)));
            }
            Audit.check(slab);
        }
    }

    /** Descriptors must be in the first 8 GiB, which a full file has already used for data. */
    @Test
    void aFullFileThatGrowsBeyondEightGibibytesFindsRoomForMoreDescriptors() throws IOException {
        try (Slab slab = open(disk("a", 8192 * MIB))) {
            for (int i = 0; i < 10; i++) {
                assertTrue(TestSlab.put(slab, "k" + i, body(i, 1000)));
            }
        }
        int[] oldest = {0};
        reclaimer = (slab, _) -> slab.remove(bytes("k" + oldest[0]++));
        try (Slab slab = open(disk("a", 16_384 * MIB))) {
            // Use up the remaining old pages and descriptors without writing to them.
            Geometry geometry = TestSlab.store(slab).geometry;
            PageAllocator pages = TestSlab.store(slab).pages;
            for (int page = 0; page < geometry.descriptorPages; page++) {
                var _ = pages.tryClaim(geometry.pageStart(page), geometry.classes.wholePage());
            }
            while (pages.allocate(SizeClasses.DESCRIPTOR) != PageAllocator.NONE) {}

            for (int i = 10; i < 100; i++) {
                assertTrue(TestSlab.put(slab, "k" + i, body(i, 1000)));
            }

            assertEquals(90, found(slab, 100));
        }
    }

    @Test
    @Tag("long")
    void aFullFileThatShrinksByAQuarterKeepsMostObjects() throws IOException {
        int before = churn(16 * MIB, 2000);
        try (Slab slab = open(disk("a", 12 * MIB))) {
            int kept = found(slab, 2000);
            assertTrue(kept > before / 2, kept + " of " + before);
            assertEquals(12 * MIB, Files.size(directory.resolve("a")));
            Audit.check(slab);
        }
    }

    @Test
    void aFileThatWasNeverFullShrinksWithoutLoss() throws IOException {
        try (Slab slab = open(disk("a", 16 * MIB))) {
            for (int i = 0; i < 50; i++) {
                assertTrue(TestSlab.put(slab, "k" + i, body(i, 100_000)));
            }
        }
        try (Slab slab = open(disk("a", 8 * MIB))) {
            assertEquals(50, found(slab, 50));
        }
    }

    @Test
    void onlyTheOwnerCanReadANewFile() throws IOException {
        open("a").close();

        assertEquals(
                PosixFilePermissions.fromString("rw-------"),
                Files.getPosixFilePermissions(directory.resolve("a")));
    }

    @Test
    void terabyteSlabHasLeadingDescriptorsAndASmallIndex() throws IOException {
        Disk large = disk("a", 1L << 40);
        try (Slab slab = open(large)) {
            Geometry geometry = TestSlab.store(slab).geometry;
            assertThat(geometry.descriptorStates - geometry.index).isLessThan(500 * MIB);
            // All pages but the last get a slot, which is never written.
            for (int i = geometry.reservedPages; i < geometry.pages - 1; i++) {
                assertTrue(
                        TestSlab.store(slab)
                                .pages
                                .tryClaim(geometry.pageStart(i), geometry.classes.wholePage()));
            }
            assertTrue(TestSlab.put(slab, "k0", body(0, 100)));
        }
        try (Slab slab = open(large)) {
            assertEquals(1, found(slab, 1));
            long handle = slab.acquire(bytes("k0"));
            assertThat(TestSlab.metaOffset(slab, handle)).isGreaterThan((1L << 40) - 4 * MIB);
            slab.release(handle);
        }
    }

    @Test
    void aColdObjectIsNotTouchedAndAHotOneCostsNoSystemCall() throws IOException {
        try (Slab slab = open(disk("a", 1024 * MIB))) {
            assertTrue(TestSlab.put(slab, "k", body(1, 65_536)));
            List<Long> tested = new ArrayList<>();
            isLoaded = range -> !tested.add(range.byteSize());
            assertEquals(Slab.COLD, slab.tryAcquire(bytes("k")));
            assertEquals(List.of((long) Descriptors.BYTES), tested);

            slab.release(slab.load(bytes("k")));
            long read = tested.stream().skip(1).mapToLong(n -> n).sum();
            assertTrue(read > 65_536 && read < 66_000, "read " + read);

            tested.clear();
            slab.release(slab.tryAcquire(bytes("k")));
            assertEquals(List.of(), tested);
            millis += 5000;
            assertEquals(Slab.COLD, slab.tryAcquire(bytes("k")));
        }
    }
}
