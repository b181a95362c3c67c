package io.neurocache.predict.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ModelFileTest {
    private static final int HEADER = 20;
    private static final int DIGEST = 32;

    private static ModelFile model() {
        return new ModelFile("{\"näme\":1}", new float[] {.5f, -1e9f});
    }

    private static String rejection(byte[] file) {
        return String.valueOf(
                assertThrows(ModelException.class, () -> ModelFile.parse(file)).getMessage());
    }

    /** Recomputes the checksum of a modified file. */
    private static byte[] signed(byte[] file) throws NoSuchAlgorithmException {
        MessageDigest digest = MessageDigest.getInstance("SHA-256");
        digest.update(file, 0, file.length - DIGEST);
        System.arraycopy(digest.digest(), 0, file, file.length - DIGEST, DIGEST);
        return file;
    }

    @Test
    void aWrittenFileCanBeRead(@TempDir Path folder) throws IOException {
        Path file = folder.resolve("a.model");
        model().write(file);
        ModelFile read = ModelFile.read(file);
        assertEquals(model().metadata(), read.metadata());
        assertArrayEquals(model().weights(), read.weights());
        assertFalse(Files.exists(folder.resolve("a.model.tmp")), "renamed");
    }

    @Test
    void anExistingFileIsReplaced(@TempDir Path folder) throws IOException {
        Path file = folder.resolve("a.model");
        Files.writeString(file, "earlier");
        model().write(file);
        assertArrayEquals(model().toByteArray(), Files.readAllBytes(file));
    }

    @Test
    void everyTruncationIsRejected() {
        byte[] whole = model().toByteArray();
        for (int length = 0; length < whole.length; length++) {
            String message = rejection(Arrays.copyOf(whole, length));
            assertThat(message).startsWith("invalid model file: ");
        }
        assertThat(rejection(Arrays.copyOf(whole, whole.length + 1))).contains("expected");
    }

    @Test
    void everyFlippedByteIsRejected() {
        byte[] whole = model().toByteArray();
        for (int at = 0; at < whole.length; at++) {
            byte[] flipped = whole.clone();
            flipped[at] ^= 0x10;
            String message = rejection(flipped);
            assertThat(message).startsWith("invalid model file: ");
        }
    }

    @Test
    void invalidLengthsAreRejectedBeforeAnyAllocation() throws NoSuchAlgorithmException {
        for (int at = 12; at < HEADER; at += Integer.BYTES) {
            for (int length : new int[] {-1, Integer.MIN_VALUE, Integer.MAX_VALUE, 1 << 30}) {
                byte[] file = model().toByteArray();
                ByteBuffer.wrap(file).putInt(at, length);
                String message = rejection(signed(file));
                assertThat(message).contains(length < 0 ? "negative" : "expected");
            }
            byte[] file = model().toByteArray();
            ByteBuffer.wrap(file).putInt(at, ByteBuffer.wrap(file).getInt(at) + 1);
            assertThat(rejection(signed(file))).as("one more at " + at).contains("expected");
        }
    }

    @Test
    void filesWithAValidChecksumAreCheckedToo() throws NoSuchAlgorithmException {
        byte[] version = model().toByteArray();
        ByteBuffer.wrap(version).putInt(8, 2);
        assertThat(rejection(signed(version))).contains("version 2");
        byte[] text = model().toByteArray();
        text[HEADER] = (byte) 0xFF;
        assertThat(rejection(signed(text))).contains("UTF-8");
    }

    @Test
    void aHugeFileIsRejectedWithoutReadingAllOfIt(@TempDir Path folder) throws IOException {
        Path file = folder.resolve("a.model");
        try (RandomAccessFile sparse = new RandomAccessFile(file.toFile(), "rw")) {
            sparse.setLength(3L << 30);
        }
        ModelException e = assertThrows(ModelException.class, () -> ModelFile.read(file));
        assertEquals("invalid model file: larger than 1048576 bytes", e.getMessage());
    }
}
