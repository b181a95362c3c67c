package io.neurocache.neurod.monitoring.events.archive;

import io.neurocache.base.AtomicFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The clock that determines when archived reports expire. It follows the wall clock, but advances
 * at most twice as fast as the monotonic clock. As a result, this clock gradually catches up after
 * downtime, but a wall clock that jumps ahead cannot wipe out the archive. The current reading is
 * saved to a file so that it survives restarts.
 *
 * <p>Each method may be called by only one thread at a time.
 */
final class RetentionClock {

    private static final Logger LOG = LoggerFactory.getLogger(RetentionClock.class);
    private static final int MAX_SPEED = 2;
    private static final long SAVE_MILLIS = Duration.ofHours(1).toMillis();

    private final Path file;
    private final LongSupplier nanoClock;
    private long lastNanos;
    private long savedMillis;
    private volatile long millis;

    RetentionClock(Path file, LongSupplier nanoClock, long wallMillis) {
        this.file = file;
        this.nanoClock = nanoClock;
        this.lastNanos = nanoClock.getAsLong();
        this.millis = wallMillis;
        if (Files.exists(file)) {
            try {
                savedMillis =
                        Long.parseLong(Files.readString(file, StandardCharsets.ISO_8859_1).strip());
                millis = savedMillis;
            } catch (NumberFormatException _) {
                LOG.warn("ignored the corrupt file {}", file);
            } catch (IOException e) {
                LOG.warn("ignored the unreadable file {}: {}", file, e.toString());
            }
        }
    }

    /** Advances this clock toward the wall clock, and returns the earlier of the two times. */
    long advance(long wallMillis) {
        long nowNanos = nanoClock.getAsLong();
        long before = millis;
        millis =
                Math.max(
                        before,
                        Math.min(
                                wallMillis,
                                before + MAX_SPEED * (nowNanos - lastNanos) / 1_000_000));
        lastNanos = nowNanos;
        return Math.min(millis, wallMillis);
    }

    /**
     * Writes the current time to the file if the saved time is at least an hour behind. This method
     * blocks on disk I/O.
     */
    void save() throws IOException {
        long now = millis;
        if (now - savedMillis >= SAVE_MILLIS) {
            AtomicFiles.writePublic(file, (now + "\n").getBytes(StandardCharsets.ISO_8859_1));
            savedMillis = now;
        }
    }
}
