package io.neurocache.raft.store;

import io.neurocache.base.Crc32c;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A small text file whose last line is the CRC-32C of all previous lines. */
public final class CheckedText {
    private static final String CRC = "\ncrc32c ";
    private static final int MAX_BYTES = 64 << 10;

    private CheckedText() {}

    /** Replaces the file atomically. It is on disk when this method returns. */
    public static void write(Disk disk, Path file, String text) throws IOException {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        String end = CRC + crc(bytes, bytes.length) + "\n";
        ByteBuffer buffer = ByteBuffer.allocate(bytes.length + end.length());
        buffer.put(bytes).put(end.getBytes(StandardCharsets.US_ASCII)).flip();
        Path made = file.resolveSibling(file.getFileName() + ".tmp");
        // A crash may have left a longer one.
        disk.delete(made);
        try (Disk.DiskFile opened = disk.open(made, Disk.Access.WRITE)) {
            opened.write(buffer, 0);
            opened.sync();
        }
        disk.rename(made, file);
        disk.syncDirectory(
                Objects.requireNonNull(
                        file.toAbsolutePath().getParent(),
                        "the file must have a parent directory"));
    }

    /** Returns the text; null if the file is corrupt. */
    public static @Nullable String read(Disk disk, Path file) throws IOException {
        byte[] bytes;
        try (Disk.DiskFile opened = disk.open(file, Disk.Access.READ)) {
            if (opened.size() > MAX_BYTES) {
                return null;
            }
            bytes = new byte[(int) opened.size()];
            opened.read(ByteBuffer.wrap(bytes), 0);
        }
        // ISO 8859-1 maps each byte to one character.
        String found = new String(bytes, StandardCharsets.ISO_8859_1);
        int end = found.lastIndexOf(CRC);
        boolean isWhole = end >= 0 && found.substring(end).equals(CRC + crc(bytes, end) + "\n");
        return isWhole ? new String(bytes, 0, end, StandardCharsets.UTF_8) : null;
    }

    private static String crc(byte[] bytes, int length) {
        return "%08x".formatted(Crc32c.of(ByteBuffer.wrap(bytes, 0, length)));
    }
}
