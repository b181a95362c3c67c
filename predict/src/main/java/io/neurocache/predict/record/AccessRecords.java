package io.neurocache.predict.record;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the files of an {@link AccessRecorder}, even while it is writing, in this or another
 * process.
 *
 * <p>The files are not trusted: reading a file ends at an entry that is incomplete or refers to a
 * missing key.
 */
public final class AccessRecords {
    private static final Logger LOG = LoggerFactory.getLogger(AccessRecords.class);

    private AccessRecords() {}

    /**
     * Passes on all readable records, oldest first.
     *
     * @return their number
     * @throws IOException if a file cannot be read; a file deleted in the meantime is skipped
     */
    public static long read(Path directory, Consumer<AccessRecord> to) throws IOException {
        long count = 0;
        for (Path each : RecordFormat.files(directory).values()) {
            try {
                if (Files.size(each) <= RecordLimits.MAX_FILE_BYTES) {
                    ByteBuffer content = ByteBuffer.wrap(Files.readAllBytes(each));
                    count += read(content.order(RecordFormat.ORDER), to);
                }
            } catch (NoSuchFileException e) {
                LOG.debug("{} was deleted in the meantime", each, e);
            }
        }
        return count;
    }

    private static long read(ByteBuffer file, Consumer<AccessRecord> to) {
        if (file.remaining() < RecordFormat.HEAD_BYTES || file.getLong() != RecordFormat.MAGIC) {
            return 0;
        }
        long startMillis = file.getLong();
        List<String> keys = new ArrayList<>();
        long count = 0;
        for (ByteBuffer entry = next(file); entry != null; entry = next(file)) {
            if (entry.get(0) == RecordFormat.KEY) {
                keys.add(UTF_8.decode(entry.position(RecordFormat.KEY_HEAD_BYTES)).toString());
                continue;
            }
            AccessRecord access = response(entry, keys, startMillis);
            if (access == null) {
                break;
            }
            to.accept(access);
            count++;
        }
        return count;
    }

    /** Returns the next entry of a file; null if it is incomplete or damaged. */
    private static @Nullable ByteBuffer next(ByteBuffer file) {
        if (file.remaining() < RecordFormat.KEY_HEAD_BYTES) {
            return null;
        }
        int at = file.position();
        int length =
                switch (file.get(at)) {
                    case RecordFormat.KEY -> RecordFormat.KEY_HEAD_BYTES + file.getChar(at + 2);
                    case RecordFormat.ANSWER -> RecordFormat.ANSWER_BYTES;
                    default -> 0;
                };
        if (length == 0
                || file.remaining() < length
                || file.getInt(at + RecordFormat.CHECK_AT)
                        != RecordFormat.check(file, at, length)) {
            return null;
        }
        return file.position(at + length).slice(at, length).order(RecordFormat.ORDER);
    }

    private static @Nullable AccessRecord response(
            ByteBuffer entry, List<String> keys, long startMillis) {
        AccessRecord.ResponseKind kind = AccessRecord.ResponseKind.ofCode(entry.get(1));
        int key = entry.getInt(8);
        int waited = entry.getInt(24);
        if (kind == null || key < 0 || key >= keys.size() || waited < 0) {
            return null;
        }
        long millis = startMillis + Integer.toUnsignedLong(entry.getInt(16));
        long size = (long) entry.getChar(2) << 32 | Integer.toUnsignedLong(entry.getInt(20));
        long bytes = size == RecordFormat.UNKNOWN_BYTES ? AccessRecord.UNKNOWN_BYTES : size;
        return new AccessRecord(millis, entry.getInt(12), keys.get(key), bytes, kind, waited);
    }
}
