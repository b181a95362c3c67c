package io.neurocache.predict.record;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.neurocache.base.AtomicFiles;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records the requests for a sample of the keys, so that the files of an {@link AccessRecorder}
 * cover about a week of any load.
 *
 * <p>When an hour needs too much space, half of the keys are left out from then on. The file {@code
 * sampling} has the number of such steps. A cache that is smaller by the same factor has the same
 * misses for these keys (Waldspurger and others, "Efficient MRC construction with SHARDS", FAST
 * 2015).
 */
public final class SampledRecorder implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SampledRecorder.class);

    /** 64 MiB. Each start of a node begins a file, so they are many and small. */
    private static final RecordLimits LIMITS = new RecordLimits(64, 1 << 20);

    /** At this rate, the files hold one week. */
    static final int MAX_BYTES_PER_HOUR = (64 << 20) / (7 * 24);

    private static final String SAMPLING = "sampling";
    private static final int MAX_HALVINGS = 31;
    private static final long MILLIS_PER_HOUR = 3_600_000;
    private static final long FLUSH_MILLIS = 60_000;

    private final Path directory;
    private final AccessRecorder recorder;
    private int halvings;
    private long hour;
    private long bytes;
    private long flushedMillis;

    private SampledRecorder(Path directory, AccessRecorder recorder, int halvings) {
        this.directory = directory;
        this.recorder = recorder;
        this.halvings = halvings;
    }

    /**
     * Opens a directory, which is created if necessary, and continues its sample.
     *
     * @throws IOException if it cannot be created or read
     */
    public static SampledRecorder open(Path directory) throws IOException {
        AccessRecorder recorder = AccessRecorder.open(directory, LIMITS);
        return new SampledRecorder(directory, recorder, halvings(directory));
    }

    /**
     * Appends a record if its key is in the sample. It reaches the files within a minute of load.
     */
    public void append(AccessRecord access) {
        if (!isSampled(access.key(), halvings)) {
            return;
        }
        recorder.append(access);
        if (Math.abs(access.millis() - flushedMillis) >= FLUSH_MILLIS) {
            flushedMillis = access.millis();
            recorder.flush();
        }
        long now = access.millis() / MILLIS_PER_HOUR;
        bytes = (now == hour ? bytes : 0) + RecordFormat.ANSWER_BYTES + access.key().length();
        hour = now;
        if (bytes > MAX_BYTES_PER_HOUR && halvings < MAX_HALVINGS) {
            halve();
        }
    }

    private void halve() {
        try {
            byte[] text = Integer.toString(halvings + 1).getBytes(US_ASCII);
            AtomicFiles.writePublic(directory.resolve(SAMPLING), text);
            halvings++;
        } catch (IOException e) {
            LOG.warn("cannot record fewer keys, trying again: {}", e.toString());
        }
        bytes = 0;
    }

    /**
     * Passes on the records of all keys in the latest sample, oldest first.
     *
     * @return how often the keys were halved
     * @throws IOException if a file cannot be read
     */
    public static int read(Path directory, Consumer<AccessRecord> to) throws IOException {
        int sample = halvings(directory);
        AccessRecords.read(
                directory,
                access -> {
                    if (isSampled(access.key(), sample)) {
                        to.accept(access);
                    }
                });
        return sample;
    }

    private static int halvings(Path directory) throws IOException {
        Path file = directory.resolve(SAMPLING);
        try {
            int read = Integer.parseInt(Files.readString(file, US_ASCII));
            if (read >= 0 && read <= MAX_HALVINGS) {
                return read;
            }
            LOG.warn("ignoring the damaged file {}", file);
        } catch (NoSuchFileException _) {
            LOG.debug("{} has all keys", directory);
        } catch (NumberFormatException | CharacterCodingException e) {
            LOG.warn("ignoring the damaged file {}: {}", file, e.toString());
        }
        return 0;
    }

    /** Keeps one key in 2^halvings. Each sample is a subset of the previous one. */
    private static boolean isSampled(String key, int halvings) {
        return (key.hashCode() * 0x9E3779B9) >>> 1 >>> (MAX_HALVINGS - halvings) == 0;
    }

    @Override
    public void close() {
        recorder.close();
    }
}
