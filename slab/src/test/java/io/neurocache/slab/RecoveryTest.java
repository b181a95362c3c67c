package io.neurocache.slab;

import static io.neurocache.slab.TestSlab.body;
import static io.neurocache.slab.TestSlab.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.neurocache.base.DiskSpace;
import io.neurocache.testing.TestSize;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.SplittableRandom;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RecoveryTest {
    private static final int[] LENGTHS = {0, 10, 3000, 9000, 70_000, 400_000};

    @TempDir private Path directory;

    private Path file;

    @BeforeEach
    void fill() throws IOException {
        file = directory.resolve("sub/slab");
        try (Slab slab = TestSlab.open(file)) {
            assertEquals(RecoveryReport.Outcome.CREATED, slab.recovery().outcome());
            for (int length : LENGTHS) {
                assertTrue(TestSlab.put(slab, "k" + length, body(length, length)));
            }
        }
    }

    private static void assertAllThere(Slab slab) {
        for (int length : LENGTHS) {
            byte[] body = TestSlab.get(slab, bytes("k" + length)).orElseThrow();
            assertArrayEquals(body(length, length), body);
        }
    }

    @Test
    void cleanlyClosedSlabKeepsItsObjects() throws IOException {
        try (Slab slab = TestSlab.open(file)) {
            assertEquals(LENGTHS.length, slab.recovery().objects());
            assertEquals(LENGTHS.length, slab.stats().objects());
            long handle = slab.acquire(bytes("k10"));
            assertTrue(slab.needsVerification(handle));
            assertTrue(slab.verify(handle));
            assertFalse(slab.needsVerification(handle));
            slab.release(handle);
            assertAllThere(slab);
            Audit.check(slab);
        }
    }

    @Test
    void killedSlabKeepsItsObjectsAndSequence() throws IOException {
        Path crashed = directory.resolve("crashed");
        long sequence;
        try (Slab slab = TestSlab.open(file)) {
            TestSlab.put(slab, "late", body(1, 100));
            long handle = slab.acquire(bytes("late"));
            sequence = slab.sequence(handle);
            slab.remove(handle);
            slab.release(handle);
            TestSlab.copyOf(file, crashed);
        }
        try (Slab slab = TestSlab.open(crashed)) {
            assertAllThere(slab);
            assertEquals(Slab.NONE, slab.acquire(bytes("late")));
            TestSlab.put(slab, "late", body(2, 100));
            long handle = slab.acquire(bytes("late"));
            assertTrue(slab.sequence(handle) > sequence, "no number is given twice");
            slab.release(handle);
        }
    }

    @Test
    void verificationRepairsSlotsWithTheWrongOwner() throws IOException {
        try (Slab slab = TestSlab.open(file)) {
            long handle = slab.acquire(bytes("k400000"));
            HeadSlots headSlots = TestSlab.store(slab).headSlots;
            long slot = slab.extentOffset(handle, 1) - SizeClasses.SLOT_HEADER_BYTES;
            headSlots.writeOwner(slot, 1);
            assertTrue(slab.verify(handle));
            assertEquals(1, headSlots.owner(slot), "an event loop may verify, but not write");
            slab.markVerified(handle);
            assertEquals(slab.id(handle), headSlots.owner(slot));
            slab.release(handle);
        }
    }

    @Test
    void lastAccessTimeSurvivesARestart() throws IOException {
        int seconds;
        try (Slab slab = TestSlab.open(file)) {
            long handle = slab.acquire(bytes("k10"));
            slab.touch(handle);
            seconds = slab.lastAccessSeconds(handle);
            slab.release(handle);
        }
        try (Slab slab = TestSlab.open(file)) {
            long handle = slab.acquire(bytes("k10"));
            assertEquals(seconds, slab.lastAccessSeconds(handle));
            slab.release(handle);
        }
    }

    @Test
    void pageSizeChangeRecreatesTheFileAndIsReported() throws IOException {
        SlabConfig other = SlabConfig.of(file, 17 * TestSlab.SMALL_BYTES);
        try (Slab slab = Slab.open(other, Reclaimer.NEVER)) {
            assertEquals(RecoveryReport.Outcome.RECREATED, slab.recovery().outcome());
            assertThat(slab.recovery().detail()).contains("size changed");
            assertEquals(0, slab.stats().objects());
            assertEquals(17 * TestSlab.SMALL_BYTES, Files.size(file));
            assertTrue(TestSlab.put(slab, "k", body(1, 10)));
        }
    }

    @Test
    void otherFormatVersionIsRejectedAndTheFileKept() throws IOException {
        patch(8, (byte) 9);
        SlabException e = assertThrows(SlabException.class, () -> TestSlab.open(file));
        assertThat(message(e)).contains("version 9");
        assertThat(message(e)).contains("only format 3 is supported");
        patch(8, (byte) Superblock.FORMAT_VERSION);
        try (Slab slab = TestSlab.open(file)) {
            assertAllThere(slab);
        }
    }

    @Test
    void foreignFileIsNotChanged() throws IOException {
        Path foreign = Files.write(directory.resolve("foreign"), bytes("some text of a user"));
        assertThrows(SlabException.class, () -> TestSlab.open(foreign));
        assertEquals("some text of a user", Files.readString(foreign));
    }

    @Test
    void unfinishedFileIsRecreated() throws IOException {
        Path unfinished = Files.write(directory.resolve("unfinished"), new byte[100_000]);
        try (Slab slab = TestSlab.open(unfinished)) {
            assertEquals(RecoveryReport.Outcome.CREATED, slab.recovery().outcome());
        }
    }

    @Test
    void secondOpeningIsRejected() throws IOException {
        try (Slab slab = TestSlab.open(file)) {
            assertAllThere(slab);
            SlabException e = assertThrows(SlabException.class, () -> TestSlab.open(file));
            assertThat(message(e)).contains(file.toString());
        }
    }

    @Test
    void fullDiskIsReportedAtOpenWithBothSizes() throws IOException {
        long size = SlabConfig.MAX_SIZE_BYTES;
        assumeTrue(DiskSpace.usableBytes(directory) < size);
        Path large = directory.resolve("large");
        SlabException e =
                assertThrows(
                        SlabException.class,
                        () -> Slab.open(SlabConfig.of(large, size), Reclaimer.NEVER));
        assertThat(message(e)).contains("needs " + size + " bytes");
        assertThat(message(e)).contains("available");
        assertFalse(Files.exists(large));
    }

    @Test
    void errorNamesADirectoryThatCannotBeCreated() {
        Path inFile = file.resolve("below");
        IOException e = assertThrows(IOException.class, () -> TestSlab.open(inFile));
        assertThat(message(e)).contains(file.toString());
    }

    @Test
    void fileIsFullyAllocated() throws IOException {
        assumeTrue(directory.getFileSystem().supportedFileAttributeViews().contains("unix"));
        Process du =
                new ProcessBuilder("du", "-k", file.toString()).redirectErrorStream(true).start();
        String kib =
                new String(
                        du.getInputStream().readAllBytes(),
                        java.nio.charset.StandardCharsets.UTF_8);
        assumeTrue(kib.matches("(?s)\\d+\\s.*"), kib);
        long blocks = Long.parseLong(kib.split("\\s", 2)[0]);
        assertTrue(blocks * 1024 >= TestSlab.SMALL_BYTES, kib);
    }

    /** A power loss keeps only some sectors of the last minute. */
    @Test
    void noCorruptByteIsServedAfterAPowerLoss() throws IOException {
        Path before = TestSlab.copyOf(file, directory.resolve("before"));
        Path after = directory.resolve("after");
        try (Slab slab = TestSlab.open(file)) {
            for (int length : LENGTHS) {
                assertTrue(TestSlab.put(slab, "k" + length, body(length + 1, length)));
            }
            slab.remove(bytes("k3000"));
            TestSlab.copyOf(file, after);
        }
        SplittableRandom random = new SplittableRandom(7);
        byte[] old = Files.readAllBytes(before);
        byte[] now = Files.readAllBytes(after);
        for (int round = 0; round < TestSize.of(10, 60); round++) {
            Path mixed = Files.write(directory.resolve("mixed"), mix(old, now, random));
            Slab slab = TestSlab.open(mixed);
            try {
                Audit.check(slab);
                for (int length : LENGTHS) {
                    TestSlab.get(slab, bytes("k" + length))
                            .ifPresent(body -> assertOldOrNew(body, length));
                }
                Audit.check(slab);
            } finally {
                TestSlab.abandon(slab);
            }
        }
    }

    /**
     * A power loss can keep the mark of a new descriptor page but lose the erasure of that page.
     */
    @Test
    void oldBodyBytesInADescriptorPageAreNotTakenForObjects() throws IOException {
        int slots;
        try (Slab slab = TestSlab.open(file)) {
            ObjectStore store = TestSlab.store(slab);
            int page = store.geometry.descriptorPages - 1;
            assertEquals(SizeClasses.UNASSIGNED, store.pages.classOfPage(page));
            slots = store.geometry.pageBytes / Descriptors.BYTES;
            byte[] old = body(1, store.geometry.pageBytes);
            store.mappedMemory.copyIn(
                    ByteBuffer.wrap(old), store.geometry.pageStart(page), old.length);
            long marks = Geometry.SUPERBLOCK_BYTES + 8L * (page / Long.SIZE);
            store.mappedMemory.putLong(marks, store.mappedMemory.getLong(marks) | 1L << page);
        }
        try (Slab slab = TestSlab.open(file)) {
            assertEquals(slots, slab.recovery().torn());
            assertEquals(LENGTHS.length, slab.recovery().objects());
            assertAllThere(slab);
            Audit.check(slab);
        }
    }

    private static void assertOldOrNew(byte[] body, int length) {
        boolean old = java.util.Arrays.equals(body, body(length, length));
        assertTrue(old || java.util.Arrays.equals(body, body(length + 1, length)), "k" + length);
    }

    private static byte[] mix(byte[] old, byte[] now, SplittableRandom random) {
        byte[] mixed = old.clone();
        for (int at = 0; at < mixed.length; at += 512) {
            if (random.nextBoolean()) {
                System.arraycopy(now, at, mixed, at, 512);
            }
        }
        return mixed;
    }

    /** A power loss can cause this by preserving an old descriptor along with newer data. */
    @Test
    void dropsOneOfTwoObjectsClaimingTheSameSlot() throws IOException {
        Path other = directory.resolve("other");
        byte[] line = new byte[64];
        long descriptor;
        long head;
        try (Slab slab = TestSlab.open(other)) {
            assertTrue(TestSlab.put(slab, "first", body(1, 3000)));
            assertTrue(TestSlab.put(slab, "keeper", body(1, 500)));
            assertTrue(TestSlab.put(slab, "old", body(2, 500)));
            long old = slab.acquire(bytes("old"));
            descriptor = TestSlab.store(slab).descriptors.offset(old);
            head = TestSlab.store(slab).descriptors.head(descriptor);
            slab.buffer(descriptor, line.length).get(line);
            slab.remove(bytes("first"));
            slab.remove(old);
            slab.release(old);
            assertTrue(TestSlab.put(slab, "new", body(3, 500)));
            long handle = slab.acquire(bytes("new"));
            long newDescriptor = TestSlab.store(slab).descriptors.offset(handle);
            assertEquals(head, TestSlab.store(slab).descriptors.head(newDescriptor));
            assertTrue(newDescriptor < descriptor, "scanned first");
            slab.release(handle);
        }
        try (FileChannel channel = FileChannel.open(other, StandardOpenOption.WRITE)) {
            channel.write(ByteBuffer.wrap(line), descriptor);
        }
        try (Slab slab = TestSlab.open(other)) {
            assertEquals(1, slab.recovery().overlapping());
            assertArrayEquals(body(3, 500), TestSlab.get(slab, bytes("new")).orElseThrow());
            assertEquals(Slab.NONE, slab.acquire(bytes("old")));
            Audit.check(slab);
        }
    }

    @Test
    void truncatedFileIsRecreatedAndReported() throws IOException {
        for (long length : new long[] {10, 4096, TestSlab.SMALL_BYTES / 2}) {
            Path cut = TestSlab.copyOf(file, directory.resolve("cut"));
            try (FileChannel channel = FileChannel.open(cut, StandardOpenOption.WRITE)) {
                channel.truncate(length);
            }
            try (Slab slab = TestSlab.open(cut)) {
                assertEquals(RecoveryReport.Outcome.RECREATED, slab.recovery().outcome());
                assertFalse(slab.recovery().detail().isEmpty());
                assertEquals(0, slab.stats().objects());
                assertEquals(TestSlab.SMALL_BYTES, Files.size(cut));
                assertTrue(TestSlab.put(slab, "k", body(1, 10)));
            }
        }
    }

    private static String message(Exception e) {
        return String.valueOf(e.getMessage());
    }

    private void patch(long offset, byte value) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            ByteBuffer one = ByteBuffer.allocate(1).order(ByteOrder.LITTLE_ENDIAN).put(0, value);
            channel.write(one, offset);
        }
    }
}
