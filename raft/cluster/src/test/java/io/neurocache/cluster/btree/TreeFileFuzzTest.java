package io.neurocache.cluster.btree;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Named.named;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.neurocache.testing.Damage;
import io.neurocache.testing.Damage.Place;
import io.neurocache.testing.ParserLimits;
import io.neurocache.testing.ScratchFiles;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that a tree file that has suffered {@link Damage} is either rejected or opened with
 * exactly its original entries. The checksum is never forged, because the tree trusts a file whose
 * checksum matches.
 */
@Tag("long")
final class TreeFileFuzzTest {
    private static final ParserLimits LIMITS = new ParserLimits(16 << 20, 0);
    private static final String NAME = "tree";
    private static final long MARK = 7;
    private static final int HEADER_BYTES = 56;
    private static final Map<String, byte[]> ENTRIES = new TreeMap<>();

    /** The header, followed by each page that has been allocated. */
    private static final List<Place> PLACES = new ArrayList<>();

    @TempDir static Path directory;

    /** The start of the file, up to the end of the last allocated page. */
    private static byte[] image = {};

    private static int fileBytes;

    /** Writes a tree that has a branch, leaves, overflow pages and free pages. */
    @BeforeAll
    static void writeFile() throws IOException {
        BPlusTree tree = BPlusTree.create(directory.resolve(NAME));
        for (int i = 0; i < 12; i++) {
            String key = i + "k".repeat(900);
            byte[] value = bytes("v".repeat(i == 0 ? Page.BYTES : i));
            ENTRIES.put(key, value);
            Trees.put(tree, bytes(key), value);
        }
        Trees.put(tree, bytes("removed"), new byte[Page.BYTES]);
        PLACES.add(new Place(NAME, 0, HEADER_BYTES));
        for (int page = 1; page <= tree.pages.inUse(); page++) {
            PLACES.add(new Place(NAME, page * Page.BYTES, Page.BYTES));
        }
        Trees.remove(tree, bytes("removed"));
        tree.closeCleanly(MARK);
        byte[] file = Files.readAllBytes(directory.resolve(NAME));
        fileBytes = file.length;
        image = Arrays.copyOf(file, PLACES.size() * Page.BYTES);
    }

    static Stream<Named<byte[]>> seeds() {
        return Stream.of(
                named("a wrong key count", Damage.input(Damage.Kind.FLIP, 0, 23, 1)),
                named("a negative page count", Damage.input(Damage.Kind.FLIP, 0, 36, 0x80)),
                named("too many pages", Damage.input(Damage.Kind.FLIP, 0, 36, 1)),
                named(
                        "a damaged last page",
                        Damage.input(Damage.Kind.CLEAR, PLACES.size() - 1, 0, 32)),
                named("a misplaced sector", Damage.input(Damage.Kind.MISPLACE_SECTOR, 1, 0, 2)),
                named("a truncated file", Damage.input(Damage.Kind.TRUNCATE, 2, 0, 0)));
    }

    @MethodSource("seeds")
    @FuzzTest
    void fuzz(byte[] input) throws Exception {
        byte[] damaged =
                Objects.requireNonNull(Damage.apply(input, Map.of(NAME, image), PLACES).get(NAME));
        LIMITS.check(
                input.length,
                () -> {
                    try (BPlusTree tree = BPlusTree.openMarked(write(damaged), MARK)) {
                        if (tree == null) {
                            assertThat(Arrays.mismatch(damaged, image))
                                    .as("the first damaged byte of a rejected file")
                                    .isNotNegative();
                        } else {
                            checkIntact(tree);
                        }
                    }
                });
    }

    private static Path write(byte[] damaged) throws IOException {
        Path path = ScratchFiles.replace(directory.resolve(NAME), damaged);
        if (damaged.length == image.length) {
            try (var file = new RandomAccessFile(path.toFile(), "rw")) {
                file.setLength(fileBytes);
            }
        }
        return path;
    }

    private static void checkIntact(BPlusTree tree) throws IOException {
        assertThat(tree.count()).isEqualTo(ENTRIES.size());
        // This value reuses all of the free pages.
        Trees.put(tree, bytes("added"), new byte[2 * Page.BYTES]);
        TreeAudit.check(tree);
        ENTRIES.forEach((key, value) -> assertThat(Trees.get(tree, bytes(key))).isEqualTo(value));
    }

    private static byte[] bytes(String text) {
        return text.getBytes(ISO_8859_1);
    }
}
