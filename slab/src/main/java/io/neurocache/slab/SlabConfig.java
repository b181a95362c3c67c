package io.neurocache.slab;

import io.neurocache.base.Check;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.function.Consumer;

/**
 * The location and size of a slab.
 *
 * @param file the slab file. Its directory is created if it does not exist, and {@code <file>.lock}
 *     is created next to it
 * @param sizeBytes the size of the file, from 8 MiB to 256 GiB, rounded down to whole pages. If it
 *     is too small, useful objects are evicted; if it is too large, other files are pushed out of
 *     the page cache
 * @param verifyInterval how long a verified checksum is trusted, at least one second. A short
 *     interval costs CPU time on hits of large bodies, a long one finds a corrupt disk block late
 * @param clock the wall clock for the times of writing and of the last access
 * @param sync writes the file, or its start, to disk. A simulation of power failures replaces it
 */
public record SlabConfig(
        Path file,
        long sizeBytes,
        Duration verifyInterval,
        InstantSource clock,
        Consumer<MemorySegment> sync) {
    /** The minimum size: 8 MiB. */
    public static final long MIN_SIZE_BYTES = 8L << 20;

    /** The maximum size: 256 GiB, so that the id of a descriptor is a positive int. */
    public static final long MAX_SIZE_BYTES = 256L << 30;

    /** The default verify interval. */
    public static final Duration DEFAULT_VERIFY_INTERVAL = Duration.ofSeconds(60);

    public SlabConfig {
        Check.argument(
                sizeBytes >= MIN_SIZE_BYTES && sizeBytes <= MAX_SIZE_BYTES,
                "the slab size must be between 8 MiB and 256 GiB, not (bytes)",
                sizeBytes);
        Check.argument(
                verifyInterval.toSeconds() >= 1 && verifyInterval.toSeconds() < Integer.MAX_VALUE,
                "the verify interval must be at least one second, not (seconds)",
                verifyInterval.toSeconds());
    }

    /** Returns the maximum length of a body in a slab of some size. */
    public static long maxBodyBytes(long sizeBytes) {
        return sizeBytes / 4;
    }

    /** Returns a configuration with the default verify interval and the system clock. */
    public static SlabConfig of(Path file, long sizeBytes) {
        return new SlabConfig(
                file,
                sizeBytes,
                DEFAULT_VERIFY_INTERVAL,
                InstantSource.system(),
                MemorySegment::force);
    }
}
