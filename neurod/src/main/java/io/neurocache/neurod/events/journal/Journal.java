package io.neurocache.neurod.events.journal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.neurocache.base.Check;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores events on disk with consecutive ids, in segment files named after their first id. Each
 * segment starts with a snapshot, so that older ones can be deleted.
 *
 * <p>Events are not forced to disk, so they survive a crash of the process but not a power failure.
 * An incomplete last line is dropped on opening. If a write fails, its event is lost and the id is
 * reused, as no reader has seen it.
 *
 * <p>The ids of a new journal start at the current time in milliseconds times 1000, above all ids
 * of a previous journal in the same directory. Confined to one thread.
 */
final class Journal implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Journal.class);
    private static final String SUFFIX = ".ndjson";
    private static final int IDS_PER_MILLISECOND = 1_000;

    /** Names of segment files. Other files are ignored. */
    private static final Pattern NUMBER = Pattern.compile("[0-9]{1,18}");

    private final Path directory;
    private final JournalLimits limits;

    private final NavigableMap<Long, Segment> segments = new TreeMap<>();
    private Segment last;
    private FileChannel channel;
    private long nextId;

    /** Receives lines in the order of their ids. */
    @FunctionalInterface
    interface Visitor {
        /** Processes a line. Returns false to stop; the next read starts with this line again. */
        boolean visit(Line line);
    }

    /** A segment file: its first id and the number of valid bytes. */
    private static final class Segment {
        final long firstId;
        final Path path;
        long bytes;

        Segment(long firstId, Path path, long bytes) {
            this.firstId = firstId;
            this.path = path;
            this.bytes = bytes;
        }
    }

    /** A reader's position, before the line with this id. */
    static final class Cursor {
        private long id;
        private long segment;
        private long offset;

        private Cursor(long id, long segment, long offset) {
            this.id = id;
            this.segment = segment;
            this.offset = offset;
        }

        long id() {
            return id;
        }
    }

    private Journal(Path directory, JournalLimits limits, Segment last, long nextId)
            throws IOException {
        this.directory = directory;
        this.limits = limits;
        this.last = last;
        this.nextId = nextId;

        this.channel = FileChannel.open(last.path, StandardOpenOption.WRITE);
        channel.truncate(last.bytes);
    }

    /**
     * Opens the journal in a directory, which is created if missing.
     *
     * @param found receives every line of the last segment that has any
     */
    static Journal open(Path directory, JournalLimits limits, long nowMillis, Visitor found)
            throws IOException {
        Files.createDirectories(directory);
        NavigableMap<Long, Segment> segments = list(directory);
        if (segments.isEmpty()) {
            long first = nowMillis * IDS_PER_MILLISECOND;
            segments.put(first, create(directory, first));
        }
        Segment last = segments.lastEntry().getValue();
        Map.Entry<Long, Segment> before = segments.lowerEntry(last.firstId);
        long nextId = validate(last, found);
        if (before != null && nextId == last.firstId) {
            // The process stopped before it wrote the snapshot, so the state is in the segment
            // before.
            validate(before.getValue(), found);
        }
        Journal journal = new Journal(directory, limits, last, nextId);
        journal.segments.putAll(segments);
        return journal;
    }

    private static NavigableMap<Long, Segment> list(Path directory) throws IOException {
        NavigableMap<Long, Segment> segments = new TreeMap<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "*" + SUFFIX)) {
            for (Path file : files) {
                String name = file.getFileName().toString();
                String number = name.substring(0, name.length() - SUFFIX.length());
                if (NUMBER.matcher(number).matches()) {
                    long first = Long.parseLong(number);
                    segments.put(first, new Segment(first, file, Files.size(file)));
                }
            }
        }
        return segments;
    }

    private static Segment create(Path directory, long firstId) throws IOException {
        Path path = Files.createDirectories(directory).resolve(firstId + SUFFIX);
        // An empty file may remain from an attempt that failed to open it.
        Files.write(path, new byte[0]);
        return new Segment(firstId, path, 0);
    }

    /** Determines the valid length of a segment. Returns the id after its last valid line. */
    private static long validate(Segment segment, Visitor found) throws IOException {
        byte[] bytes = Files.readAllBytes(segment.path);
        long expected = segment.firstId;
        int start = 0;
        for (int end = indexOfEnd(bytes, start); end >= 0; end = indexOfEnd(bytes, start)) {
            Line line;
            try {
                line = Line.parse(bytes, start, end - start);
            } catch (IOException e) {
                LOG.warn("{} is corrupt after byte {}: {}", segment.path, start, e.getMessage());
                break;
            }
            if (line.id() != expected) {
                LOG.warn("{} is corrupt after byte {}: an id is missing", segment.path, start);
                break;
            }
            found.visit(line);
            expected++;
            start = end + 1;
        }
        segment.bytes = start;
        return expected;
    }

    private static int indexOfEnd(byte[] bytes, int from) {
        for (int i = from; i < bytes.length; i++) {
            if (bytes[i] == '\n') {
                return i;
            }
        }
        return -1;
    }

    /**
     * Returns the id of the oldest readable event, above {@link #newest} if the journal is empty.
     */
    long oldest() {
        return segments.firstKey();
    }

    /** Returns the id of the newest readable event. */
    long newest() {
        return nextId - 1;
    }

    /** Appends an event and returns its id. A new segment gets the state before it first. */
    long append(Event event, Supplier<Event> snapshot) throws IOException {
        if (last.bytes >= limits.fileBytes()) {
            startSegment();
        }
        String state = last.bytes == 0 ? snapshot.get().line(nextId) + "\n" : "";
        long id = state.isEmpty() ? nextId : nextId + 1;
        write(ByteBuffer.wrap((state + event.line(id) + "\n").getBytes(UTF_8)));
        nextId = id + 1;
        return id;
    }

    private void startSegment() throws IOException {
        Segment next = create(directory, nextId);
        FileChannel opened = FileChannel.open(next.path, StandardOpenOption.WRITE);
        channel.close();
        channel = opened;
        last = next;
        segments.put(next.firstId, next);
        while (segments.size() > limits.files()) {
            Files.deleteIfExists(segments.pollFirstEntry().getValue().path);
        }
    }

    private void write(ByteBuffer bytes) throws IOException {
        try {
            while (bytes.hasRemaining()) {
                channel.write(bytes, last.bytes + bytes.position());
            }
        } catch (IOException e) {

            try {
                channel.truncate(last.bytes);
            } catch (IOException more) {
                // The next write overwrites the remaining bytes.
                e.addSuppressed(more);
            }
            throw e;
        }
        last.bytes += bytes.limit();
    }

    /**
     * Returns the position before a line, from {@link #oldest} to one after {@link #newest}. If the
     * segment is corrupt there, returns the next readable position.
     */
    Cursor cursor(long id) throws IOException {
        Check.argument(
                id >= oldest() && id <= newest() + 1, "the journal does not have this id", id);
        Segment segment = segments.floorEntry(id).getValue();
        Cursor cursor = new Cursor(segment.firstId, segment.firstId, 0);
        boolean hasMore = true;
        while (cursor.id < id && hasMore) {
            hasMore = read(cursor, limits.fileBytes(), line -> line.id() < id);
        }
        return cursor;
    }

    /** Returns the id of the snapshot from which the state at an id can be rebuilt. */
    long snapshotBefore(long id) {
        return segments.floorKey(Math.max(id, oldest()));
    }

    /** Whether the next line at this position has been deleted. */
    boolean isExpired(Cursor cursor) {
        return cursor.id < oldest();
    }

    /**
     * Reads lines from a position and advances it. Reads at most {@code maxBytes}, but at least one
     * line if there is any. The corrupt rest of an older segment is skipped, as a power failure may
     * have damaged it.
     *
     * @return whether there may be more
     */
    boolean read(Cursor cursor, int maxBytes, Visitor visitor) throws IOException {
        Check.argument(!isExpired(cursor), "this position has been deleted", cursor.id);
        Segment segment = segment(cursor);
        if (cursor.offset >= segment.bytes) {
            return false;
        }
        int length = (int) Math.min(maxBytes, segment.bytes - cursor.offset);
        byte[] bytes = load(segment, cursor.offset, length);
        if (indexOfEnd(bytes, 0) < 0) {
            bytes = load(segment, cursor.offset, (int) (segment.bytes - cursor.offset));
        }
        int start = 0;
        int end = indexOfEnd(bytes, 0);
        if (end < 0) {
            return skipRest(segment, cursor);
        }
        for (; end >= 0; end = indexOfEnd(bytes, start)) {
            Line line;
            try {
                line = Line.parse(bytes, start, end - start);
            } catch (IOException e) {
                return skipRest(segment, cursor);
            }
            if (line.id() != cursor.id) {
                return skipRest(segment, cursor);
            }
            if (!visitor.visit(line)) {
                return false;
            }
            cursor.offset += end + 1 - start;
            cursor.id++;
            start = end + 1;
        }
        return true;
    }

    /** Truncates a corrupt segment at the current position. */
    private boolean skipRest(Segment segment, Cursor cursor) throws IOException {
        if (segment == last) {
            throw new IOException(segment.path + " is corrupt after byte " + cursor.offset);
        }
        LOG.warn("{} is corrupt after byte {}, skipping the rest", segment.path, cursor.offset);
        segment.bytes = cursor.offset;
        return true;
    }

    /** Returns the segment of a position, which moves on at the end of a segment. */
    private Segment segment(Cursor cursor) {
        Segment segment = segments.get(cursor.segment);
        if (segment == null) {
            // The segment was deleted after the position had reached its end.
            segment = move(cursor, segments.firstEntry());
        }
        Map.Entry<Long, Segment> next = segments.higherEntry(cursor.segment);
        while (cursor.offset >= segment.bytes && next != null) {
            segment = move(cursor, next);
            next = segments.higherEntry(cursor.segment);
        }
        return segment;
    }

    /** Moves to the start of a segment. The id changes only if lines were deleted or corrupt. */
    private static Segment move(Cursor cursor, Map.Entry<Long, Segment> to) {
        cursor.id = to.getKey();
        cursor.segment = to.getKey();
        cursor.offset = 0;
        return to.getValue();
    }

    private static byte[] load(Segment segment, long offset, int length) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(length);
        try (FileChannel file = FileChannel.open(segment.path, StandardOpenOption.READ)) {
            while (bytes.hasRemaining() && file.read(bytes, offset + bytes.position()) >= 0) {
                // Repeats until everything is read.
            }
        }
        if (bytes.hasRemaining()) {
            throw new IOException(segment.path + " is shorter than expected");
        }
        return bytes.array();
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
