package io.neurocache.edge.model.environment;

import io.neurocache.slab.Volume;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A monotonic clock that measures the age of cached responses. It is not affected by changes to the
 * host's wall clock.
 *
 * <p>Its timestamps are stored with the responses, so the clock keeps its state in the slab (the
 * cache's memory-mapped storage) and continues across restarts. For a new slab, the clock starts at
 * the current wall-clock time. After a restart, it uses the host's uptime to determine how long the
 * process was down. It falls back to the wall clock only after a reboot, or if the host has no boot
 * ID.
 *
 * <p>Timestamps from this clock are meaningless on other nodes, so peers exchange ages instead. Any
 * thread may read the clock, but only one thread at a time may call {@link #update}.
 */
public final class SteadyClock {

    // The indexes of the values that the clock persists in each volume. The values are written in
    // this order, so that a crash cannot leave a new boot ID paired with an offset from the
    // previous boot.
    private static final int LAST_READING = 4;
    private static final int WALL_OFFSET = 5;
    private static final int UPTIME_OFFSET = 6;
    private static final int BOOT_ID = 7;

    /**
     * The amount by which this clock may differ from the host's uptime without being corrected. The
     * tolerance allows for the uptime's low resolution.
     */
    private static final long TOLERANCE_MILLIS = 100;

    /**
     * The downtime to assume if the wall clock appears to have gone backward. It allows for clock
     * updates that did not reach the disk before a power failure.
     */
    private static final long ASSUMED_DOWNTIME_MILLIS = 60_000;

    /** The interval after which the next read checks whether the host has been suspended. */
    private static final long CHECK_NANOS = 1_000_000_000L;

    private final EdgeClock host;
    private final List<Volume> volumes;
    private final long startNanos;
    private final long startMillis;
    private final long uptimeOffsetMillis;
    private final AtomicLong suspendedMillis = new AtomicLong();

    /**
     * The time of the last check for a suspend. It is written after {@link #suspendedMillis}, so a
     * thread that skips the check still sees the result of the previous one.
     */
    private volatile long checkedNanos;

    /**
     * Resumes the clock from the state saved in the given volumes, and writes the new state back to
     * them. This constructor blocks on disk I/O.
     */
    public SteadyClock(EdgeClock host, List<Volume> volumes) {
        this.host = host;
        this.volumes = List.copyOf(volumes);
        long uptime = host.uptimeMillis();
        long wall = host.millis();
        this.startNanos = host.nanoTime();
        // If the volumes disagree, use the latest time, so that no response appears younger than it
        // is.
        this.startMillis =
                volumes.stream()
                        .filter(volume -> volume.mark(LAST_READING) != 0)
                        .mapToLong(volume -> resume(volume, uptime, wall))
                        .max()
                        .orElse(wall);
        this.uptimeOffsetMillis = startMillis - uptime;
        update();
        volumes.forEach(Volume::writeMarks);
    }

    private long resume(Volume volume, long uptime, long wall) {
        long last = volume.mark(LAST_READING);
        long byUptime = uptime + volume.mark(UPTIME_OFFSET);
        boolean isSameBoot = host.bootId() != 0 && host.bootId() == volume.mark(BOOT_ID);
        if (isSameBoot && byUptime >= last - TOLERANCE_MILLIS) {
            return Math.max(last, byUptime);
        }
        long byWall = wall + volume.mark(WALL_OFFSET);
        return byWall >= last ? byWall : last + ASSUMED_DOWNTIME_MILLIS;
    }

    /**
     * Returns whether this process has been running since the given timestamp, so that the time
     * since then cannot have been estimated from the wall clock.
     */
    public boolean hasRunSince(long millis) {
        return millis >= startMillis;
    }

    /** Returns the current time in milliseconds. The value never decreases. */
    public long millis() {
        long now = host.nanoTime();
        if (now - checkedNanos >= CHECK_NANOS) {
            catchUp();
        }
        return awakeMillis(now) + suspendedMillis.get();
    }

    private long awakeMillis(long nowNanos) {
        return startMillis + (nowNanos - startNanos) / 1_000_000;
    }

    /**
     * Advances the clock by any time that the host spent suspended. Concurrent calls each calculate
     * the total, so no suspend is counted twice.
     */
    private void catchUp() {
        // Read the uptime first, so that a pause of this thread is not mistaken for a suspend.
        long expected = host.uptimeMillis() + uptimeOffsetMillis;
        long now = host.nanoTime();
        long suspended = expected - awakeMillis(now);
        if (suspended - suspendedMillis.get() > TOLERANCE_MILLIS) {
            suspendedMillis.accumulateAndGet(suspended, Math::max);
        }
        checkedNanos = now;
    }

    /** Returns {@link EdgeClock#nanoTime}, for timeouts and measurements within this process. */
    public long nanoTime() {
        return host.nanoTime();
    }

    /**
     * Returns the wall-clock time in milliseconds since the epoch, for dates that are shown to
     * users or sent to other systems.
     */
    public long wallMillis() {
        return host.millis();
    }

    /**
     * Advances the clock by any time that the host spent suspended, and saves the clock's state in
     * the volumes for the next restart. This method does not wait for disk I/O. Call it before
     * {@link Volume#check} and before closing the slab, both of which write the state to disk.
     */
    public void update() {
        catchUp();
        long wall = wallMillis();
        long now = millis();
        for (Volume volume : volumes) {
            volume.setMarkLazily(LAST_READING, now);
            volume.setMarkLazily(WALL_OFFSET, now - wall);
            volume.setMarkLazily(UPTIME_OFFSET, uptimeOffsetMillis);
            volume.setMarkLazily(BOOT_ID, host.bootId());
        }
    }
}
