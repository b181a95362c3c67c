package io.neurocache.raft.wire;

import io.neurocache.base.Check;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * A growing byte array with methods for writing JSON and frames.
 *
 * <p>A buffer may wrap {@link #array} to avoid a copy, but then nothing more may be written to this
 * sink. To reuse the sink, copy the bytes and call {@link #reset}.
 */
public final class ByteSink {
    private static final int INITIAL_BYTES = 256;
    private static final int MAX_NUMBER_BYTES = 20;

    private byte[] array = new byte[INITIAL_BYTES];
    private int length;

    public ByteSink() {}

    /** Returns the backing array, which may be longer than {@link #length}. */
    public byte[] array() {
        return array;
    }

    /** Returns the number of bytes written. */
    public int length() {
        return length;
    }

    /** Clears the sink but keeps the array. */
    public void reset() {
        length = 0;
    }

    /** Reserves space for a frame's length prefix; the payload is written next. */
    public int beginFrame() {
        int start = length;
        ensure(Frames.LENGTH_BYTES);
        length += Frames.LENGTH_BYTES;
        return start;
    }

    /**
     * Fills in the length prefix of a complete frame.
     *
     * @param start the result of {@link #beginFrame}
     */
    public void endFrame(int start) {
        int payload = length - start - Frames.LENGTH_BYTES;
        Check.state(payload > 0, "a frame must not be empty");
        Check.state(payload <= Frames.MAX_BYTES, "the frame is too large");
        Frames.writeLength(array, start, payload);
    }

    /** Writes one byte. */
    public ByteSink write(int value) {
        ensure(1);
        array[length++] = (byte) value;
        return this;
    }

    /** Writes a range of an array. */
    public ByteSink write(byte[] bytes, int offset, int count) {
        ensure(count);
        System.arraycopy(bytes, offset, array, length, count);
        length += count;
        return this;
    }

    /** Writes text that consists of ASCII characters only. */
    @SuppressWarnings("deprecation") // getBytes drops the high bytes, which are 0 in ASCII.
    public ByteSink ascii(String text) {
        int count = text.length();
        ensure(count);
        text.getBytes(0, count, array, length);
        length += count;
        return this;
    }

    /** Writes a decimal number. */
    public ByteSink number(long value) {
        if (value == Long.MIN_VALUE) {
            return ascii("-9223372036854775808");
        }
        ensure(MAX_NUMBER_BYTES);
        if (value < 0) {
            array[length++] = '-';
        }
        long rest = Math.abs(value);
        int end = length + digits(rest);
        for (int i = end - 1; i >= length; i--) {
            array[i] = (byte) ('0' + rest % 10);
            rest /= 10;
        }
        length = end;
        return this;
    }

    private static int digits(long value) {
        int digits = 1;
        for (long rest = value; rest >= 10; rest /= 10) {
            digits++;
        }
        return digits;
    }

    private void ensure(int more) {
        if (more > array.length - length) {
            grow(more);
        }
    }

    private void grow(int more) {
        long wanted = Math.max(2L * array.length, (long) length + more);
        array = Arrays.copyOf(array, Math.toIntExact(wanted));
    }

    @Override
    public String toString() {
        return new String(array, 0, length, StandardCharsets.UTF_8);
    }
}
