package io.neurocache.predict.model;

import io.neurocache.base.AtomicFiles;
import io.neurocache.base.Check;
import io.neurocache.base.Sha256;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * The weights of a model in one file, with metadata and a checksum: those of the forecast and the
 * agent, or a {@link ValueTablesFile}.
 *
 * <pre>
 *  0  8  magic "NEUROMDL"
 *  8  4  version, 3
 * 12  4  length of the metadata in bytes
 * 16  4  number of weights
 * 20     metadata (UTF-8), then the weights as 32-bit floats
 * end 32 SHA-256 of everything before
 * </pre>
 *
 * <p>A file has numbers only; the program that loads it builds the ONNX graphs from them. Numbers
 * are big-endian. Lengths are checked against the size of the file before memory is allocated.
 *
 * <p>The array is not copied and must not be modified. Safe from any thread.
 *
 * @param metadata JSON that says how the model was trained
 * @param weights in the order defined by the networks
 */
@SuppressWarnings("ArrayRecordComponent") // Neither copied nor compared.
public record ModelFile(String metadata, float[] weights) {
    /** Maximum size of a file, about eight times that of a model. */
    public static final int MAX_BYTES = 1 << 20;

    private static final byte[] MAGIC = "NEUROMDL".getBytes(StandardCharsets.US_ASCII);
    private static final int VERSION = 3;
    private static final int HEADER_BYTES = 20;
    private static final int DIGEST_BYTES = 32;

    public byte[] toByteArray() {
        byte[] text = metadata.getBytes(StandardCharsets.UTF_8);
        long size = size(text.length, weights.length);
        Check.argument(size <= MAX_BYTES, "model too large", size);
        ByteBuffer bytes = ByteBuffer.allocate((int) size);
        bytes.put(MAGIC).putInt(VERSION).putInt(text.length).putInt(weights.length).put(text);
        bytes.asFloatBuffer().put(weights);
        int end = (int) size - DIGEST_BYTES;
        return bytes.put(end, Sha256.of(Arrays.copyOf(bytes.array(), end))).array();
    }

    /** Writes the file atomically. */
    public void write(Path file) throws IOException {
        AtomicFiles.writePublic(file, toByteArray());
    }

    /**
     * Reads a file.
     *
     * @throws ModelException if it is not a model file, or damaged
     * @throws IOException if it cannot be read
     */
    public static ModelFile read(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return parse(in.readNBytes(MAX_BYTES + 1));
        }
    }

    /** Parses the contents of a file; the array is not retained. */
    public static ModelFile parse(byte[] file) throws ModelException {
        require(file.length <= MAX_BYTES, "larger than " + MAX_BYTES + " bytes");
        require(file.length >= HEADER_BYTES + DIGEST_BYTES, "truncated header");
        require(Arrays.equals(Arrays.copyOf(file, MAGIC.length), MAGIC), "unknown format");
        ByteBuffer bytes = ByteBuffer.wrap(file).position(MAGIC.length);
        int version = bytes.getInt();
        require(version == VERSION, "unsupported version " + version + ", expected " + VERSION);
        int textBytes = bytes.getInt();
        int weightCount = bytes.getInt();
        require(textBytes >= 0 && weightCount >= 0, "negative length");
        long size = size(textBytes, weightCount);
        require(size == file.length, "it has " + file.length + " bytes, expected " + size);
        require(Sha256.endsWithOwnHash(file), "wrong checksum");
        float[] weights = new float[weightCount];
        bytes.position(HEADER_BYTES + textBytes).asFloatBuffer().get(weights);
        return new ModelFile(text(bytes.slice(HEADER_BYTES, textBytes)), weights);
    }

    private static long size(int textBytes, int weightCount) {
        return (long) HEADER_BYTES + textBytes + (long) weightCount * Float.BYTES + DIGEST_BYTES;
    }

    private static String text(ByteBuffer bytes) throws ModelException {
        try {
            return StandardCharsets.UTF_8.newDecoder().decode(bytes).toString();
        } catch (CharacterCodingException e) {
            throw new ModelException("invalid model file: metadata is not UTF-8", e);
        }
    }

    private static void require(boolean holds, String problem) throws ModelException {
        if (!holds) {
            throw new ModelException("invalid model file: " + problem);
        }
    }
}
