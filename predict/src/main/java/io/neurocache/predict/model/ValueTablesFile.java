package io.neurocache.predict.model;

import io.neurocache.base.AtomicFiles;
import io.neurocache.base.Crc32c;
import io.neurocache.predict.eviction.ValueTables;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * Reads and writes the file with a value model's tables, 36 KB.
 *
 * <pre>
 *  0  8  magic "NEUROTAB"
 *  8  4  version, 1          12  4  layout of the tables (ValueTables.LAYOUT)
 * 16  8  number of requests the tables were learned from
 * 24  4  number of weights, and of sums of squares
 * 28     weights, then sums of squares, 4 bytes each
 * end 4  CRC-32C of everything before
 * </pre>
 *
 * <p>Numbers are big-endian. A file with another length, version or layout, a wrong checksum or
 * numbers out of range is rejected as a whole: a policy that starts untrained is better than one
 * with partly wrong tables. Stateless and safe from any thread, but a file must not have two
 * concurrent writers.
 */
public final class ValueTablesFile {
    private static final byte[] MAGIC = "NEUROTAB".getBytes(StandardCharsets.US_ASCII);
    private static final int VERSION = 1;
    private static final int HEADER_BYTES = 28;
    private static final int BYTES =
            HEADER_BYTES + 2 * ValueTables.LENGTH * Float.BYTES + Integer.BYTES;

    private ValueTablesFile() {}

    /** Writes a file atomically. */
    public static void write(Path file, ValueTables tables) throws IOException {
        AtomicFiles.writePublic(file, toByteArray(tables));
    }

    /**
     * Reads a file.
     *
     * @throws ModelException if it is not such a file, has another version, or is damaged
     * @throws IOException if it cannot be read
     */
    public static ValueTables read(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return parse(in.readNBytes(BYTES + 1));
        }
    }

    /** Returns the contents of a file. */
    static byte[] toByteArray(ValueTables tables) {
        ByteBuffer bytes = ByteBuffer.allocate(BYTES);
        bytes.put(MAGIC).putInt(VERSION).putInt(ValueTables.LAYOUT);
        bytes.putLong(tables.requests()).putInt(ValueTables.LENGTH);
        put(tables.weights(), bytes);
        put(tables.squares(), bytes);
        return bytes.putInt(checksum(bytes.array())).array();
    }

    /** Parses the contents of a file; the array is not retained. */
    static ValueTables parse(byte[] file) throws ModelException {
        require(file.length >= HEADER_BYTES, "truncated header");
        ByteBuffer bytes = ByteBuffer.wrap(file);
        byte[] magic = new byte[MAGIC.length];
        bytes.get(magic);
        require(Arrays.equals(magic, MAGIC), "unknown format");
        int version = bytes.getInt();
        require(version == VERSION, "unsupported version " + version + ", expected " + VERSION);
        int meaning = bytes.getInt();
        require(meaning == ValueTables.LAYOUT, "unsupported layout " + meaning);
        long requests = bytes.getLong();
        int length = bytes.getInt();
        require(length == ValueTables.LENGTH, "it has " + length + " weights");
        require(file.length == BYTES, "it has " + file.length + " bytes, expected " + BYTES);
        require(checksum(file) == bytes.getInt(BYTES - Integer.BYTES), "wrong checksum");
        try {
            return new ValueTables(take(bytes), take(bytes), requests);
        } catch (IllegalArgumentException e) {
            throw new ModelException("invalid value tables: " + e.getMessage(), e);
        }
    }

    private static void put(float[] numbers, ByteBuffer bytes) {
        bytes.asFloatBuffer().put(numbers);
        bytes.position(bytes.position() + numbers.length * Float.BYTES);
    }

    private static float[] take(ByteBuffer bytes) {
        float[] numbers = new float[ValueTables.LENGTH];
        bytes.asFloatBuffer().get(numbers);
        bytes.position(bytes.position() + numbers.length * Float.BYTES);
        return numbers;
    }

    private static int checksum(byte[] file) {
        return Crc32c.of(ByteBuffer.wrap(file, 0, BYTES - Integer.BYTES));
    }

    private static void require(boolean holds, String problem) throws ModelException {
        if (!holds) {
            throw new ModelException("invalid value tables: " + problem);
        }
    }
}
