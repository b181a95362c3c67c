package io.neurocache.predict.trace;

import io.neurocache.predict.accesslog.LogFormat;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.SeekableByteChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;
import org.jspecify.annotations.Nullable;

/**
 * Reads traces, and detects their format from their content: a {@link CsvTrace} or an {@link
 * AccessLog}, also compressed by gzip.
 */
public final class TraceReader {
    /** Maximum length of the lines from which the format is detected. */
    private static final int HEAD_BYTES = 1 << 15;

    /** Limits of a log in memory, about 100 MB. */
    private static final int MAX_LOG_REQUESTS = 1 << 21;

    private static final int MAX_LOG_NAME_BYTES = 1 << 25;

    private static final Path STDIN = Path.of("-");

    private final @Nullable String notation;
    private final Consumer<String> progress;
    private @Nullable TraceBuilder log;

    private TraceReader(@Nullable String notation, Consumer<String> progress) {
        this.notation = notation;
        this.progress = progress;
    }

    /**
     * Reads several files. All access logs together become the first trace, in order of time. Its
     * memory is limited, see {@link Trace#sampling}. Each other file becomes a trace of its own.
     *
     * @param files in any order; {@code -} is standard input
     * @param notation the format of all logs, see {@link LogFormat#of}; null to recognize it
     * @param progress receives what is being read, some times a second
     * @throws TraceException if a file has none of the supported formats or too many invalid lines,
     *     or if no log has a cacheable request
     * @throws IOException if one cannot be read
     */
    public static List<Trace> readAll(
            List<Path> files, @Nullable String notation, Consumer<String> progress)
            throws IOException {
        TraceReader reader = new TraceReader(notation, progress);
        List<Trace> traces = new ArrayList<>();
        for (Path file : files) {
            reader.read(file, traces);
        }
        TraceBuilder log = reader.log;
        if (log != null) {
            if (log.requests == 0) {
                String left = log.build().leftOut();
                throw new TraceException(
                        log.name, 1, "no cacheable request" + (left.isEmpty() ? "" : ", " + left));
            }
            traces.addFirst(log.build());
        }
        if (traces.isEmpty()) {
            throw new TraceException(nameOf(files.getFirst()), 1, "the file is empty");
        }
        return traces;
    }

    private void read(Path file, List<Trace> traces) throws IOException {
        String name = nameOf(file);
        if (Files.isDirectory(file) && !file.equals(STDIN)) {
            throw new IOException(file + " is a directory; name the files in it");
        }
        try (SeekableByteChannel channel = file.equals(STDIN) ? null : Files.newByteChannel(file);
                BufferedInputStream in =
                        unzipped(
                                file,
                                channel == null ? System.in : Channels.newInputStream(channel))) {
            List<String> head = head(in);
            if (notation == null && !head.isEmpty() && CsvTrace.recognizes(head.getFirst())) {
                TraceBuilder trace = new TraceBuilder(baseName(name));
                new CsvTrace(name, in).readInto(trace);
                traces.add(trace.build());
            } else if (!head.isEmpty()) {
                // Logs are often empty after a rotation.
                if (log == null) {
                    log = new TraceBuilder(baseName(name));
                    log.limit(MAX_LOG_REQUESTS, MAX_LOG_NAME_BYTES);
                }
                LogFormat format = notation == null ? format(name, head) : LogFormat.of(notation);
                new AccessLog(name, in, format, log)
                        .read(() -> progress.accept("reading " + name + percentRead(channel)));
            }
        } catch (ZipException e) {
            throw new IOException(file + " is damaged: " + e.getMessage(), e);
        } catch (EOFException e) {
            throw new IOException(file + " is damaged: the compressed data ends too early", e);
        }
    }

    /** Unpacks gzip, also of several parts; what is not compressed stays as it is. */
    private static BufferedInputStream unzipped(Path file, InputStream stream) throws IOException {
        BufferedInputStream in = new BufferedInputStream(stream, 1 << 16);
        in.mark(3);
        int magic = in.read() << 16 | in.read() << 8 | in.read();
        in.reset();
        return switch (magic) {
            case 0x1F8B08 -> new BufferedInputStream(new GZIPInputStream(in, 1 << 16), 1 << 16);
            case 0x28B52F, 0xFD377A, 0x425A68 ->
                    throw new IOException(
                            file
                                    + " is compressed with zstd, xz or bzip2: unpack it, or pipe"
                                    + " its content to -");
            default -> in;
        };
    }

    /** Returns the share that has been read, in percent, as text; empty if it is unknown. */
    private static String percentRead(@Nullable SeekableByteChannel channel) {
        try {
            return channel == null || channel.size() == 0
                    ? ""
                    : " " + channel.position() * 100 / channel.size() + " %";
        } catch (IOException e) {
            // The next read reports it.
            return "";
        }
    }

    private static LogFormat format(String fileName, List<String> head) throws TraceException {
        String problem =
                "neither an access log of a known format nor CSV with the columns time,client,key,size: \"%.80s\""
                        .formatted(head.getFirst());
        return LogFormat.recognize(head)
                .orElseThrow(() -> new TraceException(fileName, 1, problem));
    }

    private static String nameOf(Path file) {
        return file.equals(STDIN)
                ? "stdin"
                : Objects.requireNonNullElse(file.getFileName(), file).toString();
    }

    static String baseName(String fileName) {
        return fileName.replaceFirst("\\.gz$", "").replaceFirst("\\.(csv|log)$", "");
    }

    /**
     * Returns the first lines that are not blank, without consuming them; a byte order mark before
     * them is skipped.
     */
    private static List<String> head(BufferedInputStream in) throws IOException {
        in.mark(HEAD_BYTES);
        byte[] head = in.readNBytes(HEAD_BYTES);
        in.reset();
        String text = new String(head, StandardCharsets.UTF_8);
        if (text.startsWith("\uFEFF")) {
            in.skipNBytes(3);
            text = text.substring(1);
        }
        return text.lines().filter(line -> !line.isBlank()).toList();
    }
}
