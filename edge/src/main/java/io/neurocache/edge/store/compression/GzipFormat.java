package io.neurocache.edge.store.compression;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.Deflater;

/**
 * The framing of the gzip streams that the node writes (RFC 1952). Their data ends on a byte
 * boundary and is followed by an empty last block, so that several streams can be joined into one.
 */
final class GzipFormat {
    static final int HEADER_BYTES = 10;

    /** The length of the empty last block, the checksum and the uncompressed length. */
    static final int END_BYTES = 10;

    private static final short EMPTY_LAST_BLOCK = 3;

    /** The CRC-32 polynomial. The highest bit is the coefficient of x⁰. */
    private static final int POLYNOMIAL = 0xedb88320;

    private static final int X_TO_THE_8 = 1 << 23;

    private GzipFormat() {}

    static byte[] header() {
        return new byte[] {0x1f, (byte) 0x8b, Deflater.DEFLATED, 0, 0, 0, 0, 0, 0, (byte) 0xff};
    }

    /** Returns the end of a stream, given the CRC-32 and the length of its uncompressed data. */
    static byte[] end(int checksum, long length) {
        return ByteBuffer.allocate(END_BYTES)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putShort(EMPTY_LAST_BLOCK)
                .putInt(checksum)
                .putInt((int) length)
                .array();
    }

    /**
     * Returns the CRC-32 of two consecutive pieces of data, given the CRC-32 of each. Every
     * appended byte multiplies the first checksum by x⁸, and that power is computed by repeated
     * squaring.
     */
    static int joinChecksums(int first, int second, int secondBytes) {
        int shifted = first;
        int power = X_TO_THE_8;
        for (int left = secondBytes; left != 0; left >>>= 1) {
            if ((left & 1) != 0) {
                shifted = multiply(shifted, power);
            }
            power = multiply(power, power);
        }
        return shifted ^ second;
    }

    /** Multiplies two polynomials over GF(2), modulo {@link #POLYNOMIAL}. */
    private static int multiply(int a, int b) {
        int product = 0;
        int term = b;
        for (int bits = a; bits != 0; bits <<= 1) {
            product ^= bits < 0 ? term : 0;
            term = (term >>> 1) ^ ((term & 1) == 0 ? 0 : POLYNOMIAL);
        }
        return product;
    }
}
