package io.neurocache.predict.trace;

import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.zip.GZIPInputStream;
import org.jspecify.annotations.Nullable;

/**
 * A file that is unpacked while it is read: gzip here, and zstd, xz and bzip2 by their programs.
 */
final class TraceFile implements Closeable {
    /** Names standard input. */
    private static final String STDIN = "-";

    private static final int EXIT_SECONDS = 10;

    private final @Nullable SeekableByteChannel channel;
    private final InputStream in;

    private TraceFile(@Nullable SeekableByteChannel channel, InputStream in) {
        this.channel = channel;
        this.in = in;
    }

    static TraceFile open(Path file) throws IOException {
        if (isStdin(file)) {
            return new TraceFile(null, unzipped(System.in));
        }
        if (Files.isDirectory(file)) {
            throw new IOException(file + " is a directory; name the files in it");
        }
        String program = program(file);
        if (!program.isEmpty()) {
            return new TraceFile(null, new ProgramOutput(program, file));
        }
        SeekableByteChannel channel = Files.newByteChannel(file);
        try {
            return new TraceFile(channel, unzipped(Channels.newInputStream(channel)));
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

    /** Unpacks gzip, also of several parts; other streams stay as they are. */
    static InputStream unzipped(InputStream stream) throws IOException {
        BufferedInputStream in = new BufferedInputStream(stream, 1 << 16);
        in.mark(2);
        boolean gzip = in.read() == 0x1F && in.read() == 0x8B;
        in.reset();
        return gzip ? new GZIPInputStream(in, 1 << 16) : in;
    }

    private static String program(Path file) throws IOException {
        if (!Files.isRegularFile(file)) {
            // What is read from a pipe is gone.
            return "";
        }
        try (InputStream in = Files.newInputStream(file)) {
            int magic = in.read() << 16 | in.read() << 8 | in.read();
            return switch (magic) {
                case 0x28B52F -> "zstd";
                case 0xFD377A -> "xz";
                case 0x425A68 -> "bzip2";
                default -> "";
            };
        }
    }

    /** What a program unpacks from a file. */
    private static final class ProgramOutput extends FilterInputStream {
        private final Path file;
        private final Process process;

        ProgramOutput(String program, Path file) throws IOException {
            this(file, start(program, file));
        }

        private ProgramOutput(Path file, Process process) {
            super(process.getInputStream());
            this.file = file;
            this.process = process;
        }

        private static Process start(String program, Path file) throws IOException {
            try {
                return new ProcessBuilder(program, "-dc")
                        .redirectInput(file.toFile())
                        .redirectError(ProcessBuilder.Redirect.DISCARD)
                        .start();
            } catch (IOException e) {
                throw new IOException(
                        file + " needs the program " + program + ": install it, or unpack the file",
                        e);
            }
        }

        @Override
        public int read(byte[] to, int from, int length) throws IOException {
            int read = super.read(to, from, length);
            if (read < 0 && !hasSucceeded()) {
                throw new IOException(file + " is damaged");
            }
            return read;
        }

        private boolean hasSucceeded() throws IOException {
            try {
                return process.waitFor(EXIT_SECONDS, TimeUnit.SECONDS) && process.exitValue() == 0;
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IOException("interrupted", e);
            }
        }

        @Override
        public void close() throws IOException {
            process.destroy();
            super.close();
        }
    }
}
