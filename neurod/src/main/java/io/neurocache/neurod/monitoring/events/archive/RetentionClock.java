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
 * The time by which reports expire. It follows the wall clock, but at no more than twice the speed
 * of the monotonic clock. So it makes up for downtime gradually, while a wall clock that jumps
 * ahead deletes nothing. A file carries it across restarts.
 *
 * <p>One thread at a time may call each method.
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

    RetentionClock(Path file, LongSupplier nanoClock, long wallMillis) throws IOException {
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
                LOG.warn("ignored the damaged file {}", file);
            }
        }
    }

    /** Moves towards the wall clock, and returns the earlier of the two times. */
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

    /** Writes the time to the file if the saved time is at least an hour behind. Blocks. */
    void save() throws IOException {
        long now = millis;
        if (now - savedMillis >= SAVE_MILLIS) {
            AtomicFiles.writePublic(file, (now + "\n").getBytes(StandardCharsets.ISO_8859_1));
            savedMillis = now;
        }
    }
}
