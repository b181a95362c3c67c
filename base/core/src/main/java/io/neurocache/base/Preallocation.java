package io.neurocache.base;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

/**
 * Allocates disk blocks for a file before it is mapped.
 *
 * <p>Writing to a mapped hole on a full disk raises SIGBUS and ends the JVM. {@code
 * posix_fallocate} (called through the Foreign Function API) reports a full disk as an error code
 * at open instead. If the C library does not have this function, the file is filled with zeros.
 */
public final class Preallocation {
    /** ENOSPC, the same number on every Unix. */
    public static final int NO_SPACE = 28;

    private static final int INTERRUPTED = 4;
    private static final int READ_WRITE = 2;
    private static final int MAX_INTERRUPTIONS = 1000;
    private static final int ZEROS_BYTES = 1 << 20;

    private Preallocation() {}

    /**
     * Allocates blocks for the first {@code bytes} of a file. Existing blocks keep their content,
     * new ones read as zeros.
     *
     * @return 0, or the error code of the system, such as {@link #NO_SPACE}
     * @throws IOException if the file cannot be opened or written for another reason
     */
    public static int allocate(Path path, FileChannel channel, long bytes) throws IOException {
        if (!CFunction.exists("posix_fallocate")) {
            writeZeros(channel, bytes);
            return 0;
        }
        CFunction open =
                new CFunction(
                        "open",
                        FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT),
                        Linker.Option.firstVariadicArg(2));
        CFunction fallocate =
                new CFunction("posix_fallocate", JAVA_INT, JAVA_INT, JAVA_LONG, JAVA_LONG);
        CFunction close = new CFunction("close", JAVA_INT, JAVA_INT);
        try (Arena arena = Arena.ofConfined()) {
            int descriptor = (int) open.call(arena.allocateFrom(path.toString()), READ_WRITE);
            if (descriptor < 0) {
                throw new IOException("cannot open " + path + " to allocate its blocks");
            }
            int error = INTERRUPTED;
            for (int i = 0; error == INTERRUPTED && i < MAX_INTERRUPTIONS; i++) {
                error = (int) fallocate.call(descriptor, 0L, bytes);
            }
            int closed = (int) close.call(descriptor);
            return error != 0 ? error : Math.max(0, -closed);
        }
    }

    private static void writeZeros(FileChannel channel, long bytes) throws IOException {
        ByteBuffer zeros = ByteBuffer.allocateDirect(ZEROS_BYTES);
        long position = channel.size();
        while (position < bytes) {
            zeros.clear().limit((int) Math.min(ZEROS_BYTES, bytes - position));
            try {
                position += channel.write(zeros, position);
            } catch (IOException e) {
                throw new IOException(
                        "the disk is full: wanted " + bytes + " bytes, got " + position, e);
            }
        }
    }
}
