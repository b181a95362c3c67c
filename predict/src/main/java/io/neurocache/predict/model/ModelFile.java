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
 * A file that contains model weights, metadata and a checksum. The format is used both for the
 * forecaster and for the eviction agent.
 *
 * <pre>
 * offset  size  content
 *      0     8  magic "NEUROMDL"
 *      8     4  format version, currently 3
 *     12     4  length of the metadata in bytes
 *     16     4  number of weights
 *     20        metadata (UTF-8), followed by the weights as 32-bit floats
 *    end    32  SHA-256 hash of all preceding bytes
 * </pre>
 *
 * <p>The file contains no executable graph, because the program that loads it builds the ONNX
 * graphs itself. All numbers are big-endian. The parser checks each length against the file size
 * before it allocates memory.
 *
 * <p>Instances are thread-safe as long as the weights array, which is not copied, is never
 * modified.
 *
 * @param metadata a JSON document that describes how the model was trained
 * @param weights the weights, in the order that the model defines
 */
@SuppressWarnings("ArrayRecordComponent") // Instances are never compared for equality.
public record ModelFile(String metadata, float[] weights) {
    /**
     * The maximum size of a model file. The limit is about eight times the size of the bundled
     * model.
     */
    public static final int MAX_BYTES = 1 << 20;

    private static final byte[] MAGIC = "NEUROMDL".getBytes(StandardCharsets.US_ASCII);
    private static final int VERSION = 3;
    private static final int HEADER_BYTES = 20;
    private static final int DIGEST_BYTES = 32;

    public byte[] toByteArray() {
        byte[] text = metadata.getBytes(StandardCharsets.UTF_8);
        long size = size(text.length, weights.length);
        Check.argument(size <= MAX_BYTES, "the model exceeds the size limit of 1 MiB", size);
        ByteBuffer bytes = ByteBuffer.allocate((int) size);
        bytes.put(MAGIC).putInt(VERSION).putInt(text.length).putInt(weights.length).put(text);
        bytes.asFloatBuffer().put(weights);
        int end = (int) size - DIGEST_BYTES;
        return bytes.put(end, Sha256.of(Arrays.copyOf(bytes.array(), end))).array();
    }

    /**
     * Atomically writes this model to the given file.
     *
     * @throws IOException if the file cannot be written
     */
    public void write(Path file) throws IOException {
        AtomicFiles.writePublic(file, toByteArray());
    }

    /**
     * Reads and validates a model file.
     *
     * @throws ModelException if the file is corrupt or is not a model file
     * @throws IOException if the file cannot be read
     */
    public static ModelFile read(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return parse(in.readNBytes(MAX_BYTES + 1));
        }
    }

    /**
     * Parses the contents of a model file. The result does not keep a reference to the array.
     *
     * @throws ModelException if the data is corrupt or has an unsupported format
     */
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
