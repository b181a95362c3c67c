package io.neurocache.base;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/** The checksum of most of our files. */
public final class Crc32c {
    private Crc32c() {}

    /** Returns the CRC-32C of a buffer's remaining bytes, and consumes them. */
    public static int of(ByteBuffer bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes);
        return (int) crc.getValue();
    }
}
