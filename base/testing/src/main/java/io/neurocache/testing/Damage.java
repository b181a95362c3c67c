package io.neurocache.testing;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Interprets a fuzzer's input as damage to valid files. A fuzzer cannot invent a large file with
 * checksums, but it can learn where damage to such a file makes a difference.
 *
 * <p>The lowest bit of the first byte tells the test to {@linkplain #forgesChecksums forge the
 * checksums}. Edits of eight bytes follow: the {@link Kind}, the number of a {@link Place}, two
 * bytes for an offset within that place, and four for an argument. Numbers are little-endian and
 * wrap around, so every input is valid.
 */
public final class Damage {
    private static final int EDIT_BYTES = 8;
    private static final int MAX_EDITS = 16;
    private static final int SECTOR_BYTES = 512;
    private static final List<Kind> KINDS = List.of(Kind.values());

    /** What an edit does at its position. Saved inputs depend on the order of the constants. */
    public enum Kind {
        /** Inverts the bits that are set in the argument. */
        FLIP,
        /** Clears as many bytes as the argument says, but less than a sector. */
        CLEAR,
        /** Overwrites the sector with the first sector of the place that the argument selects. */
        MISPLACE_SECTOR,
        /** Truncates the file. */
        TRUNCATE
    }

    /** A part of a file that is worth damaging, such as a header or a record. */
    public record Place(String file, int offset, int length) {
        /** Returns whether the file is long enough to have this place. */
        public boolean isIn(Map<String, byte[]> files) {
            return offset + length <= content(files).length;
        }

        /** Returns a little-endian view of this place, through which it can be changed. */
        public ByteBuffer in(Map<String, byte[]> files) {
            return ByteBuffer.wrap(content(files))
                    .slice(offset, length)
                    .order(ByteOrder.LITTLE_ENDIAN);
        }

        private byte[] content(Map<String, byte[]> files) {
            return Objects.requireNonNull(files.get(file));
        }
    }

    private Damage() {}

    /** Returns an input with one edit. {@code place} is an index into the list of places. */
    public static byte[] input(Kind kind, int place, int offset, int argument) {
        return ByteBuffer.allocate(1 + EDIT_BYTES)
                .order(ByteOrder.LITTLE_ENDIAN)
                .put((byte) 0)
                .put((byte) KINDS.indexOf(kind))
                .put((byte) place)
                .putShort((short) offset)
                .putInt(argument)
                .array();
    }

    /** Returns an input that inverts some bits and forges the checksums. */
    public static byte[] forgery(int place, int offset, int bits) {
        byte[] input = input(Kind.FLIP, place, offset, bits);
        input[0] = 1;
        return input;
    }

    /**
     * Returns whether the test should make the checksums match the damaged bytes, so that the code
     * behind the checksums sees the damage.
     */
    public static boolean forgesChecksums(byte[] input) {
        return input.length > 0 && (input[0] & 1) != 0;
    }

    /** Returns damaged copies of the files, by name. */
    public static Map<String, byte[]> apply(
            byte[] input, Map<String, byte[]> intact, List<Place> places) {
        Map<String, byte[]> files = new TreeMap<>(intact);
        files.replaceAll((_, content) -> content.clone());
        ByteBuffer edits =
                ByteBuffer.wrap(input)
                        .order(ByteOrder.LITTLE_ENDIAN)
                        .position(Math.min(1, input.length));
        for (int i = 0; i < MAX_EDITS && edits.remaining() >= EDIT_BYTES; i++) {
            Kind kind = choose(KINDS, edits.get());
            Place place = choose(places, edits.get());
            byte[] file = place.content(files);
            int at =
                    Math.min(
                            file.length,
                            place.offset()
                                    + Short.toUnsignedInt(edits.getShort()) % place.length());
            int argument = edits.getInt();
            switch (kind) {
                case FLIP -> flip(file, at, argument);
                case CLEAR ->
                        Arrays.fill(
                                file,
                                at,
                                Math.min(file.length, at + Math.floorMod(argument, SECTOR_BYTES)),
                                (byte) 0);
                case MISPLACE_SECTOR -> {
                    Place source = choose(places, argument);
                    copySector(
                            source.content(intact),
                            source.offset() & -SECTOR_BYTES,
                            file,
                            at & -SECTOR_BYTES);
                }
                case TRUNCATE -> files.put(place.file(), Arrays.copyOf(file, at));
            }
        }
        return files;
    }

    private static <T> T choose(List<T> choices, int number) {
        return choices.get(Math.floorMod(number, choices.size()));
    }

    private static void flip(byte[] file, int at, int bits) {
        for (int i = 0; i < Integer.BYTES && at + i < file.length; i++) {
            file[at + i] ^= (byte) (bits >>> (Byte.SIZE * i));
        }
    }

    private static void copySector(byte[] source, int from, byte[] target, int to) {
        int available = Math.min(source.length - from, target.length - to);
        System.arraycopy(source, from, target, to, Math.min(SECTOR_BYTES, available));
    }
}
