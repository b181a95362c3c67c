package io.neurocache.slab;

import io.neurocache.base.Check;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The files of a slab and their sizes.
 *
 * @param home the first part of the names of other files that belong to the slab. Its directory is
 *     created
 * @param disks 1 to {@value #MAX_DISKS}, in any order
 * @param verifyInterval how long a verified checksum is trusted, at least one second. A short
 *     interval costs CPU time on hits of large bodies, a long one finds a corrupt disk block late
 * @param clock the wall clock for the times of writing and of the last access
 * @param sync writes a file, or its start, to disk. A simulation of power failures replaces it
 * @param isLoaded whether a part of a file is in memory. A simulation replaces it
 */
public record SlabConfig(
        Path home,
        List<Disk> disks,
        Duration verifyInterval,
        InstantSource clock,
        Consumer<MemorySegment> sync,
        Predicate<MemorySegment> isLoaded) {
    /** The minimum size of a file: 8 MiB. */
    public static final long MIN_SIZE_BYTES = 8L << 20;

    /** The maximum size of a file: 8 TiB, as far as a descriptor can point. */
    public static final long MAX_SIZE_BYTES = 8L << 40;

    /** The maximum number of files, so that the id of an object is a positive int. */
    public static final int MAX_DISKS = 32;

    public static final Duration DEFAULT_VERIFY_INTERVAL = Duration.ofSeconds(60);

    /**
     * One file. {@code <file>.lock} is created next to it.
     *
     * @param file in a directory that exists. It is not created, as its disk may not be mounted
     * @param sizeBytes rounded down to whole pages
     * @param isSparse whether blocks are allocated only when they are written
     */
    public record Disk(Path file, long sizeBytes, boolean isSparse) {
        public Disk {
            Check.argument(
                    sizeBytes >= MIN_SIZE_BYTES && sizeBytes <= MAX_SIZE_BYTES,
                    "the slab size must be between 8 MiB and 8 TiB, not (bytes)",
                    sizeBytes);
        }
    }

    public SlabConfig {
        disks = List.copyOf(disks);
        Check.argument(
                !disks.isEmpty() && disks.size() <= MAX_DISKS, "number of disks", disks.size());
        Check.argument(
                verifyInterval.toSeconds() >= 1 && verifyInterval.toSeconds() < Integer.MAX_VALUE,
                "the verify interval must be at least one second, not (seconds)",
                verifyInterval.toSeconds());
    }

    /** Returns the anonymous memory of the indexes. Far fewer objects than fit take all of it. */
    public long indexBytes() {
        return disks.stream()
                .mapToLong(disk -> Geometry.of(disk.sizeBytes).buckets * Geometry.BUCKET_BYTES)
                .sum();
    }

    /** Returns the maximum length of a body in a file of some size. */
    public static long maxBodyBytes(long sizeBytes) {
        return sizeBytes / 4;
    }

    /** Returns the configuration of production for one file. */
    public static SlabConfig of(Path file, long sizeBytes) {
        return of(file, List.of(new Disk(file, sizeBytes, false)));
    }

    /** Returns the configuration of production. */
    public static SlabConfig of(Path home, List<Disk> disks) {
        return new SlabConfig(
                home,
                disks,
                DEFAULT_VERIFY_INTERVAL,
                InstantSource.system(),
                MemorySegment::force,
                MemorySegment::isLoaded);
    }
}
