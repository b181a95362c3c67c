package io.neurocache.raft;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Objects;

/**
 * An immutable sequence of bytes.
 *
 * <p>Immutability is by convention, so that a command gets from its frame to the log and to
 * followers without a copy: the caller of {@link #wrap(byte[])} no longer writes to the array, and
 * readers never do. Parts of a command can be views of its array. Safe from any thread.
 *
 * @param backing has the bytes from the index {@code offset} on
 */
@SuppressWarnings("ArrayRecordComponent") // Compared by content.
public record ByteString(byte[] backing, int offset, int length) implements Comparable<ByteString> {
    public static final ByteString EMPTY = new ByteString(new byte[0], 0, 0);

    private static final int SHOWN_BYTES = 16;

    /** Wraps an array without a copy. The caller must not write to it any more. */
    public static ByteString wrap(byte[] array) {
        return wrap(array, 0, array.length);
    }

    /**
     * Wraps a part of an array without a copy. The caller must not write to the array any more, and
     * the whole array stays in memory as long as the result.
     *
     * @throws IndexOutOfBoundsException if the range is not within the array
     */
    public static ByteString wrap(byte[] array, int offset, int length) {
        Objects.checkFromIndexSize(offset, length, array.length);
        return length == 0 ? EMPTY : new ByteString(array, offset, length);
    }

    public static ByteString utf8(String text) {
        return wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    /** Decodes the bytes as UTF-8. */
    public String text() {
        return new String(backing, offset, length, StandardCharsets.UTF_8);
    }

    /**
     * Returns the bytes in an array of exactly their length, which must not be written to. This is
     * the wrapped array if the byte string covers all of it, otherwise a copy.
     */
    public byte[] array() {
        return length == backing.length ? backing : Arrays.copyOfRange(backing, offset, end());
    }

    /** Returns the index after the last byte in {@link #backing}. */
    public int end() {
        return offset + length;
    }

    /** Returns a read-only view. */
    public ByteBuffer buffer() {
        return ByteBuffer.wrap(backing, offset, length).slice().asReadOnlyBuffer();
    }

    public boolean startsWith(ByteString prefix) {
        return length >= prefix.length && wrap(backing, offset, prefix.length).equals(prefix);
    }

    /** Compares the bytes as unsigned numbers. */
    @Override
    public int compareTo(ByteString other) {
        return Arrays.compareUnsigned(
                backing, offset, end(), other.backing, other.offset, other.end());
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof ByteString bytes
                && Arrays.equals(backing, offset, end(), bytes.backing, bytes.offset, bytes.end());
    }

    @Override
    public int hashCode() {
        int hash = 1;
        for (int i = offset; i < offset + length; i++) {
            hash = 31 * hash + backing[i];
        }
        return hash;
    }

    /** Returns the length and the first bytes. */
    @Override
    public String toString() {
        int shown = Math.min(length, SHOWN_BYTES);
        String dots = length > shown ? "..." : "";
        return length + ":" + HexFormat.of().formatHex(backing, offset, offset + shown) + dots;
    }
}
