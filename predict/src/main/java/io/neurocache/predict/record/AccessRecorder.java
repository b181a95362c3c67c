package io.neurocache.predict.record;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.neurocache.base.Check;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records the responses sent to clients in a bounded number of files.
 *
 * <p>Records are buffered in memory, and written when the buffer is full or on {@link #flush}. If
 * the process is killed, the latest ones are lost, but none that were written. Files are not
 * synced, so the newest one may be truncated after a power failure.
 *
 * <p>If a file cannot be written, its pending records are lost and counted, and the next record
 * starts a new file. So a full disk costs records, but nothing else. The same applies if the files
 * or the directory are deleted.
 *
 * <p>The directory must belong to one recorder at a time; readers need no coordination.
 */
public final class AccessRecorder implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(AccessRecorder.class);
    private static final int BUFFER_BYTES = 64 << 10;

    /** Maximum number of keys in a file; beyond that, a new file is started. */
    private static final int MAX_KEYS = 1 << 15;

    /** Number of records dropped after a write error before the next attempt. */
    private static final int DROPPED_AFTER_FAILURE = 10_000;

    private final Path directory;
    private final RecordLimits limits;
    private final UnaryOperator<String> names;
    private final ByteBuffer buffer =
            ByteBuffer.allocateDirect(BUFFER_BYTES).order(RecordFormat.ORDER);
    private final Map<String, Integer> numbers = new HashMap<>();

    private @Nullable FileChannel file;
    private long number;
    private long startMillis;
    private long fileBytes;
    private int toDrop;
    private int unwritten;

    private long appended;
    private long lost;

    private AccessRecorder(
            Path directory, RecordLimits limits, UnaryOperator<String> names, long number) {
        this.names = names;
        this.directory = directory;
        this.limits = limits;
        this.number = number;
    }

    /**
     * Opens a directory, which is created if necessary, and continues after the files in it.
     *
     * @throws IOException if it cannot be created or read
     */
    public static AccessRecorder open(Path directory, RecordLimits limits) throws IOException {
        return open(directory, limits, UnaryOperator.identity());
    }

    /**
     * Opens a directory in the same way.
     *
     * @param names returns what is written for a key
     */
    public static AccessRecorder open(
            Path directory, RecordLimits limits, UnaryOperator<String> names) throws IOException {
        NavigableMap<Long, Path> found = RecordFormat.files(Files.createDirectories(directory));
        long last = found.isEmpty() ? 0 : found.lastKey();
        return new AccessRecorder(directory, limits, names, last);
    }

    /** Appends a record. It is dropped and counted as lost if its key is longer than 8 KiB. */
    public void append(AccessRecord access) {
        if (toDrop > 0) {
            toDrop--;
            lost++;
            return;
        }
        try {
            write(access);
        } catch (IOException e) {
            lost++;
            failed(e);
        }
    }

    private void write(AccessRecord access) throws IOException {
        String name = names.apply(access.key());
        Integer keyNumber = numbers.get(name);
        byte[] key = keyNumber == null ? name.getBytes(UTF_8) : new byte[0];
        if (key.length > RecordFormat.MAX_KEY_BYTES) {
            lost++;
            return;
        }
        long millis = access.millis() - startMillis;
        int most = RecordFormat.KEY_HEAD_BYTES + key.length + RecordFormat.ANSWER_BYTES;
        if (file == null
                || fileBytes + most > limits.fileBytes()
                || numbers.size() == MAX_KEYS
                || millis > Integer.MAX_VALUE
                || millis < 0) {
            begin(access.millis());
            millis = 0;
            keyNumber = null;
            key = name.getBytes(UTF_8);
            most = RecordFormat.KEY_HEAD_BYTES + key.length + RecordFormat.ANSWER_BYTES;
        }
        if (buffer.remaining() < most) {
            empty();
        }
        fileBytes += most;
        int reference = keyNumber == null ? define(name, key) : keyNumber;
        putResponse(access, reference, (int) millis);
        unwritten++;
        appended++;
    }

    private int define(String key, byte[] utf8) {
        int at = buffer.position();
        buffer.put(RecordFormat.KEY).put((byte) 0).putShort((short) utf8.length).putInt(0);
        buffer.put(utf8);
        seal(at);
        int reference = numbers.size();
        numbers.put(key, reference);
        return reference;
    }

    private void putResponse(AccessRecord access, int reference, int millis) {
        int at = buffer.position();
        long bytes =
                access.bytes() == AccessRecord.UNKNOWN_BYTES
                        ? RecordFormat.UNKNOWN_BYTES
                        : Math.min(access.bytes(), RecordFormat.UNKNOWN_BYTES - 1);
        buffer.put(RecordFormat.ANSWER).put((byte) access.kind().code);
        buffer.putShort((short) (bytes >>> 32)).putInt(0).putInt(reference);
        buffer.putInt(access.client()).putInt(millis).putInt((int) bytes);
        buffer.putInt(access.waitedMicros()).putInt(0);
        seal(at);
    }

    private void seal(int at) {
        int check = RecordFormat.check(buffer, at, buffer.position() - at);
        buffer.putInt(at + RecordFormat.CHECK_AT, check);
    }

    /** Starts a new file, and deletes the oldest one if there are too many. */
    private void begin(long millis) throws IOException {
        flushAndClose();
        Map<Long, Path> found = RecordFormat.files(Files.createDirectories(directory));
        Iterator<Path> oldest = found.values().iterator();
        for (int surplus = found.size() - limits.files() + 1; surplus > 0; surplus--) {
            Files.deleteIfExists(oldest.next());
        }
        number++;
        file =
                FileChannel.open(
                        RecordFormat.file(directory, number),
                        StandardOpenOption.CREATE_NEW,
                        StandardOpenOption.WRITE);
        numbers.clear();
        startMillis = millis;
        fileBytes = RecordFormat.HEAD_BYTES;
        buffer.putLong(RecordFormat.MAGIC).putLong(millis);
    }

    private void flushAndClose() throws IOException {
        if (file != null) {
            empty();
            file.close();
            file = null;
        }
    }

    private void empty() throws IOException {
        FileChannel open = Objects.requireNonNull(file, "no open file");
        buffer.flip();
        while (buffer.hasRemaining()) {
            Check.invariant(open.write(buffer) > 0, "nothing could be written");
        }
        buffer.clear();
        unwritten = 0;
    }

    /** Writes buffered records to the file, so that they can be read. */
    public void flush() {
        if (file == null || buffer.position() == 0) {
            return;
        }
        if (Files.notExists(RecordFormat.file(directory, number))) {
            // The file was deleted, so no process could read what is written to it.
            lost += unwritten;
            abandon();
            return;
        }
        try {
            empty();
        } catch (IOException e) {
            failed(e);
        }
    }

    private void failed(IOException cause) {
        LOG.warn("cannot write access records, some are lost: {}", cause.toString());
        lost += unwritten;
        toDrop = DROPPED_AFTER_FAILURE;
        abandon();
    }

    /** Closes the file without what is buffered. */
    private void abandon() {
        buffer.clear();
        unwritten = 0;
        FileChannel broken = file;
        file = null;
        numbers.clear();
        if (broken != null) {
            try {
                broken.close();
            } catch (IOException e) {
                LOG.debug("cannot close a file of access records", e);
            }
        }
    }

    /** Returns the number of appended records. */
    public long appended() {
        return appended;
    }

    /** Returns the number of lost records. */
    public long lost() {
        return lost;
    }

    @Override
    public void close() {
        flush();
        abandon();
    }
}
