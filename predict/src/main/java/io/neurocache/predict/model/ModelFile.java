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
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.HexFormat;

/**
 * A model in one file: metadata, a golden input with its output, the weights and a checksum.
 *
 * <pre>
 *  0  8  magic "NEUROMDL"
 *  8  4  version, 2          12  4  kind, 1 (GPT-2)
 * 16  4  length of the metadata in bytes
 * 20  4  length of the golden input, 8 bytes per number
 * 24  4  length of the golden output, 4 bytes per number
 * 28  4  length of the weights in bytes
 * 32     metadata (JSON, UTF-8), golden input, golden output, weights
 * end 32 SHA-256 of everything before
 * </pre>
 *
 * <p>A file has numbers only; the program that loads it builds what is computed with them. Numbers
 * are big-endian. Lengths are checked against fixed limits and the size of the file before memory
 * is allocated. A model goes live only if it reproduces the golden output on this machine and
 * library.
 *
 * <p>The arrays are not copied and must not be modified. Safe from any thread.
 *
 * @param metadata JSON, defined by the network
 * @param goldenInput golden input, in the order defined by the network
 * @param goldenOutput golden output, computed where the model was trained; finite
 * @param weights in the format defined by the network
 */
@SuppressWarnings("ArrayRecordComponent") // Megabytes that are neither copied nor compared.
public record ModelFile(String metadata, long[] goldenInput, float[] goldenOutput, byte[] weights) {
    /** Maximum size of a file, ten times that of the largest model that is useful on a node. */
    public static final int MAX_BYTES = 64 << 20;

    private static final byte[] MAGIC = "NEUROMDL".getBytes(StandardCharsets.US_ASCII);
    private static final int VERSION = 2;
    private static final int KIND = 1;
    private static final int HEADER_BYTES = 32;
    private static final int DIGEST_BYTES = 32;
    private static final int MAX_METADATA_BYTES = 16 << 20;
    private static final int MAX_NUMBERS = 1 << 16;

    /** Applies the same checks as the reader of the file. */
    public ModelFile {
        Check.argument(
                goldenInput.length <= MAX_NUMBERS, "golden input too long", goldenInput.length);
        Check.argument(
                goldenOutput.length <= MAX_NUMBERS, "golden output too long", goldenOutput.length);
        Check.argument(goldenOutput.length > 0, "the golden output is missing");
        Check.argument(weights.length > 0, "the weights are missing");
        for (float number : goldenOutput) {
            Check.argument(Float.isFinite(number), "the golden output is not finite");
        }
    }

    /** Returns the contents of the file. */
    public byte[] toByteArray() {
        byte[] text = metadata.getBytes(StandardCharsets.UTF_8);
        Check.argument(text.length <= MAX_METADATA_BYTES, "metadata too long", text.length);
        long size = size(text.length, goldenInput.length, goldenOutput.length, weights.length);
        Check.argument(size <= MAX_BYTES, "model too large", size);
        ByteBuffer bytes = ByteBuffer.allocate((int) size);
        bytes.put(MAGIC).putInt(VERSION).putInt(KIND);
        bytes.putInt(text.length).putInt(goldenInput.length).putInt(goldenOutput.length);
        bytes.putInt(weights.length).put(text);
        for (long number : goldenInput) {
            bytes.putLong(number);
        }
        for (float number : goldenOutput) {
            bytes.putFloat(number);
        }
        bytes.put(weights);
        MessageDigest digest = Sha256.newDigest();
        digest.update(bytes.array(), 0, bytes.position());
        return bytes.put(digest.digest()).array();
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
        ByteBuffer bytes = ByteBuffer.wrap(file);
        byte[] magic = new byte[MAGIC.length];
        bytes.get(magic);
        require(Arrays.equals(magic, MAGIC), "unknown format");
        int version = bytes.getInt();
        require(version == VERSION, "unsupported version " + version + ", expected " + VERSION);
        int kind = bytes.getInt();
        require(kind == KIND, "unknown kind " + kind);
        int textLength = length(bytes.getInt(), MAX_METADATA_BYTES, "metadata");
        int inputLength = length(bytes.getInt(), MAX_NUMBERS, "golden input");
        int outputLength = length(bytes.getInt(), MAX_NUMBERS, "golden output");
        int weightsLength = length(bytes.getInt(), MAX_BYTES, "weights");
        long size = size(textLength, inputLength, outputLength, weightsLength);
        require(size == file.length, "it has " + file.length + " bytes, expected " + size);
        require(outputLength > 0 && weightsLength > 0, "golden output or weights missing");
        MessageDigest digest = Sha256.newDigest();
        digest.update(file, 0, file.length - DIGEST_BYTES);
        byte[] expected = Arrays.copyOfRange(file, file.length - DIGEST_BYTES, file.length);
        require(MessageDigest.isEqual(digest.digest(), expected), "wrong checksum");
        String metadata = text(bytes.slice(bytes.position(), textLength));
        bytes.position(bytes.position() + textLength);
        long[] goldenInput = new long[inputLength];
        bytes.asLongBuffer().get(goldenInput);
        bytes.position(bytes.position() + inputLength * Long.BYTES);
        float[] goldenOutput = new float[outputLength];
        for (int i = 0; i < outputLength; i++) {
            goldenOutput[i] = bytes.getFloat();
            require(Float.isFinite(goldenOutput[i]), "the golden output is not finite");
        }
        byte[] weights = new byte[weightsLength];
        bytes.get(weights);
        return new ModelFile(metadata, goldenInput, goldenOutput, weights);
    }

    private static long size(int text, int goldenInput, int goldenOutput, int weights) {
        return (long) HEADER_BYTES
                + text
                + (long) goldenInput * Long.BYTES
                + (long) goldenOutput * Float.BYTES
                + weights
                + DIGEST_BYTES;
    }

    private static int length(int value, int max, String what) throws ModelException {
        require(value >= 0 && value <= max, "invalid length of the " + what + ": " + value);
        return value;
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

    /** Returns the name of a file in the cluster: its SHA-256 in hexadecimal. */
    public static String name(byte[] file) {
        return HexFormat.of().formatHex(Sha256.of(file));
    }
}
