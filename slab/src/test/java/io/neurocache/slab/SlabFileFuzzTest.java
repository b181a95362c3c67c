package io.neurocache.slab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Named.named;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.neurocache.base.Crc32c;
import io.neurocache.testing.Damage;
import io.neurocache.testing.Damage.Place;
import io.neurocache.testing.ParserLimits;
import io.neurocache.testing.ScratchFiles;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Fuzzes the recovery of a slab file that has suffered {@link Damage}.
 *
 * <p>Damage may destroy the objects that it touches, but the slab must never serve wrong bytes or
 * bring back a removed object. With forged checksums, an object can have any content. Even then, no
 * two objects may share a slot, and the slab must remain usable.
 */
@Tag("long")
final class SlabFileFuzzTest {
    private static final ParserLimits LIMITS = new ParserLimits(16 << 20, 0);
    private static final String NAME = "slab";
    private static final Map<String, byte[]> BODIES =
            new TreeMap<>(
                    Map.of(
                            "empty",
                            new byte[0],
                            "large",
                            TestSlab.body(1, 70_000),
                            "small",
                            TestSlab.body(2, 90),
                            "twin",
                            TestSlab.body(3, 90)));

    // The offsets in this class are those in the class comments of Superblock and Descriptors.
    private static final Place SUPERBLOCK = new Place(NAME, 0, 48);
    private static final Place EPOCH = new Place(NAME, 128, 16);
    private static final Place PAGE_MARKS = new Place(NAME, Geometry.SUPERBLOCK_BYTES, 16);

    private static final List<Place> PLACES =
            new ArrayList<>(List.of(SUPERBLOCK, EPOCH, PAGE_MARKS));
    private static final List<Stored> OBJECTS = new ArrayList<>();

    @TempDir static Path directory;

    /** The start of the file, up to the end of the last object. */
    private static byte[] image = {};

    /** An object with the locations of its descriptor, head and body, in that order. */
    private record Stored(String key, List<Place> places, SipHash commitHash) {
        Place descriptor() {
            return places.get(0);
        }

        Place head() {
            return places.get(1);
        }
    }

    @BeforeAll
    static void writeFile() throws IOException {
        try (Slab slab = open()) {
            // With a random hash seed, a saved input might not repeat its failure.
            ObjectStore store = TestSlab.store(slab);
            new Superblock(store.geometry, 1, 2).write(store.mappedMemory);
        }
        try (Slab slab = open()) {
            assertThat(TestSlab.put(slab, "removed", TestSlab.body(4, 90))).isTrue();
            PLACES.addAll(locate(slab, "removed").places());
            BODIES.forEach((key, body) -> {
                assertThat(TestSlab.put(slab, key, body)).isTrue();
                OBJECTS.add(locate(slab, key));
                PLACES.addAll(OBJECTS.getLast().places());
            });
            assertThat(slab.remove(TestSlab.bytes("removed"))).isTrue();
        }
        int end =
                PLACES.stream()
                        .mapToInt(place -> place.offset() + place.length())
                        .max()
                        .orElseThrow();
        image = Arrays.copyOf(Files.readAllBytes(directory.resolve(NAME)), end);
    }

    static Stream<Named<byte[]>> seeds() {
        int large = PLACES.indexOf(OBJECTS.get(1).descriptor());
        int small = PLACES.indexOf(OBJECTS.get(2).descriptor());
        return Stream.of(
                named("a damaged superblock", Damage.input(Damage.Kind.FLIP, 0, 24, 1)),
                named("a cleared descriptor", Damage.input(Damage.Kind.CLEAR, small, 0, 32)),
                named("a truncated file", Damage.input(Damage.Kind.TRUNCATE, large, 0, 0)),
                named(
                        "descriptors in a body",
                        Damage.input(Damage.Kind.MISPLACE_SECTOR, large + 2, 0, small)),
                named("a forged layout", Damage.forgery(0, 40, 16)),
                named("a forged key hash", Damage.forgery(small, 8, 1)),
                named("a head that is larger than a page", Damage.forgery(small, 24, 1 << 23)),
                named(
                        "an extent that is larger than a page",
                        Damage.forgery(large + 1, 8, 1 << 23)),
                named("a body that is longer than its extents", Damage.forgery(large, 27, 1)),
                named("a forged extent", Damage.forgery(large + 1, 11, 1)));
    }

