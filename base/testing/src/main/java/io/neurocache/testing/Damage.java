package io.neurocache.testing;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Interprets fuzzer input as instructions for corrupting valid files. A fuzzer cannot generate a
 * large, correctly checksummed file from scratch, but it can discover which modifications to such a
 * file reach new code.
 *
 * <p>The lowest bit of the input's first byte tells the test whether to {@linkplain
 * #forgesChecksums forge the checksums}. The rest of the input is a series of eight-byte edits.
 * Each edit has one byte for the {@link Kind}, one byte for the index of a {@link Place}, two bytes
 * for an offset within that place, and four bytes for an argument. Numbers are little-endian, and
 * out-of-range values wrap around so that every input is valid.
 */
public final class Damage {
    private static final int EDIT_BYTES = 8;
    private static final int MAX_EDITS = 16;
    private static final int SECTOR_BYTES = 512;
    private static final List<Kind> KINDS = List.of(Kind.values());

    /**
     * The kind of corruption that an edit applies. Do not reorder the constants, because saved
     * fuzzer inputs refer to them by position.
     */
    public enum Kind {
        /** Inverts the bits that are set in the argument. */
        FLIP,
        /** Zeroes a run of bytes whose length is the argument modulo the sector size. */
        CLEAR,
        /**
         * Simulates a misdirected write by overwriting the target sector with the first sector of
         * another {@link Place}, which the argument selects.
         */
        MISPLACE_SECTOR,
        /** Truncates the file at the edit's position. */
        TRUNCATE
    }

    /** A byte range in a file that edits can target, such as a header or a record. */
    public record Place(String file, int offset, int length) {
        /** Returns whether the file is still long enough to contain this range. */
        public boolean isIn(Map<String, byte[]> files) {
            return offset + length <= content(files).length;
        }

        /** Returns a writable, little-endian view of this range. */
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

    /**
     * Returns a fuzzer input that encodes a single edit.
     *
     * @param place an index into the list of places that is passed to {@link #apply}
     */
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

    /**
     * Returns a fuzzer input that flips the given bits and asks the test to forge the checksums.
     */
    public static byte[] forgery(int place, int offset, int bits) {
        byte[] input = input(Kind.FLIP, place, offset, bits);
        input[0] = 1;
        return input;
    }

    /**
     * Returns whether the test should recompute the checksums after corrupting the files. Doing so
     * lets the corrupt data pass verification and reach the parsing code.
     */
    public static boolean forgesChecksums(byte[] input) {
        return input.length > 0 && (input[0] & 1) != 0;
    }

    /**
     * Applies the first 16 edits in {@code input} to copies of the intact files, and returns the
     * copies keyed by file name.
     *
     * @param places the ranges that edits can target; neither the list nor a range may be empty
     */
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
