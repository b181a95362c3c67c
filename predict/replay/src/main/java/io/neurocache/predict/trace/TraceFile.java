package io.neurocache.predict.trace;

import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.GZIPInputStream;
import org.jspecify.annotations.Nullable;

/** A file or standard input, which is unpacked while it is read if it is gzipped. */
final class TraceFile implements Closeable {
    /** Names standard input. */
    private static final String STDIN = "-";

    private final @Nullable SeekableByteChannel channel;
    private final InputStream in;

    private TraceFile(@Nullable SeekableByteChannel channel, InputStream in) {
        this.channel = channel;
        this.in = in;
    }

    static TraceFile open(Path file) throws IOException {
        if (isStdin(file)) {
            return new TraceFile(null, unzipped(file, System.in));
        }
        if (Files.isDirectory(file)) {
            throw new IOException(file + " is a directory; name the files in it");
        }
        SeekableByteChannel channel = Files.newByteChannel(file);
        try {
            return new TraceFile(channel, unzipped(file, Channels.newInputStream(channel)));
        } catch (IOException | RuntimeException e) {
            channel.close();
            throw e;
        }
    }

    static boolean isStdin(Path file) {
        return file.toString().equals(STDIN);
    }

    /** Returns the unpacked content. */
    InputStream in() {
        return in;
    }

    /** Returns the share that has been read, in percent, as text; empty if it is unknown. */
    String progress() {
        try {
            return channel == null || channel.size() == 0
                    ? ""
                    : " " + channel.position() * 100 / channel.size() + " %";
        } catch (IOException e) {
            // The next read reports it.
            return "";
        }
    }

    @Override
    public void close() throws IOException {
        in.close();
    }

    /** Unpacks gzip, also of several parts; what is not compressed stays as it is. */
    private static InputStream unzipped(Path file, InputStream stream) throws IOException {
        BufferedInputStream in = new BufferedInputStream(stream, 1 << 16);
        in.mark(3);
        int magic = in.read() << 16 | in.read() << 8 | in.read();
        in.reset();
        return switch (magic) {
            case 0x1F8B08 -> new GZIPInputStream(in, 1 << 16);
            case 0x28B52F, 0xFD377A, 0x425A68 ->
                    throw new IOException(
                            file
                                    + " is compressed with zstd, xz or bzip2: unpack it, or pipe"
                                    + " its content to -");
            default -> in;
        };
    }
}