    @MethodSource("seeds")
    @FuzzTest
    void fuzz(byte[] input) throws Exception {
        Map<String, byte[]> files = Damage.apply(input, Map.of(NAME, image), PLACES);
        byte[] damaged = Objects.requireNonNull(files.get(NAME));
        if (Damage.forgesChecksums(input) && damaged.length == image.length) {
            sign(files);
        }
        LIMITS.check(
                input.length,
                () -> {
                    write(damaged);
                    Slab slab;
                    try {
                        slab = open();
                    } catch (SlabException e) {
                        assertThat(isUntouched(damaged, List.of(SUPERBLOCK)))
                                .as("rejected: %s", e)
                                .isFalse();
                        return;
                    }
                    try {
                        Audit.check(slab);
                        if (!Damage.forgesChecksums(input)) {
                            OBJECTS.forEach(object -> checkObject(slab, object, damaged));
                            assertThat(TestSlab.get(slab, TestSlab.bytes("removed"))).isEmpty();
                        }
                        checkUsable(slab);
                    } finally {
                        TestSlab.abandon(slab);
                    }
                });
    }

    private static void checkObject(Slab slab, Stored object, byte[] damaged) {
        byte[] key = TestSlab.bytes(object.key());
        Optional<byte[]> body = TestSlab.get(slab, key);
        if (isUntouched(damaged, List.of(SUPERBLOCK, PAGE_MARKS))
                && isUntouched(damaged, object.places())) {
            assertThat(body).as("the untouched object %s", object.key()).isPresent();
        }
        if (body.isPresent()) {
            assertThat(body.get()).isEqualTo(BODIES.get(object.key()));
            long handle = slab.acquire(key);
            assertThat(TestSlab.meta(slab, handle))
                    .isEqualTo(TestSlab.bytes("meta of " + object.key()));
            slab.release(handle);
        }
    }

    /** Checks that all recovered objects can be read and replaced. */
    private static void checkUsable(Slab slab) {
        slab.forEach(handle -> {
            if (slab.verify(handle)) {
                assertThat((long) TestSlab.read(slab, handle).length)
                        .isEqualTo(slab.bodyLength(handle));
            }
        });
        BODIES.forEach((key, body) ->
                assertThat(TestSlab.put(slab, key, body)).as("stored %s", key).isTrue());
        BODIES.forEach((key, body) ->
                assertThat(TestSlab.get(slab, TestSlab.bytes(key)).orElseThrow()).isEqualTo(body));
        Audit.check(slab);
    }

    private static boolean isUntouched(byte[] damaged, List<Place> places) {
        return damaged.length == image.length
                && places.stream()
                        .allMatch(place ->
                                place.in(Map.of(NAME, damaged))
                                        .equals(place.in(Map.of(NAME, image))));
    }

    private static void sign(Map<String, byte[]> files) {
        ByteBuffer superblock = SUPERBLOCK.in(files);
        superblock.putInt(44, Crc32c.of(superblock.slice(0, 44)));
        EPOCH.in(files).putLong(8, ~EPOCH.in(files).getLong(0));
        for (Stored object : OBJECTS) {
            ByteBuffer descriptor = object.descriptor().in(files);
            descriptor.putInt(
                    48, Crc32c.of(object.head().in(files).position(SizeClasses.SLOT_HEADER_BYTES)));
            byte[] words = new byte[56];
            descriptor.get(words).putLong(object.commitHash().code(words));
        }
    }

    private static Stored locate(Slab slab, String key) {
        ObjectStore store = TestSlab.store(slab);
        long handle = slab.acquire(TestSlab.bytes(key));
        long descriptor = store.descriptors.offset(handle);
        long head = store.descriptors.head(descriptor);
        long headEnd = TestSlab.metaOffset(slab, handle) + slab.meta(handle).byteSize();
        List<Place> places = new ArrayList<>();
        places.add(new Place(NAME, (int) descriptor, Descriptors.BYTES));
        places.add(new Place(NAME, (int) head, (int) (headEnd - head)));
        for (int i = 0; i < slab.extentCount(handle) && slab.bodyLength(handle) > 0; i++) {
            places.add(
                    new Place(
                            NAME,
                            (int) slab.extentOffset(handle, i),
                            slab.extentLength(handle, i)));
        }
        slab.release(handle);
        return new Stored(key, places, store.descriptors.commitHash());
    }

    /** Writes the file, and adds its unused tail unless the damage has truncated it. */
    private static void write(byte[] damaged) throws IOException {
        Path path = ScratchFiles.replace(directory.resolve(NAME), damaged);
        if (damaged.length == image.length) {
            try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
                file.setLength(TestSlab.SMALL_BYTES);
            }
        }
    }

    private static Slab open() throws IOException {
        Path file = directory.resolve(NAME);
        var sparse = new SlabConfig.Disk(file, TestSlab.SMALL_BYTES, true);
        InstantSource clock = InstantSource.fixed(Instant.parse("2026-01-01T00:00:00Z"));
        return Slab.open(
                new SlabConfig(
                        file,
                        List.of(sparse),
                        SlabConfig.DEFAULT_VERIFY_INTERVAL,
                        clock,
                        _ -> {},
                        _ -> true),
                Reclaimer.NEVER);
    }
}
